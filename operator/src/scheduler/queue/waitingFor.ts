import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { subtract } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import { tolerates } from '../../../../common/model/taints.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { UnplacedSuccessor } from '../../placement/decideReplaceable.ts';
import { checksReading, failedCheck, type Host } from '../../placement/fitChecks.ts';
import { needOf } from '../../placement/sampleHosts.ts';
import { Simulation, type SimulationInput } from '../../placement/simulation.ts';
import type { WaitingTask } from '../../reservations/decideReturn.ts';
import type { PendingQueue } from './pendingQueue.ts';

interface Sources {
  readonly queue: PendingQueue;
  readonly successors: readonly UnplacedSuccessor[];
  readonly rules: () => Omit<SimulationInput<Host>, 'hosts'>;
}

/** Returns the tasks and successors within `role` that need only room and quota on a closed agent. */
export function waitingFor(
  { queue, successors, rules }: Sources,
  agent: AllocatorAgent,
  role: string,
): readonly WaitingTask[] {
  const simulation = lazy(() => new Simulation({ ...rules(), hosts: [] }));
  const mayRun = (group: TaskGroup, checks = RULES): boolean =>
    isWithin(group.role, role) &&
    tolerates(needOf(group).tolerations, agent.taints ?? []) &&
    !failedCheck({ ...group, agent }, simulation().contextOf(group), checks);
  return [
    ...new Set(queue.ready(({ group }) => mayRun(group)).map(({ group }) => group)),
    ...successors.flatMap(({ group, replaced, replacedOn }) => {
      if (replacedOn !== agent.id) return mayRun(group) ? group : [];
      const resources = subtract(group.resources, replaced);
      return mayRun(group, checksReading('agent')) ? { ...group, resources } : [];
    }),
  ];
}

const RULES = checksReading('agent', 'otherPods');
