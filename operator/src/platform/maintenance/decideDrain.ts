/** The facts about a task on a draining agent that the decision needs. */
export interface DrainTask {
  /** `namespace/name` of the task's Pod. */
  readonly key: string;
  /** `kind/namespace/name`; undefined for tasks of external frameworks. */
  readonly jobKey: string | undefined;
  /**
   * True if the task is ready and not being stopped. Moving such a task costs its job a ready
   * instance.
   */
  readonly ready: boolean;
  readonly deleting: boolean;
}

export interface DrainAgent {
  readonly name: string;
  readonly tasks: readonly DrainTask[];
}

export interface DrainInput {
  /** The agents, in the order in which to drain them. */
  readonly agents: readonly DrainAgent[];
  /** Maximum number of agents that are drained concurrently. */
  readonly concurrency: number;
  /**
   * Whether jobs' minimum availability is respected. False if the deadline has passed or slaPolicy
   * is Ignore.
   */
  readonly honoursJobs: boolean;
  /**
   * Number of further ready instances that each job may lose, by job key. Jobs without an entry
   * have no limit.
   */
  readonly disruptionsAllowed: ReadonlyMap<string, number>;
}

export interface DrainStep {
  readonly name: string;
  readonly state: 'Frozen' | 'Draining' | 'Drained';
  readonly tasksLeft: number;
  /** Keys of the tasks to evict now. */
  readonly move: readonly string[];
  /** Jobs that cannot currently lose an instance on this agent. */
  readonly waitsFor: readonly string[];
}

/**
 * Decides which tasks to evict from which agents.
 *
 * Guarantees: while `honoursJobs` is true, no job loses more ready instances than allowed, counted
 * over all agents; at most `concurrency` agents are drained at the same time; an eviction is
 * repeated until the task leaves.
 */
export function decideDrain({
  agents,
  concurrency,
  honoursJobs,
  disruptionsAllowed,
}: DrainInput): readonly DrainStep[] {
  const left = new Map(disruptionsAllowed);
  let draining = 0;
  return agents.map(({ name, tasks }): DrainStep => {
    const base = { name, tasksLeft: tasks.length, move: [], waitsFor: [] };
    if (tasks.length === 0) return { ...base, state: 'Drained' };
    if (draining >= concurrency) return { ...base, state: 'Frozen' };
    draining += 1;
    const waitsFor = new Set<string>();
    const move = tasks.filter((task) => {
      if (task.deleting) return false;
      const { jobKey } = task;
      const room = jobKey === undefined ? undefined : left.get(jobKey);
      if (!honoursJobs || !task.ready || room === undefined) return true;
      if (room <= 0) waitsFor.add(jobKey ?? '');
      else left.set(jobKey ?? '', room - 1);
      return room > 0;
    });
    return {
      ...base,
      state: 'Draining',
      move: move.map((task) => task.key),
      waitsFor: [...waitsFor].toSorted(),
    };
  });
}
