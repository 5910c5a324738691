import { changedRows } from '../../../common/model/changedRows.ts';
import { equalJson } from '../../../common/model/hash.ts';
import type { AgentId, FrameworkId, RolePath } from '../../../common/model/ids.ts';
import { lazy, withGetters } from '../../../common/model/memo.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { invariant } from '../../../common/model/result.ts';
import { faultOnAgent, faultsOfClients } from './auditFacts.ts';
import { countsOf, reasonsOf, sharesOf } from './describePlan.ts';
import type { Division } from './division.ts';
import { hasOnlyTasks, isPlain } from './engine/changeHoldings.ts';
import { Core } from './engine/core.ts';
import {
  admitAgent,
  changeAgent,
  chargeElsewhere,
  dropAgent,
  endOffers,
  putAgent,
} from './engine/enterAgent.ts';
import { dropFramework, enterFilter, putFramework } from './engine/enterFramework.ts';
import { admitRole, dropRole, putRole } from './engine/enterRole.ts';
import { enterUsageHistory } from './engine/enterUsageHistory.ts';
import { LoanBook } from './engine/loanBook.ts';
import { engineOptionsOf } from './engine/options.ts';
import type { QuotaColumns } from './engine/quotaColumns.ts';
import { findDue, Run } from './engine/run.ts';
import { leaveIdleRoles, takeTurns } from './engine/turns.ts';
import { specsByPath } from './quotaCheck.ts';
import { Rooms } from './rooms.ts';
import { type ShareTree, shareTreeOf } from './shareTree.ts';
import type {
  AgentFacts,
  AllocateOptions,
  AllocationPlan,
  AllocatorFramework,
  AverageUse,
  HeldBack,
  OfferFilter,
  PlannedOffer,
  PromisedQuota,
  RoleSpec,
  RunOptions,
  TurnOptions,
} from './types.ts';

/** The amount by which a role exceeds its limits. */
export interface OverLimit {
  readonly path: RolePath;
  readonly over: Resources;
  /** Set if the limits are those of a pool. */
  readonly pool?: string;
}

export interface AllocationRun {
  /** Processes about `steps` agents or offers. Returns true when the run is complete. */
  step(steps: number): boolean;
  /** Returns the offers decided since the last call. */
  take(): readonly PlannedOffer[];
}

/**
 * Maximum number of new agents that wait unsorted. Above this number, they are merged into the
 * sorted order.
 */
const MAX_UNPLACED = 2_000;
const NOTHING: AgentFacts = { agent: undefined, allocations: [] };

/**
 * The allocator's public interface. It decides offers based on roles, weights, quotas and
 * reservations. It keeps state between cycles and receives each change to agents, roles, frameworks
 * and decline filters. Its plan is the same as the plan that `allocate` produces for a full
 * snapshot.
 *
 * It is built on `engine/`. `enter*.ts` write changes into the columns of `Ledger`, `Run` visits
 * the agents that are due, and `Cycle` decides which clients get each agent's free resources.
 * Outside this folder, only `test/support` may import the engine.
 *
 * A run normally visits only the agents that changed. It visits all agents after a change to a
 * framework, role or filter. `QuotaWaits` adds the agents that a quota has withheld.
 * Mezzo's own scheduler gets no offers: it reads `rooms`, and places its tasks in `takeTurns`.
 * Guarantees: after a run without offers, `allocate` would offer nothing for the same facts.
 * The same facts, order and seeds give the same plans.
 * Assumes: a run's offers stay outstanding until `setAgent` replaces them; nothing is changed
 * during a run.
 */
export class IncrementalAllocator {
  readonly #core: Core;
  /** The facts of the agents in the ledger, by row. */
  readonly #facts: AgentFacts[] = [];
  /** The facts that `setAgent` last got for each row, if they have only tasks. */
  readonly #beforeOffers: (AgentFacts | undefined)[] = [];
  /** The facts of agents that are gone and still have allocations. */
  readonly #gone = new Map<AgentId, AgentFacts>();
  readonly #roles = new Map<RolePath, RoleSpec>();
  #specs: readonly RoleSpec[] | undefined;
  readonly #frameworks = new Map<FrameworkId, AllocatorFramework>();
  readonly #loans: LoanBook;
  #running: Run | undefined;
  #plan: AllocationPlan | undefined;
  #revision = 0;

  /** Tests pass `core` in order to inspect the engine's state. */
  constructor(
    options: Omit<AllocateOptions, 'nowMs' | 'seed'>,
    core = new Core(engineOptionsOf(options)),
  ) {
    this.#core = core;
    this.#loans = new LoanBook(core.ledger, this.#facts);
  }

  /**
   * Replaces the facts of an agent. After a decline, pass the same object as before the offer: the
   * agent's tasks are then not read again.
   */
  setAgent(id: AgentId, facts: AgentFacts): void {
    this.#assertNotRunning();
    this.#revision += 1;
    this.#enterAgent(id, facts);
    this.#loans.renewBounds();
  }

  #enterAgent(id: AgentId, facts: AgentFacts): void {
    const core = this.#core;
    const row = core.ledger.agents.find(id);
    const before = (row === undefined ? this.#gone.get(id) : this.#facts[row]) ?? NOTHING;
    if (row !== undefined) core.poolOrder.noteChange(row, before, facts);
    if (row !== undefined && facts === this.#beforeOffers[row]) {
      endOffers(core, row);
      core.due(row);
      this.#facts[row] = facts;
      return;
    }
    this.#loans.replace(before, facts);
    const isInSamePool = before.agent?.pool?.name === facts.agent?.pool?.name;
    if (row !== undefined && isInSamePool && isPlain(before) && isPlain(facts)) {
      changeAgent(core, row, before, facts);
      core.due(row);
      this.#store(row, facts);
      return;
    }
    if (row === undefined) this.#gone.delete(id);
    else this.#store(row, NOTHING);
    this.#replaceAgent(id, before, facts);
  }

  #store(row: number, facts: AgentFacts): void {
    this.#facts[row] = facts;
    this.#beforeOffers[row] = hasOnlyTasks(facts) ? facts : undefined;
  }

  #replaceAgent(id: AgentId, before: AgentFacts, facts: AgentFacts): void {
    const core = this.#core;
    const { agent, allocations } = facts;
    admitAgent(core, agent, allocations);
    if (before.agent === undefined)
      for (const allocation of before.allocations) chargeElsewhere(core, allocation, -1);
    if (agent === undefined) {
      dropAgent(core, id);
      for (const allocation of allocations) chargeElsewhere(core, allocation, 1);
      if (allocations.length > 0) this.#gone.set(id, facts);
      return;
    }
    const row = putAgent(core, agent, allocations, before.agent);
    core.due(row);
    this.#store(row, facts);
    // Sort a new cluster's agents in batches as they arrive, so that the next run does not have to
    // sort them all.
    if (core.ledger.agents.unplaced > MAX_UNPLACED) core.ledger.agents.inOrder();
  }

  /**
   * Stores an agent's facts including the last run's offers. The ledger is not updated, because it
   * already has these offers.
   */
  noteOffers(id: AgentId, facts: AgentFacts): void {
    const row = this.#core.ledger.agents.find(id);
    if (row !== undefined) this.#facts[row] = facts;
  }

  factsOf(id: AgentId): AgentFacts | undefined {
    const row = this.#core.ledger.agents.find(id);
    return row === undefined ? this.#gone.get(id) : this.#facts[row];
  }

  agentIds(): Iterable<AgentId> {
    return [...this.#facts.flatMap(({ agent }) => agent?.id ?? []), ...this.#gone.keys()];
  }

  /** Whether a run is in progress. */
  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Increases with every change and every run. */
  get revision(): number {
    return this.#revision;
  }

  /**
   * Describes a mismatch between the ledger and the facts given for an agent; undefined if they
   * agree.
   */
  faultOn(id: AgentId): string | undefined {
    return faultOnAgent(this.#core, this.factsOf(id) ?? NOTHING);
  }

  /** Describes mismatches between the ledger's per-framework sums and all given facts. */
  faultsOfFrameworks(): readonly string[] {
    return faultsOfClients(this.#core, [...this.#facts, ...this.#gone.values()]);
  }

  /** Replaces the policies of all roles; true when any of them changed. */
  setRoles(specs: readonly RoleSpec[]): boolean {
    if (specs === this.#specs) return false;
    this.#assertNotRunning();
    const changes = changedRows(this.#specs ?? [], specs, ({ path }) => path);
    this.#specs = specs;
    const core = this.#core;
    let isChanged = false;
    for (const spec of changes?.map(([, now]) => now) ?? specs) {
      const known = this.#roles.get(spec.path);
      if (known === spec) continue;
      this.#roles.set(spec.path, spec);
      if (equalJson(known, spec)) continue;
      isChanged = true;
      admitRole(core, spec);
      putRole(core, spec, known === undefined);
    }
    for (const path of this.#roles.size > specs.length ? this.#roles.keys() : []) {
      if (specsByPath(specs).has(path)) continue;
      isChanged = true;
      dropRole(core, path);
      this.#roles.delete(path);
    }
    if (!isChanged) return false;
    core.ledger.pools.sumGuarantees(specs);
    this.#loans.setRoles(specs);
    core.dueAll();
    return true;
  }

  /** Replaces the promised quota, which no offer includes. Entries of one limit share its object. */
  setPromised(entries: readonly PromisedQuota[]): void {
    this.#assertNotRunning();
    this.#core.ledger.promises.set(entries);
  }

  /** Replaces the usage history, which orders roles with equal shares. Mode `mesos` ignores it. */
  setUsageHistory(use: AverageUse): void {
    this.#assertNotRunning();
    if (this.#core.options.mode === 'mezzo')
      enterUsageHistory(this.#core.ledger, use, this.#specs ?? []);
  }

  setFramework(framework: AllocatorFramework): void {
    this.#assertNotRunning();
    const before = this.#frameworks.get(framework.id);
    this.#frameworks.set(framework.id, framework);
    putFramework(this.#core, framework);
    if (maySeeMore(before, framework)) this.#core.dueAll();
  }

  removeFramework(id: FrameworkId): void {
    this.#assertNotRunning();
    this.#frameworks.delete(id);
    dropFramework(this.#core, id);
  }

  /**
   * Adds a decline filter. The filter applies until it expires. Even if it expires sooner, it
   * applies to at least one run that visits the agent.
   */
  refuse(filter: OfferFilter): void {
    this.#assertNotRunning();
    enterFilter(this.#core, filter);
  }

  /** Removes a framework's decline filters in the given roles, or in all roles. */
  clearRefusals(id: FrameworkId, roles?: ReadonlySet<RolePath>): void {
    this.#assertNotRunning();
    const { filters, frameworks, clients } = this.#core.ledger;
    const byRole = frameworks.get(id)?.clients;
    for (const role of roles ?? byRole?.keys() ?? []) {
      const client = byRole?.get(role);
      if (client === undefined || clients.filters[client] === 0) continue;
      filters.removeOfClient(client);
      this.#core.dueAll();
    }
  }

  /** Removes a framework's decline filters in one role on one agent. */
  clearRefusalsOn(where: Pick<OfferFilter, 'framework' | 'role' | 'agent'>): void {
    this.#assertNotRunning();
    const core = this.#core;
    const client = core.findClient(where.framework, where.role);
    const agent = core.ledger.agents.find(where.agent);
    if (client === undefined || agent === undefined) return;
    if (core.ledger.filters.removeOn(client, agent)) core.due(agent);
  }

  /** Returns all current decline filters. */
  refusals(): readonly OfferFilter[] {
    const { agents, clients, roles, filters } = this.#core.ledger;
    return [...filters.entries()].map(({ client, agent, untilMs, ...amounts }) => ({
      framework: clients.framework[client]?.id as FrameworkId,
      role: roles.paths[clients.role[client] as number] as RolePath,
      agent: agents.ids[agent] as AgentId,
      ...amounts,
      untilMs,
    }));
  }

  /**
   * Returns the wall-clock time at which a framework's last filter in a role expires. Returns
   * undefined if the framework has no filter in that role.
   */
  lastExpiryMs(id: FrameworkId, role: RolePath): number | undefined {
    const client = this.#core.findClient(id, role);
    return client === undefined ? undefined : this.#core.ledger.filters.lastEndMs(client);
  }

  /** Returns the wall-clock time at which the next filter expires; undefined if there are none. */
  nextExpiryMs(): number | undefined {
    return this.#core.ledger.filters.nextEndMs();
  }

  /** Makes the next run visit every agent. */
  markAllDue(): void {
    this.#core.dueAll();
  }

  /** Returns the roles that exceed their limits, counting outstanding offers and promised quota. */
  overLimits(): readonly OverLimit[] {
    const { quota, pools } = this.#core.ledger;
    const inPools = pools.withQuota.flatMap((pool) =>
      this.#overLimitsOf(pool.quota, pool.spec.name),
    );
    // An offer that is rescinded for a pool's limit also counts for the cluster's.
    return [...inPools, ...this.#overLimitsOf(quota)];
  }

  #overLimitsOf(quota: QuotaColumns, pool?: string): readonly OverLimit[] {
    const { roles, space, promises } = this.#core.ledger;
    const found: OverLimit[] = [];
    for (const role of quota.limited) {
      const path = roles.paths[role] as RolePath;
      const promised = promises.beyondHolds(path, pool);
      let over: Resources | undefined;
      for (let k = 0; k < space.names.length; k++) {
        const [at, name] = [role * space.stride + k, space.names[k] as string];
        const taken = (quota.consumed.data[at] as number) + amountOf(promised, name);
        const above = taken - (quota.limit.data[at] as number);
        if (above > 0) over = { ...over, [name]: above };
      }
      if (over !== undefined) found.push({ path, over, ...(pool && { pool }) });
    }
    return found;
  }

  /** Returns a view of the sorter's role tree. It may be read while a run is paused. */
  shareTree(pool?: string): ShareTree {
    return shareTreeOf(this.#core.ledger, pool);
  }

  /**
   * Returns the free room as Mezzo's own scheduler sees it. `pending` are the roles in which the
   * scheduler has pending tasks.
   */
  rooms(pending: ReadonlySet<RolePath>): Rooms {
    this.#assertNotRunning();
    const { ledger } = this.#core;
    leaveIdleRoles(this.#core, pending);
    if (ledger.hasGuarantees) ledger.refreshHeadroom();
    return new Rooms(this.#core);
  }

  /**
   * Gives turns to the scheduler, and to the frameworks that rank before it. The callbacks must
   * enter each task and offer with `setAgent`. Returns false if the scheduler stopped early.
   */
  takeTurns(options: TurnOptions, divide: Division = () => 'offer'): boolean {
    this.#assertNotRunning();
    findDue(this.#core, options.nowMs, this.#core.ledger.pools.find(options.pool));
    return takeTurns(this.#core, { ...options, divide });
  }

  /**
   * Plans an offer of all that a framework may have on one agent, for turns that it has had already.
   * The caller must enter the offer with `setAgent`.
   */
  offerOn(where: Pick<PlannedOffer, 'framework' | 'role' | 'agent'>): PlannedOffer | undefined {
    this.#assertNotRunning();
    const core = this.#core;
    const client = core.findClient(where.framework, where.role);
    const agent = core.ledger.agents.find(where.agent);
    if (client === undefined || agent === undefined) return undefined;
    // The turns have counted a shared volume as offered in their run.
    core.ledger.run++;
    return core.cycle.offerWhole(client, agent);
  }

  /** Starts a run over the agents that are due; nothing may be changed until it is complete. */
  begin(options: RunOptions): AllocationRun {
    this.#assertNotRunning();
    this.#revision += 1;
    const core = this.#core;
    this.#loans.renewBounds();
    let taken = 0;
    const all: PlannedOffer[] = [];
    const run = new Run(core, options, (offer) => all.push(offer));
    this.#running = run;
    return {
      step: (steps) => {
        const isDone = run.step(steps);
        if (!isDone || this.#running !== run) return isDone;
        this.#running = undefined;
        return true;
      },
      take: () => {
        const offers = all.slice(taken);
        taken = all.length;
        this.#plan = this.#planOf(all);
        return offers;
      },
    };
  }

  /**
   * Returns the last run's plan. Its shares, reasons and counts are computed lazily, when they are
   * read.
   */
  plan(): AllocationPlan | undefined {
    return this.#plan;
  }

  /**
   * Explains why agents were not offered to a framework, for each of its roles. Uses the state
   * after the last run, and visits every agent.
   */
  whyNot(id: FrameworkId): readonly HeldBack[] {
    const framework = this.#frameworks.get(id);
    return framework === undefined ? [] : reasonsOf(this.#core, [framework]);
  }

  #planOf(offers: readonly PlannedOffer[]): AllocationPlan {
    const core = this.#core;
    const frameworks = () => [...this.#frameworks.values()];
    const elsewhere = () => [...this.#gone.values()].flatMap((facts) => facts.allocations);
    const shares = lazy(() => sharesOf(core, elsewhere()));
    const reasons = lazy(() => reasonsOf(core, frameworks()));
    return withGetters({ offers }, { reasons, shares, counts: () => countsOf(core, frameworks()) });
  }

  #assertNotRunning(): void {
    invariant(
      this.#running === undefined,
      'the allocator must not be changed while a run is in progress',
    );
  }
}

/**
 * Whether a change to a framework may allow more offers to it. False if the change only restricts
 * its offers.
 */
function maySeeMore(before: AllocatorFramework | undefined, now: AllocatorFramework): boolean {
  if (!now.active) return false;
  if (before === undefined || !before.active) return true;
  const wanted = (framework: AllocatorFramework): readonly RolePath[] => {
    const suppressed = new Set(framework.suppressedRoles);
    return framework.roles.filter((role) => !suppressed.has(role));
  };
  const known = new Set(wanted(before));
  if (wanted(now).some((role) => !known.has(role))) return true;
  const rest = (framework: AllocatorFramework): string =>
    JSON.stringify({ ...framework, roles: [], suppressedRoles: [] });
  return rest(before) !== rest(now);
}
