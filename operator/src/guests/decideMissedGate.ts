import type { TaskView } from '../tasks/taskView.ts';
import {
  type Consumption,
  decideOverruns,
  fitsLimits,
  type Growth,
  Supposed,
} from './decideOverruns.ts';
import type { RoleTasks } from './rules/givingWay.ts';

/**
 * Checks the Pods that started during an outage, and then the `others`. The order of their arrival
 * means nothing, so the Pods that their role needs most get the quota first.
 * Output: `repaid` are needed Pods that do not fit, but will once spare guests of their role are evicted.
 */
export function decideMissedGate<T extends Growth>(
  consumption: Consumption,
  { missed, others }: Readonly<Record<'missed' | 'others', readonly T[]>>,
  tasksOf: (role: string) => RoleTasks,
): { readonly overruns: ReadonlyMap<T, string>; readonly repaid: readonly T[] } {
  const asArrived = decideOverruns(consumption, [...missed, ...others]);
  if (missed.length === 0 || asArrived.size === 0) return { overruns: asArrived, repaid: [] };
  const roles = [...new Set(missed.map(({ after }) => after.role))].map(tasksOf);
  const byKey = new Map(missed.map((growth) => [growth.after.key, growth]));
  const [leaving, spare, needed] = (['leaving', 'spare', 'needed'] as const).map((list) =>
    roles.flatMap((role) => role[list].toReversed()).flatMap(({ key }) => byKey.get(key) ?? []),
  ) as [T[], T[], T[]];
  const overruns = new Map(
    decideOverruns(consumption, [...needed, ...spare, ...leaving, ...others]),
  );
  const stopped = new Set<TaskView>(Array.from(overruns.keys(), ({ after }) => after));
  const rest = new Supposed(consumption, [...stopped]);
  const repaid: T[] = [];
  for (const [role, growths] of Map.groupBy(needed, ({ after }) => after.role)) {
    const payers = tasksOf(role).evictable.filter((task) => task.pod.guest && !stopped.has(task));
    const freed = new Supposed(rest, payers);
    for (const growth of growths)
      if (overruns.has(growth) && fitsLimits(freed, growth.after)) {
        freed.add(growth.after);
        overruns.delete(growth);
        repaid.push(growth);
      }
  }
  return { overruns, repaid };
}
