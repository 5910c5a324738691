import type { AgentId } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { sumOf } from '../../../../common/model/resources.ts';
import { type GatheredSnapshot, taskAllocation } from '../../capacity/snapshot.ts';
import { PossibleAgents } from '../../placement/preemption/possibleAgents.ts';
import { TaskIndex } from '../../placement/preemption/taskIndex.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { PlanTools } from './planTools.ts';

/** How the cluster of a what-if question differs from the real one. */
export interface SupposedTasks {
  /** Running Pods, with the role and rank that they would have. Mezzo may not count some of them yet. */
  readonly running: readonly TaskView[];
  /** Further tasks that wait. */
  readonly waiting: readonly PendingTask[];
  /** Why Pods would not be evicted, by their uid. */
  readonly refusals: ReadonlyMap<string, string>;
}

/**
 * Returns tools that see the supposed tasks. They have their own index and caches, so the real
 * passes are not affected. The index is empty until the caller runs `shares.catchUp()`.
 */
export function supposeTasks(tools: PlanTools, supposed: SupposedTasks): PlanTools {
  const allWaiting = [...tools.waiting(), ...supposed.waiting];
  const waiting = () => allWaiting;
  const allocation = withRunning(tools.allocation, supposed.running);
  const index = new TaskIndex(tools.index.quorums.termsOf);
  return {
    ...tools,
    allocation,
    index,
    possibleAgents: new PossibleAgents(),
    shares: tools.shares.over({ allocation, index, waiting }),
    waiting,
    front: waiting,
  };
}

type Allocation = PlanTools['allocation'];

/** Returns a view of the allocation in which these tasks replace the real ones of the same key. */
function withRunning(real: Allocation, running: readonly TaskView[]): Allocation {
  const { snapshot, ledger } = real.snapshot();
  const supposedOn = Map.groupBy(running, ({ agent }) => agent);
  const tasksOn = new Map<AgentId, readonly TaskView[]>();
  const agents = snapshot.agents.map((agent) => {
    const before = real.tasksOn(agent.id);
    const supposed = supposedOn.get(agent.id) ?? [];
    tasksOn.set(agent.id, [...without(before, supposed), ...supposed]);
    // An agent's total leaves out the requests of Pods that are no tasks. Add those that become tasks.
    const added = without(supposed, before).map(({ resources }) => resources);
    return added.length === 0 ? agent : { ...agent, total: sumOf([agent.total, ...added]) };
  });
  const tasks = [...tasksOn.values()].flat();
  const allocations = tasks.map(taskAllocation);
  const gathered: GatheredSnapshot = {
    snapshot: { agents, roles: snapshot.roles, allocations, frameworks: [], filters: [] },
    ledger: { ...ledger, tasks },
  };
  return {
    snapshot: () => gathered,
    roles: () => snapshot.roles,
    tasksOn: (agent) => tasksOn.get(agent) ?? [],
    // This cluster never changes, so each agent is reported once, and there is nothing to stop.
    followAgents(onChange) {
      for (const { id } of agents) onChange(id);
      return () => undefined;
    },
    offers: real.offers.bind(real),
    cluster: real.cluster.bind(real),
    unspent: real.unspent.bind(real),
    shareTree: real.shareTree.bind(real),
    lastFigures: real.lastFigures.bind(real),
    usageHistory: real.usageHistory.bind(real),
  };
}

const without = (tasks: readonly TaskView[], others: readonly TaskView[]) =>
  tasks.filter(({ key }) => !others.some((other) => other.key === key));
