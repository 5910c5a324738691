import type { Reason } from '../../../../common/model/reason.ts';
import type { KubeApiError } from '../../../../common/ports/kubeApi.ts';
import { explainRefusal } from '../../runtime/explainRefusal.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';

/** Type of the condition that reports whether evictions respect `spec.sla.minAvailable`. */
export const SLA_ENFORCED = 'SlaEnforced';

const MAX_LISTED_BUDGETS = 3;

export const budgetKept = (name: string, minimum: number): ConditionValue => ({
  type: SLA_ENFORCED,
  status: 'True',
  reason: 'BudgetKept',
  message: `PodDisruptionBudget ${name} refuses evictions that would leave fewer than ${minimum} ready instance${minimum === 1 ? '' : 's'}`,
});

const not = (reason: Reason, message: string): ConditionValue => ({
  type: SLA_ENFORCED,
  status: 'False',
  reason,
  message,
});

export const leftToUser = (names: readonly string[], isCovered: boolean): ConditionValue =>
  not(
    'OtherBudget',
    `PodDisruptionBudget ${names.slice(0, MAX_LISTED_BUDGETS).join(' and ')} selects ` +
      (isCovered
        ? 'the Pods of this job'
        : 'some Pods of this job, and the others have no budget') +
      '; Mezzo adds none, because a Pod with two budgets cannot be evicted. To make kubectl drain respect spec.sla.minAvailable, delete that budget or change its selector',
  );

export const nameTaken = (name: string): ConditionValue =>
  not(
    'NameTaken',
    `PodDisruptionBudget ${name} exists and does not belong to this job, so kubectl drain ignores spec.sla.minAvailable; give that budget another name`,
  );

const OUTCOMES = {
  create: 'could not be created, so kubectl drain ignores spec.sla.minAvailable',
  update: 'could not be updated, so its former settings apply',
  delete: 'could not be deleted, so it may block evictions',
} as const;

export const writeFailed = (
  name: string,
  write: keyof typeof OUTCOMES,
  error: KubeApiError,
): ConditionValue =>
  not('BudgetRefused', `PodDisruptionBudget ${name} ${OUTCOMES[write]}: ${explainRefusal(error)}`);

export const changedByAdmission = (name: string): ConditionValue =>
  not(
    'BudgetChanged',
    `a webhook or policy changes PodDisruptionBudget ${name} when Mezzo writes it, so it may not match spec.sla.minAvailable; ask an administrator to exempt it`,
  );
