import type { AgentId } from '../../../../common/model/ids.ts';
import { add, type Resources, subtract } from '../../../../common/model/resources.ts';
import { consumptionWithoutOffers } from '../../allocator/quotaCheck.ts';
import type { AgentFacts } from '../../allocator/types.ts';
import type { AgentCache } from './agentCache.ts';

type ByRole = ReadonlyMap<string, Resources>;

/** After more agents have changed without a call, the next call reads all agents. */
const MAX_CHANGED = 20_000;

/** The consumption of each role without offers. A call reads only the agents that have changed. */
export class ConsumptionCache {
  readonly #cache: AgentCache;
  readonly #changed = new Set<AgentId>();
  readonly #onAgent = new Map<AgentId, { readonly facts: AgentFacts; readonly consumed: ByRole }>();
  readonly #total = new Map<string, Resources>();
  #unfollow: (() => void) | undefined;

  constructor(cache: AgentCache) {
    this.#cache = cache;
  }

  /** Returns the consumption by role path, including sub-roles. */
  now(): ByRole {
    this.#cache.detectChanges();
    for (const _ of this.#cache.refresh());
    if (this.#unfollow === undefined) {
      for (const agent of this.#onAgent.keys()) this.#changed.add(agent);
      this.#unfollow = this.#cache.follow((agent) => this.#note(agent));
    }
    for (const agent of this.#changed) this.#recount(agent);
    this.#changed.clear();
    return this.#total;
  }

  #note(agent: AgentId): void {
    this.#changed.add(agent);
    if (this.#changed.size <= MAX_CHANGED) return;
    this.#unfollow?.();
    this.#unfollow = undefined;
  }

  #recount(id: AgentId): void {
    const record = this.#cache.record(id);
    const facts = (record?.withoutOffers ?? record)?.facts;
    const before = this.#onAgent.get(id);
    if (facts === before?.facts) return;
    for (const [role, amounts] of before?.consumed ?? [])
      this.#total.set(role, subtract(this.#total.get(role) ?? {}, amounts));
    this.#onAgent.delete(id);
    if (facts === undefined) return;
    const { agent, allocations } = facts;
    const agents = agent === undefined ? [] : [agent];
    const snapshot = { agents, allocations, roles: [], frameworks: [], filters: [] };
    const { consumed } = consumptionWithoutOffers(snapshot);
    for (const [role, amounts] of consumed)
      this.#total.set(role, add(this.#total.get(role) ?? {}, amounts));
    this.#onAgent.set(id, { facts, consumed });
  }
}
