import type { TaskGroup } from '../../../common/model/job.ts';
import { memoize } from '../../../common/model/memo.ts';
import { fits } from '../../../common/model/resources.ts';
import { type OldTask, revisionOf } from '../scheduler/holds/storedReplacements.ts';
import { isReplica } from '../tasks/ownerKinds.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { fitsIn, type Rollout, replicaSetOf, type SuccessionPlan } from './decideSuccession.ts';
import type { GuestDemand } from './guestDemand.ts';
import type { GuestPod } from './rules/members.ts';

// A *vacancy* is the room of an old Pod, held for its replacement. `current` names the ReplicaSet
// of the Deployment's new template, and is undefined outside of a rollout.

export interface RolloutDemandFacts {
  /** Describes the rollout. Its `own` are the vacancies for the Pods of this PodSet. */
  readonly succession: SuccessionPlan;
  /** New Pods may pass some old Pods in the queue. This is the earliest `sinceMs` of those, or infinity. */
  readonly overtakenSinceMs: number;
  /** False if the node is closed to the group, whatever room it has. */
  readonly mayStartOn: (node: string, group: TaskGroup) => boolean;
}

/**
 * Adapts the pending tasks of a PodSet to the rollout of its owner: which go first, which may grow,
 * and which may not preempt. Outside of a rollout, the tasks stay as they are.
 */
export function decideRolloutDemand(
  pending: readonly GuestDemand[],
  facts: RolloutDemandFacts,
): readonly GuestDemand[] {
  const ordered = withNewFirst(pending, facts);
  const marked = withRolloutTerms(ordered, facts);
  return withExtraPods(marked, facts);
}

/** Backdates the wait of the new template's Pods, so that they come just before the old Pods. */
function withNewFirst(
  pending: readonly GuestDemand[],
  { succession: { current }, overtakenSinceMs }: RolloutDemandFacts,
): readonly GuestDemand[] {
  return pending.map((demand) =>
    demand.task.sinceMs >= overtakenSinceMs && replicaSetOf(demand.pod) === current
      ? { ...demand, task: { ...demand.task, sinceMs: overtakenSinceMs - 1 } }
      : demand,
  );
}

/**
 * Marks the replicas of an old template as `isOutdated`, so that they get no room that the rollout
 * needs. A new replica that is larger than the old ones gets `growsTo`, the most live Pods that its
 * rollout needs. That is infinity if the Pod only outgrows its own vacancy, which is used once.
 */
function withRolloutTerms(
  pending: readonly GuestDemand[],
  { succession: { rollout, own } }: RolloutDemandFacts,
): readonly GuestDemand[] {
  const growsTo = rollout?.growsTo;
  const current = rollout?.deployment.current;
  if (current === undefined && own.length === 0) return pending;
  const vacancies = new Map(own.map((vacancy) => [vacancy.instance, vacancy]));
  const asOutdated = memoize((group: TaskGroup) => ({ ...group, isOutdated: true }));
  const asGrowing = memoize((group: TaskGroup) => ({ ...group, growsTo: growsTo ?? Infinity }));
  return pending.map((demand) => {
    const { pod, task } = demand;
    const isOutdated = current !== undefined && replicaSetOf(pod) !== current;
    const grows = growsTo !== undefined || outgrows(pod, vacancies.get(task.instance)?.old);
    if (!isReplica(pod) || !(isOutdated || grows)) return demand;
    const group = isOutdated ? asOutdated(task.group) : asGrowing(task.group);
    return { ...demand, task: { ...task, group } };
  });
}

const outgrows = (pod: GuestPod, old: OldTask | undefined) =>
  old && revisionOf(pod) !== revisionOf(old.pod) && !fits(taskViewOf(pod).resources, old.resources);

/**
 * A rollout creates more Pods than its Deployment has replicas. These *extra* Pods use free room, but
 * preempt nothing if they will get the room of old Pods anyway.
 *
 * Example: 3 of 4 replicas run, and two new Pods wait. One fills the missing replica, and may
 * preempt. The other is extra.
 */
function withExtraPods(
  pending: readonly GuestDemand[],
  { succession: { rollout, own }, mayStartOn }: RolloutDemandFacts,
): readonly GuestDemand[] {
  // A rollout *falls back* to the template that worked when it has lost its last serving Pod.
  if (rollout === undefined || rollout.deployment.fallsBack) return pending;
  const withVacancy = new Set(own.map(({ instance }) => instance));
  const withoutVacancy = pending.filter(
    ({ task, pod }) => isReplica(pod) && !withVacancy.has(task.instance),
  );
  const extra = extraPodsAmong(withoutVacancy, rollout);
  const neverPreempts = 'the rollout of its Deployment uses the capacity of its old Pods instead';
  const getsRoomOfOldPod = ({ pod, task: { group } }: GuestDemand): boolean =>
    rollout
      .predecessorsOf(pod)
      .some(
        (old) => fitsIn(pod, old) && (old.pod.guest?.isWaiting || mayStartOn(old.agent, group)),
      );
  const withoutPreemption = new Map(
    [...Map.groupBy(extra, ({ task }) => task.group)]
      .filter(([, [first]]) => first && getsRoomOfOldPod(first))
      .map(([group]) => [group, { ...group, neverPreempts }]),
  );
  const isExtra = new Set(extra);
  return pending.map((demand) => {
    const group = isExtra.has(demand) ? withoutPreemption.get(demand.task.group) : undefined;
    return group === undefined ? demand : { ...demand, task: { ...demand.task, group } };
  });
}

/** Returns the waiting Pods that the Deployment needs neither for its budget nor for its replicas. */
function extraPodsAmong(
  withoutVacancy: readonly GuestDemand[],
  rollout: Rollout,
): readonly GuestDemand[] {
  // `lacking` more Pods must run before the disruption budget lets any old Pod be evicted.
  // `missing` replicas have neither a started Pod nor a vacancy. One Pod can serve both needs.
  const forBudget = withoutVacancy
    .filter(({ task }) => !task.group.isOutdated)
    .slice(0, rollout.lacking);
  const others = withoutVacancy.filter((demand) => !forBudget.includes(demand));
  const forReplicas = Math.max(0, rollout.missing - forBudget.length);
  const lastOld = withoutVacancy.findLast(({ task }) => task.group.isOutdated);
  const soonDeleted = lastOld && awaitsLargerPod(rollout, lastOld.pod) ? [lastOld] : [];
  return others.slice(forReplicas).concat(soonDeleted);
}

/**
 * True if a larger Pod of another revision has room, but is not ready yet. Once it is ready, the
 * Deployment deletes a waiting old Pod, so nothing should be preempted for that one.
 */
const awaitsLargerPod = ({ lacking, vacancies, predecessorsOf }: Rollout, old: GuestPod): boolean =>
  lacking === 0 &&
  predecessorsOf(old).some(({ pod, resources, readySinceMs, deleting }) => {
    if (fits(resources, taskViewOf(old).resources)) return false;
    return pod.guest?.isWaiting ? vacancies.length > 0 : readySinceMs === undefined && !deleting;
  });
