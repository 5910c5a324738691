import { entryOf, lazy } from '../../../common/model/memo.ts';
import { liveTaskOf } from '../capacity/ledger.ts';
import type { World } from '../runtime/world.ts';
import type { OwnerTerms } from '../tasks/essential.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { type RoleTasks, sortRoleTasks } from './rules/givingWay.ts';

export interface RoleTaskSources {
  readonly world: World;
  readonly termsOf: (jobKey: string) => OwnerTerms | undefined;
}

/**
 * Returns a function that lists a role's tasks in the order in which they give up their quota. It
 * reads the Pods at its first call and keeps the results, so use it for one decision only.
 */
export function gatherRoleTasks(
  { world, termsOf }: RoleTaskSources,
  isEvicted: (task: TaskView) => boolean = () => false,
): (role: string) => RoleTasks {
  const byRole = lazy(() =>
    Map.groupBy(
      world.pods.list().flatMap((pod) => liveTaskOf(pod) ?? []),
      ({ role }): string => role,
    ),
  );
  const terms = new Map<string, OwnerTerms>();
  const facts = {
    isLeaving: (task: TaskView) => task.deleting || isEvicted(task),
    termsOf: ({ jobKey = '' }: TaskView) => entryOf(terms, jobKey, () => termsOf(jobKey) ?? {}),
  };
  const sorted = new Map<string, RoleTasks>();
  return (role) => entryOf(sorted, role, () => sortRoleTasks(byRole().get(role) ?? [], facts));
}
