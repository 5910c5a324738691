import { isSilent, onlyReclaims } from '../../frameworkJobs.ts';
import { breaksBurst } from '../../model/fit/bursts.ts';
import { meetsRefusedLimit, ranksAbove } from '../../model/fit/reference.ts';
import { type Agent, type LivePod, onlyPool } from '../../model/observed/cluster.ts';
import {
  hasKnownSize,
  nextCount,
  policyBetween,
  type SharedJob,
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
} from '../../model/shares/standings.ts';
import type { SharedMoment, WaitingForShare } from './waiting.ts';

// The tasks that a waiting job may evict, by the entitlements that `model/shares/` computes.

type Victims = readonly LivePod[] | undefined;

/** Reclaim of fair shares may pause after this many victims in a minute. */
const VICTIMS_PER_MINUTE = 10;

const mayFairSharesPause = ({ scene, past }: SharedMoment): boolean =>
  past.evictions.filter(
    ({ atMs, rule }) => rule === 'ReclaimFairShare' && scene.nowMs - atMs < 60_000,
  ).length >= VICTIMS_PER_MINUTE;

/** Returns the standings of the tasks that the job may reclaim from a role, by the right's name. */
export function reclaimable(moment: SharedMoment, job: SharedJob, giver: string) {
  const { reclaim } = policyBetween(moment.scene, job.role, giver);
  const need = { job, count: nextCount(moment.scene, job) };
  const [isGuaranteed, isBase, isEntitled] = COVERS.map(
    (cover) => reclaim !== 'Never' && staysWithin(moment, cover, need, giver),
  );
  const isOwedShare = reclaim === 'FairShare' && isEntitled && !isSilent(job.framework);
  const ofShare: Standing[] = isBase ? ['borrowed', 'entitled'] : ['borrowed'];
  return {
    guarantee: isGuaranteed ? ['borrowed', 'entitled', 'base'] : [],
    fairShare: isOwedShare ? ofShare : [],
  };
}

/** Returns a smallest set of victims that gives the work room, unless only a refused Quota is in its way. */
export function victimsFor(
  { scene, job, pool, agents, fitsIn }: WaitingForShare,
  rules: Omit<Parameters<typeof findVictims>[1], 'hasRoom'>,
): Victims {
  const parts = pool === undefined ? [scene] : [scene, onlyPool(scene, pool)];
  const isRefusedOn = (agent: Agent): boolean =>
    parts.some((part) => meetsRefusedLimit(part, job, agent));
  return agents.every(isRefusedOn) ? undefined : findVictims(scene, { ...rules, hasRoom: fitsIn });
}

/** Returns victims of a lower rank that no share protects. */
export function lowerRanks(work: WaitingForShare): Victims {
  const { scene, job } = work;
  if (!hasKnownSize(scene, job)) return undefined;
  const isProtected = job.tier === 'production' ? isKeptFromTier : protectingCover;
  return victimsFor(work, {
    isCandidate: (pod) => ranksAbove(scene, job, pod),
    mayGoTogether: (victims) =>
      victims.every((pod) => ranksAbove(scene, job, pod, victims)) &&
      !isProtected(work, job, victims, 'must'),
  });
}

/** Returns victims of other roles. `owed` gives the standings that the job may take from a role. */
function reclaimed(
  work: WaitingForShare,
  owed: (giver: string) => readonly string[],
  isForbidden = (_victims: readonly LivePod[]) => false,
): Victims {
  const { scene, job } = work;
  if (!hasKnownSize(scene, job)) return undefined;
  if (job.tier === 'production' && !onlyReclaims(job.framework)) return undefined;
  const roleOf = ({ task }: LivePod): string => task?.role ?? job.role;
  return victimsFor(work, {
    isCandidate: (pod) =>
      pod.task?.tier === 'preemptible' && roleOf(pod) !== job.role && owed(roleOf(pod)).length > 0,
    mayGoTogether: (victims) =>
      !isForbidden(victims) &&
      [...standingsOf(work, victims, job, 'must')].every(([pod, standing]) =>
        owed(roleOf(pod)).includes(standing),
      ),
  });
}

/** A guarantee waits for young borrowed tasks. Source: docs/concepts/sharing.md, "What is reclaimed". */
export function victimsOfGuarantee(work: WaitingForShare): Victims {
  const owed = (giver: string) => reclaimable(work, work.job, giver).guarantee;
  const borrowed = (giver: string) => owed(giver).filter((standing) => standing === 'borrowed');
  return reclaimed(work, borrowed) ?? reclaimed(work, owed);
}

export const victimsOfFairShare = (work: WaitingForShare): Victims =>
  reclaimed(
    work,
    (giver) => reclaimable(work, work.job, giver).fairShare,
    (victims) =>
      mayFairSharesPause(work) ||
      hasExemptWithinShare(work, victims) ||
      breaksBurst(work.scene, victims, work.job),
  );
