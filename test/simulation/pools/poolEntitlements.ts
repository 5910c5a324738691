import { entryOf, memoize } from '../../../common/model/memo.ts';
import {
  type Cover,
  capacityOf,
  type Entitlements,
  entitlements,
} from '../sharing/entitlements.ts';
import type { Decision } from '../sharing/oracle.ts';
import {
  activeTasks,
  isActive,
  isBackingOff,
  leafOf,
  ownerOf,
  quorum,
  type Scene,
  type SharedJob,
} from '../sharing/scene.ts';
import type { View } from '../sharing/standings.ts';
import { classOf, countOf, fill, merged, sized, type TaskClass } from '../sharing/taskClasses.ts';
import { onlyPool, sum, waitingCount } from '../untidy/cluster.ts';
import {
  agentsIn,
  isProduction,
  isSplit,
  placesOn,
  poolAt,
  poolsIn,
  sceneOf,
  withUsablePools,
} from './poolScene.ts';

// A plain reference for the entitlements in each pool. `sharing/entitlements.ts` divides each pool,
// and this file decides which tasks ask for it. Source: docs/reference/scheduling-rules.md.
//
// 1. Tasks ask their first pool. Those beyond the role's bound there also ask the next one (`walk`).
//    This is done for the guarantees of the pools, and then for the entitlements.
// 2. Each pool is divided a last time, among the tasks that are not entitled in another pool.

/** Interchangeable tasks of one role, and the pools in which they count. */
interface Work {
  readonly job: SharedJob;
  readonly count: number;
  /** The most that the tasks ask of each of their pools, in their order. */
  readonly room: ReadonlyMap<string, number>;
  readonly asked: Map<string, number>;
  readonly granted: Map<string, number>;
}

interface Division {
  readonly entitled: Entitlements;
  /** Returns how many tasks of the job's class are not entitled in another pool. */
  readonly wantedOf: (job: SharedJob) => number;
  /** Returns how many tasks of the job's class are entitled, in all pools together. */
  readonly totalOf: (job: SharedJob) => number;
}

const keyOf = (job: SharedJob): string => `${job.role} ${classOf(job, 0).key}`;
const isFlexible = ({ usablePools = [] }: SharedJob): boolean => usablePools.length > 1;

const workOf = (
  job: SharedJob,
  count: number,
  room: readonly (readonly [string, number])[],
): Work => ({
  job,
  count,
  room: new Map(room),
  asked: new Map(),
  granted: new Map(),
});

/** Production, and tasks outside the pools of their job, count where they run. */
function workIn(scene: Scene): readonly Work[] {
  const production = scene.pods.filter(isProduction);
  const all = scene.jobs.flatMap((job) => {
    const { usablePools: pools = [] } = job;
    const places = scene.pods.flatMap(({ task, node }) =>
      task?.job === job.name ? poolAt(scene, node).name : [],
    );
    const fixed = places.filter((pool) => job.tier === 'production' || !pools.includes(pool));
    // A gang wants no more than its largest pool holds, wherever it has started.
    const areas = job.gang
      ? poolsIn(scene).map(({ name }) => agentsIn(scene.agents, name))
      : [scene.agents];
    const most = Math.max(...areas.map((agents) => placesOn(agents, job)));
    const open = scene.agents.filter((agent) => placesOn([agent], job) > 0).map(({ name }) => name);
    const taken = scene.pods.filter(
      ({ task, node }) => task?.job === job.name && open.includes(node),
    );
    const left = pools.length === 0 || isBackingOff(scene, job) ? 0 : most - taken.length;
    const waiting = Math.max(0, Math.min(waitingCount(scene, job), left));
    const roomIn = (pool: string): number =>
      isFlexible(job) ? placesOn(agentsIn(scene.agents, pool), job, production) : Infinity;
    return [
      ...fixed.map((pool) => workOf({ ...job, usablePools: [pool] }, 1, [[pool, Infinity]])),
      workOf(
        job,
        places.length - fixed.length + waiting,
        pools.map((pool) => [pool, roomIn(pool) < quorum(job) ? 0 : roomIn(pool)]),
      ),
    ];
  });
  const alike = Map.groupBy(
    all.filter(({ count }) => count > 0),
    ({ job, room }) => JSON.stringify([keyOf(job), [...room], job.tolerates]),
  );
  return [...alike.values()].map((parts) => {
    const work = parts[0] as Work;
    // A gang counts with at least its minimum, even if some members run in another pool.
    const least = work.job.tier === 'preemptible' && !isFlexible(work.job) ? quorum(work.job) : 0;
    return {
      ...work,
      count: Math.max(
        least,
        sum(parts, ({ count }) => count),
      ),
    };
  });
}

const classesIn = (works: readonly Work[], pool: string, role: string): readonly TaskClass[] =>
  merged(
    works.flatMap(({ job, asked }) =>
      job.role === role ? classOf(job, asked.get(pool) ?? 0) : [],
    ),
  );

/** Returns a function that divides a pool among the tasks that ask for it at the time of the call. */
function divider(whole: Scene, works: readonly Work[]): (pool: string) => Entitlements {
  const known = new Map<string, Entitlements>();
  return (pool) =>
    entryOf(known, `${pool} ${works.map(({ asked }) => asked.get(pool) ?? 0).join()}`, () => {
      const scene = onlyPool(whole, pool);
      const all = capacityOf(scene);
      const open = capacityOf({
        ...scene,
        agents: scene.agents.filter(({ taints }) => taints.length === 0),
      });
      const here = works.filter(({ room }) => room.has(pool));
      const tolerant = here.filter(({ job }) => job.tolerates.length > 0);
      // Beside other tasks, tainted nodes count only as far as tolerant ones want them. The stories have one taint.
      const wanted = sized((name) =>
        sum(tolerant, ({ job, count }) => count * (job.amounts[name] ?? 0)),
      );
      const capacity =
        tolerant.length === here.length
          ? all
          : sized((name) => Math.min(all[name], open[name] + wanted[name]));
      const classes = new Map(
        [...scene.roles.keys()].map((role) => [role, classesIn(works, pool, role)]),
      );
      return entitlements(scene, { capacity, classesOf: (role) => classes.get(role) ?? [] });
    });
}

type Covered = (work: Work, pool: string, cover: Cover, isExact?: boolean) => number;

/** Returns `ROLE POOL` for fully entitled flexible tasks beside the backlog of a related role. */
function contested(works: readonly Work[]): readonly string[] {
  const isMet = ({ count, granted }: Work) => sum([...granted.values()], Number) >= count;
  const isRival = (other: Work, role: string, pool: string): boolean =>
    other.job.role !== role &&
    other.job.role.split('/')[0] === role.split('/')[0] &&
    !isMet(other) &&
    (other.room.get(pool) ?? 0) > (other.granted.get(pool) ?? 0);
  return works
    .filter((work) => isFlexible(work.job) && isMet(work))
    .flatMap(({ job: { role }, granted }) =>
      [...granted]
        .filter(([pool, count]) => count > 0 && works.some((other) => isRival(other, role, pool)))
        .map(([pool]) => `${role} ${pool}`),
    );
}

/** Lets the tasks without a place ask pool after pool. Refused tasks remain as demand. */
function walk(works: readonly Work[], cover: Cover, covered: Covered): void {
  const before = new Map(works.map((work) => [work, new Map(work.granted)]));
  for (const { asked } of works) asked.clear();
  const ask = (work: Work): boolean => {
    let left = work.count - sum([...(before.get(work)?.values() ?? [])], Number);
    const isGangPlaced = work.job.gang !== undefined && left < work.count;
    let asksMore = false;
    for (const [pool, room] of work.room) {
      const had = before.get(work)?.get(pool) ?? 0;
      if (isGangPlaced && had === 0) continue;
      const count = Math.min(room, had + left);
      const isMore = count > (work.asked.get(pool) ?? 0);
      if (isMore) work.asked.set(pool, count);
      const granted = Math.min(count, Math.max(had, work.granted.get(pool) ?? 0));
      work.granted.set(pool, granted);
      left = isMore || (work.job.gang && granted > 0) ? 0 : left - (granted - had);
      asksMore ||= isMore;
    }
    return asksMore;
  };
  const grant = (some: readonly Work[], exact: readonly string[] = []): void => {
    for (const work of some)
      for (const pool of work.asked.keys())
        work.granted.set(
          pool,
          covered(work, pool, cover, exact.includes(`${work.job.role} ${pool}`)),
        );
  };
  const flexible = works.filter(({ job }) => isFlexible(job));
  while (works.map(ask).includes(true)) grant(flexible);
  if (cover !== 'entitled') return;
  grant(works.filter((work) => !flexible.includes(work)));
  const exact = contested(works);
  do grant(flexible, exact);
  while (works.map(ask).includes(true));
}

function notEntitledElsewhere({ job, count, granted }: Work, pool: string): number {
  const elsewhere = sum([...granted], ([other, tasks]) => (other === pool ? 0 : tasks));
  return job.gang && elsewhere > 0 ? 0 : Math.max(0, count - elsewhere);
}

function divideAll(scene: Scene, works: readonly Work[]): ReadonlyMap<string, Division> {
  const divide = divider(scene, works);
  const covered: Covered = ({ job }, pool, cover, isExact) => {
    const { ofBranch, ofTasks } = divide(pool);
    const boundOf = (inner: Cover) =>
      isExact && inner === cover ? ofBranch(inner, leafOf(job.role)) : ofTasks(inner, job.role);
    let tasks: readonly TaskClass[] = [];
    for (const inner of ['guaranteed', cover] as const)
      tasks = fill(boundOf(inner), classesIn(works, pool, job.role), tasks);
    return countOf(tasks, classOf(job, 0).key);
  };
  if (scene.quotas.length > 0) walk(works, 'guaranteed', covered);
  walk(works, 'entitled', covered);
  const divisions = new Map<string, Division>();
  const totalOf = (job: SharedJob): number =>
    sum(works, (work) =>
      keyOf(work.job) === keyOf(job) ? sum([...work.granted.values()], Number) : 0,
    );
  for (const { name: pool } of poolsIn(scene)) {
    const here = works.filter(({ room }) => room.has(pool));
    for (const work of here)
      work.asked.set(pool, Math.min(work.room.get(pool) ?? 0, notEntitledElsewhere(work, pool)));
    for (const work of here) work.granted.set(pool, covered(work, pool, 'entitled'));
    divisions.set(pool, {
      entitled: divide(pool),
      totalOf,
      // The last division of a later pool may still entitle a task.
      wantedOf: (job) => {
        const work = here.findLast((each) => keyOf(each.job) === keyOf(job));
        return work ? notEntitledElsewhere(work, pool) : 0;
      },
    });
  }
  return divisions;
}

/** The states that the reference does not model. `judgeShares.ts` and `judgeDue.ts` still bound them. */
const UNMODELLED: readonly ((scene: Scene, works: readonly Work[]) => boolean)[] = [
  (scene) => poolsIn(scene).every(({ name }) => name === 'default'),
  // Quotas of the whole cluster are apportioned to the pools.
  ({ quotas }) =>
    quotas.some(({ guarantees, limits }) => Object.keys({ ...guarantees, ...limits }).length > 0),
  (scene) => scene.jobs.some((job) => job.update !== undefined || isSplit(scene, job)),
  ({ jobs }) => jobs.some(({ gang, finished, instances }) => gang && finished > 0 && instances > 0),
  // A task belongs to a deleted job, or to a former template.
  (scene) => scene.pods.some((pod) => ownerOf(scene, pod)?.amounts.cpus !== pod.amounts.cpus),
  (_scene, works) => works.some(({ job }) => job.tier === 'production' && isFlexible(job)),
  // The rule leaves open which of two flexible classes with equal precedence is covered first.
  (_scene, works) => {
    const ranks = works
      .filter(({ job }) => isFlexible(job))
      .map(({ job }) => ({ ...classOf(job, 0), role: job.role }))
      .map(({ role, priority, poolCount, size, minCount }) =>
        [role, priority, poolCount, size.gpus > 0, size.cpus * minCount].join(),
      );
    return new Set(ranks).size < ranks.length;
  },
];

/** The last result. Most scenes have the demand of the one before. */
let last: { readonly input: string; readonly divisions: ReadonlyMap<string, Division> } | undefined;

/** Returns the entitlements in each pool. The map is empty if the reference does not model the scene. */
export const poolEntitlements = memoize((whole: Scene): ReadonlyMap<string, Division> => {
  const scene = withUsablePools(whole);
  const works = workIn(scene);
  if (UNMODELLED.some((applies) => applies(scene, works))) return new Map();
  const input = JSON.stringify([
    scene.agents,
    scene.quotas,
    scene.pods.filter(isProduction),
    Array.from(scene.roles, ([path, { weight }]) => [path, weight]),
    works.map(({ job, count, room }) => [job.role, job.tolerates, classOf(job, count), [...room]]),
  ]);
  if (last?.input !== input) last = { input, divisions: divideAll(scene, works) };
  return last.divisions;
});

/**
 * Returns a pool as a small cluster in which all rules of sharing hold. Returns undefined if the
 * reference does not model the scene, or if a task runs there that is entitled in another pool.
 */
export function smallCluster(
  { scene: whole, demandScene = whole }: View,
  pool: string,
): View | undefined {
  const division = poolEntitlements(demandScene).get(pool);
  if (division === undefined) return undefined;
  const scene = sceneOf(whole, pool);
  const owners = scene.pods
    .filter(isActive)
    .flatMap((pod) => (isProduction(pod) ? [] : (ownerOf(scene, pod) ?? [])));
  const isMisplaced = (job: SharedJob): boolean =>
    isFlexible(job) &&
    owners.filter((other) => keyOf(other) === keyOf(job)).length > division.wantedOf(job);
  return owners.some(isMisplaced) ? undefined : { scene, entitled: division.entitled };
}

/** Whether the job may take a detour: its class stays within what all pools together entitle it to. */
export function mayDetour({
  scene: whole,
  demandScene = whole,
  job: { name },
  records,
}: Decision): boolean {
  const scene = withUsablePools(whole);
  const job = scene.jobs.find((candidate) => candidate.name === name);
  const [division] = poolEntitlements(demandScene).values();
  if (job === undefined || division === undefined || job.gang || !isFlexible(job)) return false;
  const running = sum(scene.jobs, (other) =>
    keyOf(other) === keyOf(job) ? activeTasks(scene, other).length : 0,
  );
  return (
    running + records.filter(({ rule }) => rule.startsWith('Reclaim')).length <=
    division.totalOf(job)
  );
}
