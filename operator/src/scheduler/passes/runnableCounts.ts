import type { TaskGroup } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { fitsWhenEmpty, roomWhenEmpty } from '../../placement/roomWhenEmpty.ts';
import { Simulation } from '../../placement/simulation.ts';
import { requirementsOf } from './decideTurns.ts';

/** The number of agents that may be examined per second. Further groups keep their last count. */
const MAX_VISITS = 100_000;
const MAX_ENTRIES = 20_000;

interface Entry {
  readonly agents: readonly AllocatorAgent[];
  readonly enough: number;
  readonly count: number;
}

/** Caches `roomWhenEmpty` by the requirements of a group, until an agent changes. */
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

  setAgents(agents: readonly AllocatorAgent[]): void {
    const known = this.#agents;
    if (known.length !== agents.length || agents.some((agent, at) => agent !== known[at]))
      this.#agents = agents;
  }

  /** Returns how many of `wanted` tasks the empty cluster could run. */
  of(group: TaskGroup, wanted: number): number {
    const agents = this.#agents;
    const key = requirementsOf(group);
    const known = this.#entries.get(key);
    const covers = known !== undefined && (known.count < known.enough || known.enough >= wanted);
    const second = Math.floor(this.#clock.monotonicMs() / 1000);
    if (this.#budget.second !== second) this.#budget = { second, visits: 0 };
    if ((covers && known.agents === agents) || this.#budget.visits > MAX_VISITS)
      return covers ? Math.min(wanted, known.count) : wanted;
    const cluster = this.#allocation.cluster();
    const context = new Simulation({
      hosts: [],
      attributesOf: () => ({}),
      agentsOfJob: () => [],
      cluster,
    }).contextOf(group);
    function* possibleAgents(): Generator<AllocatorAgent> {
      for (const agent of agents) if (fitsWhenEmpty(agent, context)) yield agent;
    }
    const count = roomWhenEmpty(possibleAgents(), group, { cluster, enough: wanted });
    this.#budget.visits += count < wanted ? agents.length : Math.min(wanted, agents.length);
    if (this.#entries.size >= MAX_ENTRIES) this.#entries.clear();
    this.#entries.set(key, { agents, enough: wanted, count });
    return Math.min(wanted, count);
  }
}
