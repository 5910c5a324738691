// Reclaim follows the policy, takes entitled tasks only if borrowed ones do not suffice, and keeps
// the taker within its part. Only room that can come back is lent.

import { breaksBurst } from '../../model/fit/bursts.ts';
import { extraPodsPaidBy, gradeOfNext, SPARE } from '../../model/fit/essential.ts';
import { faultsOn, mayDisplace, without } from '../../model/fit/reference.ts';
import { hasGuarantee, hasRoom, mayBorrow, withLentTo } from '../../model/fit/room.ts';
import { isActive, type LivePod, ownerOf, waitingCount } from '../../model/observed/cluster.ts';
import {
  activeTasks,
  ageSeconds,
  dropping,
  nextCount,
  openRecords,
  policyBetween,
  quorum,
  type Scene,
  type SharedJob,
} from '../../model/observed/scene.ts';
import { entitlements } from '../../model/shares/entitlements.ts';
import {
  exceeds,
  findVictims,
  hasExemptWithinShare,
  standingsOf,
  staysWithin,
} from '../../model/shares/standings.ts';
import {
  type Decision,
  NOTICE_MS,
  type SharingOracle,
  START_MS,
} from '../../swarm/judges/oracle.ts';

/** A framework without REQUEST counts as waiting until it suppresses, which may be after its last launch. */
function withAssumedTasks(decision: Decision): Decision {
  const { scene, job, records } = decision;
  const lacking = records.length - waitingCount(scene, job);
  if (!job.framework?.sendsNoRequest || lacking <= 0) return decision;
  const assumed = { ...job, instances: job.instances + lacking };
  const after = { ...scene, jobs: scene.jobs.map((other) => (other === job ? assumed : other)) };
  return { ...decision, scene: after, job: assumed, entitled: entitlements(after) };
}

export const reclaim: SharingOracle = {
  *onDecision(given) {
    const decision = withAssumedTasks(given);
    const { scene, job, records } = decision;
    const victims = records.flatMap(({ tasks }) => tasks);
    const standings = standingsOf(decision, victims, job, 'may');
    const rest = without(scene, victims);
    let isLastResort = false;
    for (const { rule, tasks } of records.filter((record) => record.rule.startsWith('Reclaim')))
      for (const pod of tasks) {
        const owner = ownerOf(scene, pod);
        if (owner === undefined || mayDisplace(scene, job, pod)) continue;
        yield* judgePolicy(given, rule, pod);
        const alike = records.filter(
          (other) =>
            other.rule === rule && other.tasks.some(({ task }) => task?.role === owner.role),
        );
        const after = { ...decision, scene: rest };
        const need = { job, count: Math.max(alike.length, nextCount(scene, job)) };
        const standing = standings.get(pod);
        if (standing === undefined) yield 'a task of the same role is reclaimed';
        if (standing === 'guaranteed') yield 'a guaranteed task is reclaimed';
        isLastResort ||= standing === 'entitled' || standing === 'base';
        if (rule === 'ReclaimGuarantee') {
          if (!staysWithin(after, 'guaranteed', need, owner.role))
            yield 'the taker ends above its guarantee';
          continue;
        }
        if (isBorrowedOnlyForExtraPod(decision, pod))
          yield 'a rollout loses a Pod although its role exceeds its share only by one extra Pod';
        if (!staysWithin(after, 'entitled', need, owner.role))
          yield 'the taker ends above its entitlement';
        const mayTakeEntitled =
          standing === 'entitled' && staysWithin(after, 'base', need, owner.role);
        if ((standing === 'entitled' && !mayTakeEntitled) || standing === 'base')
          yield 'an entitled task is reclaimed';
      }
    if (isLastResort && doBorrowedSuffice(decision))
      yield 'an entitled task is reclaimed although borrowed tasks would have sufficed';
  },

  *onLaunch({ scene, job, pod, past }) {
    const agent = scene.agents.find(({ name }) => name === pod.node);
    const promises = [
      job.status.gathering?.since,
      ...openRecords(job).map(({ startedAt }) => startedAt),
    ];
    const decidedMs = Math.min(...promises.map((time) => (time ? Date.parse(time) : scene.nowMs)));
    if (agent === undefined || decidedMs - past.reconfiguredMs < NOTICE_MS) return;
    const view = withLentTo(scene, job);
    // The room of borrowers comes back, so it backs a guarantee as free room does.
    const reclaimed = dropping(
      view,
      ({ task, state, labels, isFragile }) =>
        state === 'terminating' ||
        view.quotas.some(
          (quota) =>
            task &&
            hasGuarantee(quota) &&
            mayBorrow(view, { ...task, labels, isFragile }, quota.role),
        ),
    );
    // In a rollout, a Pod of an older template may start.
    const started = { ...job, amounts: pod.amounts };
    const isKept = [view, reclaimed].every((cluster) =>
      faultsOn(cluster, started, agent).some((code) => code.startsWith('HeldForGuarantee')),
    );
    if (isKept) yield `a ${job.tier} task gets a guarantee that cannot be taken back from it`;
  },
};

/** A gang has run as long as `minCount` of its members. Source: docs/concepts/sharing.md, "Turn reclaim on". */
function hasRunLongEnough(scene: Scene, taker: SharedJob, victim: LivePod): boolean {
  const owner = ownerOf(scene, victim);
  const { minRunSeconds } = policyBetween(scene, taker.role, owner?.role ?? '');
  const hasRun = (pod: LivePod): boolean => ageSeconds(scene, pod) >= minRunSeconds;
  // The decisions of one pass all see the gang as it was before the first of them.
  const takenNow = scene.jobs
    .flatMap((job) => (job === taker ? [] : openRecords(job)))
    .filter(({ startedAt }) => scene.nowMs - Date.parse(startedAt) < 1000)
    .flatMap(({ victims }) => victims.filter(({ job }) => job.endsWith(`/${owner?.name}`)))
    .map(({ pod }) => ({ ...victim, name: pod.slice(pod.indexOf('/') + 1) }));
  const members = owner?.gang ? [...activeTasks(scene, owner), ...takenNow] : [];
  return (
    hasRun(victim) || (owner?.gang !== undefined && members.filter(hasRun).length >= quorum(owner))
  );
}

type Plans = Pick<Decision, 'scene' | 'job' | 'records'>;

/** Until a drained service is back, its essential tasks wait for nothing. Source: docs/concepts/rollouts.md. */
const isUrgent = (plans: Plans, victim: LivePod): boolean =>
  plans.job.drainedMs !== undefined && gradeOfTaker(plans, victim) > SPARE;

/**
 * Whether the share would cover an essential Pod without any one extra Pod of its role. A ready extra Pod
 * that the share covers first is not the borrowed one. Source: docs/concepts/sharing.md, "Which Pods count as borrowed".
 */
function isBorrowedOnlyForExtraPod({ scene, entitled }: Decision, victim: LivePod): boolean {
  const extras = extraPodsPaidBy(scene, victim);
  const alike = scene.pods.filter((pod) => pod.task?.job === victim.task?.job && isActive(pod));
  const isBeyond = (pod: LivePod) => exceeds({ scene, entitled }, pod, 'entitled', 'may');
  const isCoveredWithout = (extra: LivePod): boolean => {
    if (extra.state === 'running' && !isBeyond(extra) && isBeyond(victim)) return false;
    const view = { scene: without(scene, [extra]), entitled };
    return alike.every((pod) => pod === extra || !exceeds(view, pod, 'entitled', 'may'));
  };
  return extras.length > 0 && extras.every(isCoveredWithout);
}

/** Returns the grade of the task for which a victim falls. The records of a decision serve one task each. */
function gradeOfTaker({ scene, job, records }: Plans, victim: LivePod): number {
  const task = victim.task && { ...victim.task, job: job.name };
  const served = records
    .slice(
      0,
      records.findIndex(({ tasks }) => tasks.includes(victim)),
    )
    .map((): LivePod => ({ ...victim, labels: job.labels, ...(task && { task }) }));
  return gradeOfNext({ ...scene, pods: [...scene.pods, ...served] }, job);
}

export function* judgePolicy({ scene, job, records }: Decision, rule: string, victim: LivePod) {
  const policy = policyBetween(scene, job.role, victim.task?.role ?? '');
  if (victim.task?.tier === 'production') yield 'a production task is reclaimed';
  if (policy.reclaim !== 'FairShare' && rule !== `Reclaim${policy.reclaim}`)
    yield `${rule} under the policy ${policy.reclaim}`;
  if (isUrgent({ scene, job, records }, victim)) return;
  if (!hasRunLongEnough(scene, job, victim)) yield 'a victim has not run minRunSeconds';
  // Without REQUEST, a wait lasts beyond the last launch, until SUPPRESS.
  if (job.framework?.sendsNoRequest && waitingCount(scene, job) <= 0) return;
  const sinceMs = job.waitsSinceMs;
  if (scene.nowMs - (sinceMs - (sinceMs % 1000)) < policy.afterSeconds * 1000)
    yield 'the taker has not waited afterSeconds';
}

/**
 * Counts the instances for which a decision makes room. One that fits in what is left of an earlier
 * victim's room has no record. Its number lies between the numbers that have one, or follows them.
 * One that follows counts only if it has the right to entitled victims itself.
 */
function servedCount(decision: Decision): number {
  const { scene, job, records } = decision;
  const numbers = records.map(({ instance }) => instance);
  const span = Math.max(...numbers) - Math.min(...numbers) + 1;
  const victims = records.flatMap(({ tasks }) => tasks);
  const after = without(scene, victims);
  const fits = (count: number): boolean =>
    count <= waitingCount(scene, job) && hasRoom(after, job, after.agents, count);
  const hasRight = (count: number): boolean =>
    victims.every(({ task }) =>
      (['guaranteed', 'base'] as const).some((cover) =>
        staysWithin(decision, cover, { job, count }, task?.role ?? job.role),
      ),
    );
  let served = fits(span) ? span : records.length;
  while (fits(served + 1) && hasRight(served + 1)) served++;
  return served;
}

/** Whether borrowed tasks alone could have made room for all instances of the decision. */
function doBorrowedSuffice(decision: Decision): boolean {
  const { scene, job, records } = decision;
  const need = { job, count: Math.max(servedCount(decision), nextCount(scene, job)) };
  const isGiver = (role: string): boolean =>
    records.some(({ tasks }) => tasks.some(({ task }) => task?.role === role));
  const isCandidate = (pod: LivePod): boolean => {
    const { role = job.role, tier } = pod.task ?? {};
    const policy = policyBetween(scene, job.role, role);
    const hasRight =
      (policy.reclaim !== 'Never' && staysWithin(decision, 'guaranteed', need, role)) ||
      (policy.reclaim === 'FairShare' && staysWithin(decision, 'entitled', need, role));
    return (
      tier === 'preemptible' &&
      role !== job.role &&
      hasRight &&
      (isGiver(role) || scene.nowMs - job.waitsSinceMs >= policy.afterSeconds * 1000 + NOTICE_MS) &&
      (policy.minRunSeconds === 0 ||
        ageSeconds(scene, pod) * 1000 >= policy.minRunSeconds * 1000 + START_MS)
    );
  };
  const victims = findVictims(scene, {
    isCandidate,
    mayGoTogether: (set) =>
      !hasExemptWithinShare(decision, set) &&
      !breaksBurst(scene, set, job) &&
      [...standingsOf(decision, set, job, 'must').values()].every(
        (standing) => standing === 'borrowed',
      ),
    hasRoom: (after) => hasRoom(after, job, after.agents, need.count),
  });
  return victims !== undefined;
}
