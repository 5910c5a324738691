import {
  equal,
  isDevice,
  type Resources,
  sizeKey,
  sumOf,
} from '../../../common/model/resources.ts';
import { liveTaskOf } from '../../../operator/src/capacity/ledger.ts';
import type { Tallies } from '../../../operator/src/capacity/sums.ts';
import { type TaskTable, taskTableOf } from '../../../operator/src/capacity/taskTable.ts';
import { shownJobOf } from '../../../operator/src/tasks/shownJob.ts';
import type { TaskView } from '../../../operator/src/tasks/taskView.ts';
import type { Recount } from './recount.ts';

// The recount shares with the operator only how one Pod is read, which the other oracles check.

/**
 * Compares the task table with the cached Pods whenever the live tasks have changed. A sum that
 * goes wrong in another step stays wrong until then.
 */
export const recountTaskSums: Recount = ({ world: { pods } }) => {
  let counted: readonly TaskView[] = [];
  return ({ hasPodChange }) => {
    if (!hasPodChange) return undefined;
    const former = counted;
    counted = pods
      .list()
      .map(liveTaskOf)
      .filter((task) => task !== undefined);
    const isSame =
      former.length === counted.length && counted.every((task, at) => isAlike(task, former[at]));
    return isSame ? undefined : differenceIn(taskTableOf(pods), counted);
  };
};

const FIELDS = ['key', 'agent', 'role', 'tier', 'framework', 'jobKey', 'resources'] as const;

const isAlike = (task: TaskView, former: TaskView | undefined): boolean =>
  task === former || FIELDS.every((field) => task[field] === former?.[field]);

type Groups = ReadonlyMap<string, readonly TaskView[]>;

const jobOf = (task: TaskView): string => shownJobOf(task) ?? `Framework//${task.framework}`;

/** Describes the first sum of the table that is not the sum of these tasks. */
export function differenceIn(table: TaskTable, tasks: readonly TaskView[]): string | undefined {
  const { sums } = table;
  const byRole = Map.groupBy(tasks, ({ role }) => role);
  const bySubtree = withAncestors(byRole);
  const withDevices = tasks.filter(({ resources }) => Object.keys(resources).some(isDevice));
  const borrowers = tasks.filter(({ revocable }) => (revocable['cpus'] ?? 0) > 0);
  const tables: (readonly [string, Tallies, Groups])[] = [
    ['agent', sums.agents, Map.groupBy(tasks, ({ agent }) => agent)],
    ['borrowers of agent', sums.borrowers, Map.groupBy(borrowers, ({ agent }) => agent)],
    ['framework', sums.frameworks, Map.groupBy(tasks, ({ framework }) => framework)],
    ['job', sums.jobs, Map.groupBy(tasks, jobOf)],
    ['role', sums.roles, byRole],
    ['size', sums.deviceSizes, Map.groupBy(withDevices, ({ resources }) => sizeKey(resources))],
    ['subtree', sums.subtrees, bySubtree],
  ];
  for (const [role, own] of byRole)
    tables.push([`role ${role}, job`, sums.jobsIn(role), Map.groupBy(own, jobOf)]);
  for (const [name, tallies, groups] of tables) {
    for (const key of tallies.keys())
      if (!groups.has(key)) return `the task table has ${name} ${key}, which has no task`;
    for (const [key, own] of groups) {
      const kept = tallies.of(key);
      const difference =
        differenceOf({ tasks: kept.tasks }, [{ tasks: own.length }]) ??
        differenceOf(
          kept.allocated,
          own.map(({ resources }) => resources),
        ) ??
        differenceOf(
          kept.revocable,
          own.map(({ revocable }) => revocable),
        ) ??
        differenceOf(
          kept.used,
          own.map(({ pod }) => table.row(pod.metadata.uid)?.used ?? {}),
        );
      if (difference !== undefined) return `in the task table, ${name} ${key} ${difference}`;
    }
  }
  return differenceInTiers(table, bySubtree);
}

function differenceInTiers({ sums }: TaskTable, bySubtree: Groups): string | undefined {
  for (const path of new Set([...bySubtree.keys(), ...sums.tiers.keys()]))
    for (const tier of ['production', 'preemptible', 'revocable'] as const) {
      const own = bySubtree.get(path)?.filter((task) => task.tier === tier) ?? [];
      const parts = own.map((task) => task.resources).concat(own.map((task) => task.revocable));
      const difference = differenceOf(sums.tiers.get(path)?.[tier], parts);
      if (difference !== undefined)
        return `in the task table, tier ${tier} of ${path} ${difference}`;
    }
  return undefined;
}

function withAncestors(byRole: Groups): Groups {
  const groups = new Map<string, readonly TaskView[]>();
  for (const [role, own] of byRole)
    for (let end = role.length; end > 0; end = role.lastIndexOf('/', end - 1))
      groups.set(role.slice(0, end), own.concat(groups.get(role.slice(0, end)) ?? []));
  return groups;
}

export function differenceOf(
  kept: Resources | undefined,
  parts: readonly Resources[],
): string | undefined {
  const sum = sumOf(parts);
  if (equal(kept ?? {}, sum)) return undefined;
  return `has ${JSON.stringify(kept ?? {})}, but the recount gives ${JSON.stringify(sum)}`;
}
