import type { AgentId } from '../../../common/model/ids.ts';
import { isEmpty, min, NO_RESOURCES, times } from '../../../common/model/resources.ts';
import type { Allocation, PlannedOffer } from '../allocator/types.ts';
import { copiesIn } from '../placement/roomWhenEmpty.ts';
import type { LedgerUpdater } from './ledgerUpdater.ts';
import type { DemandListener, Offer } from './types.ts';

/** A turn takes at least this part of the free room, so that tiny tasks need few turns. */
const SMALLEST_PART = 1 / 64;

/**
 * Divides an agent task by task after its offer was rescinded for waiting work. In its turn a
 * framework gets no offer, but the room of one task is set aside, and first the room that is held
 * for it. That room is offered after the rounds. If it got the whole agent again, each further task
 * would have to rescind another offer, and a slow framework would never get to answer one.
 */
export class DividedAgents {
  readonly #updater: Pick<LedgerUpdater, 'amend'>;
  readonly #demand: DemandListener | undefined;
  readonly #rescinded = new Map<AgentId, Offer>();
  readonly #setAside = new Map<Allocation, Offer>();

  constructor(updater: Pick<LedgerUpdater, 'amend'>, demand: DemandListener | undefined) {
    this.#updater = updater;
    this.#demand = demand;
  }

  add(rescinded: readonly Offer[]): void {
    for (const offer of rescinded) this.#rescinded.set(offer.agent, offer);
  }

  includes({ agent }: PlannedOffer): boolean {
    return this.#rescinded.has(agent);
  }

  /** The room that is set aside in this round. */
  parts(): readonly Offer[] {
    return [...this.#setAside.values()];
  }

  /** Uses a turn in place of the offer. Returns false if the framework has no task for the room. */
  setAside(planned: PlannedOffer): boolean {
    const { agent, framework, role, reserved, fromHold } = planned;
    const offer = { ...(this.#rescinded.get(agent) as Offer), ...planned };
    const size = this.#demand?.taskSizeFor(offer) ?? NO_RESOURCES;
    const tasks = isEmpty(size) ? 0 : Math.ceil(copiesIn(offer.resources, size) * SMALLEST_PART);
    const resources = isEmpty(fromHold) ? times(size, tasks) : fromHold;
    if (isEmpty(resources)) {
      // The turn has charged the planned offer, which will not be sent.
      this.#updater.amend(agent, (before) => before);
      return false;
    }
    const amounts = { resources, reserved: min(resources, reserved), revocable: NO_RESOURCES };
    const part: Allocation = { kind: 'offer', agent, framework, role, fromHold, ...amounts };
    this.#setAside.set(part, { ...offer, ...amounts });
    this.#updater.amend(agent, (before) => [...before, part]);
    return true;
  }

  /** Frees the room that was set aside. The division goes on until a round is complete. */
  endRound(isComplete: boolean): void {
    for (const agent of new Set(this.parts().map((part) => part.agent)))
      this.#updater.amend(agent, (before) => before.filter((part) => !this.#setAside.has(part)));
    this.#setAside.clear();
    if (isComplete) this.#rescinded.clear();
  }
}
