import { type AgentId, agentId } from '../../../common/model/ids.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { memoizeInKey } from '../../../common/model/memo.ts';
import { add, NO_RESOURCES, type Resources } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import type { CacheReader } from '../runtime/cache.ts';
import { agentOfPod, neverRuns } from '../tasks/agentOfPod.ts';
import { isLostWithNode } from '../tasks/endCause.ts';
import { chargedTaskOf, countedPart, type TaskView } from '../tasks/taskView.ts';

/** What live Pods take on the nodes. Unlike the allocator's ledger, it knows no offers. */
export interface Ledger {
  /** The tasks and guests that use resources, and that their roles pay for. */
  readonly tasks: readonly TaskView[];
  /**
   * Tasks that are lost with their node, by agent. They count towards no quota or share. They
   * reduce their agent's capacity until their Pods end, because the node may come back.
   */
  readonly lost: ReadonlyMap<AgentId, readonly TaskView[]>;
  /**
   * Requests of the Pods on each agent that no role pays for. Includes Pods that kube-scheduler has
   * nominated for the agent.
   */
  readonly foreign: ReadonlyMap<AgentId, Resources>;
  /** Number of Pods of any kind on each agent, needed for the kubelet's Pod limit. */
  readonly podCount: ReadonlyMap<AgentId, number>;
}

/**
 * Builds the ledger. Each Pod counts on its agent (`agentOfPod`) until the Pod has ended, even
 * while it is terminating. `assumed` holds Pods that are being created, and Pods whose create
 * request got no reply. If the cache has a Pod of the same launch, that Pod counts instead.
 */
export function ledgerOf(pods: readonly Pod[], assumed: readonly Pod[]): Ledger {
  const tasks: TaskView[] = [];
  const lost = new Map<AgentId, readonly TaskView[]>();
  const foreign = new Map<AgentId, Resources>();
  const podCount = new Map<AgentId, number>();
  const count = (pod: Pod): void => {
    const { agent, task, isLost } = entryOf(pod);
    if (agent === undefined) return;
    podCount.set(agent, (podCount.get(agent) ?? 0) + 1);
    // `countedPart` leaves out invented resources, on which no node's room and no limit depends.
    if (task === undefined)
      foreign.set(
        agent,
        add(foreign.get(agent) ?? NO_RESOURCES, countedPart(pod, podRequests(pod))),
      );
    else if (isLost) lost.set(agent, [...(lost.get(agent) ?? []), task]);
    else tasks.push(task);
  };
  for (const pod of pods) count(pod);
  const names = new Set(assumed.map(({ metadata }) => metadata.name));
  const namesakes = names.size === 0 ? [] : pods.filter(({ metadata }) => names.has(metadata.name));
  const known = new Set(namesakes.filter(chargedTaskOf).map(launchKeyOf));
  for (const pod of assumed) if (!known.has(launchKeyOf(pod))) count(pod);
  return { tasks, lost, foreign, podCount };
}

/** What the ledger reads from a Pod. `agent` is undefined if the Pod takes no room. */
interface Entry {
  readonly agent: AgentId | undefined;
  readonly task: TaskView | undefined;
  readonly isLost: boolean;
}

const UNCOUNTED: Entry = { agent: undefined, task: undefined, isLost: false };
/** Cached, because all Pods of an agent are counted again whenever one of them changes. */
const entryOf = memoizeInKey((pod: Pod): Entry => {
  const agent = agentOfPod(pod);
  if (!agent || hasEnded(pod)) return UNCOUNTED;
  return { agent: agentId(agent), task: chargedTaskOf(pod), isLost: isLostWithNode(pod) };
});

/** Returns the agent on which a Pod takes room, whether or not a role pays for it. */
export const occupiedAgentOf = (pod: Pod): AgentId | undefined => entryOf(pod).agent;

/** Returns a Pod's task if `ledgerOf` would list it among the live tasks. */
export function liveTaskOf(pod: Pod): TaskView | undefined {
  const { task, isLost } = entryOf(pod);
  return isLost ? undefined : task;
}

/**
 * Returns a key that identifies one launch. The Pod name is not enough: a framework may reuse a
 * task id, and thus a Pod name, while the old Pod still exists. A guest exists before its launch,
 * which is its admission, so `isWaiting` tells its gated version from its admitted one.
 */
export function launchKeyOf({ guest, metadata }: Pod): string {
  const { namespace = '', name, uid, annotations } = metadata;
  if (guest !== undefined) return `${uid}/${guest.isWaiting}`;
  return `${namespace}/${name}/${annotations?.[ANNOTATION.launch] ?? ''}`;
}

/** True once the cache has a launched Pod. The cached Pod then counts instead of the assumed Pod. */
export function isLaunchCached(pods: Pick<CacheReader<Pod>, 'get'>, assumed: Pod): boolean {
  const cached = pods.get(assumed.metadata);
  return (
    cached !== undefined &&
    chargedTaskOf(cached) !== undefined &&
    launchKeyOf(cached) === launchKeyOf(assumed)
  );
}

/** As in Kubernetes, a Pod's resources are free once its phase is terminal, even if it still exists. */
export function hasEnded(pod: Pod): boolean {
  return pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed' || neverRuns(pod);
}
