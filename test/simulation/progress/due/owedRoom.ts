import { isSilent, onlyReclaims, WARNING_MS } from '../../frameworkJobs.ts';
import { breaksBurst } from '../../model/fit/bursts.ts';
import { meetsRefusedLimit, outranks, ranksAbove } from '../../model/fit/reference.ts';
import { backedByBorrowers, hasRoom, withAccumulatedRoom } from '../../model/fit/room.ts';
import type { Agent, LivePod } from '../../model/observed/cluster.ts';
import {
  ageSeconds,
  hasKnownSize,
  isBackingOff,
  nextCount,
  openRecords,
  ownerOf,
  policyBetween,
  type Scene,
  type SharedJob,
  waitingJobs,
} from '../../model/observed/scene.ts';
import { COVERS } from '../../model/shares/entitlements.ts';
import {
  findVictims,
  hasExemptWithinShare,
  isKeptFromTier,
  protectingCover,
  type Standing,
  standingsOf,
  staysWithin,
  type View,
} from '../../model/shares/standings.ts';
import { type Past, SLACK_SECONDS, type Suspicion } from '../../swarm/judges/oracle.ts';

type Moment = View & { readonly past: Pick<Past, 'evictions'> };

/** Reclaim of fair shares may pause after this many victims in a minute. */
const VICTIMS_PER_MINUTE = 10;

const mayFairSharesPause = ({ scene, past }: Moment): boolean =>
  past.evictions.filter(
    ({ atMs, rule }) => rule === 'ReclaimFairShare' && scene.nowMs - atMs < 60_000,
  ).length >= VICTIMS_PER_MINUTE;

/** Returns the agents on which no preemption holds room for another job. */
export const unheldAgents = (scene: Scene, job: SharedJob): readonly Agent[] =>
  scene.agents.filter(({ name }) =>
    scene.jobs.every(
      (other) => other === job || openRecords(other).every(({ agent }) => agent !== name),
    ),
  );

/** Only one gang accumulates at a time, and no gang starts without accumulating its places. */
export const awaitsOtherGang = (scene: Scene, job: SharedJob): boolean =>
  nextCount(scene, job) > 1 &&
  scene.jobs.some(
    (other) => other !== job && other.gang && other.places.length > 0 && !outranks(job, other),
  );

/** Returns the standings of the tasks that the job may reclaim from a role, by the right's name. */
function reclaimable(moment: Moment, job: SharedJob, giver: string) {
  const { reclaim } = policyBetween(moment.scene, job.role, giver);
  const need = { job, count: nextCount(moment.scene, job) };
  const [isGuaranteed, isBase, isEntitled] = COVERS.map(
    (cover) => reclaim !== 'Never' && staysWithin(moment, cover, need, giver),
  );
  const isOwedShare = reclaim === 'FairShare' && isEntitled && !isSilent(job.framework);
  const ofShare: Standing[] = isBase ? ['borrowed', 'entitled'] : ['borrowed'];
  return {
    guarantee: isGuaranteed ? ['borrowed', 'entitled', 'base'] : [],
    'fair share': isOwedShare ? ofShare : [],
  };
}

/** Free room may be kept from a job for as long as another role's job waits to reclaim from it. */
function keptSeconds(moment: Moment, job: SharedJob): number {
  const { scene } = moment;
  const delays = waitingJobs(scene).flatMap((rival) => {
    if (rival.role === job.role || job.tier !== 'preemptible') return [];
    const { afterSeconds } = policyBetween(scene, rival.role, job.role);
    const isOwed = Object.values(reclaimable(moment, rival, job.role)).flat().length > 0;
    const isEarly = scene.nowMs - rival.waitsSinceMs < 1000 * (afterSeconds + SLACK_SECONDS);
    return isOwed && isEarly ? afterSeconds : [];
  });
  return Math.max(0, ...delays);
}

/** Looks for room that a waiting job must get: free room, or the room of victims. */
export function owedRoom(moment: Moment, job: SharedJob): Suspicion | undefined {
  const { scene } = moment;
  if (isBackingOff(scene, job) || awaitsOtherGang(scene, job)) return undefined;
  const who = nextCount(scene, job) > 1 ? 'a gang' : 'an instance';
  const agents = unheldAgents(scene, job);
  const fitsIn = (after: Scene): boolean => {
    const held = withAccumulatedRoom(after, job);
    return hasRoom(job.tier === 'production' ? backedByBorrowers(held) : held, job, agents);
  };
  if (fitsIn(scene))
    return {
      kind: `${who} does not get free room`,
      job,
      seconds: SLACK_SECONDS + keptSeconds(moment, job),
    };
  if (!hasKnownSize(scene, job)) return undefined;
  if (agents.every((agent) => meetsRefusedLimit(scene, job, agent))) return undefined;
  const suspect = (kind: string, victims: readonly LivePod[], waitSeconds = 0): Suspicion => ({
    kind: `${who} ${kind}`,
    job,
    seconds: waitSeconds + SLACK_SECONDS,
    detail: `it fits without ${victims.map(({ name }) => name).join(', ')}`,
  });
  const lower = findVictims(scene, {
    isCandidate: (pod) => ranksAbove(scene, job, pod),
    mayGoTogether: (victims) =>
      victims.every((pod) => ranksAbove(scene, job, pod, victims)) &&
      !(job.tier === 'production' ? isKeptFromTier : protectingCover)(moment, job, victims, 'must'),
    hasRoom: fitsIn,
  });
  if (lower !== undefined) return suspect(`of tier ${job.tier} does not preempt`, lower);
  if (job.tier === 'production' && !onlyReclaims(job.framework)) return undefined;
  const roleOf = ({ task }: LivePod): string => task?.role ?? job.role;
  for (const right of ['guarantee', 'fair share'] as const) {
    const owed = (pod: LivePod) => reclaimable(moment, job, roleOf(pod))[right];
    const among = (standings: typeof owed) =>
      findVictims(scene, {
        isCandidate: (pod) =>
          pod.task?.tier === 'preemptible' && roleOf(pod) !== job.role && standings(pod).length > 0,
        mayGoTogether: (set) =>
          (right === 'guarantee' ||
            !(
              mayFairSharesPause(moment) ||
              hasExemptWithinShare(moment, set) ||
              breaksBurst(scene, set, job)
            )) &&
          [...standingsOf(moment, set, job, 'must')].every(([pod, standing]) =>
            standings(pod).includes(standing),
          ),
        hasRoom: fitsIn,
      });
    // A guarantee waits for young borrowed tasks. Source: docs/concepts/sharing.md, "What is reclaimed".
    const borrowed = (pod: LivePod) => owed(pod).filter((standing) => standing === 'borrowed');
    const victims = (right === 'guarantee' ? among(borrowed) : undefined) ?? among(owed);
    if (victims === undefined) continue;
    // The warning of a framework begins only when the last victim has run long enough.
    const warningSeconds = victims.some((pod) => ownerOf(scene, pod)?.framework)
      ? WARNING_MS / 1000
      : 0;
    const waits = victims.map((pod) => {
      const { afterSeconds, minRunSeconds } = policyBetween(scene, job.role, roleOf(pod));
      const hasRun = ageSeconds(scene, pod) > minRunSeconds + warningSeconds + SLACK_SECONDS;
      return afterSeconds + (hasRun ? 0 : minRunSeconds);
    });
    return suspect(`does not get its ${right} back`, victims, Math.max(...waits));
  }
  return undefined;
}
