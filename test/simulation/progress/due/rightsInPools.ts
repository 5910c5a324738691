import { isSilent } from '../../frameworkJobs.ts';
import { isWithin } from '../../model/facts/amounts.ts';
import { poolsNamedBy, quotasIn } from '../../model/facts/quotaRules.ts';
import { breaksBurst } from '../../model/fit/bursts.ts';
import { hasExempt, isKeptWithinShare, reportsKeptVictim } from '../../model/fit/essential.ts';
import { outranks } from '../../model/fit/reference.ts';
import { hasGuarantee } from '../../model/fit/room.ts';
import { type LivePod, onlyPool, ownerOf } from '../../model/observed/cluster.ts';
import { poolAt } from '../../model/observed/poolScene.ts';
import {
  branch,
  dropping,
  hasKnownSize,
  lineage,
  nextCount,
  type Policy,
  policyBetween,
  type Scene,
  type SharedJob,
} from '../../model/observed/scene.ts';
import { entitlements, guarantee, used } from '../../model/shares/entitlements.ts';
import { readingsOf } from '../../model/shares/readings.ts';
import { coversInForce, isKeptFromTier } from '../../model/shares/standings.ts';
import { roomFor } from '../../model/shares/taskClasses.ts';
import { doubtAbout, mainResource, shareOf, shownIn } from '../../model/shares/weightedShares.ts';
import { victimsFor } from './rightsByShares.ts';
import type { WaitingInPool } from './waiting.ts';

// The tasks that a waiting job may evict in one pool. These are the rights that users expect,
// however entitlements are computed.

/** Returns whether a task may be a victim once `earlier` are gone, or undefined if nothing is owed. */
type Right = (
  waiting: WaitingInPool,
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
const isPlainGiver = ({ scene, job, pool }: WaitingInPool, owner: SharedJob): boolean =>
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

const byRank: Right = ({ scene, job }) =>
  job.tier === 'production' || coversInForce(scene, job.role).length === 0
    ? (owner) => outranks(job, owner)
    : undefined;

const byOnlyGuarantee: Right = ({ scene, job }) => {
  const inPools = poolsNamedBy(scene.quotas).flatMap((pool) => quotasIn(scene.quotas, pool));
  return [...scene.quotas, ...inPools].filter(hasGuarantee).length === 1
    ? byGuarantee(scene, job)
    : undefined;
};

/** The status of a framework does not say why its tasks wait, so only the reference can tell. */
const isKeptByShare = (
  { scene, job, pool }: WaitingInPool,
  victims: readonly LivePod[],
): boolean =>
  job.framework
    ? victims.some((pod) => isKeptWithinShare(scene, job, pod, victims)) &&
      readingsOf(scene, pool).some(({ scene: part, demand }) =>
        isKeptFromTier({ scene: part, entitled: entitlements(part, demand) }, job, victims, 'must'),
      )
    : reportsKeptVictim(scene, job, victims);

/** Returns the search for the victims of a right. A share spares exempt tasks and bursts. */
const victimsBy =
  (right: Right, { isShare = false } = {}) =>
  (work: WaitingInPool): readonly LivePod[] | undefined => {
    const { scene, job, pool } = work;
    const mayGo = right(work);
    const mayEvict = isShare ? !isSilent(job.framework) : hasKnownSize(scene, job);
    if (mayGo === undefined || !mayEvict) return undefined;
    return victimsFor(work, {
      isCandidate: ({ node }) => poolAt(scene, node).name === pool,
      mayGoTogether: (set) =>
        !(isShare && (hasExempt(scene, set) || breaksBurst(scene, set, job))) &&
        !isKeptByShare(work, set) &&
        set.every((pod, at) => mayGo(ownerOf(scene, pod) ?? job, set.slice(0, at))),
    });
  };

export const VICTIMS_IN_POOL = {
  byRank: victimsBy(byRank),
  byPoolGuarantee: victimsBy(byPoolGuarantee),
  byOnlyGuarantee: victimsBy(byOnlyGuarantee),
  byWeight: victimsBy(byWeight, { isShare: true }),
  byStatus: victimsBy(byStatus, { isShare: true }),
};
