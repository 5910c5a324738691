import type { Cases } from '../safety/cases.ts';
import { readAmounts } from '../safety/facts/amounts.ts';
import { capacityOf } from '../sharing/entitlements.ts';
import type { SharingOracle } from '../sharing/oracle.ts';
import { isHopeless } from '../sharing/room.ts';
import {
  hasKnownSize,
  hasUnknownDemand,
  isBackingOff,
  leafOf,
  quorum,
  ROOT,
  type Scene,
} from '../sharing/scene.ts';
import { copies, sized } from '../sharing/taskClasses.ts';
import {
  isWithin,
  type Job,
  onlyPool,
  type Resource,
  sum,
  waitingCount,
} from '../untidy/cluster.ts';
import { placesOn, poolsIn, usablePools } from './poolScene.ts';
import {
  childrenOf,
  doubtAbout,
  doubtByUnlent,
  limitOf,
  mainResource,
  productionOf,
  shareOf,
  shownIn,
} from './weightedShares.ts';

/** The status of a Role follows a change within this time. */
const STATUS_SECONDS = 30;
/** Each level of the tree rounds down to thousandths. */
const ROUNDING = 3;

/** A fault of this kind exists if `low` is above `high`. */
type Claim = readonly [kind: string, subject: string, low: number, high: number];

/** Returns a role's limit, or what its production tasks hold if that is more. */
const mostFor = (scene: Scene, path: string, name: Resource): number =>
  Math.max(limitOf(scene, path, name), productionOf(scene, path)[name]);

const sizesOf = ({ amounts, sizes = [] }: Pick<Job, 'amounts' | 'sizes'>) => [amounts, ...sizes];

function* upperBounds(whole: Scene, pool: string, name: Resource): Generator<Claim> {
  const scene = onlyPool(whole, pool);
  const able = whole.jobs.filter((job) =>
    sizesOf(job).some((amounts) => usablePools(whole, { ...job, amounts }).includes(pool)),
  );
  for (const path of scene.roles.keys()) {
    const subject = `${name} of ${path || 'all roles'} in pool ${pool}`;
    const entitled = (path === ROOT ? capacityOf(scene) : shownIn(scene, pool, path))[name];
    const handedDown = sum(childrenOf(scene, path), (child) => shownIn(scene, pool, child)[name]);
    yield ['the entitlements exceed what is divided', subject, handedDown, entitled];
    if (path === ROOT) continue;
    const own = whole.pods.filter(({ task }) => task && isWithin(task.role, path));
    const held = sum(own, (pod) => (scene.pods.includes(pod) ? pod.amounts[name] : 0));
    const allocated = shownIn(scene, pool, path, 'allocated')[name];
    yield ['an allocation differs from the Pods', subject, Math.abs(allocated - held), 0];
    yield ['an entitlement is above a limit', subject, entitled, mostFor(scene, path, name)];
    const further = sum(whole.jobs, (job) => {
      if (isWithin(job.role, path) && hasUnknownDemand(whole, job)) return Infinity;
      if (!isWithin(job.role, path) || !(able.includes(job) || job.update)) return 0;
      const tasks = own.filter(({ task }) => task?.job === job.name);
      // An update may want a successor for each task.
      const here = job.update ? 0 : tasks.filter((pod) => scene.pods.includes(pod)).length;
      return (
        Math.max(0, job.instances - here) *
        Math.max(...[job, ...tasks].flatMap(sizesOf).map((amounts) => amounts[name] ?? 0))
      );
    });
    yield ['an entitlement is above the demand', subject, entitled, held + further];
  }
}

/** A role is entitled to its share of a pool, as far as it has work that can use no other. */
function* lowerBound(whole: Scene, pool: string, role: string, cases: Cases): Generator<Claim> {
  const { agents, pods, quotas } = onlyPool(whole, pool);
  const name = mainResource(whole, pool, role) ?? 'cpus';
  const limits = quotas.flatMap((quota) => (isWithin(role, quota.role) ? quota.limits : []));
  const wanted = whole.jobs.map((job) => {
    if (job.role !== role || job.update || usablePools(whole, job).join() !== pool) return 0;
    const waiting =
      isBackingOff(whole, job) || isHopeless(whole, job) || !hasKnownSize(whole, job)
        ? 0
        : waitingCount(whole, job);
    const count = pods.filter(({ task }) => task?.job === job.name).length + waiting;
    const most = Math.min(
      placesOn(agents, job),
      ...limits.map((limit) => copies(job.amounts, limit)),
    );
    return Math.min(count, most) * (job.amounts[name] ?? 0);
  });
  if (!wanted.some(Boolean)) return;
  const least = Math.min(Math.max(...wanted), shareOf(whole, pool, leafOf(role))[name]) - ROUNDING;
  const shown = shownIn(whole, pool, leafOf(role))[name];
  const doubt = least > shown ? (doubtAbout(whole, pool, role) ?? doubtByUnlent(whole)) : undefined;
  cases.note('shown share of a pool', doubt);
  if (!doubt)
    yield ['an entitlement is below the share', `${name} of ${role} in pool ${pool}`, least, shown];
}

/** Each pool may add a fraction of a task, so this counts how often the role's largest task or gang fits. */
function countedOnce(scene: Scene, role: string): Claim {
  const jobs = scene.jobs.filter((job) => job.role === role);
  const pods = scene.pods.filter(({ task }) => task?.role === role);
  const together = Math.max(1, ...jobs.map(quorum));
  const size = sized(
    (name) =>
      together * Math.max(0, ...[...jobs, ...pods].map(({ amounts }) => amounts[name] ?? 0)),
  );
  const covered = sum(
    poolsIn(scene),
    ({ name }) => together * copies(size, shownIn(scene, name, leafOf(role))),
  );
  const wanted = pods.length + sum(jobs, (job) => Math.max(0, waitingCount(scene, job)));
  return ['a task is entitled in several pools', `tasks of ${role}`, covered, wanted];
}

function* claimsOf(scene: Scene, cases: Cases): Generator<Claim> {
  const pools = poolsIn(scene).map(({ name }) => name);
  if (pools.join() === 'default') return;
  for (const name of ['cpus', 'gpus'] as const) {
    for (const pool of pools) yield* upperBounds(scene, pool, name);
    for (const { role } of scene.quotas) {
      const total = readAmounts(scene.roles.get(role)?.status?.entitlement)[name] ?? 0;
      yield [
        'an entitlement is above a limit',
        `${name} of ${role}`,
        total,
        mostFor(scene, role, name),
      ];
    }
  }
  for (const role of new Set(scene.jobs.map((job) => job.role))) {
    const isUnknown = scene.jobs.some((job) => job.role === role && hasUnknownDemand(scene, job));
    cases.note('demand of a role', isUnknown ? 'a framework without REQUEST waits' : undefined);
    yield countedOnce(scene, role);
    for (const pool of pools) yield* lowerBound(scene, pool, role, cases);
  }
}

/** Compares the rows of pools in the statuses of Roles with the Pods, the Quotas and the weights. */
export const shares = (cases: Cases): SharingOracle => ({
  *onState({ scene }) {
    for (const [kind, subject, low, high] of claimsOf(scene, cases))
      if (low > high)
        yield { kind, job: { name: `${subject} (${low} > ${high})` }, seconds: STATUS_SECONDS };
  },
});
