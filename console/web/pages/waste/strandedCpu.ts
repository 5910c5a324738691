import type { FeedRows } from '../../../../common/schema/http/feed.ts';

type AgentRow = FeedRows['agents'];

export interface StrandedCpu {
  readonly agents: number;
  /** Free CPU on these agents, in thousandths. */
  readonly cpus: number;
  /** Memory of the median task, in bytes. */
  readonly median: number;
}

/**
 * Computes stranded CPU: free CPU on agents that have too little free memory to run a task of
 * median size.
 */
export function strandedCpu(agents: Iterable<AgentRow>): StrandedCpu {
  const open = [...agents].filter(({ closed }) => closed === undefined);
  // Individual task sizes are unknown here, so use each agent's mean task size.
  const sizes = open
    .filter(({ tasks }) => tasks > 0)
    .map(({ allocated, tasks }) => (allocated['mem'] ?? 0) / tasks)
    .toSorted((left, right) => left - right);
  const median = sizes[Math.floor(sizes.length / 2)] ?? 0;
  const free = ({ capacity, allocated }: AgentRow, resource: string): number =>
    (capacity[resource] ?? 0) - (allocated[resource] ?? 0);
  const stranded = open.filter((agent) => free(agent, 'mem') < median && free(agent, 'cpus') > 0);
  return {
    agents: stranded.length,
    cpus: stranded.reduce((sum, agent) => sum + free(agent, 'cpus'), 0),
    median,
  };
}
