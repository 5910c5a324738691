import type { TaskGroup } from '../../../../common/model/job.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { World } from '../../runtime/world.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { perAgentConflict } from '../../workloads/decideJobFault.ts';
import type { JobFacts } from '../shared/types.ts';
import { decidePerAgent, type PerAgentInstances, type PerAgentUpdate } from './decidePerAgent.ts';
import { type MatchingAgents, matchAgents } from './matchingAgents.ts';

type Facts = JobFacts<ServiceJobObject['spec'], NonNullable<ServiceJobObject['status']>>;

export interface PerAgentFacts {
  /** Set if the job runs one instance per agent. `spec.instances` is then the number of agents. */
  readonly perAgent?: PerAgentInstances;
}

/** Sets `spec.instances` to the number of agents. A job without `perAgent` is left unchanged. */
export function gatherPerAgent(
  facts: Facts,
  matching: MatchingAgents,
  update: PerAgentUpdate,
): Facts & PerAgentFacts {
  const { spec, group, former } = facts;
  if (spec.perAgent !== true || perAgentConflict(facts) !== undefined) return facts;
  const perAgent = decidePerAgent({
    ...facts,
    target: { constraints: group.constraints, matches: matching.of(group) },
    former: former && { constraints: former.group.constraints, matches: matching.of(former.group) },
    update,
  });
  return { ...facts, spec: { ...spec, instances: perAgent.numbers.length }, perAgent };
}

/** The number of instances that a job with `perAgent` would have with this template. */
export const countPerAgent = (world: World, group: TaskGroup, tasks: readonly TaskView[]): number =>
  decidePerAgent({
    tasks,
    status: {},
    templateHash: '',
    target: { constraints: group.constraints, matches: matchAgents(world, group) },
  }).numbers.length;
