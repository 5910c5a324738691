import { isSilent } from '../../frameworkJobs.ts';
import { isWithin, namesIn, sum } from '../../model/facts/amounts.ts';
import type { Facts } from '../../model/facts/facts.ts';
import { isServing, type PodRecord } from '../../model/facts/podRecord.ts';
import { consumed } from '../../model/fit/books.ts';
import {
  canStart,
  type Demand,
  demandOf,
  demandsOf,
  isFor,
  isPart,
  isPlainVictim,
  sparesFor,
} from '../../model/fit/demands.ts';
import { withoutMissed } from '../../model/fit/nominations.ts';
import { refusingBudgets, without } from '../../model/fit/reference.ts';
import { mayBorrow, placing } from '../../model/fit/room.ts';
import {
  type Agent,
  type LivePod,
  onlyPool,
  ownerOf,
  poolOf,
  waitingCount,
} from '../../model/observed/cluster.ts';
import {
  guaranteesIn,
  historyOf,
  isHarmed,
  neverStarts,
  type Rest,
  recordOf,
  workloads,
} from '../../model/observed/restScene.ts';
import { activeTasks, branch, hasKnownSize, type Scene } from '../../model/observed/scene.ts';
import { isMovable } from '../../safety/moves.ts';
import { outdatedTasks } from '../judgeServices.ts';
import type { WaitingAtRest } from './waiting.ts';

// The tasks that must leave for waiting work in any story. These rights need no model of the shares.

/** Returns the borrowers that have the task's room, if a guarantee covers it beside all other work of its role. */
export function borrowersOfGuarantee({ rest, demand }: WaitingAtRest) {
  const { scene } = rest;
  const { job, gang } = demand;
  if (gang || job.tier !== 'preemptible' || !job.mayPreempt || !hasKnownSize(scene, job))
    return undefined;
  const unit = job.amounts.gpus ? 'gpus' : 'cpus';
  const wanted = sum(demandsOf(rest), ({ job: other, tasks }) => {
    const count = other === job ? 1 : Math.max(1, waitingCount(scene, other));
    return isWithin(other.role, job.role) ? count * sum(tasks, ({ amounts }) => amounts[unit]) : 0;
  });
  const covers = (part: Scene): boolean =>
    part.quotas.some(
      ({ role, guarantees }) =>
        role === job.role && consumed(part, role, unit) + wanted <= (guarantees[unit] ?? 0),
    );
  const guaranteed = guaranteesIn(scene);
  const borrowers = scene.pods.filter((pod) => {
    const owner = ownerOf(scene, pod);
    if (!owner || !isPlainVictim(rest, pod) || namesIn(pod.reserved).length > 0) return false;
    return (
      // A step borrows nothing new, but a guarantee still takes the room that it has.
      mayBorrow(scene, { ...owner, isFragile: false }, job.role) &&
      guaranteed.every(({ role }) => !branch(owner.role, job.role).includes(role))
    );
  });
  const isCoveredOn = (agent: Agent): boolean =>
    covers(scene) || covers(onlyPool(scene, poolOf(agent).name));
  return canStart(rest, demand, without(scene, borrowers), isCoveredOn) ? borrowers : undefined;
}

/** Whether the task has come from a move, or a move of its job has failed through the replacement. */
function hasHadItsMove(
  facts: Facts,
  { owner = '', placed, node }: PodRecord,
  { instance }: LivePod,
): boolean {
  const siblings = facts.podsOf(owner);
  return facts.moves.since(0).some(({ tasks, openedMs, closedMs }) => {
    const own = tasks.filter(({ uid }) => siblings.some(({ pod }) => pod.metadata.uid === uid));
    const replacements = siblings.filter(
      ({ createdMs }) => own.length > 0 && createdMs >= openedMs && createdMs <= closedMs,
    );
    return (
      ((placed?.atMs ?? 0) >= openedMs &&
        own.some((move) => move.to === node || move.instance === instance)) ||
      replacements.some((next) => neverStarts(next) || (!next.stopped && isHarmed(next)))
    );
  });
}

/**
 * Returns the scene after each simple move of a task: it is in no gang, its job is healthy, and its
 * copy fits beside it in the same pool.
 */
function afterMoves(rest: Rest, pod: LivePod): readonly Scene[] {
  const { facts, scene } = rest;
  const [job, record] = [ownerOf(scene, pod), recordOf(facts, pod)];
  if (!job || job.gang || job.tier === 'revocable' || isPart(rest, job)) return [];
  const isSimple =
    isServing(record) &&
    isMovable(facts, record) &&
    // A guest stops first, so the only Pod of a Deployment stays.
    (!job.isGuest || job.isAdhoc || job.instances > 1) &&
    historyOf(facts, job).filter(isServing).length === job.instances &&
    outdatedTasks(rest, job).length === 0 &&
    !hasHadItsMove(facts, record, pod) &&
    refusingBudgets(scene, [pod]).length === 0;
  if (!isSimple) return [];
  const left = without(scene, [pod]);
  // A service that has several nodes keeps two.
  const others = new Set(activeTasks(left, job).map(({ node }) => node));
  // Its priority gives a task that moves no accumulated room.
  const copy = demandOf(scene, { ...job, priority: -Infinity });
  return scene.agents
    .filter(
      ({ name }) => name !== pod.node && (job.isAdhoc || others.size !== 1 || !others.has(name)),
    )
    .filter((agent) => poolOf(agent).name === facts.certainPoolOf(pod.node))
    .filter((agent) => canStart(rest, copy, scene, (other) => other === agent))
    .map(({ name }) => placing(left, job, name));
}

export const mayMoveFor = (
  { run }: Rest,
  { job: { mayPreempt, tier, framework } }: Demand,
): boolean =>
  run.story.moves === true && mayPreempt && tier !== 'revocable' && !isSilent(framework);

/** Returns a task whose move would start the demand. A job gets three attempts an hour. */
export function taskToMove({ rest, demand }: WaitingAtRest): readonly LivePod[] | undefined {
  const failed = workloads(rest.facts)
    .flatMap((workload) => (isFor(workload, demand) && workload.status?.preemptions) || [])
    .filter(({ moves, phase }) => moves && phase === 'Abandoned');
  if (!mayMoveFor(rest, demand) || failed.length >= 3) return undefined;
  // An attempt for another job counts as a task's move of the hour.
  const isResting = ({ uid }: LivePod): boolean =>
    rest.facts.moves.since(0).some(({ tasks }) => tasks.some((task) => task.uid === uid)) &&
    !failed.some(({ moves }) => moves?.some((task) => task.uid === uid));
  const task = rest.scene.pods.find(
    (pod) =>
      !isResting(pod) &&
      !pod.name.startsWith(demand.name) &&
      afterMoves(rest, pod).some((next) => canStart(rest, demand, next)) &&
      // A task moves to make room, and not to attract a task with an affinity for it.
      canStart(rest, demand, without(rest.scene, [pod])),
  );
  return task && [task];
}

/** Returns a spare task of the same role and priority whose room a waiting essential task can use. */
export function spareTaskOfPeer({ rest, demand }: WaitingAtRest): readonly LivePod[] | undefined {
  const task = sparesFor(rest, demand.job).find((pod) =>
    canStart(rest, withoutMissed(rest, demand), without(rest.scene, [pod])),
  );
  return task && [task];
}
