import type { AgentFacts, Allocation } from '../types.ts';
import type { PoolSums, PoolTable } from './poolTable.ts';

/**
 * The order in which a run visits the pools: lowest `order` first.
 *
 * An agent that was offered in vain ranks with the last pool until its number of tasks changes.
 * Otherwise a framework with a limit that needs a later pool might never be offered that pool.
 */
export class PoolOrder {
  readonly #pools: PoolTable;
  readonly #offeredInVain = new Set<number>();

  constructor(pools: PoolTable) {
    this.#pools = pools;
  }

  noteChange(agent: number, before: AgentFacts, now: AgentFacts): void {
    if (this.#pools.all.length === 0) return;
    if (now.agent === undefined || countIn(before, 'task') !== countIn(now, 'task'))
      this.#offeredInVain.delete(agent);
    else if (countIn(now, 'offer') < countIn(before, 'offer')) this.#offeredInVain.add(agent);
  }

  /**
   * Sorts shuffled agents. Pools of equal order alternate, so that a framework with a limit is
   * offered some of each. Each change of pool sorts the roles again, so the batches double in size.
   */
  sort(agents: Int32Array): Int32Array {
    const { specs } = this.#pools;
    if (specs.length === 1) return agents;
    const lastOrder = specs.at(-1)?.order ?? 0;
    const byPool = Map.groupBy(agents, (agent) => this.#pools.of(agent) as PoolSums);
    const ranked = [...byPool].flatMap(([{ spec }, rows]) =>
      rows.map((agent, at) => ({
        agent,
        order: this.#offeredInVain.has(agent) ? lastOrder : spec.order,
        batch: Math.floor(Math.log2(at + 1)),
      })),
    );
    ranked.sort((left, right) => left.order - right.order || left.batch - right.batch);
    return Int32Array.from(ranked, ({ agent }) => agent);
  }
}

const countIn = ({ allocations }: AgentFacts, kind: Allocation['kind']): number =>
  allocations.reduce((count, allocation) => count + Number(allocation.kind === kind), 0);
