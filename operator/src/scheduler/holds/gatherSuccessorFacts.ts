/**
 * Reads the facts from which `decideReplacement` and `decideSuccessorHold` decide whether room stays
 * held for a successor, and how much. A `Replacement` is the record of the task that has stopped.
 */

import { isPausedFor } from '../../../../common/model/devicePause.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { fits } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { slotsLeft } from '../../capacity/podSlots.ts';
import { poolOfAgentOrDefault } from '../../capacity/poolBook.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import { allocationsOn } from '../../capacity/snapshot.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { allowsNode } from '../../placement/gather/possibleNodes.ts';
import { guestRulesOf } from '../../placement/guestRules.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { isLostWithNode } from '../../tasks/endCause.ts';
import { ownerKindOf } from '../../tasks/ownerKinds.ts';
import { isLeaving, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import type { Demand, Workload } from '../workload.ts';
import { agentTakingSuccessors } from './agentTakingSuccessors.ts';
import type { SuccessorFacts } from './decideSuccessorHold.ts';
import type { HoldRequest } from './holdBook.ts';
import { CAUSES, type Replacement } from './replacement.ts';
import type { ReplacementSources } from './replacements.ts';
import type { ReplacementTable } from './replacementTable.ts';
import { revisionOf } from './storedReplacements.ts';

export interface FactSources extends ReplacementSources {
  readonly allocation: () => Pick<AllocationState, 'lastFigures' | 'agent' | 'limits'>;
  readonly all: ReplacementTable;
}

const FAILURES_TO_LEAVE_DOMAIN = 2;

const demandsByInstance = memoize(
  (pending: readonly Demand[]) => new Map(pending.map((demand) => [demand.task.instance, demand])),
);

/** Returns a cache key: all that the decisions about one successor read of its workload. */
export function workloadFactsOf(workload: Workload | undefined, { old }: Replacement) {
  if (workload === undefined) return [];
  const { uid, role, tier, priority, isUpdating, pending } = workload;
  const { task, notBeforeMs } = demandsByInstance(pending).get(old.instance) ?? {};
  return [uid, role, tier, priority, isUpdating, workload.needs(old.instance), task, notBeforeMs];
}

export function gatherSuccessorFacts(
  sources: FactSources,
  replacement: Replacement,
  { workload, isVictim }: Pick<SuccessorFacts, 'workload' | 'isVictim'>,
): SuccessorFacts {
  const { world, clock } = sources;
  const { old } = replacement;
  const pending = workload && demandsByInstance(workload.pending).get(old.instance);
  const name = pending?.task.podName ?? old.pod.metadata.name;
  const successorPod = old.pod.guest && world.pods.get({ ...old.pod.metadata, name });
  return {
    kind: 'observed',
    monotonicMs: clock.monotonicMs(),
    wallMs: clock.nowMs(),
    live: liveOldTask(world, replacement),
    workload,
    pending,
    isVictim,
    isGangIdle: isGangIdle(world, replacement, workload),
    pool: poolOfAgentOrDefault(world.nodes, old.agent),
    hasOtherRevision:
      successorPod !== undefined && revisionOf(successorPod) !== revisionOf(old.pod),
    roomFor: (request) => roomOnAgent(sources, replacement, request),
    // True if the old agent is ruled out for the successor or, with `former`, for a Pod with the
    // old Pod's rules, which a rollback would bring back.
    isClosedTo: (pod) => {
      const node = world.nodes.get({ name: old.agent });
      if (!node || !pending) return false;
      const { group } = pending.task;
      if (pod !== 'former') return !allowsNode(world, group, node);
      // A record that was restored from a status lacks the old Pod's rules.
      if (!('spec' in old.pod)) return false;
      return !allowsNode(world, { ...group, ...guestRulesOf(old.pod as Pod) }, node);
    },
  };
}

/** Returns the old task, unless it has ended or counts as ended because its node is down. */
function liveOldTask({ pods }: World, { old, cause }: Replacement): TaskView | undefined {
  const pod = pods.get(old.pod.metadata);
  if (pod === undefined || pod.metadata.uid !== old.pod.metadata.uid) return undefined;
  const task = taskViewOf(pod);
  // A guest's node may be reported as down only after the guest's deletion, so `cause` can miss it.
  // A numbered guest, as of a StatefulSet, is left out: its successor needs its name.
  const mayBeLost =
    CAUSES[cause].isLost || (pod.guest && !ownerKindOf(pod.guest.owner).succession.isNumbered);
  return task.terminal || (mayBeLost && isLostWithNode(pod)) ? undefined : task;
}

/**
 * True if the gang runs no task, and should give up its old places to look for room as a whole. A
 * job's gang does so after an eviction. A gang of guests does so after two failures on one of its
 * agents, because its topology domain may have no other room.
 */
function isGangIdle(world: World, { jobKey, old, cause }: Replacement, workload?: Workload) {
  if (!workload?.gang) return false;
  if (old.pod.guest) {
    if (!workload.gang.topologyKey) return false;
    const failures = world.failuresOf?.(jobKey).get(old.agent) ?? 0;
    if (failures < FAILURES_TO_LEAVE_DOMAIN) return false;
  } else if (!CAUSES[cause].isEvicted) return false;
  const tasks = world.pods.byIndex('job', jobKey).map(taskViewOf);
  return tasks.every((task) => task.terminal || isLeaving(task));
}

/**
 * Says whether the request `fits` on its agent, without the old task and the guests that must give
 * way. `isCrowded` is true if it does not fit beside all other tasks. Undefined if the agent is
 * closed.
 */
function roomOnAgent(
  { world, allocation, all }: FactSources,
  { old }: Replacement,
  { agent, role, jobKey, instance, resources }: HoldRequest,
) {
  const figures = agentTakingSuccessors(world, allocation(), agent);
  if (!figures || isPausedFor(figures.agent.deviceFaults, resources)) return undefined;
  const oldKey = cacheKey(old.pod.metadata);
  const ofOtherInstances = figures.ledger.tasks.filter(
    (task) => task.key !== oldKey && (task.jobKey !== jobKey || task.instance !== instance),
  );
  const fitsBeside = (some: readonly TaskView[]): boolean => {
    const others = allocationsOn({ tasks: some, offers: [], holds: [], reservations: new Map() });
    return fits(resources, roomFor(figures.agent, role, others).resources);
  };
  // A guest that is not bound yet yields to a successor (`takesKeptRoom`), unless it is one itself.
  const keepsItsRoom = (task: TaskView): boolean =>
    task.pod.guest === undefined ||
    hasNode(task.pod) ||
    all.get({ ...task, jobKey: task.jobKey ?? '' }) !== undefined;
  const ownPodSlots = figures.ledger.tasks.length - ofOtherInstances.length;
  const hasPodSlot = slotsLeft(world, agent, figures.ledger) + ownPodSlots > 0;
  const isCrowded = !fitsBeside(ofOtherInstances);
  const hasRoom = hasPodSlot && (!isCrowded || fitsBeside(ofOtherInstances.filter(keepsItsRoom)));
  return { isCrowded, fits: hasRoom };
}
