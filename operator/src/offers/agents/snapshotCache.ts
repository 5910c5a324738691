import { equalJson } from '../../../../common/model/hash.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import type { Resources } from '../../../../common/model/resources.ts';
import type { AllocatorAgent, AllocatorFramework, RoleSpec } from '../../allocator/types.ts';
import type { GatheredSnapshot } from '../../capacity/snapshot.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { AgentCache } from './agentCache.ts';

/** A snapshot of all agents, built again only after the agent cache changed. */
export class SnapshotCache {
  readonly #cache: AgentCache;
  #known: { readonly version: number; readonly of: GatheredSnapshot } | undefined;

  constructor(cache: AgentCache) {
    this.#cache = cache;
  }

  /**
   * Returns the current snapshot. It has no filters or allocation counts, because only the
   * allocator knows them. The result stays the same object until something changes, so readers can
   * cache what they compute from it.
   */
  now(roles: readonly RoleSpec[], frameworks: readonly AllocatorFramework[]): GatheredSnapshot {
    const cache = this.#cache;
    cache.detectChanges();
    for (const _ of cache.refresh());
    const known = this.#known?.version === cache.version ? this.#known.of : undefined;
    if (known?.snapshot.roles === roles && equalJson(known.snapshot.frameworks, frameworks))
      return known;
    const { ledger, snapshot } = known ?? assemble(cache);
    const of = { ledger, snapshot: { ...snapshot, roles, frameworks } };
    this.#known = { version: cache.version, of };
    return of;
  }
}

function assemble(cache: AgentCache): GatheredSnapshot {
  const agents: AllocatorAgent[] = [];
  const records = [...cache.records()];
  const lost = new Map<AgentId, readonly TaskView[]>();
  const foreign = new Map<AgentId, Resources>();
  const podCount = new Map<AgentId, number>();
  for (const { facts, ledger } of records) {
    if (facts.agent !== undefined) agents.push(facts.agent);
    for (const [agent, tasks] of ledger.lost) lost.set(agent, tasks);
    for (const [agent, amounts] of ledger.foreign) foreign.set(agent, amounts);
    for (const [agent, count] of ledger.podCount) podCount.set(agent, count);
  }
  return {
    ledger: { tasks: records.flatMap((record) => record.ledger.tasks), lost, foreign, podCount },
    snapshot: {
      agents,
      roles: [],
      frameworks: [],
      allocations: records.flatMap((record) => record.facts.allocations),
      filters: [],
    },
  };
}
