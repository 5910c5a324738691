// Free room is used in every pool. A guarantee, a weighted share and a shown entitlement of a pool
// arrive in time.

import { isSilent } from '../../frameworkJobs.ts';
import { breaksBurst } from '../../model/fit/bursts.ts';
import { hasExempt, isKeptWithinShare, reportsKeptVictim } from '../../model/fit/essential.ts';
import { meetsRefusedLimit, outranks } from '../../model/fit/reference.ts';
import { afterReclaims, hasGuarantee, hasRoom, withAccumulatedRoom } from '../../model/fit/room.ts';
import { type Agent, isWithin, type LivePod, onlyPool } from '../../model/observed/cluster.ts';
import { agentsIn, isSplit, poolAt, usablePools } from '../../model/observed/poolScene.ts';
import {
  activeTasks,
  branch,
  dropping,
  hasKnownSize,
  heldPlaces,
  isBackingOff,
  lineage,
  nextCount,
  ownerOf,
  type Policy,
  policyBetween,
  type Scene,
  type SharedJob,
  waitingJobs,
} from '../../model/observed/scene.ts';
import { entitlements, guarantee, used } from '../../model/shares/entitlements.ts';
import { readingsOf } from '../../model/shares/readings.ts';
import { coversInForce, findVictims, isKeptFromTier } from '../../model/shares/standings.ts';
import { roomFor } from '../../model/shares/taskClasses.ts';
import { doubtAbout, mainResource, shareOf, shownIn } from '../../model/shares/weightedShares.ts';
import type { Cases } from '../../safety/cases.ts';
import { poolsNamedBy, quotasIn } from '../../safety/facts/quotaRules.ts';
import { MAX_WAIT_SECONDS } from '../../swarm/draw/platform.ts';
import {
  type Moment,
  type SharingOracle,
  SLACK_SECONDS,
  type Suspicion,
} from '../../swarm/judges/oracle.ts';
import { awaitsOtherGang, unheldAgents } from './owedRoom.ts';

const SECONDS = SLACK_SECONDS + MAX_WAIT_SECONDS;
/** Fair shares come back at a rate per minute. Source: docs/concepts/sharing.md. */
const FAIR_SHARE_SECONDS = SECONDS + 60;

interface Waiting extends Moment {
  readonly job: SharedJob;
  readonly pool: string;
  readonly cases: Cases;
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
  return (owner) => reclaimOf(scene, job, owner) !== 'Never' && !sharesGuarantee(scene, owner);
}

const sharesGuarantee = ({ quotas }: Scene, { role }: SharedJob): boolean =>
  quotas.some((quota) => hasGuarantee(quota) && isWithin(role, quota.role));

const byPoolGuarantee: Right = ({ scene, job, pool }) => byGuarantee(onlyPool(scene, pool), job);

/** Whether the owner's tasks are all that its role has in the pool, and the job may reclaim a fair share of them. */
const isPlainGiver = ({ scene, job, pool }: Waiting, owner: SharedJob): boolean =>
  reclaimOf(scene, job, owner) === 'FairShare' &&
  owner.update === undefined &&
  onlyPool(scene, pool).pods.every(
    ({ task }) => task?.role !== owner.role || task.job === owner.name,
  );

const usedIn = (scene: Scene, pool: string, path: string, gone: readonly LivePod[] = []) =>
  used(
    dropping(onlyPool(scene, pool), (pod) => gone.includes(pod)),
    path,
  );

/** The job stays within its weighted share of the pool, and the victim is beyond its own. */
const byWeight: Right = (waiting) => {
  const { scene, job, pool, cases } = waiting;
  const doubt = doubtAbout(scene, pool, job.role);
  const name = mainResource(scene, pool, job.role);
  cases.note('share of a pool is due', doubt);
  if (doubt || !name) return undefined;
  const isWithinShare = (path: string): boolean =>
    roomFor(job.amounts, shareOf(scene, pool, path), usedIn(scene, pool, path)) >=
    nextCount(scene, job);
  // The share of the victim is largest if only the two roles want the pool.
  const bare = { ...scene, quotas: [], pods: [] };
  return (owner, earlier) =>
    isPlainGiver(waiting, owner) &&
    owner.amounts[name] !== undefined &&
    ![...scene.quotas, ...quotasIn(scene.quotas, pool)].some(
      (quota) => hasGuarantee(quota) && lineage(quota.role)[0] === lineage(owner.role)[0],
    ) &&
    branch(job.role, owner.role).every(isWithinShare) &&
    branch(owner.role, job.role).every(
      (path) =>
        usedIn(scene, pool, path, earlier)[name] > shareOf(bare, pool, path, [job, owner])[name],
    );
};

/** The job fits what its Role shows in the pool. The victim's role keeps what its own shows. */
const byStatus: Right = (waiting) => {
  const { scene, job, pool } = waiting;
  return (owner, earlier) =>
    isPlainGiver(waiting, owner) &&
    branch(job.role, owner.role).every(
      (path) =>
        roomFor(job.amounts, shownIn(scene, pool, path), usedIn(scene, pool, path)) >=
        nextCount(scene, job),
    ) &&
    branch(owner.role, job.role).every((path) => {
      const [held, shown] = [usedIn(scene, pool, path, earlier), shownIn(scene, pool, path)];
      const name = owner.amounts.gpus ? 'gpus' : 'cpus';
      return (
        held[name] - (owner.amounts[name] ?? 0) >=
        Math.max(shown[name], guarantee(onlyPool(scene, pool), path)[name] ?? 0)
      );
    });
};

/** The rights that users expect, however entitlements are computed. */
const RIGHTS: { readonly [kind: string]: Right } = {
  'does not preempt a lower rank': ({ scene, job }) =>
    job.tier === 'production' || coversInForce(scene, job.role).length === 0
      ? (owner) => outranks(job, owner)
      : undefined,
  'does not get its guarantee in a pool': byPoolGuarantee,
  'does not get the only guarantee of the cluster': ({ scene, job }) => {
    const inPools = poolsNamedBy(scene.quotas).flatMap((pool) => quotasIn(scene.quotas, pool));
    return [...scene.quotas, ...inPools].filter(hasGuarantee).length === 1
      ? byGuarantee(scene, job)
      : undefined;
  },
  'waits below its weighted share of a pool': byWeight,
  'waits below the entitlement that its Role shows': byStatus,
};

/** The status of a framework does not say why its tasks wait, so only the reference can tell. */
const isKeptByShare = ({ scene, job, pool }: Waiting, victims: readonly LivePod[]): boolean =>
  job.framework
    ? victims.some((pod) => isKeptWithinShare(scene, job, pod, victims)) &&
      readingsOf(scene, pool).some(({ scene: part, demand }) =>
        isKeptFromTier({ scene: part, entitled: entitlements(part, demand) }, job, victims, 'must'),
      )
    : reportsKeptVictim(scene, job, victims);

function* expectedRoom(waiting: Waiting): Generator<Suspicion> {
  const { scene, job, pool } = waiting;
  const agents = agentsIn(unheldAgents(scene, job), pool);
  // The rollout of a guest keeps the room of an old Pod, as an accumulating workload does.
  const jobs = scene.jobs.map((other) => ({
    ...other,
    places: other.isGuest ? heldPlaces(other) : other.places,
  }));
  const fitsIn = (after: Scene): boolean =>
    [after, ...afterReclaims(after, job)].every((each) =>
      hasRoom(withAccumulatedRoom({ ...each, jobs }, job), job, agents),
    );
  if (fitsIn(scene)) {
    yield {
      kind: 'a job does not get free room',
      job,
      seconds: SECONDS,
      detail: `in pool ${pool}`,
    };
    return;
  }
  const isRefusedOn = (agent: Agent): boolean =>
    [scene, onlyPool(scene, pool)].some((part) => meetsRefusedLimit(part, job, agent));
  if (agents.every(isRefusedOn)) return;
  for (const [kind, right] of Object.entries(RIGHTS)) {
    const mayGo = right(waiting);
    const isShare = [byWeight, byStatus].includes(right);
    if (isShare ? isSilent(job.framework) : !hasKnownSize(scene, job)) continue;
    const victims =
      mayGo &&
      findVictims(scene, {
        isCandidate: ({ node }) => poolAt(scene, node).name === pool,
        mayGoTogether: (set) =>
          !(isShare && (hasExempt(scene, set) || breaksBurst(scene, set, job))) &&
          !isKeptByShare(waiting, set) &&
          set.every((pod, at) => mayGo(ownerOf(scene, pod) ?? job, set.slice(0, at))),
        hasRoom: fitsIn,
      });
    if (victims === undefined) continue;
    const detail = `it fits in pool ${pool} without ${victims.map(({ name }) => name).join(', ')}`;
    const seconds = isShare ? FAIR_SHARE_SECONDS : SECONDS;
    yield { kind: `a job ${kind}`, job, seconds, detail };
  }
}

function excuseFor(scene: Scene, job: SharedJob): string | undefined {
  if (awaitsOtherGang(scene, job)) return 'another gang gathers';
  return isSplit(scene, job) ? 'a gang runs in several pools' : undefined;
}

export const due = (cases: Cases): SharingOracle => ({
  *onState(moment) {
    const { scene } = moment;
    for (const job of waitingJobs(scene)) {
      const excuse = excuseFor(scene, job);
      cases.note('room in a pool is due', excuse);
      if (excuse || isBackingOff(scene, job)) continue;
      const [member] = job.gang ? activeTasks(scene, job) : [];
      for (const pool of usablePools(scene, job))
        if (member === undefined || poolAt(scene, member.node).name === pool)
          yield* expectedRoom({ ...moment, job, pool, cases });
    }
  },
});
