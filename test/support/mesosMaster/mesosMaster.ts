import type { FrameworkId, RolePath } from '../../../common/model/ids.ts';
import { isEmpty, sumOf } from '../../../common/model/resources.ts';
import { Core } from '../../../operator/src/allocator/engine/core.ts';
import type { EngineOptions } from '../../../operator/src/allocator/engine/options.ts';
import { IncrementalAllocator } from '../../../operator/src/allocator/incrementalAllocator.ts';
import type { OutstandingOffer } from '../../../operator/src/allocator/offerBook.ts';
import type { AllocatorSnapshot } from '../../../operator/src/allocator/types.ts';
import {
  decideRescinds,
  newestFirst,
  type RescindReason,
} from '../../../operator/src/offers/decideRescinds.ts';
import { OfferBackOffs } from '../../../operator/src/offers/offerBackOffs.ts';
import { offersToMeetLimits } from '../../../operator/src/offers/rescindRules.ts';
import { type AgentBook, REVOCABLE } from './agentBook.ts';
import { Agents } from './agents.ts';
import { hold, type Piece, recover, unhold, use } from './answers.ts';
import { distinguishAgent, distinguishFramework } from './capabilities.ts';
import type { Applied, ClusterEvent, EventOf, Holder, MesosOffer } from './events.ts';
import { Frameworks } from './frameworks.ts';
import { Hoarders } from './hoarders.ts';
import { type InverseOffer, InverseOffers } from './inverseOffers.ts';
import { MasterView } from './masterView.ts';
import { outstandingOffers } from './outstandingOffers.ts';
import { launchFault, Policies } from './policies.ts';
import { Reservations, rescind } from './reservations.ts';

export interface MasterOptions extends EngineOptions {
  /** Minimum lifetime of a decline filter. */
  readonly allocationIntervalMs: number;
  /** The master's region. Agents in other regions are offered only to REGION_AWARE frameworks. */
  readonly region?: string;
  /** Timeout for unanswered offers. If absent, offers never expire. */
  readonly offerTimeoutMs?: number;
  /** A framework gets no new offers in a role while it has an unanswered offer older than this. */
  readonly hoardAfterMs?: number;
}

export interface RunOptions {
  readonly nowMs: number;
  /** Any integer; the same history and seed give the same offers. */
  readonly seed: number;
}

/** The result of one allocation run. */
export interface MesosPlan {
  readonly offers: readonly MesosOffer[];
  readonly inverseOffers: readonly InverseOffer[];
}

/** An allocation run that is executed in steps. */
export interface MesosRun {
  /** Processes about `steps` agents or offers. Returns true when the run is complete. */
  step(steps: number): boolean;
  /** Returns the result, once the run is complete. */
  plan(): MesosPlan;
}

/** A region name that no agent has. */
const NO_REGION = '';
/**
 * Events that trigger a run in Mesos. All other events wait for the allocation timer.
 * Source: the callers of `generateOffers` in `hierarchical.cpp`.
 */
const STARTS_RUN_IN_MESOS: ReadonlySet<ClusterEvent['kind']> = new Set([
  'addAgent',
  'updateAgent',
  'setUnavailability',
  'addFramework',
  'activate',
  'revive',
]);
/** Events that free no resources, and so trigger no run. */
const STARTS_NO_RUN: ReadonlySet<ClusterEvent['kind']> = new Set(['use', 'suppress', 'deactivate']);

const POLICY_REASONS = ['LimitExceeded', 'GuaranteeRaised', 'WeightsChanged'] as const;

const DONE: Applied = { kind: 'ok', rescinds: [] };
const answer = (fault: string | undefined): Applied =>
  fault === undefined ? DONE : { kind: 'refused', message: fault };

/**
 * A minimal Mesos master for the allocator's tests. It receives cluster events, rejects invalid
 * ones, and passes the state to the operator's allocator. All decisions use production code:
 * `IncrementalAllocator` for offers, and `decideRescinds` for most rescinds.
 */
export class MesosMaster {
  /** Read-only view of the master's state. */
  readonly view: MasterView;
  readonly #options: MasterOptions;
  readonly #core: Core;
  readonly #allocator: IncrementalAllocator;
  readonly #agents = new Agents();
  readonly #frameworks = new Frameworks();
  readonly #policies: Policies;
  readonly #reservations: Reservations;
  readonly #inverse = new InverseOffers();
  readonly #backOffs: OfferBackOffs;
  /** Frameworks that get no offers until their back-off ends. */
  readonly #backedOff = new Set<FrameworkId>();
  readonly #hoarders = new Hoarders();
  #isRunning = false;
  #nowMs = 0;

  constructor(options: MasterOptions) {
    this.#options = options;
    const engine = { ...options, fairnessExclude: [...options.fairnessExclude, 'ports'] };
    this.#core = new Core(engine);
    this.#allocator = new IncrementalAllocator(engine, this.#core);
    this.#policies = new Policies(options.mode);
    this.#reservations = new Reservations(options.mode);
    this.#backOffs = new OfferBackOffs(options.offerTimeoutMs ?? Number.POSITIVE_INFINITY);
    this.view = new MasterView({
      core: this.#core,
      allocator: this.#allocator,
      agents: this.#agents,
      frameworks: this.#frameworks,
      hoarders: this.#hoarders,
      policies: this.#policies,
      region: this.#region,
    });
  }

  /** Applies one event. `nowMs` is used to compute filter expiry. */
  apply(event: ClusterEvent, nowMs: number): Applied {
    if (this.#isRunning) return answer(`a run is in progress; ${event.kind} must wait`);
    this.#nowMs = nowMs;
    const isMesos = this.#options.mode === 'mesos';
    const startsRun = isMesos
      ? STARTS_RUN_IN_MESOS.has(event.kind)
      : !STARTS_NO_RUN.has(event.kind);
    const applied = startsRun ? this.#enter(event) : this.#withoutRun(() => this.#enter(event));
    // Once a hoarding framework answers an offer, it may be offered the agents that were withheld
    // from it.
    const isAnswer = applied.kind === 'ok' && (event.kind === 'recover' || event.kind === 'use');
    if (!isMesos && isAnswer && this.#hoarders.rolesOf(event.framework).includes(event.role))
      this.#allocator.markAllDue();
    return applied;
  }

  /**
   * Applies a change without triggering a run. The change takes effect in the next run that visits
   * the agent.
   */
  #withoutRun<T>(change: () => T): T {
    const core = this.#core;
    const { isAllDue } = core;
    const before = core.dueAgents.length;
    const result = change();
    for (const agent of core.dueAgents.splice(before)) core.ledger.agents.due[agent] = 0;
    core.isAllDue = isAllDue;
    return result;
  }

  #enter(event: ClusterEvent): Applied {
    switch (event.kind) {
      case 'addAgent':
      case 'updateAgent':
        return this.#setAgent(event);
      case 'removeAgent':
        return this.#removeAgent(event);
      case 'whitelist':
        for (const book of this.#agents.whitelist(event.agents)) this.#syncAgent(book);
        return DONE;
      case 'setUnavailability':
        return this.#onAgent(event, (book) => this.#setUnavailability(book, event));
      case 'addFramework':
        return this.#withFramework(event.id, this.#frameworks.add(event));
      case 'updateFramework':
        return this.#updateFramework(event);
      case 'removeFramework':
        return this.#removeFramework(event.id);
      case 'activate':
      case 'deactivate': {
        const isActive = event.kind === 'activate';
        const fault = this.#frameworks.setActive(event.id, isActive);
        if (fault === undefined && !isActive) this.#allocator.clearRefusals(event.id);
        return this.#withFramework(event.id, fault);
      }
      case 'suppress':
        return this.#withFramework(event.framework, this.#frameworks.setWish(event));
      case 'revive': {
        this.#backOffs.revived(event.framework);
        const applied = this.#withFramework(event.framework, this.#frameworks.setWish(event));
        if (applied.kind === 'refused') return applied;
        const roles = event.roles === undefined ? undefined : new Set<RolePath>(event.roles);
        this.#allocator.clearRefusals(event.framework, roles);
        this.#allocator.markAllDue();
        return applied;
      }
      case 'setQuota':
        return this.#withPolicies(() => this.#policies.setQuota(event, this.view.snapshot()));
      case 'removeQuota':
        return this.#withPolicies(() => this.#policies.removeQuota(event.role));
      case 'setWeight':
        return this.#withPolicies(() => this.#policies.setWeight(event));
      case 'setSorter':
        return this.#withPolicies(() => this.#policies.setSorter(event));
      case 'reserve':
      case 'unreserve':
        return this.#onAgent(event, (book) => this.#reservations.change(book, event));
      case 'createVolume':
        return this.#onAgent(event, (book) => this.#reservations.createVolume(book, event));
      case 'destroyVolume':
        return this.#onAgent(event, (book) => this.#reservations.destroyVolume(book, event));
      case 'recover':
        return this.#answering(event, () => this.#recover(event));
      case 'use':
        return this.#answering(event, () =>
          this.#onHeld(event, (book) => use(book, event, (some) => this.#judge(event, some))),
        );
      case 'hold':
        return this.#onAgent(event, (book) => answer(hold(book, event)));
      case 'unhold':
        return this.#onHeld(event, (book) => unhold(book, event));
    }
  }

  /**
   * Applies an operation to an existing agent, and passes the agent's new state to the allocator.
   */
  #onAgent(
    { agent }: { readonly agent: AgentBook['id'] },
    change: (book: AgentBook) => Applied,
  ): Applied {
    const book = this.#agents.get(agent);
    if (book === undefined) return answer(`there is no agent ${agent}`);
    const applied = change(book);
    if (applied.kind === 'ok') this.#syncAgent(book);
    return applied;
  }

  #onHeld(holder: Holder, change: (book: AgentBook) => string | undefined | void): Applied {
    return this.#onAgent(holder, (book) => {
      const isKnown = this.#core.findClient(holder.framework, holder.role) !== undefined;
      if (!isKnown)
        return answer(`framework ${holder.framework} has nothing in role ${holder.role}`);
      return answer(change(book) ?? undefined);
    });
  }

  /**
   * Records that a framework answered an offer. Releasing the resources of tasks does not count as
   * an answer.
   */
  #answering(holder: Holder, change: () => Applied): Applied {
    const rows = this.#agents.get(holder.agent)?.rows(holder) ?? [];
    const isOffered = rows.some((row) => !isEmpty(row.offered));
    const applied = change();
    if (isOffered && applied.kind === 'ok') this.#backOffs.answered(holder.framework, this.#nowMs);
    return applied;
  }

  #syncAgent(book: AgentBook): void {
    this.#allocator.setAgent(book.id, book.facts());
    distinguishAgent(this.#core, book, this.#region);
  }

  get #region(): string {
    return this.#options.region ?? NO_REGION;
  }

  #setAgent(event: EventOf<'addAgent'> | EventOf<'updateAgent'>): Applied {
    const before = this.view.snapshot();
    const set = this.#agents.set(event);
    if (typeof set === 'string') return answer(set);
    const { book, isChanged } = set;
    // Mesos runs only when something changed.
    if (!isChanged && this.#options.mode === 'mesos') return DONE;
    if (event.attributes !== undefined) this.#forgetRefusalsOf(book);
    this.#syncAgent(book);
    if (event.kind === 'addAgent' || this.#options.mode === 'mesos') return DONE;
    return { kind: 'ok', rescinds: this.#rescind(before, ['RevocableChanged']) };
  }

  /**
   * Removes an agent's filters when its attributes change.
   * Source: Mesos `HierarchicalAllocatorProcess::updateSlave`.
   */
  #forgetRefusalsOf({ id }: AgentBook): void {
    const { agents, filters } = this.#core.ledger;
    const row = agents.find(id);
    if (row !== undefined) filters.removeOfAgent(row);
  }

  #removeAgent({ id }: EventOf<'removeAgent'>): Applied {
    const book = this.#agents.get(id);
    if (book === undefined) return answer(`there is no agent ${id}`);
    const rescinds = book.offeredClients().map((client) => ({ ...client, agent: id }));
    this.#agents.remove(id);
    this.#inverse.forget(id);
    this.#allocator.setAgent(id, { agent: undefined, allocations: [] });
    return { kind: 'ok', rescinds };
  }

  #setUnavailability(book: AgentBook, { unavailability }: EventOf<'setUnavailability'>): Applied {
    const before = book.unavailability;
    const isSame =
      before?.startMs === unavailability?.startMs &&
      before?.durationMs === unavailability?.durationMs;
    book.unavailability = unavailability;
    this.#inverse.forget(book.id);
    // Offers include the unavailability window, so rescind the offers that were made before the
    // window changed. They will be made again.
    const stale = this.#options.mode === 'mesos' || isSame ? [] : book.offeredClients();
    return { kind: 'ok', rescinds: stale.map((client) => rescind(book, client)) };
  }

  #withFramework(id: FrameworkId, fault: string | undefined): Applied {
    const framework = this.#frameworks.get(id);
    if (fault !== undefined || framework === undefined) return answer(fault);
    const { facts, capabilities } = framework;
    const active = facts.active && this.#backOffs.leftMs(id, this.#nowMs) <= 0;
    this.#allocator.setFramework({ ...facts, active });
    distinguishFramework(this.#core, id, capabilities, this.#hoarders.rolesOf(id));
    return DONE;
  }

  #updateFramework(event: EventOf<'updateFramework'>): Applied {
    const before = this.#frameworks.get(event.id)?.facts.roles ?? [];
    const applied = this.#withFramework(event.id, this.#frameworks.update(event));
    if (applied.kind === 'refused') return applied;
    const left = before.filter((role) => event.roles?.includes(role) === false);
    const rescinds = this.#agents.all().flatMap((book) => {
      const clients = book
        .offeredClients()
        .filter((client) => client.framework === event.id && left.includes(client.role));
      const taken = clients.map((client) => rescind(book, client));
      if (taken.length > 0) this.#syncAgent(book);
      return taken;
    });
    return { kind: 'ok', rescinds };
  }

  #removeFramework(id: FrameworkId): Applied {
    const fault = this.#frameworks.remove(id);
    if (fault !== undefined) return answer(fault);
    for (const book of this.#agents.all()) if (book.drop(id)) this.#syncAgent(book);
    this.#allocator.removeFramework(id);
    this.#backOffs.forget(id);
    return DONE;
  }

  #withPolicies(change: () => string | undefined | void): Applied {
    const before = this.view.snapshot();
    const fault = change() ?? undefined;
    if (fault !== undefined) return answer(fault);
    this.#allocator.setRoles(this.#policies.specs());
    return { kind: 'ok', rescinds: this.#rescind(before, POLICY_REASONS) };
  }

  /**
   * Rescinds offers using the operator's rules for mesos mode, in the same order as the operator's
   * allocation cycle. In mesos mode, a weight change rescinds all offers.
   */
  #rescind(before: AllocatorSnapshot, reasons: readonly RescindReason[]): readonly Holder[] {
    const offers = (): readonly OutstandingOffer[] => this.#agents.all().flatMap(outstandingOffers);
    const snapshot = this.view.snapshot();
    const input = { snapshot, before, offers: offers(), unavailable: new Map() };
    const harmful = decideRescinds({ ...input, mode: 'mesos' }).filter(({ reason }) =>
      reasons.includes(reason),
    );
    const rescinds = this.#takeBack(harmful.map(({ offer }) => offer));
    const over = this.#allocator.overLimits();
    if (over.length === 0) return rescinds;
    return [...rescinds, ...this.#takeBack(offersToMeetLimits(over, newestFirst(offers())))];
  }

  #takeBack(offers: readonly OutstandingOffer[]): readonly Holder[] {
    return offers.map((offer) => {
      const book = this.#agents.get(offer.agent) as AgentBook;
      const taken = rescind(book, offer);
      this.#syncAgent(book);
      return taken;
    });
  }

  #recover(event: EventOf<'recover'>): Applied {
    const lastsMs = Math.max(event.refuseMs ?? 0, this.#options.allocationIntervalMs);
    let refusal: ReturnType<typeof recover>;
    const applied = this.#onHeld(event, (book) => {
      refusal = recover(book, event, this.#nowMs + lastsMs);
      return typeof refusal === 'string' ? refusal : undefined;
    });
    if (typeof refusal === 'object') this.#allocator.refuse(refusal);
    return applied;
  }

  #judge(
    { role, tier = 'production' }: EventOf<'use'>,
    pieces: readonly Piece[],
  ): string | undefined {
    const sum = (isLent: boolean) =>
      sumOf(
        pieces
          .filter((piece) => (piece.bucket === REVOCABLE) === isLent)
          .map((piece) => piece.amounts),
      );
    return launchFault(this.view.snapshot(), {
      role,
      tier,
      resources: sum(false),
      revocable: sum(true),
    });
  }

  /** Marks every agent as due, as the periodic timer does. */
  tick(): void {
    this.#allocator.markAllDue();
  }

  /** True when a run would visit an agent. */
  isDue(): boolean {
    return this.#core.isAllDue || this.#core.dueAgents.length > 0;
  }

  /** Returns when the next filter expires, or undefined if there is none. */
  nextExpiryMs(): number | undefined {
    return this.#allocator.nextExpiryMs();
  }

  /** Performs a complete run over all due agents. */
  allocate(options: RunOptions): MesosPlan {
    const run = this.begin(options);
    while (!run.step(Number.MAX_SAFE_INTEGER));
    return run.plan();
  }

  /** Starts a stepwise run. Events are rejected until it is complete. */
  begin(options: RunOptions): MesosRun {
    this.#nowMs = options.nowMs;
    this.#expireOffers();
    this.#pauseHoarders();
    const run = this.#allocator.begin(options);
    const due = new Set(this.#core.dueAgents.map((row) => this.#core.ledger.agents.ids[row]));
    const seen = this.#agents
      .all()
      .filter((book) => book.isOpen && (this.#core.isAllDue || due.has(book.id)));
    this.#isRunning = true;
    let plan: MesosPlan = { offers: [], inverseOffers: [] };
    return {
      step: (steps) => {
        if (!this.#isRunning || !run.step(steps)) return !this.#isRunning;
        this.#isRunning = false;
        const offers = this.#enterOffers(run.take());
        plan = { offers, inverseOffers: this.#askToLeave(seen) };
        return true;
      },
      plan: () => plan,
    };
  }

  #enterOffers(planned: ReturnType<ReturnType<IncrementalAllocator['begin']>['take']>) {
    const offers = planned.map((offer) =>
      (this.#agents.get(offer.agent) as AgentBook).enterOffer(offer, this.#nowMs),
    );
    for (const agent of new Set(offers.map((offer) => offer.agent)))
      this.#allocator.noteOffers(agent, (this.#agents.get(agent) as AgentBook).facts());
    return offers;
  }

  #askToLeave(seen: readonly AgentBook[]): readonly InverseOffer[] {
    const active = this.#frameworks.all().filter((book) => book.facts.active);
    const ids = new Set(active.map((book) => book.facts.id));
    return seen.flatMap((book) => this.#inverse.ask(book, ids));
  }

  /** If a framework hoards offers in a role, hides all agents from it in that role. */
  #pauseHoarders(): void {
    const { hoardAfterMs } = this.#options;
    if (hoardAfterMs === undefined) return;
    this.#hoarders.update(this.#agents.all(), this.#nowMs - hoardAfterMs);
    for (const { facts, capabilities } of this.#frameworks.all())
      distinguishFramework(this.#core, facts.id, capabilities, this.#hoarders.rolesOf(facts.id));
  }

  /**
   * Expires unanswered offers. As in the operator, a framework that repeatedly lets offers expire
   * gets no offers for a while.
   */
  #expireOffers(): void {
    const { offerTimeoutMs } = this.#options;
    if (offerTimeoutMs === undefined) return;
    const expired = this.#agents
      .all()
      .flatMap(outstandingOffers)
      .filter((offer) => offer.issuedAtMs <= this.#nowMs - offerTimeoutMs);
    this.#takeBack(expired);
    for (const [framework, offers] of Map.groupBy(expired, (offer) => offer.framework)) {
      const oldestMs = Math.min(...offers.map((offer) => offer.issuedAtMs));
      if (this.#backOffs.timedOut(framework, oldestMs, this.#nowMs) !== undefined)
        this.#backedOff.add(framework);
    }
    for (const id of this.#backedOff) {
      this.#withFramework(id, undefined);
      if (this.#backOffs.leftMs(id, this.#nowMs) <= 0) this.#backedOff.delete(id);
    }
  }
}
