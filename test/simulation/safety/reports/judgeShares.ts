// A shown entitlement is at least the share, and at most the pool, the limit and the demand. A
// running task is demand where it runs, and a waiting task is demand in each of its pools, but
// counts once in the role's total.

import type { Cases } from '../../model/cases.ts';
import { isWithin, type Resource, readAmounts, sum } from '../../model/facts/amounts.ts';
import { isHopeless } from '../../model/fit/room.ts';
import { type Job, onlyPool, waitingCount } from '../../model/observed/cluster.ts';
import { placesOn, poolsIn, usablePools } from '../../model/observed/poolScene.ts';
import {
  activeTasks,
  hasKnownSize,
  hasUnknownDemand,
  isBackingOff,
  leafOf,
  ROOT,
  type Scene,
  type SharedJob,
} from '../../model/observed/scene.ts';
import { capacityOf } from '../../model/shares/entitlements.ts';
import { copies } from '../../model/shares/taskClasses.ts';
import {
  childrenOf,
  doubtAbout,
  doubtByUnlent,
  limitOf,
  mainResource,
  productionOf,
  shareOf,
  shownIn,
} from '../../model/shares/weightedShares.ts';
import type { SharingOracle } from '../../swarm/judges/oracle.ts';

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

/** Returns the most that the waiting tasks of a path can ask for. Tasks that run ask for nothing more. */
const waitingOf = (
  scene: Scene,
  path: string,
  name: Resource,
  jobs: readonly SharedJob[],
): number =>
  sum(scene.jobs, (job) => {
    if (isWithin(job.role, path) && hasUnknownDemand(scene, job)) return Infinity;
    if (!isWithin(job.role, path) || !(jobs.includes(job) || job.update)) return 0;
    const tasks = scene.pods.filter(({ task }) => task?.job === job.name);
    // An update may want a successor for each task.
    const started = job.update ? 0 : activeTasks(scene, job).length;
    return (
      Math.max(0, job.instances - started) *
      Math.max(...[job, ...tasks].flatMap(sizesOf).map((amounts) => amounts[name] ?? 0))
    );
  });

const heldBy = ({ pods }: Scene, path: string, name: Resource): number =>
  sum(pods, ({ task, amounts }) => (task && isWithin(task.role, path) ? amounts[name] : 0));

/** A running task is demand only in the pool where it runs. */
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
    const held = heldBy(scene, path, name);
    const allocated = shownIn(scene, pool, path, 'allocated')[name];
    yield ['an allocation differs from the Pods', subject, Math.abs(allocated - held), 0];
    yield ['an entitlement is above a limit', subject, entitled, mostFor(scene, path, name)];
    const further = waitingOf(whole, path, name, able);
    yield ['an entitlement is above the demand', subject, entitled, held + further];
  }
}

/** A role is entitled to its share of a pool, as far as its tasks run there, or wait and may use it. */
function* lowerBound(whole: Scene, pool: string, role: string, cases: Cases): Generator<Claim> {
  const { agents, pods, quotas } = onlyPool(whole, pool);
  const name = mainResource(whole, pool, role) ?? 'cpus';
  const limits = quotas.flatMap((quota) => (isWithin(role, quota.role) ? quota.limits : []));
  const wanted = whole.jobs.map((job) => {
    if (job.role !== role || job.update || !usablePools(whole, job).includes(pool)) return 0;
    // The members of a gang follow the first.
    if (job.gang && activeTasks(whole, job).some((pod) => !pods.includes(pod))) return 0;
    const waiting =
      isBackingOff(whole, job) || isHopeless(whole, job) || !hasKnownSize(whole, job)
        ? 0
        : // Without REQUEST, Mezzo assumes one more task. Source: docs/reference/framework-settings.md.
          Math.min(waitingCount(whole, job), job.framework?.sendsNoRequest ? 1 : Infinity);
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

function* claimsOf(scene: Scene, cases: Cases): Generator<Claim> {
  const pools = poolsIn(scene).map(({ name }) => name);
  if (pools.join() === 'default') return;
  for (const name of ['cpus', 'gpus'] as const) {
    for (const pool of pools) yield* upperBounds(scene, pool, name);
    for (const [role, { status }] of scene.roles) {
      const [subject, total] = [`${name} of ${role}`, readAmounts(status?.entitlement)[name] ?? 0];
      const demand = heldBy(scene, role, name) + waitingOf(scene, role, name, scene.jobs);
      yield ['an entitlement is above a limit', subject, total, mostFor(scene, role, name)];
      yield ['a task counts twice in the whole cluster', subject, total, demand];
    }
  }
  for (const role of new Set(scene.jobs.map((job) => job.role))) {
    const isUnknown = scene.jobs.some((job) => job.role === role && hasUnknownDemand(scene, job));
    cases.note('demand of a role', isUnknown ? 'a framework without REQUEST waits' : undefined);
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
