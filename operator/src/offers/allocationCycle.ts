import { type AgentId, JOBS_FRAMEWORK } from '../../../common/model/ids.ts';
import { lazy } from '../../../common/model/memo.ts';
import { type Pool, poolOf } from '../../../common/model/pools.ts';
import { fits, isEmpty, sumOf } from '../../../common/model/resources.ts';
import { compareOffers } from '../allocator/describePlan.ts';
import type { OutstandingOffer, Unavailability } from '../allocator/offerBook.ts';
import type { AgentFacts, AllocatorSnapshot, PlannedOffer } from '../allocator/types.ts';
import { type Hold, isUsable } from '../capacity/hold.ts';
import { openHoldsNow } from '../capacity/snapshot.ts';
import { atOnce } from '../runtime/inSlices.ts';
import { changedAgents } from './agents/agentCache.ts';
import type { CycleParts } from './cycleParts.ts';
import { decideRescinds, mayShiftShares, newestFirst, type Rescind } from './decideRescinds.ts';
import type { LedgerChanges } from './ledgerUpdater.ts';
import { offersToMeetLimits } from './rescindRules.ts';
import { SchedulerTurns } from './schedulerTurns.ts';
import { declined } from './types.ts';

type Holds = CycleParts['agentCache']['holds'];

/** Number of agents or offers that a run processes between two yields. */
const RUN_STEPS = 64;
/** Number of changed agents that are processed together. */
const AGENT_BATCH_SIZE = 500;
/** Maximum number of rounds in a cycle, so that a stream of new tasks cannot keep it from ending. */
const MAX_ROUNDS = 100;

/**
 * Runs allocation cycles: updates the ledger, rescinds offers that are no longer valid, lets
 * Mezzo's own scheduler place its tasks, and offers the remaining free resources.
 *
 * A cycle may pause at every `yield`. During a pause, an accept or decline still ends its offer
 * immediately, while every other change waits for the next cycle. An offer is not sent if its
 * framework has left or suppressed the role, or if its hold has ended. An offer that has become
 * harmful is rescinded by the next cycle.
 */
export class AllocationCycle {
  /** Number of offers made by the last cycle. */
  offered = 0;
  readonly #parts: CycleParts;
  readonly #turns: SchedulerTurns;
  /** The cycle whose rounds ran out in vain searches. The next one continues it, behind those tasks. */
  #unfinished: number | undefined;
  #unavailable: ReadonlyMap<string, Unavailability> = new Map();

  constructor(parts: CycleParts) {
    this.#parts = parts;
    this.#turns = new SchedulerTurns(parts);
  }

  *run(startedMs: number): Generator<void, void> {
    const { options, outstanding, inverse } = this.#parts;
    this.#parts.cycles += 1;
    this.offered = 0;
    this.#expire(startedMs);
    yield* this.#update();
    yield* this.#place();
    yield* this.#offer();
    const unavailable = this.#unavailable;
    inverse.refresh(
      unavailable,
      () => this.#holdersOn(unavailable.keys()),
      options.evictionWarnings?.(),
    );
    options.metrics.oldestOffer(Math.max(0, startedMs - outstanding.oldestAtMs()));
  }

  /** Brings the ledger up to date, and rescinds the offers that the changes have made harmful. */
  *#update(): Generator<void, void> {
    const { options, agentCache, updater, promises } = this.#parts;
    this.#withhold();
    agentCache.detectChanges();
    const firstHolds = agentCache.holds;
    yield* agentCache.refresh();
    this.#parts.suspensions.review();
    const changes: LedgerChanges = { agents: new Map(), formerSpecs: undefined };
    yield* updater.update(changes);
    // Only now, because the ledger may have read an agent again after a pause.
    if (options.bindReservations?.()) {
      agentCache.updateReservations();
      atOnce(updater.updateAgents(agentCache.takeChanged(), changes));
    }
    const holds = this.#enterHoldsSince(firstHolds, changes);
    updater.setPromised(promises.lastLedger());
    const unavailable = options.unavailable();
    yield* this.#rescindHarmful(changes, unavailable);
    this.#enterHoldsSince(holds, changes);
    this.#turns.wake(changes.agents.keys());
  }

  /**
   * Runs the scheduler's rounds. Nothing can be rescinded from a launch, so each round first enters
   * what has changed during the pauses, and does not pause itself.
   */
  *#place(): Generator<void, void> {
    const { options, scheduler } = this.#parts;
    const cycle = { number: this.#unfinished ?? this.#parts.cycles, offered: new Map() };
    for (let round = 0; round < MAX_ROUNDS; round++) {
      this.#unfinished = undefined;
      const isDue = scheduler?.hasWork(cycle.number) || scheduler?.ordersOffers();
      if (!isDue || !options.mayAct()) return;
      atOnce(this.#update());
      const { isComplete, hasPlaced, issued } = this.#turns.round(cycle, (offer) =>
        this.#issue([offer]),
      );
      this.#send(issued);
      if (isComplete) return;
      if (!hasPlaced) this.#unfinished = cycle.number;
      yield;
    }
  }

  /**
   * A hold grows when its victim ends. An agent that was read after a pause may have the end without
   * the growth, so that its room and quota would seem free. This step therefore never pauses.
   * Output: the holds that the ledger now has.
   */
  #enterHoldsSince(former: Holds, changes: LedgerChanges): Holds {
    const { agentCache, updater } = this.#parts;
    agentCache.updateHolds();
    const { holds } = agentCache;
    if (holds !== former)
      atOnce(updater.updateAgents(new Set(changedAgents(former, holds)), changes));
    return holds;
  }

  /** Unanswered offers expire, so that a silent framework does not starve the others. */
  #expire(nowMs: number): void {
    const { options, outstanding, backOffs } = this.#parts;
    const { offerTimeoutMs: timeoutMs, metrics, onBackOff } = options;
    const expired = outstanding.rescind({ kind: 'expire', nowMs, timeoutMs });
    for (const offer of expired) options.demand?.onAnswer(declined(offer, 0));
    for (const [framework, offers] of Map.groupBy(expired, (offer) => offer.framework)) {
      const oldestMs = Math.min(...offers.map((offer) => offer.issuedAtMs));
      const backOff = backOffs.timedOut(framework, oldestMs, nowMs);
      if (backOff === undefined) continue;
      metrics.backOff(framework);
      onBackOff(backOff);
    }
  }

  /** Takes back what a framework in a back-off was offered while nobody else wanted room. */
  #withhold(): void {
    const { options, outstanding, withheld } = this.#parts;
    for (const framework of withheld.review(options.clock.monotonicMs())) {
      const ids = [...outstanding.of(framework).keys()];
      for (const _offer of outstanding.rescind({ kind: 'rescind', ids }))
        options.metrics.rescind('OffersHoarded');
    }
  }

  *#rescindHarmful(
    changes: LedgerChanges,
    unavailable: ReadonlyMap<string, Unavailability>,
  ): Generator<void, void> {
    const { outstanding, updater, options } = this.#parts;
    const rewindowed = changedAgents(this.#unavailable, unavailable);
    this.#unavailable = new Map(unavailable);
    if (outstanding.size === 0) return;
    const { mode } = options.allocate;
    const concerned = [...new Set([...changes.agents.keys(), ...rewindowed])];
    const formerOf = (agent: AgentId) =>
      changes.agents.has(agent) ? changes.agents.get(agent) : this.#factsOf(agent);
    for (let at = 0; at < concerned.length; at += AGENT_BATCH_SIZE) {
      const agents = concerned.slice(at, at + AGENT_BATCH_SIZE);
      const offers = agents.flatMap((agent) => [...outstanding.onAgent(agent)]);
      if (offers.length > 0)
        yield* this.#rescind(
          decideRescinds({
            snapshot: {
              ...this.#snapshotOf(agents.map((agent) => this.#factsOf(agent))),
              // Their tolerations decide whether a tainted agent is closed.
              frameworks: this.#parts.members(new Set(offers.map((offer) => offer.framework))),
            },
            before: this.#snapshotOf(agents.map(formerOf)),
            offers,
            unavailable,
            mode,
          }),
        );
      yield;
    }
    if (changes.formerSpecs !== undefined && this.#mayRescindAfter(changes.formerSpecs)) {
      const snapshot = this.#withScheduler(this.#parts.snapshot().snapshot);
      const before = { ...snapshot, roles: changes.formerSpecs };
      const offers = outstanding.all();
      yield* this.#rescind(decideRescinds({ snapshot, before, offers, unavailable, mode }));
    }
    const over = updater.allocator.overLimits();
    if (over.length === 0) return;
    const usable = lazy(() => options.holds().filter((hold) => hold.framework && isUsable(hold)));
    const offers = offersToMeetLimits(over, newestFirst(outstanding.all()), {
      poolOfOffer: (offer) => this.#poolOf(offer).name,
      isHeld: (offer) => !isEmpty(offer.fromHold) && isStillHeld(offer, usable()),
    });
    yield* this.#rescind(offers.map((offer) => ({ offer, reason: 'LimitExceeded' })));
  }

  /**
   * Rescinds offers and returns their resources to the ledger immediately. Other changes found on
   * those agents are handled by the next cycle.
   */
  *#rescind(rescinds: readonly Rescind[]): Generator<void, void> {
    if (rescinds.length === 0) return;
    const { outstanding, agentCache, updater, options } = this.#parts;
    for (const { reason } of rescinds) options.metrics.rescind(reason);
    const ids = rescinds.map((rescind) => rescind.offer.id);
    outstanding.rescind({ kind: 'rescind', ids });
    const agents = new Set(rescinds.map((rescind) => rescind.offer.agent));
    for (const agent of agents) agentCache.freshRecord(agent);
    yield* updater.updateAgents(agents, { agents: new Map(), formerSpecs: undefined });
  }

  /** A role that gains weight can use rescinded room if Mezzo's own scheduler waits in it, too. */
  #withScheduler(snapshot: AllocatorSnapshot): AllocatorSnapshot {
    const roles = [...(this.#parts.scheduler?.roles() ?? [])];
    const capabilities = { revocable: true, gpu: true };
    const own = { id: JOBS_FRAMEWORK, roles, suppressedRoles: [], active: true, capabilities };
    return { ...snapshot, frameworks: [...snapshot.frameworks, own] };
  }

  /** Whether a change of policies needs the rules that read every task of the cluster. */
  #mayRescindAfter(formerSpecs: AllocatorSnapshot['roles']): boolean {
    const { allocator } = this.#parts.updater;
    return allocator.overLimits().length > 0 || mayShiftShares(formerSpecs, this.#parts.roles());
  }

  #poolOf({ agent }: Pick<PlannedOffer, 'agent'>): Pool {
    return poolOf(this.#factsOf(agent)?.agent);
  }

  #factsOf(agent: AgentId): AgentFacts | undefined {
    return this.#parts.agentCache.records.get(agent)?.facts;
  }

  /**
   * Builds a snapshot of a few agents, without policies or frameworks, for rules that check each
   * agent separately.
   */
  #snapshotOf(facts: readonly (AgentFacts | undefined)[]): AllocatorSnapshot {
    return {
      agents: facts.flatMap((agentFacts) => agentFacts?.agent ?? []),
      roles: [],
      frameworks: [],
      allocations: facts.flatMap((agentFacts) => agentFacts?.allocations ?? []),
      filters: [],
    };
  }

  *#offer(): Generator<void, void> {
    const { options, updater } = this.#parts;
    const run = updater.begin({ nowMs: options.clock.nowMs(), seed: this.#parts.cycles });
    const steps = options.sliceMs === 0 ? 1 : RUN_STEPS;
    for (let isDone = false; !isDone; ) {
      isDone = run.step(steps);
      const planned = this.#inPoolOrder(run.take().toSorted(compareOffers));
      if (planned.length > 0) {
        const issued = this.#issue(planned);
        updater.confirmOffers(planned, issued);
        this.#send(issued);
      }
      if (!isDone) yield;
    }
  }

  /** Most frameworks use the offers of an event from first to last. */
  #inPoolOrder(offers: readonly PlannedOffer[]): readonly PlannedOffer[] {
    const byOrder = Map.groupBy(offers, (offer) => this.#poolOf(offer).order);
    return [...byOrder].sort(([left], [right]) => left - right).flatMap(([, equal]) => equal);
  }

  #issue(planned: readonly PlannedOffer[]): readonly OutstandingOffer[] {
    const { options, connected, outstanding, scheduler } = this.#parts;
    const mayAct = options.mayAct();
    const holds = lazy(() =>
      openHoldsNow(options.world, options.launcher.assumed(), options.holds()),
    );
    const offers = planned
      .filter((offer) => isEmpty(offer.fromHold) || isStillHeld(offer, holds()))
      .filter((offer) => mayAct && connected.wants(offer.framework, offer.role))
      .filter((offer) => !scheduler?.keepsFrom(offer))
      .map((offer) => {
        const unavailability = this.#unavailable.get(offer.agent);
        return unavailability === undefined ? offer : { ...offer, unavailability };
      });
    return outstanding.issue(offers);
  }

  #send(issued: readonly OutstandingOffer[]): void {
    const { options, connected } = this.#parts;
    this.offered += issued.length;
    for (const [framework, own] of Map.groupBy(issued, (offer) => offer.framework)) {
      options.metrics.offer('sent', framework, own.length);
      connected.callbacks(framework)?.onOffers(own);
    }
  }

  /** Frameworks with a task or an offer on one of these agents. */
  #holdersOn(agents: Iterable<string>): readonly Pick<OutstandingOffer, 'framework' | 'agent'>[] {
    const { agentCache, outstanding } = this.#parts;
    return [...(agents as Iterable<AgentId>)].flatMap((agent) => [
      ...(agentCache.freshRecord(agent)?.ledger.tasks ?? []),
      ...outstanding.onAgent(agent),
    ]);
  }
}

/** Held room is offered beyond the role's limit, so it must not outlast its hold. */
function isStillHeld(
  { agent, role, fromHold }: Pick<PlannedOffer, 'agent' | 'role' | 'fromHold'>,
  holds: readonly Hold[],
): boolean {
  const here = holds.filter((hold) => hold.agent === agent && hold.role === role);
  return fits(fromHold, sumOf(here.map(({ resources }) => resources)));
}
