import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { JobFacts, JobPlan } from '../shared/types.ts';
import type { PerAgentFacts } from './gatherPerAgent.ts';

type Status = NonNullable<ServiceJobObject['status']>;

const SURPLUS = 'its node no longer matches the job, or has another instance (spec.perAgent)';

/**
 * Adapts the plan of a job with `perAgent`. While an update replaces instances, only their
 * successors may start. Otherwise an instance that waits for a full agent could take a freed agent
 * before the successor is pending, and the update would then wait for the full agent.
 */
export function withPerAgent(
  plan: JobPlan<Status>,
  {
    perAgent,
    tasks,
    templateHash,
  }: Pick<JobFacts<unknown, unknown>, 'tasks' | 'templateHash'> & PerAgentFacts,
): JobPlan<Status> {
  if (perAgent === undefined) return plan;
  const replaced = decodeIndexRanges(plan.status.update?.replaced ?? '');
  const owed = new Set(perAgent.numbers.filter((instance) => replaced.has(instance)));
  for (const task of tasks)
    if (!task.terminal && task.templateHash === templateHash) owed.delete(task.instance);
  return {
    ...plan,
    demand: plan.demand.filter(({ task }) => owed.size === 0 || owed.has(task.instance)),
    kills: plan.kills.map((kill) =>
      perAgent.surplus.has(kill.task.instance) && kill.intent === 'kill'
        ? { ...kill, killCause: undefined, why: SURPLUS }
        : kill,
    ),
  };
}
