import type { Clock } from '../../../common/ports/clock.ts';
import {
  isKubeError,
  type KubeApi,
  type KubeObject,
  type ListOptions,
} from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { FLOW_SCHEMAS, LEASES } from '../../../common/schema/kubeKinds.ts';
import {
  accountIn,
  OF_OPERATORS,
  type OperatorFlowSchema,
} from '../../../common/schema/operatorSign.ts';
import type { Lease } from './lease.ts';

export interface OtherMezzoOptions {
  readonly api: Pick<KubeApi, 'list'>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly leaseName: string;
  readonly namespace: string;
}

/**
 * A Mezzo whose lease was not renewed for this long counts as not running. This is longer than any
 * clock skew, and longer than a Mezzo has no leader while its Pods are replaced.
 */
const SILENT_MS = 60_000;

/**
 * Returns the namespace of a running Mezzo that was installed in the cluster before this
 * installation. If both were active, both would run every job.
 * Does not: find a Mezzo whose lease the operator has no permission to list.
 */
export function createOlderMezzoCheck(
  options: OtherMezzoOptions,
): (signal: AbortSignal) => Promise<string | undefined> {
  let isForbidden = false;
  return async (signal) => {
    if (isForbidden) return undefined;
    try {
      const { own, working } = await findMezzos(options, signal);
      const isOlder = (lease: Lease): boolean =>
        lease !== own && (own === undefined || ageOf(lease) < ageOf(own));
      return working.find(isOlder)?.metadata.namespace;
    } catch (error) {
      if (!isKubeError(error, 'forbidden')) throw error;
      isForbidden = true;
      const { message } = error;
      options.log.info('cannot list leases, so other Mezzo installations will not be detected', {
        error: message,
      });
      return undefined;
    }
  };
}

/** Returns a key that sorts leases by installation time. */
const ageOf = ({ metadata }: Lease): string =>
  `${metadata.creationTimestamp ?? ''} ${metadata.namespace ?? ''}`;

/**
 * Returns the lease of the Mezzo in `namespace`, and the leases of all running Mezzo installations.
 */
export async function findMezzos(
  { api, clock, leaseName, namespace }: Omit<OtherMezzoOptions, 'log'>,
  signal?: AbortSignal,
): Promise<{ readonly own: Lease | undefined; readonly working: readonly Lease[] }> {
  const all = { fieldSelector: `metadata.name=${leaseName}`, resourceVersion: '0' };
  const items = await listMezzoLeases(api, { all, namespace }, signal);
  const works = ({ spec }: Lease): boolean =>
    clock.nowMs() - Date.parse(spec?.renewTime ?? '') < SILENT_MS;
  return {
    own: items.find(({ metadata }) => metadata.namespace === namespace),
    working: items.filter(works),
  };
}

/**
 * Lists the leases of all installations of Mezzo. Any tenant may create a Lease of the same name, so
 * one outside `namespace` counts only where the chart is installed. The chart's FlowSchema shows that:
 * it names the operator's account, and only an administrator can write it.
 */
export async function listMezzoLeases(
  api: Pick<KubeApi, 'list'>,
  { all, namespace }: { readonly all: ListOptions; readonly namespace: string | undefined },
  signal?: AbortSignal,
): Promise<readonly Lease[]> {
  const { items } = await api.list<Lease>(LEASES, all, signal);
  if (items.every(({ metadata }) => metadata.namespace === namespace)) return items;
  const { items: schemas } = await api.list<KubeObject & OperatorFlowSchema>(
    FLOW_SCHEMAS,
    OF_OPERATORS,
    signal,
  );
  const installed = new Set([namespace, ...schemas.map((schema) => accountIn(schema)?.namespace)]);
  return items.filter(({ metadata }) => installed.has(metadata.namespace));
}
