import { ANNOTATION, LABEL } from '../../common/model/labels.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { parseQuantity } from '../../common/schema/quantity.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';

/**
 * The simulation's own helpers for reading Pods. They are deliberately independent of the
 * operator's code.
 */

export interface Amounts {
  readonly cpuMillis: number;
  readonly memBytes: number;
}

export const NOTHING: Amounts = { cpuMillis: 0, memBytes: 0 };

export const plus = (left: Amounts, right: Amounts): Amounts => ({
  cpuMillis: left.cpuMillis + right.cpuMillis,
  memBytes: left.memBytes + right.memBytes,
});

export const exceeds = (amounts: Amounts, limit: Partial<Amounts>): boolean =>
  amounts.cpuMillis > (limit.cpuMillis ?? Infinity) ||
  amounts.memBytes > (limit.memBytes ?? Infinity);

export const show = ({ cpuMillis, memBytes }: Partial<Amounts>): string =>
  `${cpuMillis ?? 'any'}m cpu, ${memBytes === undefined ? 'any' : Math.round(memBytes / 2 ** 20)} MiB`;

export function amountsOf(
  quantities: { readonly [name: string]: string | number } | undefined,
): Partial<Amounts> {
  const cpu = quantities?.['cpu'] ?? quantities?.['cpus'];
  const mem = quantities?.['memory'] ?? quantities?.['mem'];
  return {
    ...(cpu !== undefined && { cpuMillis: parseQuantity('cpus', cpu) ?? 0 }),
    ...(mem !== undefined && { memBytes: parseQuantity('mem', mem) ?? 0 }),
  };
}

const requests = new WeakMap<Pod['spec'], Amounts>();

export function requestsOf(pod: Pod): Amounts {
  const known = requests.get(pod.spec);
  if (known !== undefined) return known;
  const total = pod.spec.containers
    .map(({ resources }) => ({ ...NOTHING, ...amountsOf(resources?.requests) }))
    .reduce(plus, NOTHING);
  requests.set(pod.spec, total);
  return total;
}

export const isMezzo = ({ metadata }: Pod): boolean =>
  metadata.labels?.[LABEL.framework] !== undefined;

/**
 * Returns the node that the Pod is bound to or, before binding, the node chosen for it. Empty if
 * the Pod has not been placed.
 */
export const placeOf = ({ metadata, spec }: Pod): string =>
  spec.nodeName || (metadata.annotations?.[ANNOTATION.agent] ?? '');

/**
 * Whether the Pod has ended. A Pod that was deleted before it was bound counts as ended, because it
 * will never get a node.
 */
export const isTerminal = ({ metadata, spec, status }: Pod): boolean =>
  status?.phase === 'Succeeded' ||
  status?.phase === 'Failed' ||
  (metadata.deletionTimestamp !== undefined && !spec.nodeName);

export const isLost = ({ metadata }: Pod): boolean =>
  metadata.annotations?.[ANNOTATION.lost] !== undefined;

/** Returns `jobUid/instance`, or undefined for a Pod that is not an instance of a job. */
export function slotOf({ metadata }: Pod): string | undefined {
  const uid = metadata.labels?.[LABEL.jobUid];
  return uid === undefined ? undefined : `${uid}/${metadata.labels?.[LABEL.instance] ?? '?'}`;
}

/** The role path of a Pod, from its label: `eng.web` → `eng/web`. */
export const roleOf = ({ metadata }: Pod): string =>
  (metadata.labels?.[LABEL.role] ?? '').replaceAll('.', '/');

/** The role of a task of Mezzo. Its label cannot hold every path: `*` is `default` there. */
export const taskRoleOf = (pod: Pod): string =>
  pod.metadata.annotations?.[ANNOTATION.rolePath] ?? roleOf(pod);

export const podKey = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;

export const podsIn = (api: FakeApiServer): Pod[] => [...api.all(PODS)] as Pod[];
