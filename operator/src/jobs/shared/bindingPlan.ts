import { ANNOTATION } from '../../../../common/model/labels.ts';
import { nodeFault } from '../../capacity/agents.ts';
import type { World } from '../../runtime/world.ts';
import { isUnbound } from '../../tasks/agentOfPod.ts';
import { decideBinding } from '../../tasks/decideBinding.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { ClaimsVerdict } from '../../workloads/claims/decideClaims.ts';
import type { Prepared } from './gatherJob.ts';
import type { JobFacts, KillOrder } from './types.ts';

/** The next steps for a job's tasks that must be bound by kube-scheduler. */
export interface BindingPlan {
  /** Tasks that kube-scheduler may now bind. */
  readonly handOvers: readonly TaskView[];
  /** Tasks that were not bound in time, or can no longer be bound. */
  readonly kills: readonly KillOrder[];
  /** When to check the other tasks again. */
  readonly wakeAtMs: number | undefined;
}

type Facts = Pick<JobFacts<unknown, unknown>, 'tasks' | 'templateHash' | 'former' | 'nowMs'>;

export function bindingPlanOf(
  world: Pick<World, 'nodes' | 'agents'>,
  { tasks, templateHash, former, nowMs }: Facts,
  { claims, formerClaims }: Pick<Prepared, 'claims' | 'formerClaims'> = {},
): BindingPlan {
  const verdictOf = (hash: string): ClaimsVerdict | undefined => {
    if (hash === templateHash) return claims;
    return hash === former?.hash ? formerClaims : undefined;
  };
  const claimFaultOf = (task: TaskView): string | undefined => {
    const verdict = verdictOf(task.templateHash);
    return verdict?.exceptWaiting === true ? undefined : verdict?.fault;
  };
  const handOvers: TaskView[] = [];
  const kills: KillOrder[] = [];
  const wakes: number[] = [];
  for (const task of tasks) {
    if (!isUnbound(task.pod)) continue;
    const step = decideBinding(task.pod, claimFaultOf(task) ?? agentFault(world, task), nowMs);
    if (step.kind === 'handOver') handOvers.push(task);
    if (step.kind === 'wait') wakes.push(step.untilMs);
    if (step.kind === 'giveUp') {
      const annotations = step.isAgentsFault ? { [ANNOTATION.notBound]: 'true' } : {};
      kills.push({ task, intent: 'kill', why: step.why, annotations });
    }
  }
  return { handOvers, kills, wakeAtMs: wakes.length === 0 ? undefined : Math.min(...wakes) };
}

function agentFault(
  { nodes, agents }: Pick<World, 'nodes' | 'agents'>,
  { agent, pod }: TaskView,
): string | undefined {
  const key = { name: agent };
  const node = nodes.get(key);
  const fault =
    node === undefined ? 'NodeGone' : nodeFault(node, agents.get(key), pod.spec.tolerations);
  return fault === undefined ? undefined : `node ${agent} takes no new tasks: ${fault}`;
}
