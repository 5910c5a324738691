import { describeWait } from '../../../common/explain/waits/describeWait.ts';
import type { AgentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import type { World } from '../runtime/world.ts';
import { preemptsFromMs } from '../scheduler/mayPreempt.ts';
import type { PreemptionAnswers } from '../scheduler/passes/preemptionController.ts';
import { gatherJobPolicy } from '../workloads/gatherJobPolicy.ts';
import type { WhatIf } from './types.ts';

interface Sources {
  readonly world: World;
  readonly preemption: Pick<PreemptionAnswers, 'moves'>;
}

interface Question {
  readonly group: TaskGroup;
  /** The number of instances that must start together, or 0. */
  readonly together: number;
}

/** Adds the moves for the instances that would wait. They replace a preemption that they make needless. */
export async function withMoves(
  { world, preemption }: Sources,
  answer: WhatIf,
  { group, together }: Question,
): Promise<WhatIf> {
  if (preemption.moves === undefined || answer.heldBack === undefined) return answer;
  const delayMs = preemptsFromMs(gatherJobPolicy(world).roleOf.get(group.role), 0);
  if (delayMs === undefined) return answer;
  const propose = await preemption.moves.proposer();
  const started = answer.starts.flatMap(({ agent, instances }) =>
    Array.from({ length: instances }, () => agent as AgentId),
  );
  const { gang: _gang, ...single } = group;
  const { plans, afterMs, why } =
    started.length < together
      ? propose(group, [], together)
      : propose(single, started, answer.asked - started.length);
  if (plans.length === 0)
    return why ? { ...answer, why: `${answer.why}; ${describeWait([why])}` } : answer;
  const tasks = plans
    .flatMap(({ moves }) => moves)
    .map(({ task, group: { jobKey }, to }) => ({
      pod: task.key,
      job: jobKey,
      from: task.agent,
      to: to.id,
    }));
  const { preempts, ...others } = answer;
  return {
    ...(plans.length < (preempts?.inAll.instances ?? 0) ? answer : others),
    moves: { afterSeconds: Math.max(afterMs, delayMs) / 1000, instances: plans.length, tasks },
  };
}
