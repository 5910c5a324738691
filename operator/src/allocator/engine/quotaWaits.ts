import { entryOf } from '../../../../common/model/memo.ts';
import { allowanceOf, hasGrown } from './allowance.ts';
import type { Cycle } from './cycle.ts';
import type { Ledger } from './ledger.ts';
import type { PoolSums } from './poolTable.ts';

interface Core {
  readonly ledger: Ledger;
  readonly cycle: Cycle;
  due(agent: number): void;
}

/**
 * Remembers the agents that a run left with free room, which a quota may have kept from a client.
 * A visit either caps a client's draft, or skips its role as closed. So these agents are due again
 * when the allowance of a capped client grows, or a role reopens. No other agent is visited because
 * of a change elsewhere, and the clients of closed roles cost nothing.
 */
export class QuotaWaits {
  readonly #core: Core;
  /** The pools without quotas of their own share the key undefined. */
  readonly #byPool = new Map<PoolSums | undefined, PoolWaits>();

  constructor(core: Core) {
    this.#core = core;
  }

  /** Call it right after the last visit of a run to an agent that still has room. */
  note(agent: number): void {
    const pool = this.#core.ledger.pools.of(agent);
    const key = pool?.quota.isSet ? pool : undefined;
    entryOf(this.#byPool, key, () => new PoolWaits(this.#core, key)).note(agent);
  }

  /** Reads the allowances. Call it after each run, whose offers have lowered them. */
  read(): void {
    for (const waits of this.#byPool.values()) waits.read();
  }

  /** Makes the agents due if an allowance has grown. Call it before each run. */
  wake(only?: PoolSums): void {
    for (const [pool, waits] of this.#byPool) if (!only || !pool || pool === only) waits.wake();
  }
}

class PoolWaits {
  readonly #core: Core;
  readonly #pool: PoolSums | undefined;
  readonly #agents = new Set<number>();
  /** The allowance of each client when it was last read. It is empty if it is not known. */
  #clients = new Map<number, readonly number[]>();
  /** The allowances with which the woken clients begin the next run. */
  #woken = new Map<number, readonly number[]>();
  #hasGrown = false;
  #reopenings: number;

  constructor(core: Core, pool: PoolSums | undefined) {
    this.#core = core;
    this.#pool = pool;
    this.#reopenings = core.ledger.roles.reopenings;
  }

  note(agent: number): void {
    this.#agents.add(agent);
    for (const client of this.#core.cycle.capped)
      if (!this.#clients.has(client)) this.#clients.set(client, this.#woken.get(client) ?? []);
  }

  read(): void {
    const { ledger } = this.#core;
    for (const [client, before] of this.#clients) {
      if (ledger.clients.eligible[client] !== 1) continue;
      const borrows = ledger.clients.borrows(client);
      const now = allowanceOf(ledger, client, { borrows, pool: this.#pool });
      this.#hasGrown ||= hasGrown(before, now);
      this.#clients.set(client, now);
    }
  }

  wake(): void {
    this.read();
    const { reopenings } = this.#core.ledger.roles;
    if (!this.#hasGrown && reopenings === this.#reopenings) return;
    this.#reopenings = reopenings;
    for (const agent of this.#agents) this.#core.due(agent);
    this.#agents.clear();
    [this.#woken, this.#clients, this.#hasGrown] = [this.#clients, new Map(), false];
  }
}
