import { poolsNamedBy, quotasIn } from '../safety/facts/quotaRules.ts';
import { guarantee, used } from '../sharing/entitlements.ts';
import {
  type Moment,
  type SharingOracle,
  SLACK_SECONDS,
  type Suspicion,
} from '../sharing/oracle.ts';
import {
  awaitsOtherGang,
  mayFairSharesPause,
  owedRoom,
  unheldAgents,
} from '../sharing/owedRoom.ts';
import { hasGuarantee, hasRoom, withGatheredRoom } from '../sharing/room.ts';
import {
  activeTasks,
  branch,
  dropping,
  isBackingOff,
  nextCount,
  ownerOf,
  type Policy,
  policyBetween,
  type Scene,
  type SharedJob,
  waitingJobs,
} from '../sharing/scene.ts';
import { coversInForce, findVictims } from '../sharing/standings.ts';
import { roomFor } from '../sharing/taskClasses.ts';
import { MAX_WAIT_SECONDS } from '../swarm/draw/platform.ts';
import { isWithin, type LivePod, onlyPool, sum } from '../untidy/cluster.ts';
import { outranks } from '../untidy/reference.ts';
import { smallCluster } from './poolEntitlements.ts';
import { agentsIn, isSplit, poolAt, usablePools } from './poolScene.ts';
import { contestFor, contestIn, surplusOf } from './weightedShares.ts';

const SECONDS = SLACK_SECONDS + MAX_WAIT_SECONDS;

interface Waiting extends Moment {
  readonly job: SharedJob;
  readonly pool: string;
}

/** Returns whether a task may be a victim once `earlier` are gone, or undefined if nothing is owed. */
type Right = (
  waiting: Waiting,
) => ((owner: SharedJob, earlier: readonly LivePod[]) => boolean) | undefined;

const reclaimOf = (scene: Scene, job: SharedJob, owner: SharedJob): Policy['reclaim'] =>
  [job, owner].every(({ tier }) => tier === 'preemptible') && job.role !== owner.role
    ? policyBetween(scene, job.role, owner.role).reclaim
    : 'Never';

/** The job fits the guarantee of its own role, and the victim has no part in any guarantee. */
function byGuarantee(scene: Scene, job: SharedJob): ReturnType<Right> {
  const { role, amounts } = job;
  if (scene.jobs.some((other) => other.role !== role && isWithin(other.role, role)))
    return undefined;
  if (roomFor(amounts, guarantee(scene, role), used(scene, role)) < nextCount(scene, job))
    return undefined;
  return (owner) =>
    reclaimOf(scene, job, owner) !== 'Never' &&
    !scene.quotas.some((quota) => hasGuarantee(quota) && isWithin(owner.role, quota.role));
}

/** The job stays within its weighted share of the pool, and the victim is beyond its own. */
const byWeight: Right = (waiting) => {
  const { scene, job, pool } = waiting;
  const contest = contestIn(scene, pool);
  if (contest === undefined || mayFairSharesPause(waiting)) return undefined;
  const needed = nextCount(scene, job) * (job.amounts[contest.resource] ?? 0);
  // An eviction would only swap places if the role has the missing part in another of the job's pools.
  const others = usablePools(scene, job)
    .filter((other) => other !== pool)
    .map((other) => contestFor(scene, other, contest.resource));
  const isWithinShare = (path: string): boolean => {
    const limits = contest.scene.quotas.filter(({ role }) => isWithin(job.role, role));
    const missing = Math.min(
      -surplusOf(contest, path),
      ...limits.map(
        (quota) =>
          (quota.limits[contest.resource] ?? Infinity) -
          used(contest.scene, path)[contest.resource],
      ),
    );
    return needed + sum(others, (other) => Math.max(0, surplusOf(other, path))) <= missing;
  };
  return (owner, earlier) => {
    // The share of the victim is largest if only the two roles want the pool.
    const duel = {
      ...contest,
      rivals: [job, owner],
      scene: dropping(contest.scene, (pod) => earlier.includes(pod)),
    };
    const isOnlyJob = contest.rivals.every(
      (other) => other.role !== owner.role || other.name === owner.name,
    );
    return (
      isOnlyJob &&
      reclaimOf(scene, job, owner) === 'FairShare' &&
      branch(job.role, owner.role).every(isWithinShare) &&
      branch(owner.role, job.role).every((path) => surplusOf(duel, path) > 0)
    );
  };
};

/** The rights that users expect, however entitlements are computed. */
const RIGHTS: { readonly [kind: string]: Right } = {
  'does not preempt a lower rank': ({ scene, job }) =>
    job.tier === 'production' || coversInForce(scene, job.role).length === 0
      ? (owner) => outranks(job, owner)
      : undefined,
  'does not get its guarantee in a pool': ({ scene, job, pool }) =>
    byGuarantee(onlyPool(scene, pool), job),
  'does not get the only guarantee of the cluster': ({ scene, job }) => {
    const inPools = poolsNamedBy(scene.quotas).flatMap((pool) => quotasIn(scene.quotas, pool));
    return [...scene.quotas, ...inPools].filter(hasGuarantee).length === 1
      ? byGuarantee(scene, job)
      : undefined;
  },
  'waits below its weighted share of a pool': byWeight,
};

/** Whether the job pauses because kube-scheduler has bound a guest to its room, against the nomination. */
function pausesForStray({ scene, past, job }: Waiting): boolean {
  const agent = job.status.preemptions?.at(-1)?.agent;
  const isStray = ({ name, node }: LivePod): boolean =>
    (past.launches.findLast((launch) => launch.name === name)?.node ?? node) !== node;
  return job.isPaused === true && scene.pods.some((pod) => pod.node === agent && isStray(pod));
}

function* expectedRoom(waiting: Waiting): Generator<Suspicion> {
  const { scene, job, pool } = waiting;
  const agents = agentsIn(unheldAgents(scene, job), pool);
  const fitsIn = (after: Scene): boolean => hasRoom(withGatheredRoom(after, job), job, agents);
  if (fitsIn(scene)) {
    yield {
      kind: 'a job does not get free room',
      job,
      seconds: SECONDS,
      detail: `in pool ${pool}`,
    };
    return;
  }
  if (pausesForStray(waiting)) return;
  for (const [kind, right] of Object.entries(RIGHTS)) {
    const mayGo = right(waiting);
    const victims =
      mayGo &&
      findVictims(scene, {
        isCandidate: ({ node }) => poolAt(scene, node).name === pool,
        mayGoTogether: (set) =>
          set.every((pod, at) => mayGo(ownerOf(scene, pod) ?? job, set.slice(0, at))),
        hasRoom: fitsIn,
      });
    if (victims === undefined) continue;
    const detail = `it fits in pool ${pool} without ${victims.map(({ name }) => name).join(', ')}`;
    yield { kind: `a job ${kind}`, job, seconds: SECONDS, detail };
  }
}

/** A job that can use one pool is owed there all that it would be owed in a cluster of those nodes. */
function* entitledRoom(waiting: Waiting): Generator<Suspicion> {
  if (pausesForStray(waiting)) return;
  const view = smallCluster(waiting, waiting.pool);
  const job = view?.scene.jobs.find(({ name }) => name === waiting.job.name);
  const owed = view && job && owedRoom({ ...view, past: waiting.past }, job);
  if (owed !== undefined) yield { ...owed, seconds: SECONDS };
}

export const due: SharingOracle = {
  *onState(moment) {
    const { scene } = moment;
    for (const job of waitingJobs(scene)) {
      if (isBackingOff(scene, job) || awaitsOtherGang(scene, job) || isSplit(scene, job)) continue;
      const pools = usablePools(scene, job);
      const [member] = job.gang ? activeTasks(scene, job) : [];
      for (const pool of pools) {
        if (member !== undefined && poolAt(scene, member.node).name !== pool) continue;
        yield* expectedRoom({ ...moment, job, pool });
        if (pools.length === 1) yield* entitledRoom({ ...moment, job, pool });
      }
    }
  },
};
