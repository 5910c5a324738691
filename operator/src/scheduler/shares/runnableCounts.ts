import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { isSameList } from '../../capacity/changes.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { agentsById } from '../../placement/clusterFigures.ts';
import { contextAlone, fitsWhenEmpty, roomWhenEmpty } from '../../placement/roomWhenEmpty.ts';
import { requirementsOf } from '../queuesOf.ts';

/** After this many agents in one second, `of` returns an outdated count, or else all `wanted`. */
const MAX_VISITS = 100_000;
const MAX_ENTRIES = 20_000;

interface Entry {
  readonly agents: readonly AllocatorAgent[];
  /** The limit at which counting stopped. If `count` reaches it, even more tasks may fit. */
  readonly countedUpTo: number;
  readonly count: number;
}

/**
 * Caches how many tasks of a group would fit in the empty cluster (`roomWhenEmpty`), because only
 * these count as demand for a fair share. Groups with the same requirements share an entry. An entry
 * is valid until any agent changes.
 */
export class RunnableCounts {
  readonly #clock: Clock;
  readonly #allocation: Pick<AllocationState, 'cluster'>;
  readonly #entries = new Map<string, Entry>();
  #agents: readonly AllocatorAgent[] = [];
  #budget = { second: Number.NaN, visits: 0 };

  constructor(clock: Clock, allocation: Pick<AllocationState, 'cluster'>) {
    this.#clock = clock;
    this.#allocation = allocation;
  }

  /** Returns the same list as before if no agent has changed. */
  setAgents(agents: readonly AllocatorAgent[]): readonly AllocatorAgent[] {
    if (!isSameList(this.#agents, agents)) this.#agents = agents;
    return this.#agents;
  }

  /** Returns how many tasks of the group the empty cluster could run, up to `wanted`. */
  of(group: TaskGroup, wanted: number): number {
    const agents = this.#agents;
    const key = requirementsOf(group);
    const known = this.#entries.get(key);
    const isComplete = known !== undefined && known.count < known.countedUpTo;
    const isSufficient = known !== undefined && (isComplete || known.countedUpTo >= wanted);
    const second = Math.floor(this.#clock.monotonicMs() / 1000);
    if (this.#budget.second !== second) this.#budget = { second, visits: 0 };
    const isOverBudget = this.#budget.visits > MAX_VISITS;
    if (isSufficient && (known.agents === agents || isOverBudget))
      return Math.min(wanted, known.count);
    if (isOverBudget) return wanted;
    const cluster = this.#allocation.cluster();
    const context = contextAlone(group, cluster);
    const possible = agents.values().filter((agent) => fitsWhenEmpty(agent, context));
    const count = roomWhenEmpty(possible, group, { cluster, enough: wanted });
    this.#budget.visits += count < wanted ? agents.length : Math.min(wanted, agents.length);
    if (this.#entries.size >= MAX_ENTRIES) this.#entries.clear();
    this.#entries.set(key, { agents, countedUpTo: wanted, count });
    return Math.min(wanted, count);
  }

  /** Returns how many of the running tasks use room that `of` counts for the group. */
  placesTakenBy(tasks: readonly { readonly agent: AgentId }[], group: TaskGroup): number {
    if (tasks.length === 0) return 0;
    const agents = agentsById(this.#agents);
    const context = contextAlone(group, this.#allocation.cluster());
    let taken = 0;
    for (const [id, { length }] of Map.groupBy(tasks, ({ agent }) => agent)) {
      const agent = agents.get(id);
      if (agent !== undefined && fitsWhenEmpty(agent, context)) taken += length;
    }
    return taken;
  }
}
