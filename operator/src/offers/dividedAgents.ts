import type { AgentId } from '../../../common/model/ids.ts';
import {
  add,
  fits,
  isEmpty,
  min,
  NO_RESOURCES,
  type Resources,
  times,
} from '../../../common/model/resources.ts';
import type { Division } from '../allocator/division.ts';
import type { Allocation, PlannedOffer } from '../allocator/types.ts';
import { copiesIn } from '../placement/roomWhenEmpty.ts';
import type { LedgerUpdater } from './ledgerUpdater.ts';
import type { DemandListener, Offer, OfferCuts } from './types.ts';

/** A turn takes at least this part of the free room, so that tiny tasks need few turns. */
const SMALLEST_PART = 1 / 64;

/** The room that the turns of one round have set aside for one framework in one role. */
interface Part {
  /** What the first of those turns would have offered. */
  readonly whole: PlannedOffer;
  readonly allocation: Allocation;
  /** True if the agent has no room for a further task of the framework. */
  readonly isFinal: boolean;
}

const keyOf = ({ framework, role }: PlannedOffer): string => `${framework} ${role}`;

/**
 * Divides an agent task by task between frameworks and Mezzo's own scheduler. In its turn a framework
 * then gets no offer, but the room of one task is set aside, and first the room that is held for it.
 * After the turns it is offered that room, and all that nobody else has taken.
 *
 * Example: a framework and a job of an equal role both wait for tasks of 1 CPU, and an agent with 8
 * joins. Each has four turns, and the framework is offered 4 CPUs. Nothing is predicted here: if a
 * selector, a limit or anything else keeps the job's tasks off the agent, the offer has all 8.
 *
 * An agent is divided in two cases:
 *
 * 1. The whole offer would put the framework's role behind a role whose tasks wait for a turn.
 * 2. Its offer was rescinded for waiting work. If the framework got the whole agent again, each further
 *    task would have to rescind another offer, and a slow framework would never get to answer one.
 */
export class DividedAgents {
  readonly #updater: LedgerUpdater;
  readonly #demand: DemandListener | undefined;
  readonly #rescinded = new Map<AgentId, Offer>();
  readonly #parts = new Map<AgentId, Map<string, Part>>();
  /** The whole offers of which a task has taken room. They outlast the parts of an incomplete round. */
  readonly #cut = new Map<string, PlannedOffer>();

  constructor(updater: LedgerUpdater, demand: DemandListener | undefined) {
    this.#updater = updater;
    this.#demand = demand;
  }

  add(rescinded: readonly Offer[]): void {
    for (const offer of rescinded) this.#rescinded.set(offer.agent, offer);
  }

  /** The room that is set aside in this round. */
  parts(): readonly Allocation[] {
    return this.#all().map(({ allocation }) => allocation);
  }

  readonly divide: Division = (whole, passesRival) => {
    const { agent, fromHold } = whole;
    const rescinded = this.#rescinded.get(agent);
    const isDivided = rescinded !== undefined || this.#partOf(whole) !== undefined;
    if (!isDivided && !passesRival) return 'offer';
    const size = rescinded
      ? this.#cutsOf(whole)?.taskSizeFor({ ...rescinded, ...whole })
      : this.#cutsOf(whole)?.oneTaskOf(whole);
    if (!isDivided && size === undefined) return 'offer';
    const tasks = size && !isEmpty(size) ? copiesIn(whole.resources, size) : 0;
    const taken = times(size ?? NO_RESOURCES, Math.ceil(tasks * SMALLEST_PART));
    const resources = isEmpty(fromHold) ? taken : fromHold;
    if (isEmpty(resources)) {
      // The turn has charged the whole offer, which will not be sent.
      this.#updater.amend(agent, (before) => before);
      return 'none';
    }
    this.#setAside(whole, resources, !fits(add(resources, size ?? NO_RESOURCES), whole.resources));
    return 'part';
  };

  /** Notes that Mezzo's own scheduler has placed a task on the agent. */
  notePlaced(agent: AgentId): void {
    for (const [key, { whole }] of this.#parts.get(agent) ?? [])
      if (!this.#cut.has(`${agent} ${key}`)) this.#cut.set(`${agent} ${key}`, whole);
  }

  /** Notes what a framework was offered on an agent, if anything. */
  noteOffered(planned: PlannedOffer, sent: Offer | undefined): void {
    const key = `${planned.agent} ${keyOf(planned)}`;
    const whole = this.#cut.get(key);
    this.#cut.delete(key);
    if (whole !== undefined) this.#cutsOf(whole)?.noteCut(whole, sent);
  }

  /**
   * Frees the room that was set aside, and passes its offer to `offer`. An incomplete round has tasks
   * left to try, so the next round divides anew each agent of which the framework could take more.
   */
  endRound(isComplete: boolean, offer: (planned: PlannedOffer) => void): void {
    for (const { whole, allocation, isFinal } of this.#all()) {
      this.#updater.amend(whole.agent, (before) => before.filter((each) => each !== allocation));
      if (!isComplete && !isFinal) continue;
      const planned = this.#updater.offerOn(whole);
      if (planned === undefined) this.noteOffered(whole, undefined);
      else offer(planned);
    }
    this.#parts.clear();
    if (!isComplete) return;
    this.#rescinded.clear();
    this.#cut.clear();
  }

  #setAside(planned: PlannedOffer, taken: Resources, isFinal: boolean): void {
    const { agent, framework, role } = planned;
    const { whole = planned, allocation: former } = this.#partOf(planned) ?? {};
    const allocation: Allocation = {
      kind: 'offer',
      agent,
      framework,
      role,
      resources: add(former?.resources ?? NO_RESOURCES, taken),
      reserved: add(former?.reserved ?? NO_RESOURCES, min(taken, planned.reserved)),
      fromHold: add(former?.fromHold ?? NO_RESOURCES, planned.fromHold),
      revocable: NO_RESOURCES,
    };
    const parts = this.#parts.get(agent) ?? new Map<string, Part>();
    this.#parts.set(agent, parts.set(keyOf(planned), { whole, allocation, isFinal }));
    this.#updater.amend(agent, (before) => [
      ...before.filter((each) => each !== former),
      allocation,
    ]);
  }

  #partOf(planned: PlannedOffer): Part | undefined {
    return this.#parts.get(planned.agent)?.get(keyOf(planned));
  }

  #all(): readonly Part[] {
    return [...this.#parts.values()].flatMap((parts) => [...parts.values()]);
  }

  #cutsOf({ framework }: PlannedOffer): OfferCuts | undefined {
    return this.#demand?.demands.get(framework)?.offers;
  }
}
