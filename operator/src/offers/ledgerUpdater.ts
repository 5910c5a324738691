import { type AgentId, type FrameworkId, type RolePath } from '../../../common/model/ids.ts';
import { isEmpty } from '../../../common/model/resources.ts';
import type { Division } from '../allocator/division.ts';
import { type AllocationRun, IncrementalAllocator } from '../allocator/incrementalAllocator.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import type {
  AgentFacts,
  AgentReservation,
  Allocation,
  AllocatorFramework,
  AverageUse,
  OfferFilter,
  PlannedOffer,
  RoleSpec,
  RunOptions,
  TurnOptions,
} from '../allocator/types.ts';
import { NO_FACTS } from '../capacity/clusterTotals.ts';
import type { QuotaLedger } from '../capacity/quotaLedger.ts';
import { offerAllocation } from '../capacity/snapshot.ts';
import type { AgentCache } from './agents/agentCache.ts';
import type { ConnectedFrameworks } from './connectedFrameworks.ts';
import type { HoldWatch } from './holdWatch.ts';
import type { SchedulingOptions } from './schedulingOptions.ts';

interface LedgerUpdaterOptions extends Pick<SchedulingOptions, 'allocate'> {
  readonly agentCache: AgentCache;
  readonly holdWatch: HoldWatch;
  readonly usageHistory?: AverageUse;
  readonly specs: () => readonly RoleSpec[];
  /** Returns the allocator's view of a framework; undefined when it is not connected. */
  readonly framework: (id: FrameworkId) => AllocatorFramework | undefined;
  readonly connected: Pick<ConnectedFrameworks, 'takeTouched' | 'ids'>;
}

/** Entering the usage history sorts all roles again, so its interval grows by this per role. */
const USAGE_HISTORY_MS_PER_ROLE = 2;

type AllocatorQuestions = Pick<
  IncrementalAllocator,
  'rooms' | 'plan' | 'whyNot' | 'shareTree' | 'overLimits' | 'nextExpiryMs' | 'lastExpiryMs'
>;

/** Changes applied to the ledger before one run. */
export interface LedgerChanges {
  /** The previous facts of each changed agent. */
  readonly agents: Map<AgentId, AgentFacts | undefined>;
  /** The previous role specs; undefined when they are unchanged or were not known. */
  formerSpecs: readonly RoleSpec[] | undefined;
}

/**
 * Keeps the allocator's ledger up to date by applying changes before each run.
 *
 * The ledger changes only between runs. Changes that arrive during a run wait here or in the agent
 * cache, so that a run sees one consistent state. The reasons for withholding offers come from the
 * last run.
 */
export class LedgerUpdater {
  readonly #options: LedgerUpdaterOptions;
  #allocator: IncrementalAllocator;
  /** The changes of decline filters since the last update, in their order. */
  readonly #waiting: (() => void)[] = [];
  /** Agents that must be reloaded into the ledger, because a run changed their ledger entries. */
  readonly #stale = new Set<AgentId>();
  #specs: readonly RoleSpec[] | undefined;
  /** The promised quota that the allocator keeps out of offers. */
  promised: QuotaLedger = [];
  #isWrong = false;
  #usageHistoryAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: LedgerUpdaterOptions) {
    this.#options = options;
    this.#allocator = new IncrementalAllocator(options.allocate);
  }

  /** The questions that the allocator answers. Do not keep the result: an audit may replace it. */
  get allocator(): AllocatorQuestions {
    return this.#allocator;
  }

  refuse(filter: OfferFilter): void {
    this.#waiting.push(() => this.#allocator.refuse(filter));
  }

  clearRefusals(framework: FrameworkId, roles?: ReadonlySet<RolePath>): void {
    this.#waiting.push(() => this.#allocator.clearRefusals(framework, roles));
  }

  /**
   * Applies the pending changes to the ledger, and records them in `changes`. Must finish before
   * the next run.
   */
  *update(changes: LedgerChanges): Generator<void, void> {
    const { agentCache, specs, connected, framework } = this.#options;
    const frameworks = new Set(connected.takeTouched());
    if (this.#isWrong) for (const id of this.#reset()) frameworks.add(id);
    const now = specs();
    const former = this.#specs;
    if (this.#allocator.setRoles(now)) changes.formerSpecs = former;
    this.#specs = now;
    if (now !== former) this.#usageHistoryAtMs = Number.NEGATIVE_INFINITY;
    for (const id of frameworks) {
      const member = framework(id);
      if (member === undefined) this.#allocator.removeFramework(id);
      else this.#allocator.setFramework(member);
    }
    yield* this.updateAgents(agentCache.takeChanged(), changes);
    this.#updateRefusals();
  }

  /**
   * Compares the agent cache with the Kubernetes objects, and the ledger with the facts it was
   * given. Returns one message per difference; any difference is a bug. A wrong record is read
   * again; a wrong ledger is replaced before the next run.
   */
  *audit(): Generator<void, readonly string[]> {
    const { agentCache } = this.#options;
    const allocator = this.#allocator;
    const faults: string[] = [];
    for (const agent of agentCache.ids()) {
      if (agentCache.isWrong(agent)) {
        faults.push(`node ${agent}: a change was missed`);
        agentCache.invalidate(agent);
      }
      yield;
    }
    const { revision } = allocator;
    for (const agent of Array.from(allocator.agentIds())) {
      // During a run the ledger is ahead of the facts; the next audit checks again.
      if (allocator.isRunning) return faults;
      const fault = this.#stale.has(agent) ? undefined : allocator.faultOn(agent);
      if (fault !== undefined) this.#isWrong = true;
      if (fault !== undefined) faults.push(fault);
      yield;
    }
    if (allocator.isRunning || allocator.revision !== revision || this.#stale.size > 0)
      return faults;
    const more = allocator.faultsOfFrameworks();
    if (more.length > 0) this.#isWrong = true;
    return [...faults, ...more];
  }

  /** Starts with an empty ledger and loads all facts again. Counts of past allocations are lost. */
  #reset(): Iterable<FrameworkId> {
    const { agentCache, allocate, connected } = this.#options;
    const refusals = this.#allocator.refusals();
    this.#isWrong = false;
    this.#specs = undefined;
    this.#allocator = new IncrementalAllocator(allocate);
    this.#waiting.unshift(...refusals.map((filter) => () => this.#allocator.refuse(filter)));
    for (const agent of agentCache.ids()) this.#stale.add(agent);
    return connected.ids();
  }

  /** Refusals name agents, so the agents must be up to date first. */
  #updateRefusals(): void {
    for (const change of this.#waiting.splice(0)) change();
    const { holdWatch, agentCache } = this.#options;
    for (const { framework, role, agent } of holdWatch.takeDue(agentCache.holds))
      if (framework !== undefined) this.#allocator.clearRefusalsOn({ framework, role, agent });
  }

  *updateAgents(changed: ReadonlySet<AgentId>, changes: LedgerChanges): Generator<void, void> {
    for (const agent of new Set([...changed, ...this.#stale])) {
      const facts = this.#options.agentCache.recordWithLaunches(agent)?.facts ?? NO_FACTS;
      const before = this.#allocator.factsOf(agent);
      if (!changes.agents.has(agent)) changes.agents.set(agent, before);
      if (facts !== before || this.#stale.has(agent)) this.#allocator.setAgent(agent, facts);
      this.#stale.delete(agent);
      yield;
    }
  }

  setPromised(ledger: QuotaLedger): void {
    this.promised = ledger;
    this.#allocator.setPromised(ledger);
  }

  begin(run: RunOptions): AllocationRun {
    this.#maybeEnterUsageHistory(run);
    return this.#allocator.begin(run);
  }

  takeTurns(turns: TurnOptions, divide: Division): boolean {
    this.#maybeEnterUsageHistory(turns);
    return this.#allocator.takeTurns(turns, divide);
  }

  offerOn(where: Pick<PlannedOffer, 'framework' | 'role' | 'agent'>): PlannedOffer | undefined {
    return this.#allocator.offerOn(where);
  }

  /** Enters the result of a turn in the ledger. The next update replaces it with the agent's record. */
  amend(agent: AgentId, change: (before: readonly Allocation[]) => readonly Allocation[]): void {
    const facts = this.#allocator.factsOf(agent) ?? NO_FACTS;
    this.#allocator.setAgent(agent, { ...facts, allocations: change(facts.allocations) });
    this.#stale.add(agent);
  }

  #maybeEnterUsageHistory({ nowMs }: RunOptions): void {
    const { usageHistory } = this.#options;
    const intervalMs = (this.#specs?.length ?? 0) * USAGE_HISTORY_MS_PER_ROLE;
    if (usageHistory === undefined || Math.abs(nowMs - this.#usageHistoryAtMs) < intervalMs) return;
    this.#allocator.setUsageHistory(usageHistory);
    this.#usageHistoryAtMs = nowMs;
  }

  /**
   * Removes planned offers that were not sent from the ledger, which already contains all planned
   * offers.
   */
  confirmOffers(planned: readonly PlannedOffer[], issued: readonly OutstandingOffer[]): void {
    const sent = Map.groupBy(issued, (offer) => offer.agent);
    for (const [agent, offers] of Map.groupBy(planned, (offer) => offer.agent)) {
      const here = sent.get(agent) ?? [];
      const facts = this.#allocator.factsOf(agent);
      const record = this.#options.agentCache.records.get(agent);
      const isPlain =
        here.length === offers.length &&
        here.every((offer) => isEmpty(offer.reserved) && (offer.reservedBy ?? []).length === 0) &&
        facts?.allocations.every((allocation) => allocation.kind !== 'hold') === true;
      if (!isPlain || record?.facts !== facts || facts === undefined) {
        this.#stale.add(agent);
        this.#options.agentCache.invalidateOffers(agent);
        continue;
      }
      const now = this.#options.agentCache.addOffers(
        agent,
        here.map((offer) => offerAllocation(offer, NO_RESERVATIONS)),
      );
      if (now === undefined) this.#stale.add(agent);
      else this.#allocator.noteOffers(agent, now);
    }
  }
}

const NO_RESERVATIONS: ReadonlyMap<string, readonly AgentReservation[]> = new Map();
