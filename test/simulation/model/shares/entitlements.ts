import { isWithin, perResource, RESOURCES, sum } from '../facts/amounts.ts';
import { isHopeless } from '../fit/room.ts';
import { isActive, type LivePod, ownerOf } from '../observed/cluster.ts';
import {
  isBackingOff,
  leafOf,
  quorum,
  ROOT,
  type Scene,
  type SharedJob,
} from '../observed/scene.ts';
import {
  type Bound,
  classOf,
  copies,
  countOf,
  fill,
  merged,
  type Size,
  type TaskClass,
  totalOf,
} from './taskClasses.ts';

// A plain reference for entitlements to CPU, memory and GPUs. It shares no code with the operator.
// Source: docs/concepts/sharing.md, "How the fair share is computed".
//
// 1. Add up the demand from the jobs to the root (`subtreeOf`).
// 2. Divide from the root down, three times: the guarantees, the cluster, and the cluster as if
//    every role wanted everything (`divide`).
// 3. Pass on what roles cannot use in whole tasks to their relatives (`inWholeTasks`).
// 4. Take the base share from priorities that would block a higher one (`cutBaseShares`).
//
// Example: `a` is guaranteed 3 CPUs, and a/x and a/y each want four tasks of 1 CPU. Each inherits
// 1.5 CPUs. The two unused halves go to a/x, so two of its tasks and one of a/y are guaranteed.

/** The bounds of a role, from the inside out. */
export const COVERS = ['guaranteed', 'base', 'entitled'] as const;
export type Cover = (typeof COVERS)[number];

export interface Entitlements {
  /** The part of a role with its sub-roles, or of a `leafOf`. */
  readonly ofBranch: (cover: Cover, path: string) => Bound;
  /** The amounts that the role's own tasks fill. */
  readonly ofTasks: (cover: Cover, role: string) => Bound;
  /** The guarantee of a path, as it covers the tasks of a role. It need not list GPUs that are not short. */
  readonly guaranteeFor: (role: string, path: string) => Bound;
  /** Whether the base share of the role's tasks is cut for a higher priority. */
  readonly isCut: (role: string) => boolean;
  /** The amounts that the role's own tasks would fill if production did not come first. */
  readonly despiteTiers: (role: string) => Bound;
}

/** What is divided, and among which tasks. */
export interface Demand {
  readonly capacity: Size;
  /** The Reservations of a role and its sub-roles, whether they are used or not. */
  readonly reservedFor?: (path: string) => Size;
  readonly classesOf: (role: string) => readonly TaskClass[];
  /** If set, production does not come first in the division. */
  readonly ignoresTiers?: boolean;
}

interface Subtree {
  readonly path: string;
  readonly weight: number;
  readonly guarantee: Bound;
  readonly production: Size;
  /** Production, and the guarantees as far as they are wanted. */
  readonly floor: Size;
  readonly demand: Size;
  readonly children: readonly Subtree[];
  /** The demand of a role's own jobs. */
  readonly classes: readonly TaskClass[];
}

type Bounds = ReadonlyMap<string, Bound>;

const sizeOf = (pods: readonly LivePod[]): Size =>
  perResource((name) => sum(pods, ({ amounts }) => amounts[name]));

/** Returns the size of the tasks below a path that are not being stopped. */
export const used = ({ pods }: Scene, path: string): Size =>
  sizeOf(pods.filter((pod) => isActive(pod) && pod.task && isWithin(leafOf(pod.task.role), path)));

export const guarantee = ({ quotas }: Scene, path: string): Bound =>
  quotas.find(({ role }) => role === path)?.guarantees ?? {};

/** The limit of a refused Quota stops new Pods, but caps no share. Source: docs/concepts/roles-and-quotas.md. */
export const accepted = ({ quotas }: Pick<Scene, 'quotas'>) =>
  quotas.filter(({ isRefused }) => !isRefused);

/** A cordoned agent counts with its tasks. */
export const capacityOf = ({ agents, pods }: Scene): Size =>
  perResource((name) =>
    sum(agents, (agent) =>
      agent.isCordoned
        ? sum(pods, ({ node, amounts }) => (node === agent.name ? amounts[name] : 0))
        : agent.allocatable[name],
    ),
  );

/** Counts the job's waiting instances that could run beside its tasks in the empty cluster. */
function runnable(scene: Scene, job: SharedJob): number {
  const pods = scene.pods.filter(({ task }) => task?.job === job.name);
  const waiting = job.instances - pods.filter((pod) => !job.isGuest || isActive(pod)).length;
  if (waiting <= 0 || isBackingOff(scene, job) || isHopeless(scene, job)) return 0;
  const places = sum(scene.agents, ({ isCordoned, allocatable }) =>
    isCordoned ? 0 : copies(job.amounts, allocatable),
  );
  const taken = pods.filter(({ node }) =>
    scene.agents.some(({ name, isCordoned }) => name === node && !isCordoned),
  );
  return places < quorum(job) ? 0 : Math.max(0, Math.min(waiting, places - taken.length));
}

const demandIn = (scene: Scene): Demand => ({
  capacity: capacityOf(scene),
  classesOf: (role) => [
    ...scene.pods.flatMap((pod) =>
      pod.task?.role === role
        ? classOf(ownerOf(scene, pod) ?? { ...pod, tier: pod.task.tier }, 1)
        : [],
    ),
    ...scene.jobs.flatMap((job) => (job.role === role ? classOf(job, runnable(scene, job)) : [])),
  ],
});

function ownSubtree(scene: Scene, role: string, wanted: Demand): Subtree {
  const { capacity, classesOf, ignoresTiers } = wanted;
  const pods = scene.pods.filter(({ task }) => task?.role === role);
  const quotas = accepted(scene).filter((quota) => isWithin(role, quota.role));
  const limits = quotas.map((quota) => quota.limits);
  const limitsOf = (tier: string) => quotas.map(({ tierLimits }) => tierLimits[tier] ?? {});
  const classes = merged(classesOf(role)).map((taskClass) => ({
    ...taskClass,
    count: Math.min(
      taskClass.count,
      ...[capacity, ...limits, ...limitsOf(taskClass.tier)].map((bound) =>
        copies(taskClass.size, bound),
      ),
    ),
  }));
  const first = ignoresTiers ? [] : pods.filter(({ task }) => task?.tier === 'production');
  const production = sizeOf(first.filter(isActive));
  const tiers = [...Map.groupBy(classes, ({ tier }) => tier)];
  const allowed = (name: keyof Size): number =>
    sum(tiers, ([tier, inTier]) =>
      Math.min(totalOf(inTier)[name], ...limitsOf(tier).map((limit) => limit[name] ?? Infinity)),
    );
  const demand = perResource((name) => Math.max(production[name], allowed(name)));
  const own = { path: leafOf(role), weight: 1, guarantee: {}, children: [] };
  return { ...own, production, floor: production, demand, classes };
}

function subtreeOf(scene: Scene, path: string, wanted: Demand): Subtree {
  const children = [...scene.roles.keys()]
    .filter((role) => role !== ROOT && role.split('/').slice(0, -1).join('/') === path)
    .toSorted()
    .map((role) => subtreeOf(scene, role, wanted))
    .concat(ownSubtree(scene, path, wanted));
  const total = (field: 'production' | 'floor' | 'demand'): Size =>
    perResource((name) => sum(children, (child) => child[field][name]));
  const { limits = {}, guarantees = {} } = accepted(scene).find(({ role }) => role === path) ?? {};
  const reserved = wanted.reservedFor?.(path);
  const production = perResource((name) =>
    Math.max(total('production')[name], reserved?.[name] ?? 0),
  );
  const demand = perResource((name) =>
    Math.max(production[name], Math.min(total('demand')[name], limits[name] ?? Infinity)),
  );
  const floor = perResource((name) =>
    Math.min(demand[name], Math.max(production[name], guarantees[name] ?? 0, total('floor')[name])),
  );
  const weight = scene.roles.get(path)?.weight ?? 1;
  return { path, weight, guarantee: guarantees, production, floor, demand, children, classes: [] };
}

/** How fast a subtree's part grows with the common level, and where it stops. */
type Growth = (subtree: Subtree) => { readonly rate: Size; readonly upTo: Size };

/** Allows for rounding. It is a factor, because a small excess of CPU would give whole bytes of memory. */
const LEEWAY = 1 + 1e-14;
/** A level at which every subtree has reached its end. */
const TOP_LEVEL = 2 ** 41;

/** Raises one level for all subtrees, until one of the named resources is used up. */
function raise(
  parts: ReadonlyMap<Subtree, Size>,
  budget: Bound,
  names: readonly (keyof Size)[],
  growth: Growth,
): ReadonlyMap<Subtree, Size> {
  const rows = [...parts].map(([subtree, part]) => ({ subtree, part, ...growth(subtree) }));
  const at = ({ part, rate, upTo }: (typeof rows)[number], name: keyof Size, level: number) =>
    Math.max(part[name], names.includes(name) ? Math.min(upTo[name], level * rate[name]) : 0);
  const fits = (level: number): boolean =>
    names.every((name) => sum(rows, (row) => at(row, name, level)) <= (budget[name] ?? 0) * LEEWAY);
  let level = fits(TOP_LEVEL) ? TOP_LEVEL : 0;
  for (let step = (TOP_LEVEL - level) / 2; level + step > level && step > 1e-15; step /= 2)
    if (fits(level + step)) level += step;
  return new Map(rows.map((row) => [row.subtree, perResource((name) => at(row, name, level))]));
}

/** Divides the named resources of a budget in the four steps of the documentation. */
function divide(budget: Bound, subtrees: readonly Subtree[], capacity?: Size): readonly Bound[] {
  const names = RESOURCES.filter((name) => budget[name] !== undefined);
  let parts: ReadonlyMap<Subtree, Size> = new Map(
    subtrees.map((subtree) => [subtree, perResource(() => 0)]),
  );
  const raiseEach = (growth: Growth): void => {
    for (const name of names) parts = raise(parts, budget, [name], growth);
  };
  raiseEach(({ production }) => ({ rate: production, upTo: production }));
  raiseEach(({ floor }) => ({ rate: floor, upTo: floor }));
  // Subtrees without GPUs go on growing when the GPUs are used up.
  for (const isFirst of capacity === undefined ? [] : [true, ...(capacity.gpus ? [false] : [])])
    parts = raise(parts, budget, names, ({ demand, weight }) => {
      const share = Math.max(...names.map((name) => demand[name] / (capacity?.[name] ?? 0) || 0));
      const speed = isFirst || demand.gpus === 0 ? weight : 0;
      return { rate: perResource((name) => (demand[name] * speed) / share || 0), upTo: demand };
    });
  raiseEach(({ demand, weight }) => ({ rate: perResource(() => weight), upTo: demand }));
  return [...parts.values()].map((part) =>
    Object.fromEntries(names.map((name) => [name, Math.floor(part[name] + 1e-3)])),
  );
}

/** Only a borrower has no CPU of its own. */
const wantsOnlyMemory = (subtree: Subtree): boolean =>
  leavesOf(subtree).some(({ classes }) => classes.some(({ size, count }) => count && !size.cpus));

/** Returns the bounds of all paths below the subtree. */
function handDown(
  { children }: Subtree,
  budget: Bound,
  among: (budget: Bound, subtrees: readonly Subtree[]) => readonly Bound[],
): readonly [string, Bound][] {
  const wanting = children.filter((child) => child.demand.cpus > 0 || wantsOnlyMemory(child));
  const parts = wanting.length > 0 ? among(budget, wanting) : [];
  return wanting.flatMap((child, at): [string, Bound][] => [
    [child.path, parts[at] ?? {}],
    ...handDown(child, parts[at] ?? {}, among),
  ]);
}

const combine = (bound: Bound, other: Bound, pick: (...amounts: number[]) => number): Bound =>
  Object.fromEntries(
    RESOURCES.flatMap((name) => {
      const amounts = [bound[name], other[name]].filter((amount) => amount !== undefined);
      return amounts.length === 0 ? [] : [[name, pick(...amounts)]];
    }),
  );

const leavesOf = (subtree: Subtree): readonly Subtree[] =>
  subtree.children.length === 0 ? [subtree] : subtree.children.flatMap(leavesOf);

/**
 * Offers what the roles of a branch cannot use in whole tasks to each of them in turn, for one more
 * task or gang. Lower branches come first, and the top-level roles pass nothing on.
 */
function inWholeTasks(
  root: Subtree,
  bounds: Bounds,
  completed = (_path: string, bound: Bound): Bound => bound,
): Bounds {
  const widened = new Map(bounds);
  const filled = ({ path, classes }: Subtree, bound = widened.get(path) ?? {}): Size =>
    perResource((name) =>
      Math.min(bound[name] ?? 0, totalOf(fill(completed(path, bound), classes))[name]),
    );
  const visit = (branch: Subtree): void => {
    branch.children.forEach(visit);
    if (branch.children.filter(({ demand }) => demand.cpus > 0).length < 2) return;
    const [leaves, whole] = [leavesOf(branch), bounds.get(branch.path) ?? {}];
    for (const leaf of leaves) {
      const own = widened.get(leaf.path) ?? {};
      const offered = perResource((name) => {
        const rest = (whole[name] ?? 0) - sum(leaves, (other) => filled(other)[name]);
        const unit = Math.max(
          0,
          ...leaf.classes.map(({ size, minCount }) => size[name] * minCount),
        );
        return filled(leaf)[name] + Math.max(0, Math.min(unit, rest));
      });
      const atLeast = (size: Size): Bound =>
        Object.fromEntries(
          RESOURCES.flatMap((name) =>
            name in own ? [[name, Math.max(own[name] ?? 0, size[name])]] : [],
          ),
        );
      widened.set(leaf.path, atLeast(filled(leaf, atLeast(offered))));
    }
  };
  root.children.forEach(visit);
  return new Map([...widened].map(([path, bound]) => [path, completed(path, bound)]));
}

/** Whether GPUs are short for a path: all want more than there is, or a limit above the path is reached. */
function lacksGpus(scene: Scene, subtree: Subtree, path: string, most: number): boolean {
  const limit = accepted(scene).find(({ role }) => role === subtree.path)?.limits.gpus ?? Infinity;
  if (most === 0 || subtree.demand.gpus > most || subtree.demand.gpus >= limit) return true;
  const below = subtree.children.find((child) => isWithin(path, child.path));
  return below !== undefined && lacksGpus(scene, below, path, most);
}

/**
 * Goes down the priorities of each role. After the first of which the entitlement covers more than
 * the base share does, the base share covers nothing new. Returns the base shares that this changes.
 */
function cutBaseShares(root: Subtree, bounds: Record<Cover, Bounds>): Bounds {
  const cuts = new Map<string, Bound>();
  for (const { path, classes } of leavesOf(root)) {
    const boundOf = (cover: Cover): Bound => bounds[cover].get(path) ?? {};
    const guaranteed = fill(boundOf('guaranteed'), classes);
    const inBase = fill(boundOf('base'), classes, guaranteed);
    const blocked = fill(boundOf('entitled'), classes, guaranteed).find(
      ({ key, count }) => count > countOf(inBase, key),
    );
    if (blocked === undefined) continue;
    const kept = totalOf([
      ...inBase.filter(({ priority }) => priority >= blocked.priority),
      ...guaranteed.filter(({ priority }) => priority < blocked.priority),
    ]);
    if (kept.cpus < totalOf(inBase).cpus) cuts.set(path, combine(boundOf('base'), kept, Math.min));
  }
  return cuts;
}

/** Returns the guarantees that stay unmet if all demand runs, and the part that is lent to nobody. */
function unmetIn(scene: Scene, subtree: Subtree, name: keyof Size) {
  const parts = subtree.children.map((child) => unmetIn(scene, child, name));
  const of = (field: 'open' | 'unlent' | 'spare'): number => sum(parts, (part) => part[field]);
  const lends = (scene.roles.get(subtree.path)?.policy.reclaim ?? 'Never') !== 'Never';
  const unlent = of(lends ? 'unlent' : 'open');
  const own = totalOf(subtree.classes.filter(({ isProduction }) => !isProduction))[name];
  const borrowed = Math.min(of('open') - unlent, of('spare'));
  const left = (subtree.guarantee[name] ?? 0) - subtree.demand[name];
  const limit = accepted(scene).find(({ role }) => role === subtree.path)?.limits[name] ?? Infinity;
  const open = Math.max(
    0,
    Math.min(Math.max(left, of('open') - borrowed), limit - subtree.demand[name]),
  );
  const spare = Math.max(0, Math.min(own + of('spare') - borrowed, -left));
  return { open, unlent: Math.min(open, unlent), spare };
}

/** Returns the capacity that is divided. Under `FairShare`, unlent guarantees keep the rest. */
export function usableIn(scene: Scene, wanted = demandIn(scene)): Size {
  const [root, { capacity }] = [subtreeOf(scene, ROOT, wanted), wanted];
  const isFair = [...scene.roles.values()].some(({ policy }) => policy.reclaim === 'FairShare');
  return perResource((name) => {
    const unlent = isFair ? unmetIn(scene, root, name).unlent : 0;
    return Math.max(capacity[name] - unlent, Math.min(capacity[name], root.floor[name]));
  });
}

function compute(scene: Scene, wanted: Demand): Omit<Entitlements, 'despiteTiers'> {
  const [root, { capacity }] = [subtreeOf(scene, ROOT, wanted), wanted];
  const usable = usableIn(scene, wanted);
  const entitled = new Map(
    handDown(root, usable, (budget, subtrees) => divide(budget, subtrees, capacity)),
  );
  const guaranteed = new Map(
    handDown(root, {}, (budget, subtrees) =>
      divide(budget, subtrees).map((part, at) =>
        combine(part, subtrees[at]?.guarantee ?? {}, Math.max),
      ),
    ),
  );
  const base = new Map(
    handDown(root, usable, (budget, subtrees) =>
      divide(
        budget,
        subtrees.map((subtree) => ({
          ...subtree,
          demand: perResource((name) => (subtree.demand[name] > 0 ? capacity[name] : 0)),
        })),
      ),
    ).map(([path, part]) => [path, combine(part, entitled.get(path) ?? {}, Math.min)]),
  );
  const ofBranch = { guaranteed, base, entitled };
  const withAmpleGpus = (path: string, bound: Bound): Bound =>
    RESOURCES.every((name) => !bound[name]) || lacksGpus(scene, root, path, usable.gpus)
      ? bound
      : { gpus: Infinity, ...bound };
  const uncut = {
    guaranteed: inWholeTasks(root, guaranteed, withAmpleGpus),
    base,
    entitled: inWholeTasks(root, entitled),
  };
  const cuts = cutBaseShares(root, uncut);
  const ofTasks = { ...uncut, base: new Map([...base, ...cuts]) };
  return {
    guaranteeFor: (role, path) => withAmpleGpus(leafOf(role), guarantee(scene, path)),
    isCut: (role) => cuts.has(leafOf(role)),
    ofBranch: (cover, path) => ofBranch[cover].get(path) ?? {},
    ofTasks: (cover, role) => ofTasks[cover].get(leafOf(role)) ?? {},
  };
}

/** Returns the entitlements at a demand, by default that of a plain scene. They are computed when they are first read. */
export function entitlements(scene: Scene, demand?: Demand): Entitlements {
  const wanted = (): Demand => demand ?? demandIn(scene);
  let known: ReturnType<typeof compute> | undefined;
  let tierless: typeof known;
  return {
    despiteTiers: (role) =>
      (tierless ??= compute(scene, { ...wanted(), ignoresTiers: true })).ofTasks('entitled', role),
    ofBranch: (cover, path) => (known ??= compute(scene, wanted())).ofBranch(cover, path),
    ofTasks: (cover, role) => (known ??= compute(scene, wanted())).ofTasks(cover, role),
    guaranteeFor: (role, path) => (known ??= compute(scene, wanted())).guaranteeFor(role, path),
    isCut: (role) => (known ??= compute(scene, wanted())).isCut(role),
  };
}
