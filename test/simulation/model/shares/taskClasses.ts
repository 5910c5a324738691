import { type Amounts, perResource, RESOURCES, sum } from '../facts/amounts.ts';
import { EXEMPT } from '../fit/essential.ts';
import type { LivePod } from '../observed/cluster.ts';
import { quorum, type SharedJob } from '../observed/scene.ts';

// How the tasks of a role fill a guarantee or an entitlement.

export type Size = Required<Amounts>;
/** Amounts that restrict only the resources that they name. */
export type Bound = Partial<Size>;

/** Interchangeable tasks. A gang is a class of its own. */
export interface TaskClass {
  readonly key: string;
  readonly tier: string;
  readonly isProduction: boolean;
  readonly priority: number;
  readonly size: Size;
  /** The number of tasks that are covered together or not at all. */
  readonly minCount: number;
  /** Set for a part of a gang. The minimums of all its parts are covered together or not at all. */
  readonly partOf?: string | undefined;
  readonly count: number;
  /** If set, the class has an entry for each grade, whose count includes the higher grades. */
  readonly grade?: number;
}

/** Returns how many tasks fit within the bound: infinitely many if it names nothing. */
export const copies = (size: Amounts, bound: Bound): number =>
  Math.max(
    0,
    Math.min(
      ...RESOURCES.map((name) =>
        size[name] ? Math.floor((bound[name] ?? Infinity) / size[name]) : Infinity,
      ),
    ),
  );

/** Returns how many more tasks the bound covers beside `held`: none if it names nothing, or not their GPUs. */
export function roomFor(size: Amounts, bound: Bound, held: Size): number {
  if (size.gpus && bound.gpus === undefined) return 0;
  const left = perResource((name) => (bound[name] ?? Infinity) - held[name]);
  return copies(size, left) < Infinity ? copies(size, left) : 0;
}

/** The terminating task of a deleted job has only a tier and a size. */
type Owner = SharedJob | Pick<SharedJob, 'tier' | 'amounts'>;

export function classOf(owner: Owner, count: number): TaskClass {
  const job = 'priority' in owner ? owner : undefined;
  const [size, priority] = [perResource((name) => owner.amounts[name] ?? 0), job?.priority ?? 0];
  const traits = [owner.tier, priority, Object.values(size)];
  const key = job?.gang ? job.name : traits.join(' ');
  const minCount = job ? quorum(job) : 1;
  return {
    key,
    tier: owner.tier,
    isProduction: owner.tier === 'production',
    priority,
    size,
    minCount,
    partOf: job?.partOf,
    count,
  };
}

/** Returns the class of one task. In a rollout, its size can differ from that of its job. */
export const classOfPod = (job: SharedJob, { amounts }: LivePod): TaskClass =>
  classOf({ ...job, amounts }, 1);

/** In an update, a gang has the size of its larger Pods. */
export const merged = (classes: readonly TaskClass[]): readonly TaskClass[] =>
  [...Map.groupBy(classes, ({ key }) => key).values()]
    .map((alike) => ({
      ...(alike[0] as TaskClass),
      size: perResource((name) => Math.max(...alike.map(({ size }) => size[name]))),
      count: sum(alike, ({ count }) => count),
    }))
    .filter(({ count }) => count > 0);

export const totalOf = (classes: readonly TaskClass[]): Size =>
  perResource((name) => sum(classes, ({ size, count }) => size[name] * count));

export const countOf = (classes: readonly TaskClass[], key: string): number =>
  classes.find((taskClass) => taskClass.key === key)?.count ?? 0;

/**
 * Fills a bound by tier, priority, grade, GPUs, and from large to small, and returns the covered
 * tasks. Production and the tasks of `inner` are covered in any case. Equal classes keep their order.
 * Exempt tasks use up a share even if they do not fit in it.
 */
export function fill(
  bound: Bound,
  classes: readonly TaskClass[],
  inner: readonly TaskClass[] = [],
  isShare = false,
): readonly TaskClass[] {
  const ordered = classes.toSorted(
    (left, right) =>
      Number(left.tier === 'revocable') - Number(right.tier === 'revocable') ||
      right.priority - left.priority ||
      (right.grade ?? 0) - (left.grade ?? 0) ||
      Math.sign(right.size.gpus) - Math.sign(left.size.gpus) ||
      right.size.cpus * right.minCount - left.size.cpus * left.minCount ||
      right.size.mem - left.size.mem,
  );
  const covered = new Map(
    ordered.map((each) => [
      each.key,
      each.isProduction ? each : { ...each, count: countOf(inner, each.key) },
    ]),
  );
  const excess: TaskClass[] = [];
  for (const taskClass of ordered.filter(({ isProduction }) => !isProduction)) {
    const { key, size, count, minCount, grade } = taskClass;
    const held = (): Size => totalOf([...covered.values(), ...excess]);
    const parts = [...covered.values()].filter(
      ({ partOf }) => partOf && partOf === taskClass.partOf,
    );
    const lacking = parts.filter((part) => part.count < part.minCount);
    if (lacking.length > 0) {
      const rest = totalOf(lacking.map((part) => ({ ...part, count: part.minCount - part.count })));
      if (roomFor(rest, bound, held()) === 0) continue;
      for (const part of lacking) covered.set(part.key, { ...part, count: part.minCount });
    }
    const before = covered.get(key)?.count ?? 0;
    const fitting = before + roomFor(size, bound, held());
    // A gang that waits for a replacement keeps the room of `minCount` members.
    const after =
      fitting < minCount ? before : Math.min(fitting, Math.max(before, count, minCount));
    covered.set(key, { ...taskClass, count: after });
    if (isShare && grade === EXEMPT && count > after)
      excess.push({ ...taskClass, count: count - after });
  }
  return [...covered.values()];
}
