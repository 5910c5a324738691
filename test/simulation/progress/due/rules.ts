import { plainVictimsFor, roomFor } from '../../model/fit/demands.ts';
import { reportsBudget, reportsKeptVictim } from '../../model/fit/essential.ts';
import { isPinned, staysPinned, withoutMissed } from '../../model/fit/nominations.ts';
import { faultsOn, freeRoom, legalPreemption, without } from '../../model/fit/reference.ts';
import type { LivePod } from '../../model/observed/cluster.ts';
import type { Verdict } from '../../swarm/judges/judge.ts';
import { SLACK_SECONDS } from '../../swarm/judges/oracle.ts';
import { freeRoomSeconds, POOL_SECONDS, POOL_SHARE_SECONDS, reclaimSeconds } from './grace.ts';
import { borrowersOfGuarantee, spareTaskOfPeer, taskToMove } from './rightsAtRest.ts';
import { lowerRanks, victimsOfFairShare, victimsOfGuarantee } from './rightsByShares.ts';
import { VICTIMS_IN_POOL } from './rightsInPools.ts';
import type {
  Waiting,
  WaitingAtRest,
  WaitingByRank,
  WaitingForShare,
  WaitingInPool,
} from './waiting.ts';

// The room that waiting work is owed. Each table serves one reference, and has its rules in order.

export interface Rule<Work extends Waiting> {
  /** Returns the tasks that must leave, none for free room, or undefined if the rule gives no room. */
  readonly victims: (work: Work) => readonly LivePod[] | undefined;
  /** The kind of the finding. */
  readonly fault: (work: Work, victims: readonly LivePod[]) => string;
  /** How long the operator may take. A judge that waits for rest has its own patience instead. */
  readonly seconds?: (work: Work, victims: readonly LivePod[]) => number;
  readonly excuse?: (work: Work) => Verdict['excuse'];
  /** If true, the work is owed the room of later rules too, each in its own time. */
  readonly isOneOfSeveral?: boolean;
}

const does =
  (predicate: string) =>
  ({ who }: Waiting): string =>
    `${who} ${predicate}`;

const FREE_ROOM: Rule<Waiting> = {
  victims: ({ hasFreeRoom }) => (hasFreeRoom() ? [] : undefined),
  fault: does('does not get free room'),
};

const PINNED = 'a released Pod is pinned';

const pinned = ({ rest, demand }: WaitingAtRest) => isPinned(rest, demand) && PINNED;

const passedOver = ({ rest, demand }: WaitingAtRest) =>
  !roomFor(rest, withoutMissed(rest, demand)) && 'kube-scheduler passes over its only room';

/** In every story. */
export const AT_REST: readonly Rule<WaitingAtRest>[] = [
  {
    ...FREE_ROOM,
    excuse: (work) => (staysPinned(work.rest, work.demand) ? PINNED : passedOver(work)),
  },
  {
    victims: ({ rest, demand }) => plainVictimsFor(rest, demand),
    fault: does('does not get the room of victims'),
    excuse: (work) => pinned(work) || passedOver(work),
  },
  { victims: borrowersOfGuarantee, fault: does('does not get its guarantee back'), excuse: pinned },
  { victims: taskToMove, fault: does('does not get the room of one move'), excuse: pinned },
];

/** In every story, for an essential task that may preempt. Source: docs/concepts/preemption.md. */
export const ESSENTIAL_AT_REST: readonly Rule<WaitingAtRest>[] = [
  {
    victims: spareTaskOfPeer,
    fault: () => 'an essential task waits behind a spare one',
    excuse: pinned,
  },
];

/**
 * Tries every set of victims. A report names what blocks one set. If that is a budget, the report
 * does not say whether a fair share keeps another set from the job's tier, so the reference must.
 */
const legalVictims = ({ cluster, job, isWithinShare }: WaitingByRank) =>
  legalPreemption(
    cluster,
    job,
    (victims) =>
      reportsKeptVictim(cluster, job, victims) ||
      (reportsBudget(job) && isWithinShare(job, victims)),
  )?.victims;

/** Names what the victims would remove from the node on which the job would then start. */
function obstaclesOf({ cluster, job }: WaitingByRank, victims: readonly LivePod[]): string {
  const agent = freeRoom(without(cluster, victims), job);
  const codes = agent ? faultsOn(cluster, job, agent).map((code) => code.split(':')[0]) : [];
  return [...new Set(codes)].join(' and ');
}

/** With the reference `untidy`. */
export const BY_RANK: readonly Rule<WaitingByRank>[] = [
  { ...FREE_ROOM, fault: () => 'free room is not used' },
  {
    victims: legalVictims,
    fault: (work, victims) => `no preemption against ${obstaclesOf(work, victims)}`,
  },
];

export const FAIR_SHARE: Rule<WaitingForShare> = {
  victims: victimsOfFairShare,
  fault: does('does not get its fair share back'),
  seconds: reclaimSeconds,
};

/** With the reference `sharing`. */
export const BY_SHARES: readonly Rule<WaitingForShare>[] = [
  { ...FREE_ROOM, seconds: freeRoomSeconds },
  {
    victims: lowerRanks,
    fault: ({ who, job }) => `${who} of tier ${job.tier} does not preempt`,
    seconds: () => SLACK_SECONDS,
  },
  {
    victims: victimsOfGuarantee,
    fault: does('does not get its guarantee back'),
    seconds: reclaimSeconds,
  },
  FAIR_SHARE,
];

const inPool = (
  right: keyof typeof VICTIMS_IN_POOL,
  predicate: string,
  seconds = POOL_SECONDS,
): Rule<WaitingInPool> => ({
  victims: VICTIMS_IN_POOL[right],
  fault: does(predicate),
  seconds: () => seconds,
  isOneOfSeveral: true,
});

/** With the reference `pools`. */
export const IN_POOLS: readonly Rule<WaitingInPool>[] = [
  { ...FREE_ROOM, seconds: () => POOL_SECONDS },
  inPool('byRank', 'does not preempt a lower rank'),
  inPool('byPoolGuarantee', 'does not get its guarantee in a pool'),
  inPool('byOnlyGuarantee', 'does not get the only guarantee of the cluster'),
  inPool('byWeight', 'waits below its weighted share of a pool', POOL_SHARE_SECONDS),
  inPool('byStatus', 'waits below the entitlement that its Role shows', POOL_SHARE_SECONDS),
];
