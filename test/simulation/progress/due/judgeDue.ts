// A task, gang, borrower or framework gets free room, and production preempts plain victims. A
// guarantee comes back, and one simple move happens.

import { isSilent, onlyReclaims } from '../../frameworkJobs.ts';
import { isGated, isProtectedDatabase, isUnplaced } from '../../guests/guestFacts.ts';
import { jobNameOf } from '../../guests/guestJobs.ts';
import { consumed } from '../../model/fit/books.ts';
import { burstOf, passesBursts } from '../../model/fit/bursts.ts';
import {
  canStart,
  type Demand,
  demandOf,
  demandsOf,
  isFor,
  isPart,
  isPlainVictim,
  roomFor,
} from '../../model/fit/demands.ts';
import { refusingBudgets } from '../../model/fit/reference.ts';
import { mayBorrow, placing } from '../../model/fit/room.ts';
import {
  isWithin,
  type LivePod,
  onlyPool,
  poolOf,
  sum,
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
import {
  activeTasks,
  branch,
  DEFAULT_POLICY,
  dropping,
  hasKnownSize,
  ownerOf,
  policyBetween,
  type Scene,
} from '../../model/observed/scene.ts';
import { namesIn } from '../../safety/facts/amounts.ts';
import type { Facts } from '../../safety/facts/facts.ts';
import { isOperator, isServing, type PodRecord } from '../../safety/facts/podRecord.ts';
import { isMovable } from '../../safety/moves.ts';
import type { Verdict } from '../../swarm/judges/judge.ts';
import { judgeRollout, outdatedTasks, replaceable } from '../judgeServices.ts';

/** Whether a guarantee covers the task beside all other work of its role, and borrowers have the room. */
function isOwedGuarantee(rest: Rest, demand: Demand): boolean {
  const [{ scene }, { job, gang }] = [rest, demand];
  if (gang || job.tier !== 'preemptible' || !job.mayPreempt || !hasKnownSize(scene, job))
    return false;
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
  return canStart(
    rest,
    demand,
    dropping(scene, (pod) => borrowers.includes(pod)),
    (agent) => covers(scene) || covers(onlyPool(scene, poolOf(agent).name)),
  );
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
  const left = dropping(scene, (other) => other === pod);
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

const mayMoveFor = ({ run }: Rest, { job: { mayPreempt, tier, framework } }: Demand): boolean =>
  run.story.moves === true && mayPreempt && tier !== 'revocable' && !isSilent(framework);

/** Returns a task whose move would start the demand. A job gets three attempts an hour. */
function helperOf(rest: Rest, demand: Demand): LivePod | undefined {
  const failed = workloads(rest.facts)
    .flatMap((workload) => (isFor(workload, demand) && workload.status?.preemptions) || [])
    .filter(({ moves, phase }) => moves && phase === 'Abandoned');
  if (!mayMoveFor(rest, demand) || failed.length >= 3) return undefined;
  // An attempt for another job counts as a task's move of the hour.
  const isResting = ({ uid }: LivePod): boolean =>
    rest.facts.moves.since(0).some(({ tasks }) => tasks.some((task) => task.uid === uid)) &&
    !failed.some(({ moves }) => moves?.some((task) => task.uid === uid));
  return rest.scene.pods.find(
    (pod) =>
      !isResting(pod) &&
      !pod.name.startsWith(demand.name) &&
      afterMoves(rest, pod).some((next) => canStart(rest, demand, next)) &&
      // A task moves to make room, and not to attract a task with an affinity for it.
      canStart(
        rest,
        demand,
        dropping(rest.scene, (other) => other === pod),
      ),
  );
}

function kindOf({ job, gang }: Demand): string {
  if (job.framework) return 'framework';
  if (job.tier === 'revocable') return 'borrower';
  return gang ? 'gang' : 'task';
}

/** Kubernetes allows no change of the nodes that an admitted Pod may use. */
const pinnedPods = ({ facts }: Rest, { name }: Demand): readonly PodRecord[] =>
  facts.pods.filter(
    ({ pod, endedMs }) =>
      endedMs === undefined &&
      jobNameOf(pod)?.startsWith(name) &&
      !isGated(pod) &&
      !pod.spec.nodeName &&
      pod.spec.affinity?.nodeAffinity,
  );

export const isPinned = (rest: Rest, demand: Demand): boolean =>
  pinnedPods(rest, demand).length > 0;

/** For free room, Mezzo replaces a pinned Pod that has no place, unless it is in a gang or protected. */
const staysPinned = (rest: Rest, demand: Demand, room: string | undefined): boolean =>
  pinnedPods(rest, demand).some(
    ({ pod }) =>
      room !== 'free room' ||
      demand.job.gang !== undefined ||
      !isUnplaced(pod) ||
      isProtectedDatabase(rest.facts.api, pod),
  );

/**
 * Returns the nodes for which guests of the job were admitted of late, and bound elsewhere: two
 * that were evicted or rejected there, or one on a node that has accumulated room ever since.
 */
export function missedNodes({ facts, scene }: Rest, { job }: Demand): readonly string[] {
  const guests = job.isGuest ? historyOf(facts, job) : [];
  const tookAccumulatedRoom = ({ node, firstNode, placed }: PodRecord): boolean => {
    const ageMs = facts.nowMs - (placed?.atMs ?? -Infinity);
    const accumulatesSinceThen = ({ status: { gathering } }: Scene['jobs'][number]): boolean =>
      gathering?.places.some(({ agent }) => agent === node) === true &&
      Date.parse(gathering.since) <= scene.nowMs - ageMs;
    return node !== firstNode && ageMs < 610_000 && scene.jobs.some(accumulatesSinceThen);
  };
  const missed = guests.filter(
    ({ pod, node, firstNode, stopped, endedMs = -Infinity }) =>
      node !== firstNode &&
      (stopped ? isOperator(stopped.by) : pod.status?.message?.startsWith('Pod was rejected')) &&
      (stopped?.atMs ?? endedMs) > facts.nowMs - 610_000,
  );
  return scene.agents
    .map(({ name }) => name)
    .filter(
      (name) =>
        missed.filter(({ firstNode }) => firstNode === name).length > 1 ||
        guests.some((guest) => guest.firstNode === name && tookAccumulatedRoom(guest)),
    );
}

/** The demand avoids those nodes. To cordon them would free the quota of their Reservations. */
export const withoutMissed = (rest: Rest, demand: Demand): Demand => ({
  ...demand,
  avoided: [...(demand.avoided ?? []), ...missedNodes(rest, demand)],
});

/** Work starts if it has free room, plain victims, a guarantee or one simple move. */
export const judgeDue = (rest: Rest): readonly Verdict[] =>
  demandsOf(rest).map((demand) => {
    const { name, job } = demand;
    // The extra Pod of a rollout takes nothing from others if it fits in the room of an old one.
    const mayShrink = job.isGuest && !rest.run.plans.get(name)?.staysWhole;
    if (mayShrink && replaceable(rest, job).length > 0 && !canStart(rest, demand))
      return judgeRollout(rest, job);
    const helper = helperOf(rest, demand);
    const plain = roomFor(rest, demand);
    const isMissed = plain !== undefined && !roomFor(rest, withoutMissed(rest, demand));
    const room =
      plain ??
      (isOwedGuarantee(rest, demand) ? 'its guarantee back' : helper && 'the room of one move');
    const { status } = workloads(rest.facts).find((workload) => isFor(workload, demand)) ?? {};
    return {
      subject: `${name} ("${status?.pending?.summary ?? ''}")${helper ? `; ${helper.name} can move` : ''}`,
      fault: room && `a ${kindOf(demand)} does not get ${room}`,
      excuse: staysPinned(rest, demand, plain)
        ? 'a released Pod is pinned'
        : isMissed && 'kube-scheduler passes over its only room',
    };
  });

/** Returns the time until which the delays of a policy can hold back a reclaim or a move. */
export function delayedUntilMs(rest: Rest): number {
  const { run, facts, scene } = rest;
  const afterMs = ({ afterSeconds } = DEFAULT_POLICY) => run.stage.changedMs + 1000 * afterSeconds;
  const times = demandsOf(rest).flatMap((demand) => {
    const { role, framework } = demand.job;
    const tier = onlyReclaims(framework) ? 'preemptible' : demand.job.tier;
    const hasQuota = scene.quotas.some((quota) => isWithin(role, quota.role));
    const dueMs = (pod: LivePod): number => {
      const record = recordOf(facts, pod);
      if (!pod.task || pod.task.job.startsWith(demand.name)) return 0;
      const policy = policyBetween(scene, role, pod.task.role);
      const isOn = policy.reclaim === 'FairShare' || (policy.reclaim === 'Guarantee' && hasQuota);
      const mayReclaim =
        isOn && tier === 'preemptible' && record.tier === tier && record.role !== role;
      // A service looks for room beside a burst, as if its task were new.
      const isNew = burstOf(ownerOf(scene, pod)) && passesBursts(scene, demand.job);
      const startMs = isNew ? afterMs(policy) : (record.placed?.atMs ?? 0);
      return Math.max(
        mayReclaim ? Math.max(afterMs(policy), startMs + 1000 * policy.minRunSeconds) : 0,
        // A task that may not move counts too, so that a wrong move has time to happen.
        mayMoveFor(rest, demand) ? afterMs(run.story.policy) : 0,
      );
    };
    return canStart(
      rest,
      demand,
      dropping(scene, (pod) => dueMs(pod) > 0),
    )
      ? scene.pods.map(dueMs)
      : [];
  });
  return Math.max(0, ...times);
}
