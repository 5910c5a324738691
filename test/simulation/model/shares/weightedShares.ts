import {
  fitAll,
  isWithin,
  perResource,
  RESOURCES,
  type Resource,
  readAmounts,
  sum,
} from '../facts/amounts.ts';
import { silentRoles } from '../fit/room.ts';
import { onlyPool } from '../observed/cluster.ts';
import { agentsIn, isProduction, placesOn, usablePools } from '../observed/poolScene.ts';
import {
  activeTasks,
  dropping,
  lineage,
  quorum,
  ROOT,
  type Scene,
  type SharedJob,
  weightOf,
} from '../observed/scene.ts';
import { accepted, capacityOf, guarantee, usableIn, used } from './entitlements.ts';
import type { Size } from './taskClasses.ts';

// The share of a pool as a user would work it out, or read it. A path is a role or a `leafOf`.

export const limitOf = (scene: Scene, path: string, name: Resource): number =>
  accepted(scene).find(({ role }) => role === path)?.limits[name] ?? Infinity;

export const productionOf = (scene: Scene, path: string): Size =>
  used(
    dropping(scene, (pod) => !isProduction(pod)),
    path,
  );

export const childrenOf = ({ roles }: Scene, path: string): readonly string[] =>
  [...roles.keys()].filter((role) => role !== ROOT && (lineage(role).at(-3) ?? ROOT) === path);

/** In a rollout, a gang starts with its smallest Pods, old or new. Source: docs/concepts/gangs.md. */
function fitsWithOldPods(whole: Scene, job: SharedJob, pool: string): boolean {
  const smallest = (job.gang ? (job.sizes ?? []) : [])
    .toSorted((a, b) => (a.gpus ?? 0) - (b.gpus ?? 0) || (a.cpus ?? 0) - (b.cpus ?? 0))
    .slice(0, quorum(job));
  const [amounts] = smallest;
  if (amounts === undefined || !usablePools(whole, { ...job, amounts }).includes(pool))
    return false;
  const agents = agentsIn(whole.agents, pool).filter(
    (agent) => placesOn([agent], { ...job, amounts }) > 0,
  );
  return fitAll(
    agents.map(({ allocatable }) => allocatable),
    smallest,
  );
}

/** Returns the jobs that run in the pool, or could. */
export function rivalsIn(whole: Scene, pool: string): readonly SharedJob[] {
  const scene = onlyPool(whole, pool);
  return whole.jobs.filter(
    (job) =>
      usablePools(whole, job).includes(pool) ||
      fitsWithOldPods(whole, job, pool) ||
      activeTasks(scene, job).length > 0,
  );
}

/** Returns the amounts in the status of a Role. Its own jobs have what its children leave. */
export function shownIn(
  scene: Scene,
  pool: string,
  path: string,
  field: 'entitlement' | 'allocated' = 'entitlement',
): Size {
  const role = path.replace('/.', '');
  const row = scene.roles.get(role)?.status?.pools?.find(({ name }) => name === pool);
  const all = readAmounts(row?.[field]);
  const parts =
    role === path ? [] : childrenOf(scene, role).map((child) => shownIn(scene, pool, child, field));
  return perResource((name) => (all[name] ?? 0) - sum(parts, (part) => part[name]));
}

/**
 * Returns the least that a path gets of a pool if `rivals` want all of it. At each level, production and
 * guarantees of the siblings go first. The path gets its guarantee or its weighted share of the rest, up to its limit.
 */
export function shareOf(
  whole: Scene,
  pool: string,
  path: string,
  rivals = rivalsIn(whole, pool),
): Size {
  const scene = onlyPool(whole, pool);
  const lineages = rivals.map(({ role }) => lineage(role));
  const firstFor = (other: string, name: Resource): number =>
    productionOf(scene, other)[name] +
    sum([...whole.quotas, ...scene.quotas], ({ role, guarantees }) =>
      isWithin(role, other) ? guarantees[name] : 0,
    );
  const own = lineage(path).slice(0, -1);
  return own.reduce(
    (budget, branch, depth) => {
      const level = lineages.flatMap((other) =>
        other[depth - 1] === own[depth - 1] ? (other[depth] ?? []) : [],
      );
      const siblings = [...new Set(level)].filter((other) => other !== branch);
      const weights = sum([branch, ...siblings], (each) => weightOf(scene, each));
      return perResource((name) => {
        const rest = Math.max(0, budget[name] - sum(siblings, (other) => firstFor(other, name)));
        const share = Math.floor((rest * weightOf(scene, branch)) / weights);
        return Math.min(
          rest,
          limitOf(scene, branch, name),
          Math.max(share, guarantee(scene, branch)[name] ?? 0),
        );
      });
    },
    usableIn({ ...scene, jobs: rivals }),
  );
}

/** Returns the resource of which each job of the role's top-level branch needs the largest part of the pool. */
export function mainResource(whole: Scene, pool: string, role: string): Resource | undefined {
  const capacity = capacityOf(onlyPool(whole, pool));
  const part = ({ amounts }: SharedJob, name: Resource) =>
    (amounts[name] ?? 0) / capacity[name] || 0;
  const related = rivalsIn(whole, pool).filter((job) => lineage(job.role)[0] === lineage(role)[0]);
  return RESOURCES.find((name) =>
    related.every((job) => RESOURCES.every((other) => part(job, name) >= part(job, other))),
  );
}

/** Returns why a role may get less of a pool than `shareOf` says, if there is a reason. */
export function doubtAbout(whole: Scene, pool: string, role: string): string | undefined {
  if (new Set(onlyPool(whole, pool).agents.map(({ taints }) => taints.join())).size > 1)
    return 'a part of the pool is tainted';
  if (lineage(role).some((path) => RESOURCES.some((name) => limitOf(whole, path, name) < Infinity)))
    return 'a limit for the cluster';
  return mainResource(whole, pool, role) ? undefined : 'two main resources';
}

/** Returns the unused guarantees that silent frameworks keep. Source: docs/concepts/sharing.md, "Lent guarantees". */
function keptBySilent(whole: Scene, name: keyof Size): number {
  const isFair = [...whole.roles.values()].some(({ policy }) => policy.reclaim === 'FairShare');
  return sum(isFair ? [...new Set(silentRoles(whole))] : [], (role) =>
    Math.max(0, (guarantee(whole, role)[name] ?? 0) - used(whole, role)[name]),
  );
}

/** Says so if the cluster's unlent guarantees leave less than all jobs want. They then act as a limit. */
export function doubtByUnlent(whole: Scene): string | undefined {
  const [usable, all] = [usableIn(whole), capacityOf(whole)];
  const wanted = perResource((name) =>
    sum(whole.jobs, (job) => job.instances * (job.amounts[name] ?? 0)),
  );
  const isCapped = RESOURCES.some(
    (name) =>
      Math.min(usable[name], all[name] - keptBySilent(whole, name)) <
      Math.min(all[name], wanted[name]),
  );
  return isCapped ? 'an unlent guarantee caps the cluster' : undefined;
}
