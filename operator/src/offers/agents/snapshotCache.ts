import { equalJson } from '../../../../common/model/hash.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import { lazy, memoize, withGetters } from '../../../../common/model/memo.ts';
import type {
  AgentFacts,
  AllocatorAgent,
  AllocatorFramework,
  AllocatorSnapshot,
  ClusterTotals,
  RoleSpec,
  SnapshotSums,
} from '../../allocator/types.ts';
import { isSameList } from '../../capacity/changes.ts';
import { type AgentChange, totalsAfter } from '../../capacity/clusterTotals.ts';
import type { Ledger } from '../../capacity/ledger.ts';
import { NO_PROMISES, type Promises } from '../../capacity/quotaLedger.ts';
import { isTaken, roomBeside } from '../../capacity/roomFor.ts';
import type { GatheredSnapshot } from '../../capacity/snapshot.ts';
import type { AgentCache, AgentRecord } from './agentCache.ts';

/**
 * A snapshot of all agents, built again only after the agent cache changed. Its lists of all tasks
 * are made when they are first read, and its `agents` stay the same array until one of them changes.
 */
export class SnapshotCache {
  readonly #cache: AgentCache;
  readonly #promises: () => Promises;
  readonly #changed = new Set<AgentId>();
  #rows = rowsOf([], []);
  #known: { readonly version: number; readonly of: GatheredSnapshot } | undefined;

  constructor(cache: AgentCache, promises = () => NO_PROMISES) {
    this.#promises = promises;
    this.#cache = cache;
    cache.follow((agent) => {
      // Only known agents are noted, which bounds the set. `#patchedRows` detects new ones by count.
      if (this.#rows.positions.has(agent)) this.#changed.add(agent);
    });
  }

  /**
   * Returns the current snapshot. It has no filters or allocation counts, because only the
   * allocator knows them. The result stays the same object until something changes, so readers can
   * cache what they compute from it.
   */
  now(roles: readonly RoleSpec[], frameworks: readonly AllocatorFramework[]): GatheredSnapshot {
    const cache = this.#cache;
    cache.update();
    const known = this.#known?.version === cache.version ? this.#known.of : undefined;
    const promises = this.#promises();
    const isSame = known?.promises === promises && known.snapshot.roles === roles;
    if (isSame && equalJson(known.snapshot.frameworks, frameworks)) return known;
    const rows = this.#patchedRows() ?? rowsOf([...cache.records], this.#rows.agents);
    this.#rows = rows;
    this.#changed.clear();
    const of = {
      promises,
      ledger: known?.ledger ?? joinLedgers(rows.ledgers),
      snapshot: this.#snapshotOf(rows, cache.totals(roles), frameworks),
    };
    this.#known = { version: cache.version, of };
    return of;
  }

  /** Replaces the rows of changed records. Returns undefined if an agent came or left. */
  #patchedRows(): Rows | undefined {
    const { positions, agents } = this.#rows;
    if (positions.size !== this.#cache.records.size) return undefined;
    const [facts, ledgers] = [this.#rows.facts.slice(), this.#rows.ledgers.slice()];
    let hasSameAgents = true;
    for (const agent of this.#changed) {
      const [at, record] = [positions.get(agent) as number, this.#cache.records.get(agent)];
      if (record === undefined) return undefined;
      hasSameAgents &&= record.facts.agent === facts[at]?.agent;
      facts[at] = record.facts;
      ledgers[at] = record.ledger;
    }
    return { positions, facts, ledgers, agents: hasSameAgents ? agents : agentsOf(facts, agents) };
  }

  #snapshotOf(
    rows: Rows,
    totals: ClusterTotals,
    frameworks: readonly AllocatorFramework[],
  ): AllocatorSnapshot {
    const { facts, agents, positions } = rows;
    const allocations = lazy(() => concat(facts.map((agentFacts) => agentFacts.allocations)));
    const { holds } = this.#cache;
    const sums: SnapshotSums = {
      holds: lazy(() => holdsAmong(rows, holds)),
      withoutHolds: () => this.#snapshotOf(...withoutHolds(rows, totals, holds), frameworks),
      totals: () => totals,
      roomOn(agent) {
        const here = facts[positions.get(agent.id) ?? -1];
        return here?.agent === agent
          ? roomOf(here as PresentFacts)
          : roomBeside(agent, here?.allocations.filter(isTaken) ?? []);
      },
    };
    const { roles } = totals.consumption;
    const snapshot = withGetters({ roles, frameworks, agents, filters: [] }, { allocations });
    return Object.defineProperty(snapshot, 'sums', { value: sums });
  }
}

type PresentFacts = AgentFacts & { readonly agent: AllocatorAgent };
type Agents = readonly AllocatorAgent[];

/** The records of the agent cache at one time. */
interface Rows {
  readonly positions: ReadonlyMap<string, number>;
  readonly facts: readonly AgentFacts[];
  readonly ledgers: readonly Ledger[];
  /** The agents that have a node. */
  readonly agents: Agents;
}

function rowsOf(entries: readonly (readonly [AgentId, AgentRecord])[], former: Agents): Rows {
  const facts = entries.map(([, record]) => record.facts);
  return {
    positions: new Map(entries.map(([id], at) => [id, at])),
    facts,
    ledgers: entries.map(([, record]) => record.ledger),
    agents: agentsOf(facts, former),
  };
}

/** Returns `former` if it has the same agents. */
function agentsOf(facts: readonly AgentFacts[], former: Agents): Agents {
  const agents = facts.map(({ agent }) => agent).filter((agent) => agent !== undefined);
  return isSameList(agents, former) ? former : agents;
}

const holdsAmong = ({ positions, facts }: Rows, holds: AgentCache['holds']) =>
  Array.from(holds.keys(), (agent) => positions.get(agent) ?? -1)
    .sort((left, right) => left - right)
    .flatMap((at) => facts[at]?.allocations.filter(({ kind }) => kind === 'hold') ?? []);

function withoutHolds(
  rows: Rows,
  totals: ClusterTotals,
  holds: AgentCache['holds'],
): [Rows, ClusterTotals] {
  const facts = rows.facts.slice();
  const changes: AgentChange[] = [];
  for (const agent of holds.keys()) {
    const at = rows.positions.get(agent) ?? -1;
    const held = facts[at];
    if (held === undefined) continue;
    facts[at] = { ...held, allocations: held.allocations.filter(({ kind }) => kind !== 'hold') };
    changes.push([held, facts[at]]);
  }
  return [{ ...rows, facts }, totalsAfter(totals, changes)];
}

const roomOf = memoize(({ agent, allocations }: PresentFacts) =>
  roomBeside(agent, allocations.filter(isTaken)),
);

function joinLedgers(ledgers: readonly Ledger[]): Ledger {
  const joined = <T>(partOf: (ledger: Ledger) => ReadonlyMap<AgentId, T>) =>
    lazy(() => new Map(ledgers.values().flatMap(partOf)));
  const tasks = lazy(() => concat(ledgers.map((ledger) => ledger.tasks)));
  const lost = joined((ledger) => ledger.lost);
  const foreign = joined((ledger) => ledger.foreign);
  const podCount = joined((ledger) => ledger.podCount);
  return withGetters({}, { tasks, lost, foreign, podCount });
}

/** Several times faster than `flat`. */
function concat<T>(lists: readonly (readonly T[])[]): readonly T[] {
  const all: T[] = [];
  for (const list of lists) for (const item of list) all.push(item);
  return all;
}
