import type { TaskView } from '../tasks/taskView.ts';
import {
  type Consumption,
  decideOverruns,
  fitsLimits,
  type Growth,
  Supposed,
} from './decideOverruns.ts';
import type { RoleTasks } from './rules/givingWay.ts';

interface Verdict<T> {
  /** The Pods to stop, each with a clause that names the limit that it exceeds. */
  readonly overruns: ReadonlyMap<T, string>;
  /** Essential or system Pods that do not fit, but will once spare guests of their role are evicted. */
  readonly repaid: readonly T[];
}

/**
 * Decides which Pods must stop because they got resources without a check of their role's limits.
 * Each Pod is a `Growth`, whose `after` is its present task. `decideOverruns` gives out quota in
 * list order. `missed` started during an outage of the gate. Their order of arrival means nothing,
 * so those that their role needs most come first. The `others` follow in their given order.
 *
 * Example: a role has a limit of 2 CPUs. During an outage, three Pods of 1 CPU start, and the last
 * one is the only replica of its service. That Pod stays, and one of the two spare Pods must stop.
 */
export function decideMissedGate<T extends Growth>(
  consumption: Consumption,
  { missed, others }: Readonly<Record<'missed' | 'others', readonly T[]>>,
  tasksOf: (role: string) => RoleTasks,
): Verdict<T> {
  const asArrived = decideOverruns(consumption, [...missed, ...others]);
  if (missed.length === 0 || asArrived.size === 0) return { overruns: asArrived, repaid: [] };
  const roles = [...new Set(missed.map(({ after }) => after.role))].map(tasksOf);
  const byKey = new Map(missed.map((growth) => [growth.after.key, growth]));
  // Each list of a role begins with the task that gives way first, so it is read backwards.
  const missedAmong = (list: 'leaving' | 'spare' | 'needed') =>
    roles.flatMap((role) => role[list].toReversed()).flatMap(({ key }) => byKey.get(key) ?? []);
  const leaving = missedAmong('leaving');
  const spare = missedAmong('spare');
  const needed = missedAmong('needed');
  const overruns = new Map(
    decideOverruns(consumption, [...needed, ...spare, ...leaving, ...others]),
  );

  // A needed Pod that does not fit stays if it would fit without the evictable guests of its role.
  const stopped = new Set<TaskView>(Array.from(overruns.keys(), ({ after }) => after));
  const afterStops = new Supposed(consumption, [...stopped]);
  const repaid: T[] = [];
  for (const [role, growths] of Map.groupBy(needed, ({ after }) => after.role)) {
    const victims = tasksOf(role).evictable.filter((task) => task.pod.guest && !stopped.has(task));
    const afterEvictions = new Supposed(afterStops, victims);
    for (const growth of growths)
      if (overruns.has(growth) && fitsLimits(afterEvictions, growth.after)) {
        afterEvictions.add(growth.after);
        overruns.delete(growth);
        repaid.push(growth);
      }
  }
  return { overruns, repaid };
}
