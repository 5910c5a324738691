import { equalJson } from '../../../../common/model/hash.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import { lazy, memoize } from '../../../../common/model/memo.ts';
import type {
  AgentFacts,
  AllocatorAgent,
  AllocatorFramework,
  AllocatorSnapshot,
  RoleSpec,
  SnapshotSums,
} from '../../allocator/types.ts';
import { AgentSums, isTaken, roomBeside } from '../../capacity/agentSums.ts';
import type { Ledger } from '../../capacity/ledger.ts';
import type { GatheredSnapshot } from '../../capacity/snapshot.ts';
import type { AgentCache, AgentRecord } from './agentCache.ts';

/**
 * A snapshot of all agents, built again only after the agent cache changed. Its lists of all tasks
 * are made when they are first read, and its `agents` stay the same array until one of them changes.
 */
export class SnapshotCache {
  readonly #cache: AgentCache;
  readonly #sums = new AgentSums();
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
    const records = [...cache.records()];
    const facts = records.map((record) => record.facts);
    const of = {
      ledger: known?.ledger ?? joinLedgers(records),
      snapshot: this.#snapshotOf(facts, { roles, frameworks }),
    };
    this.#known = { version: cache.version, of };
    return of;
  }

  #snapshotOf(
    facts: readonly AgentFacts[],
    policies: Pick<AllocatorSnapshot, 'roles' | 'frameworks'>,
  ): AllocatorSnapshot {
    const present = facts.filter((it): it is PresentFacts => it.agent !== undefined);
    const former = this.#known?.of.snapshot.agents;
    const agents = hasAgents(present, former) ? former : present.map(({ agent }) => agent);
    const allocations = lazy(() => concat(facts.map((it) => it.allocations)));
    const positions = lazy(() => positionsOf(agents));
    const { holds } = this.#cache;
    const sums: SnapshotSums = {
      withoutHolds: () =>
        this.#snapshotOf(
          facts.map((it) => withoutHolds(it, holds)),
          policies,
        ),
      totals: lazy(() => this.#sums.of(facts, policies.roles)),
      roomOn(agent) {
        const here = present[positions().get(agent.id) ?? -1];
        return here?.agent === agent
          ? roomOf(here)
          : roomBeside(agent, here?.allocations.filter(isTaken) ?? []);
      },
    };
    const snapshot = {
      ...policies,
      agents,
      filters: [],
      get allocations() {
        return allocations();
      },
    };
    return Object.defineProperty(snapshot, 'sums', { value: sums });
  }
}

type PresentFacts = AgentFacts & { readonly agent: AllocatorAgent };
type Agents = readonly AllocatorAgent[];

const hasAgents = (facts: readonly AgentFacts[], agents: Agents | undefined): agents is Agents =>
  facts.length === agents?.length && facts.every(({ agent }, at) => agent === agents[at]);

function withoutHolds(facts: AgentFacts, holds: AgentCache['holds']): AgentFacts {
  if (facts.agent !== undefined && !holds.has(facts.agent.id)) return facts;
  return { ...facts, allocations: facts.allocations.filter(({ kind }) => kind !== 'hold') };
}

const positionsOf = memoize((agents: Agents) => new Map(agents.map(({ id }, at) => [id, at])));
const roomOf = memoize(({ agent, allocations }: PresentFacts) =>
  roomBeside(agent, allocations.filter(isTaken)),
);

function joinLedgers(records: readonly AgentRecord[]): Ledger {
  const joined = <T>(partOf: (ledger: Ledger) => ReadonlyMap<AgentId, T>) =>
    lazy(() => {
      const all = new Map<AgentId, T>();
      for (const { ledger } of records)
        for (const [agent, value] of partOf(ledger)) all.set(agent, value);
      return all;
    });
  const tasks = lazy(() => concat(records.map(({ ledger }) => ledger.tasks)));
  const lost = joined((ledger) => ledger.lost);
  const foreign = joined((ledger) => ledger.foreign);
  const podCount = joined((ledger) => ledger.podCount);
  return {
    get tasks() {
      return tasks();
    },
    get lost() {
      return lost();
    },
    get foreign() {
      return foreign();
    },
    get podCount() {
      return podCount();
    },
  };
}

/** Several times faster than `flat`. */
function concat<T>(lists: readonly (readonly T[])[]): readonly T[] {
  const all: T[] = [];
  for (const list of lists) for (const item of list) all.push(item);
  return all;
}
