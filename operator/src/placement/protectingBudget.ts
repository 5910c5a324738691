import type { TaskGroup } from '../../../common/model/job.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import type { DisruptionBudget } from '../../../common/schema/kubeObjects.ts';
import { USER_BUDGETS } from '../tasks/rules/jobBudget.ts';
import { groupPlacement } from './groupPlacement.ts';
import { selects } from './podRules/labelSelector.ts';

interface Sources {
  readonly budgets: { byIndex(index: string, value: string): readonly DisruptionBudget[] };
}

const allowsEverything = ({ spec }: DisruptionBudget): boolean =>
  spec?.maxUnavailable === '100%' || Number.parseInt(String(spec?.minAvailable), 10) === 0;

/**
 * Returns the name of a user's budget that can refuse the eviction of a Pod with these labels. Even
 * `maxUnavailable: 1` can do so for good: it waits for a replacement, which has no room after a reclaim.
 */
export const protectingBudget = (
  { budgets }: Sources,
  namespace: string,
  labels: Readonly<Record<string, string>> = {},
): string | undefined =>
  budgets
    .byIndex(USER_BUDGETS, namespace)
    .find((budget) => !allowsEverything(budget) && selects(budget.spec?.selector, labels))?.metadata
    .name;

/** Adds the budget that will protect the group's tasks, so that they borrow no guarantee. */
export function withBudget(world: Sources, group: TaskGroup): TaskGroup {
  const { namespace } = parseJobKey(group.jobKey);
  if (group.tier !== 'preemptible' || world.budgets.byIndex(USER_BUDGETS, namespace).length === 0)
    return group;
  const protectedBy = protectingBudget(world, namespace, groupPlacement(group).labels);
  return protectedBy === undefined ? group : { ...group, protectedBy };
}
