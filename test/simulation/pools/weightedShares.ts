import { quotasIn } from '../safety/facts/quotaRules.ts';
import { capacityOf, used } from '../sharing/entitlements.ts';
import { hasGuarantee } from '../sharing/room.ts';
import { activeTasks, lineage, type Scene, type SharedJob } from '../sharing/scene.ts';
import { SHARED } from '../sharing/taskClasses.ts';
import { type Amounts, sum } from '../untidy/cluster.ts';
import { sceneOf } from './poolScene.ts';

// The share of a pool as a user would work it out, from weights alone and without entitlements.

/** A pool in which only weights decide. */
interface Contest {
  readonly scene: Scene;
  /** The jobs that run in the pool, or could. */
  readonly rivals: readonly SharedJob[];
  /** The resource of which every task needs the largest part of the pool. */
  readonly resource: keyof Amounts;
}

export function contestFor(whole: Scene, pool: string, resource: keyof Amounts): Contest {
  const scene = sceneOf(whole, pool);
  const rivals = scene.jobs.filter(
    (job) => job.usablePools?.includes(pool) || activeTasks(scene, job).length > 0,
  );
  return { scene, rivals, resource };
}

/** Returns undefined if guarantees, production, taints or a second scarce resource have a say. */
export function contestIn(whole: Scene, pool: string): Contest | undefined {
  if ([...whole.quotas, ...quotasIn(whole.quotas, pool)].some(hasGuarantee)) return undefined;
  const { scene, rivals } = contestFor(whole, pool, 'cpus');
  const capacity = capacityOf(scene);
  const part = ({ amounts }: SharedJob, name: keyof Amounts) =>
    (amounts[name] ?? 0) / capacity[name] || 0;
  const resource = SHARED.find((name) =>
    rivals.every((job) => SHARED.every((other) => part(job, name) >= part(job, other))),
  );
  const isPlain =
    rivals.every(({ tier, update }) => tier === 'preemptible' && update === undefined) &&
    new Set(scene.agents.map(({ taints }) => taints.join())).size === 1;
  return resource && isPlain ? { scene, rivals, resource } : undefined;
}

/** Returns how much a branch holds beyond its weighted share among `rivals`. It may be negative. */
export function surplusOf({ scene, rivals, resource }: Contest, path: string): number {
  const weightOf = (branch: string): number => scene.roles.get(branch)?.weight ?? 1;
  const own = lineage(path).slice(0, -1);
  const fractions = own.map((branch, depth) => {
    const siblings = rivals
      .map(({ role }) => lineage(role))
      .flatMap((other) => (other[depth - 1] === own[depth - 1] ? (other[depth] ?? []) : []));
    return weightOf(branch) / sum([...new Set([branch, ...siblings])], weightOf);
  });
  const share = fractions.reduce(
    (amount, fraction) => Math.floor(amount * fraction),
    capacityOf(scene)[resource],
  );
  return used(scene, path)[resource] - share;
}
