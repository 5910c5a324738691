// Finds the PodDisruptionBudgets of users that could block an eviction. A Pod under such a budget may
// not borrow another role's guarantee, because reclaim might never get the room back.

import type { TaskGroup } from '../../../common/model/job.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { selects } from '../../../common/model/labelSelector.ts';
import type { DisruptionBudget, Pod } from '../../../common/schema/kubeObjects.ts';
import { USER_BUDGETS } from '../tasks/rules/jobBudget.ts';
import { groupPlacement } from './groupPlacement.ts';

interface Sources {
  readonly budgets: { byIndex(index: string, value: string): readonly DisruptionBudget[] };
}

const allowsEverything = ({ spec }: DisruptionBudget): boolean =>
  spec?.maxUnavailable === '100%' || Number.parseInt(String(spec?.minAvailable), 10) === 0;

/**
 * Finds a user's PodDisruptionBudget that can block the eviction of a Pod with these labels, and
 * returns its name. Even `maxUnavailable: 1` can block forever. After one eviction, the budget
 * waits for a replacement Pod. But that Pod cannot start, because reclaim has taken its room.
 */
export const protectingBudget = (
  sources: Sources,
  namespace: string,
  labels?: Pod['metadata']['labels'],
): string | undefined => budgetOver(sources, namespace, labels)?.metadata.name;

const budgetOver = (sources: Sources, namespace: string, labels: Pod['metadata']['labels'] = {}) =>
  blockingBudgets(sources, namespace).find(({ spec }) => selects(spec?.selector, labels));

/** Returns the budget over the Pod, if that budget needs any healthy Pods. */
export function budgetOfPod(sources: Sources, { metadata }: Pod): Pod['budget'] {
  const budget = budgetOver(sources, metadata.namespace ?? '', metadata.labels);
  const { desiredHealthy = 0 } = budget?.status ?? {};
  return budget && desiredHealthy > 0 ? { name: budget.metadata.name, desiredHealthy } : undefined;
}

export const blockingBudgets = ({ budgets }: Sources, namespace: string) =>
  budgets.byIndex(USER_BUDGETS, namespace).filter((budget) => !allowsEverything(budget));

/** Sets `protectedBy` if a budget protects a preemptible group, which then may not borrow room. */
export function withBudget(world: Sources, group: TaskGroup): TaskGroup {
  const { namespace } = parseJobKey(group.jobKey);
  if (group.tier !== 'preemptible' || world.budgets.byIndex(USER_BUDGETS, namespace).length === 0)
    return group;
  const protectedBy = protectingBudget(world, namespace, groupPlacement(group).labels);
  return protectedBy === undefined ? group : { ...group, protectedBy };
}
