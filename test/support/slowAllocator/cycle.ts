import type { AgentId, FrameworkId, RolePath } from '../../../common/model/ids.ts';
import { poolOf } from '../../../common/model/pools.ts';
import { add, amountOf, type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
import { comparePaths } from '../../../common/model/rolePaths.ts';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { poolsAmong, rolesIn } from '../../../operator/src/allocator/poolRoles.ts';
import type {
  AgentReservation,
  AllocateOptions,
  Allocation,
  AllocatorAgent,
  AllocatorFramework,
  AllocatorSnapshot,
  OfferFilter,
  PlannedOffer,
} from '../../../operator/src/allocator/types.ts';
import { AgentLedger, type Draft, nonRevocableOf } from './agentLedger.ts';
import { QuotaTree } from './quotaTree.ts';
import { DrfSorter } from './sorter.ts';

/**
 * The working state of one allocation cycle. It is built from the snapshot and changed only by
 * `grant`.
 */
export interface Cycle {
  readonly snapshot: AllocatorSnapshot;
  readonly options: AllocateOptions;
  readonly rng: { int(bound: number): number };
  readonly ledgers: readonly AgentLedger[];
  readonly quota: QuotaTree;
  /** Like `quota`, without the offers of agents with taints. The untainted agents keep its guarantees. */
  readonly backedQuota: QuotaTree;
  readonly roleSorter: DrfSorter;
  /**
   * The framework sorter of each role. Suppressed and inactive frameworks are in the sorter, but
   * are left out of the sort order.
   */
  readonly frameworkSorters: ReadonlyMap<RolePath, DrfSorter>;
  readonly frameworks: ReadonlyMap<FrameworkId, AllocatorFramework>;
  readonly filters: ReadonlyMap<string, readonly OfferFilter[]>;
  readonly offers: Map<string, PlannedOffer>;
  readonly counts: Map<string, number>;
  /** Each pool as a cluster of its own, by order. It shares the agents' ledgers, and has no pools. */
  readonly pools?: ReadonlyMap<string, Cycle>;
}

export const offerKey = (framework: FrameworkId, role: RolePath, agent: AgentId): string =>
  `${framework}\n${role}\n${agent}`;
export const countKey = (framework: FrameworkId, role: RolePath): string => `${framework}\n${role}`;

/**
 * Builds the working state: ledgers, the quota tree, and sorters charged with all existing
 * allocations.
 */
export function openCycle(snapshot: AllocatorSnapshot, options: AllocateOptions): Cycle {
  const ledgers = ledgersOf(snapshot);
  const poolName = (id: AgentId) => poolOf(snapshot.agents.find((agent) => agent.id === id)).name;
  const pools = poolsAmong(snapshot.agents).map(({ name }) => {
    const members = ledgers.filter(({ agent }) => poolOf(agent).name === name);
    const part = {
      ...snapshot,
      agents: members.map(({ agent }) => agent),
      roles: rolesIn(snapshot.roles, name),
      allocations: snapshot.allocations.filter(({ agent }) => poolName(agent) === name),
      counts: (snapshot.counts ?? []).filter(({ pool = 'default' }) => pool === name),
    };
    return [name, openScope(part, members, options)] as const;
  });
  return { ...openScope(snapshot, ledgers, options), pools: new Map(pools) };
}

export const poolCycle = (cycle: Cycle, { agent }: AgentLedger): Cycle =>
  cycle.pools?.get(poolOf(agent).name) as Cycle;

function openScope(
  snapshot: AllocatorSnapshot,
  ledgers: readonly AgentLedger[],
  options: AllocateOptions,
): Cycle {
  const totals = fairnessTotals(snapshot, options.fairnessExclude);
  const weightsMilli = new Map<string, number>(
    snapshot.roles.map((role) => [role.path, role.weightMilli]),
  );
  const roleSorter = new DrfSorter({ totals, weightsMilli, hierarchical: true });
  const frameworkSorters = new Map<RolePath, DrfSorter>();
  const sorterOf = (role: RolePath): DrfSorter => {
    const known = frameworkSorters.get(role);
    if (known !== undefined) return known;
    const made = new DrfSorter({ totals, weightsMilli: new Map(), hierarchical: false });
    frameworkSorters.set(role, made);
    return made;
  };
  for (const framework of snapshot.frameworks)
    for (const role of framework.roles) {
      roleSorter.addClient(role, true);
      const eligible = framework.active && !framework.suppressedRoles.includes(role);
      sorterOf(role).addClient(framework.id, eligible);
    }
  for (const allocation of snapshot.allocations) {
    roleSorter.addClient(allocation.role, false);
    sorterOf(allocation.role).addClient(allocation.framework, false);
  }
  for (const allocation of chargedAllocations(snapshot, ledgers)) {
    roleSorter.charge(allocation.role, [allocation.resources, allocation.revocable], 0);
    sorterOf(allocation.role).charge(
      allocation.framework,
      [allocation.resources, allocation.revocable],
      0,
    );
  }
  const counts = chargeCounts(snapshot, roleSorter, frameworkSorters);
  return {
    snapshot,
    options,
    rng: createSeededRng(String(options.seed)),
    ledgers,
    quota: quotaTreeOf(snapshot, ledgers, options.mode),
    backedQuota: backedQuotaOf(snapshot, ledgers, options),
    roleSorter,
    frameworkSorters,
    frameworks: new Map(snapshot.frameworks.map((framework) => [framework.id, framework])),
    filters: liveFilters(snapshot.filters, options.nowMs),
    offers: new Map(),
    counts,
  };
}

/** Offers a draft, and charges it to the agent's ledger, the quota tree and the sorters. */
export function grant(
  cycle: Cycle,
  ledger: AgentLedger,
  framework: FrameworkId,
  role: RolePath,
  draft: Draft,
): void {
  const fromHold = ledger.take(framework, role, draft);
  const charged = subtract(nonRevocableOf(draft), fromHold);
  const counted = countKey(framework, role);
  for (const scope of [cycle, poolCycle(cycle, ledger)]) {
    scope.quota.consume(role, draft.unreserved);
    if (isBacked(scope.options, ledger.agent)) scope.backedQuota.consume(role, draft.unreserved);
    scope.roleSorter.charge(role, [charged, draft.revocable], 1);
    scope.frameworkSorters.get(role)?.charge(framework, [charged, draft.revocable], 1);
    scope.counts.set(counted, (scope.counts.get(counted) ?? 0) + 1);
  }
  const key = offerKey(framework, role, ledger.agent.id);
  const before = cycle.offers.get(key);
  cycle.offers.set(key, {
    framework,
    role,
    agent: ledger.agent.id,
    resources: add(before?.resources ?? {}, nonRevocableOf(draft)),
    revocable: add(before?.revocable ?? {}, draft.revocable),
    reserved: add(before?.reserved ?? {}, sumOf(draft.reservations.map((part) => part.resources))),
    reservedBy: joinReservations([...(before?.reservedBy ?? []), ...draft.reservations]),
    fromHold: add(before?.fromHold ?? {}, fromHold),
  });
}

const isBacked = ({ mode }: AllocateOptions, agent: AllocatorAgent): boolean =>
  mode === 'mesos' ||
  (agent.backing === undefined
    ? agent.schedulable
    : agent.backing === 'untainted' && (agent.schedulable || agent.taints !== undefined));

function backedQuotaOf(
  snapshot: AllocatorSnapshot,
  ledgers: readonly AgentLedger[],
  options: AllocateOptions,
): QuotaTree {
  const unbacked = snapshot.agents.filter((agent) => !isBacked(options, agent)).map(({ id }) => id);
  const tree = quotaTreeOf(snapshot, ledgers, options.mode);
  for (const { kind, agent, role, unreserved } of chargedAllocations(snapshot, ledgers))
    if (kind === 'offer' && unbacked.includes(agent))
      tree.consume(
        role,
        Object.fromEntries(Object.entries(unreserved).map(([name, amount]) => [name, -amount])),
      );
  return tree;
}

/** The quota tree of a snapshot, charged with all reservations and all unreserved allocations. */
export function quotaTreeOf(
  snapshot: AllocatorSnapshot,
  ledgers: readonly AgentLedger[],
  mode: AllocateOptions['mode'],
): QuotaTree {
  const tree = new QuotaTree(snapshot.roles, mode);
  for (const agent of snapshot.agents)
    for (const reservation of agent.reservations)
      tree.consume(reservation.role, reservation.resources);
  for (const allocation of chargedAllocations(snapshot, ledgers))
    tree.consume(allocation.role, allocation.unreserved);
  return tree;
}

/**
 * One ledger per agent, in order of agent id, so that the outcome does not depend on the order of
 * the snapshot.
 */
export function ledgersOf(snapshot: AllocatorSnapshot): readonly AgentLedger[] {
  const byAgent = Map.groupBy(snapshot.allocations, (allocation) => allocation.agent);
  return snapshot.agents
    .toSorted((left, right) => comparePaths(left.id, right.id))
    .map((agent) => new AgentLedger(agent, byAgent.get(agent.id) ?? []));
}

/**
 * Returns the allocations as they are charged. An allocation counts as fully unreserved if its
 * agent is missing from the snapshot.
 */
export function chargedAllocations(
  snapshot: AllocatorSnapshot,
  ledgers: readonly AgentLedger[],
): readonly (Allocation & { readonly unreserved: Resources })[] {
  const known = new Set(ledgers.map((ledger) => ledger.agent.id));
  const elsewhere = snapshot.allocations
    .filter((allocation) => !known.has(allocation.agent))
    .map((allocation) => ({ ...allocation, unreserved: allocation.resources }));
  return [...ledgers.flatMap((ledger) => ledger.charged), ...elsewhere];
}

function fairnessTotals(
  snapshot: AllocatorSnapshot,
  exclude: readonly string[],
): ReadonlyMap<string, number> {
  const sum = sumOf(snapshot.agents.flatMap((agent) => [agent.total, agent.revocable]));
  return new Map(
    Object.keys(sum)
      .filter((name) => !exclude.includes(name))
      .map((name) => [name, amountOf(sum, name)]),
  );
}

function chargeCounts(
  snapshot: AllocatorSnapshot,
  roleSorter: DrfSorter,
  frameworkSorters: ReadonlyMap<RolePath, DrfSorter>,
): Map<string, number> {
  const counts = new Map<string, number>();
  const current = new Set(
    snapshot.frameworks.flatMap((framework) =>
      framework.roles.map((role) => countKey(framework.id, role)),
    ),
  );
  for (const entry of snapshot.counts ?? []) {
    const key = countKey(entry.framework, entry.role);
    if (!current.has(key)) continue;
    counts.set(key, entry.count);
    roleSorter.charge(entry.role, [], entry.count);
    frameworkSorters.get(entry.role)?.charge(entry.framework, [], entry.count);
  }
  return counts;
}

function liveFilters(
  filters: readonly OfferFilter[],
  nowMs: number,
): ReadonlyMap<string, readonly OfferFilter[]> {
  return Map.groupBy(
    filters.filter((filter) => filter.untilMs > nowMs),
    (filter) => offerKey(filter.framework, filter.role, filter.agent),
  );
}

function joinReservations(parts: readonly AgentReservation[]): readonly AgentReservation[] {
  return [...Map.groupBy(parts, (part) => part.reservationId).values()].map((same) => ({
    ...(same[0] as AgentReservation),
    resources: sumOf(same.map((part) => part.resources)),
  }));
}
