import { isWithin, perResource, RESOURCES } from '../facts/amounts.ts';
import { quotaIn } from '../facts/quotaRules.ts';
import { isActive, matches, onlyPool, poolOf } from '../observed/cluster.ts';
import { DEFAULT_POLICY, lineage, type Role, type Scene } from '../observed/scene.ts';
import { combinations } from './combinations.ts';
import { accepted, type Demand } from './entitlements.ts';
import { demandFor, idleTasks, type Tasks } from './poolSupply.ts';
import { copies, totalOf } from './taskClasses.ts';
import { runningTasks, waitingTasks } from './wantedTasks.ts';

// Some inputs of the shares cannot be read exactly from specs, Nodes and Pods. For example, a
// guarantee of 4 CPUs for the cluster becomes a guarantee of 0 to 4 CPUs in each pool, by rules that
// the manual gives only in outline. A *reading* takes one extreme of each such input. A judge may
// rely on what holds in all readings. Most scenes have only one.

/** One pool as a cluster of its own, and the demand for it. */
export interface Reading {
  readonly scene: Scene;
  readonly demand: Demand;
}

const distinct = <Item>(items: readonly Item[]): readonly Item[] => [
  ...new Map(items.map((item) => [JSON.stringify(item), item])).values(),
];

export const hasPools = ({ agents, quotas }: Scene): boolean =>
  agents.some((agent) => poolOf(agent).name !== 'default') ||
  quotas.some(({ pools }) => pools?.['default']);

type Order = (left: Tasks, right: Tasks) => number;

const runningFirst: Order = (left, right) => Number(!left.node) - Number(!right.node);
const byPriority: Order = (left, right) =>
  Number(right.isProduction) - Number(left.isProduction) || right.priority - left.priority;
const largeFirst: Order = (left, right) =>
  right.size.gpus - left.size.gpus || right.size.cpus - left.size.cpus;

/** The orders in which tasks may get a limit for the cluster. It depends on the shares, which depend on it. */
// biome-ignore format: a table
const ORDERS: readonly Order[] = [
  (a, b) => byPriority(a, b) || runningFirst(a, b) || largeFirst(a, b),
  (a, b) => runningFirst(a, b) || byPriority(b, a) || largeFirst(b, a) || -1,
];

/** Returns the tasks that the limits for the cluster allow. Running production tasks always count. */
function withinLimits(scene: Scene, ordered: readonly Tasks[]): readonly Tasks[] {
  const isFixed = ({ isProduction, node }: Tasks): boolean => isProduction && node !== undefined;
  const kept = ordered.filter(isFixed);
  for (const tasks of ordered.filter((each) => !isFixed(each))) {
    const counts = accepted(scene)
      .filter(({ role }) => isWithin(tasks.role, role))
      .flatMap(({ role, limits, tierLimits }) => {
        const below = kept.filter((other) => isWithin(other.role, role));
        const inTier = below.filter(({ tier }) => tier === tasks.tier);
        const bounds = [
          [limits, below],
          [tierLimits[tasks.tier] ?? {}, inTier],
        ] as const;
        return bounds.map(([bound, held]) =>
          copies(
            tasks.size,
            perResource((name) => (bound[name] ?? Infinity) - totalOf(held)[name]),
          ),
        );
      });
    const count = Math.min(tasks.count, ...counts);
    if (count >= Math.min(tasks.count, tasks.minCount)) kept.push({ ...tasks, count });
  }
  return kept;
}

/** Returns each way in which the limits for the cluster may cut the demand for a pool. */
function cutsOf(scene: Scene, all: readonly Tasks[], pool: string): readonly (readonly Tasks[])[] {
  const wanted = all.filter(({ inPools }) => [...inPools.values()].some(Boolean));
  const sorted = ORDERS.map((order) => wanted.toSorted(order));
  // Sub-roles share the limit of their parent, so one that waits may take it from one that runs.
  const waitingRoles = new Set(wanted.flatMap(({ role, node }) => (node ? [] : role)));
  const favoured = Array.from(waitingRoles, (role) =>
    (sorted[0] ?? []).toSorted((a, b) => Number(b.role === role) - Number(a.role === role)),
  );
  return distinct(
    [...sorted, ...favoured].map((ordered) =>
      withinLimits(scene, ordered)
        .map((tasks) => ({ ...tasks, count: Math.min(tasks.count, tasks.inPools.get(pool) ?? 0) }))
        .filter(({ count }) => count > 0)
        .toSorted((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b))),
    ),
  );
}

/** A guarantee for the cluster may be met wholly in this pool, or wholly in others. */
const quotasOf = ({ quotas }: Scene, pool: string) =>
  combinations(
    quotas.map((quota) => {
      const own = quotaIn(quota, pool);
      const whole = RESOURCES.flatMap((name) => {
        const amounts = [own, quota].flatMap(({ guarantees }) => guarantees[name] ?? []);
        return amounts.length > 0 ? [[name, Math.max(...amounts)] as const] : [];
      });
      return distinct([
        own,
        { ...own, guarantees: { ...own.guarantees, ...Object.fromEntries(whole) } },
      ]);
    }),
  );

/** The essential tasks of a service may be those in this pool, or those in others. */
function gradingsOf(whole: Scene, part: Scene): readonly Pick<Scene, 'jobs' | 'budgets'>[] {
  const others = whole.pods.filter((pod) => isActive(pod) && !part.pods.includes(pod));
  const jobs = part.jobs.map((job) => {
    const isOwn = ({ task }: (typeof others)[number]): boolean => task?.job === job.name;
    const less = (count = 0): number => Math.max(0, count - others.filter(isOwn).length);
    return job.needed && others.some(isOwn) && part.pods.some(isOwn)
      ? { ...job, needed: less(job.needed), last: less(job.last), minimum: less(job.minimum ?? 1) }
      : job;
  });
  const budgets = part.budgets.map((budget) => {
    const { length } = others.filter(({ labels }) => matches(budget.labels, labels));
    return { ...budget, desired: Math.max(0, (budget.desired ?? 0) - length) };
  });
  return distinct([
    { jobs: part.jobs, budgets: part.budgets },
    { jobs, budgets },
  ]);
}

/** Adds the roles that have tasks or sub-roles, but no Role object. */
function withAllRoles(scene: Scene, all: readonly { readonly role: string }[]): Scene {
  const paths = all.flatMap(({ role }) => lineage(role).slice(0, -1));
  const plain = paths.map((path) => [path, { weight: 1, policy: DEFAULT_POLICY }] as const);
  return { ...scene, roles: new Map<string, Role>([...plain, ...scene.roles]) };
}

/** Returns the readings of a pool. In a cluster without Pools, that is the pool `default`. */
export function readingsOf(given: Scene, pool: string): readonly Reading[] {
  const running = [...runningTasks(given), ...idleTasks(given)];
  const whole = withAllRoles(given, [...running, ...given.jobs]);
  const part = onlyPool(whole, pool);
  const demands = combinations(waitingTasks(whole)).map((waiting) =>
    [...running, ...waiting.flat()].filter(({ count }) => count > 0),
  );
  if (!hasPools(whole))
    return demands.map((all) => ({
      scene: whole,
      demand: demandFor(whole, whole.agents, all, false),
    }));
  const scenes = quotasOf(whole, pool).flatMap((quotas) =>
    gradingsOf(whole, part).map((grading) => ({ ...part, ...grading, quotas })),
  );
  return distinct(demands.flatMap((all) => cutsOf(whole, all, pool))).flatMap((all) => {
    const demand = demandFor(whole, part.agents, all, true);
    return scenes.map((scene) => ({ scene, demand }));
  });
}
