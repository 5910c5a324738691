import { strictNumbersField } from '../../../../common/schema/instanceClaims.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { drainMinimumOf, needsExtraToDrain } from '../../tasks/rules/jobBudget.ts';
import { type WaitingInstances, whyWaiting } from '../shared/whyWaiting.ts';
import { isServing, maxExtraInstances, tasksToMove } from './extraInstances.ts';
import type { ServiceJobFacts } from './types.ts';

/** Decides the condition `SlaEnforced`. While the job's budget holds up a drain, it says why. */
export function decideSlaCondition(
  facts: ServiceJobFacts,
  waiting: WaitingInstances,
): ConditionValue | undefined {
  const condition = facts.budget?.condition;
  if (condition?.status !== 'True') return condition;
  const [agent] = tasksToMove(facts)
    .map((task) => task.agent)
    .toSorted();
  if (agent === undefined) return condition;
  if (facts.tasks.filter(isServing).length > drainMinimumOf(facts)) return condition;
  return {
    ...condition,
    reason: 'DrainWaiting',
    message: `${condition.message}, so a drain of ${agent} must wait: ${whyNoSpare(facts, waiting)}`,
  };
}

function whyNoSpare(facts: ServiceJobFacts, waiting: WaitingInstances): string {
  const more = facts.spec.perAgent === true ? 'matching nodes' : 'instances';
  if (needsExtraToDrain(facts) && maxExtraInstances(facts) === 0)
    return `${whyNoExtra(facts)}; lower spec.sla.minAvailable, or add ${more}`;
  return waiting.slots.length === 0
    ? 'another instance must become ready first'
    : `another instance must start first: ${whyWaiting(facts, waiting)}`;
}

function whyNoExtra({ spec, exclusiveClaim, fault }: ServiceJobFacts): string {
  if (fault !== undefined)
    return 'the job cannot start an extra instance (see the condition Ready)';
  if (exclusiveClaim !== undefined)
    return `an extra instance could not mount PersistentVolumeClaim ${exclusiveClaim}`;
  if (spec.perAgent === true) return 'spec.perAgent allows no extra instance';
  return `${strictNumbersField(spec) ?? 'spec.update.maxSurge 0'} allows no extra instance`;
}
