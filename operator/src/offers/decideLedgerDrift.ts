import { ANNOTATION } from '../../../common/model/labels.ts';
import { entryOf } from '../../../common/model/memo.ts';
import type { Container, ContainerStatus, Pod } from '../../../common/schema/kubeObjects.ts';
import { formatQuantity, parseQuantity } from '../../../common/schema/quantity.ts';
import type { Ledger } from '../capacity/ledger.ts';
import { agentOfPod, neverRuns } from '../tasks/agentOfPod.ts';
import { DEFAULT_LENT_MILLIS, REVOCABLE_CPU, REVOCABLE_MEMORY } from '../tasks/taskView.ts';

/**
 * Recomputes the ledger with independent code, from the Pods as the API server stores them. The
 * allocator's view relies on caches, memoized views and indexes, any of which can be wrong. Only
 * the rule that decides on which agent a Pod counts is shared.
 */

/** A single error in the ledger. */
export type Drift =
  /** A Pod on the API server that the cache lacks, or has in an older version. */
  | { readonly kind: 'missing' | 'outdated'; readonly pod: string; readonly version: string }
  /** A Pod in the cache that does not exist on the API server. */
  | { readonly kind: 'phantom'; readonly pod: string; readonly version: string }
  /** The ledger's amount for an agent differs from the requests of its Pods. */
  | { readonly kind: 'amounts'; readonly agent: string; readonly message: string }
  /** The facts given to the allocator, or the allocator's sums, are wrong. */
  | { readonly kind: 'ledger'; readonly message: string };

type Sums = Map<string, Map<string, number>>;

/**
 * Compares the ledger's amounts on each agent with the requests of that agent's Pods, and returns
 * the differences.
 */
export function driftOfAmounts(pods: readonly Pod[], ledger: Ledger): readonly Drift[] {
  const counted: Sums = new Map();
  for (const task of [ledger.tasks, ...ledger.lost.values()].flat()) {
    for (const name in task.resources) credit(counted, task.agent, name, task.resources[name] ?? 0);
    credit(counted, task.agent, REVOCABLE_CPU, task.revocable['cpus'] ?? 0);
    credit(counted, task.agent, REVOCABLE_MEMORY, task.revocable['mem'] ?? 0);
  }
  for (const [agent, amounts] of ledger.foreign)
    for (const name in amounts) credit(counted, agent, name, unitsOf(name, amounts[name] ?? 0));
  const asked: Sums = new Map();
  for (const pod of pods) if (takesCapacity(pod)) creditPod(asked, pod);
  const agents = [...new Set([...counted.keys(), ...asked.keys()])].toSorted();
  return agents.flatMap((agent) => differenceOn(agent, counted.get(agent), asked.get(agent)));
}

/** Like `driftOfAmounts`, in steps of one Pod or one agent. */
export function* driftOfAgents(
  pods: readonly Pod[],
  ledgerOf: (pods: readonly Pod[]) => Ledger,
): Generator<void, readonly Drift[]> {
  const byAgent = new Map<string | undefined, Pod[]>();
  for (const pod of pods) {
    entryOf(byAgent, agentOfPod(pod), () => []).push(pod);
    yield;
  }
  const drifts: Drift[] = [];
  for (const here of byAgent.values()) {
    drifts.push(...driftOfAmounts(here, ledgerOf(here)));
    yield;
  }
  return drifts;
}

/** Returns the key and version of a listed Pod. The audit keeps nothing else of it. */
export const versionEntry = ({ metadata }: Pod): readonly [string, string] => [
  `${metadata.namespace ?? ''}/${metadata.name} ${metadata.uid ?? ''}`,
  metadata.resourceVersion ?? '',
];

/**
 * Returns the Pods whose versions differ between the cache and the API server, in steps of one Pod.
 * A Pod that has only just changed may also differ briefly. Removes the cached Pods from `listed`.
 */
export function* driftOfPods(
  listed: Map<string, string>,
  cached: readonly Pod[],
): Generator<void, readonly Drift[]> {
  const drifts: Drift[] = [];
  for (const cachedPod of cached) {
    const [pod, held] = versionEntry(cachedPod);
    const version = listed.get(pod);
    listed.delete(pod);
    if (version === undefined) drifts.push({ kind: 'phantom', pod, version: held });
    else if (version !== held) drifts.push({ kind: 'outdated', pod, version });
    yield;
  }
  for (const [pod, version] of listed) drifts.push({ kind: 'missing', pod, version });
  return drifts;
}

/**
 * Returns the differences found in two consecutive checks. A late watch event cannot explain such a
 * difference.
 */
export function confirmedDrifts(former: readonly Drift[], now: readonly Drift[]): readonly Drift[] {
  const seen = new Set(former.map(idOf));
  return now.filter((drift) => seen.has(idOf(drift)));
}

const idOf = (drift: Drift): string => JSON.stringify(drift);

const takesCapacity = (pod: Pod): boolean =>
  agentOfPod(pod) !== undefined &&
  !neverRuns(pod) &&
  pod.status?.phase !== 'Succeeded' &&
  pod.status?.phase !== 'Failed';

function creditPod(sums: Sums, pod: Pod): void {
  const agent = agentOfPod(pod) ?? '';
  const asked = new Map<string, number>();
  const inits = pod.spec.initContainers ?? [];
  const sidecars = inits.filter((container) => container.restartPolicy === 'Always');
  const names = new Set(
    [...pod.spec.containers, ...inits].flatMap((container) => [
      ...Object.keys(container.resources?.requests ?? {}),
      ...Object.keys(container.resources?.limits ?? {}),
    ]),
  );
  for (const name of names) {
    const total = (containers: readonly Container[]): number =>
      containers.reduce((sum, container) => sum + countedOf(pod, container, name), 0);
    const running = total([...pod.spec.containers, ...sidecars]);
    let most = running;
    for (const [index, init] of inits.entries()) {
      if (init.restartPolicy === 'Always') continue;
      const before = inits
        .slice(0, index)
        .filter((container) => container.restartPolicy === 'Always');
      most = Math.max(most, total([...before, init]));
    }
    asked.set(name, most);
  }
  for (const [name, text] of Object.entries(pod.spec.resources?.requests ?? {}))
    if (name === 'cpu' || name === 'memory' || name.startsWith('hugepages-'))
      asked.set(name, countedOfWhole(pod, name, amountOf(name, text)));
  for (const [name, text] of Object.entries(pod.spec.overhead ?? {}))
    asked.set(name, (asked.get(name) ?? 0) + amountOf(name, text));
  for (const [name, amount] of asked) credit(sums, agent, modelName(name), amount);
  for (const [name, text] of annotatedAmounts(pod))
    credit(sums, agent, name, parseQuantity(name, text) ?? 0);
  if (isChargedGuest(pod) && pod.guest?.tier === 'revocable' && !asked.get(REVOCABLE_CPU))
    credit(sums, agent, REVOCABLE_CPU, DEFAULT_LENT_MILLIS);
}

const isChargedGuest = ({ guest, spec }: Pod): boolean =>
  guest !== undefined && (guest.admittedAtMs !== undefined || Boolean(spec.nodeName));

/** Returns the amount that a container requests or, during a resize, still holds. */
function countedOf(
  pod: Pod,
  { name: container, resources, ...rest }: Container,
  name: string,
): number {
  const text = resources?.requests?.[name] ?? resources?.limits?.[name];
  const wanted = text === undefined ? 0 : amountOf(name, text);
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const isResized =
    rest.restartPolicy === 'Always' || pod.spec.containers.some((each) => each.name === container);
  const status = isResized
    ? [...containerStatuses, ...initContainerStatuses].find((each) => each.name === container)
    : undefined;
  return largest(pod, wanted, heldOf(status, name));
}

/**
 * Like `countedOf`, for Pod-level resources. The amounts in the Pod's status include the Pod
 * overhead, so the overhead is subtracted.
 */
function countedOfWhole(pod: Pod, name: string, wanted: number): number {
  const overhead = amountOf(name, pod.spec.overhead?.[name] ?? '0');
  const held = heldOf(pod.status, name);
  return largest(pod, wanted, held === undefined ? undefined : Math.max(0, held - overhead));
}

type ResourceStatus = Pick<ContainerStatus, 'resources' | 'allocatedResources'>;

const heldOf = (status: ResourceStatus | undefined, name: string): number | undefined =>
  status?.resources === undefined
    ? undefined
    : Math.max(
        amountOf(name, status.resources.requests?.[name] ?? '0'),
        amountOf(name, status.allocatedResources?.[name] ?? '0'),
      );

function largest({ status }: Pod, wanted: number, held: number | undefined): number {
  if (held === undefined) return wanted;
  const resize = status?.conditions?.find((condition) => condition.type === 'PodResizePending');
  return resize?.reason === 'Infeasible' ? held : Math.max(wanted, held);
}

/**
 * Returns the resources that a Pod cannot request, and that an annotation has instead: devices by
 * claim, and the memory of a BestEffort borrower that release 0.6.0 has started.
 */
function annotatedAmounts(pod: Pod): readonly (readonly [string, string])[] {
  const { labels, annotations } = pod.metadata;
  const isTask = pod.guest === undefined ? labels?.['mezzo.dev/framework'] : isChargedGuest(pod);
  const text = isTask ? annotations?.[ANNOTATION.resources] : undefined;
  if (text === undefined || text === '') return [];
  try {
    const value: unknown = JSON.parse(text);
    return value !== null && typeof value === 'object' ? Object.entries(value) : [];
  } catch {
    return [];
  }
}

const MODEL_NAMES: { readonly [kube: string]: string } = {
  cpu: 'cpus',
  memory: 'mem',
  'ephemeral-storage': 'disk',
  'nvidia.com/gpu': 'gpus',
};
const modelName = (name: string): string => MODEL_NAMES[name] ?? name;
const amountOf = (name: string, text: string): number =>
  unitsOf(name, parseQuantity(modelName(name), text) ?? 0);
/**
 * Revocable capacity is counted in whole milli-CPUs and bytes, other extended resources in
 * thousandths.
 */
const unitsOf = (name: string, amount: number): number =>
  name === REVOCABLE_CPU || name === REVOCABLE_MEMORY ? amount / 1000 : amount;

function credit(sums: Sums, agent: string, name: string, amount: number): void {
  const row = entryOf(sums, agent, () => new Map());
  row.set(name, (row.get(name) ?? 0) + amount);
}

function differenceOn(
  agent: string,
  counted: ReadonlyMap<string, number> = new Map(),
  asked: ReadonlyMap<string, number> = new Map(),
): readonly Drift[] {
  const names = [...new Set([...counted.keys(), ...asked.keys()])].toSorted();
  const parts = names
    .filter((name) => (counted.get(name) ?? 0) !== (asked.get(name) ?? 0))
    .map((name) => {
      const [has, should] = [counted.get(name) ?? 0, asked.get(name) ?? 0];
      return `${name} is ${formatQuantity(name, has)}, its Pods ask for ${formatQuantity(name, should)}`;
    });
  return parts.length === 0 ? [] : [{ kind: 'amounts', agent, message: parts.join('; ') }];
}
