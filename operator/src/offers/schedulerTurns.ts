import { type AgentId, JOBS_FRAMEWORK } from '../../../common/model/ids.ts';
import { add, equal, subtract } from '../../../common/model/resources.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import type {
  Allocation,
  OfferedRoom,
  PlannedOffer,
  Scrap,
  TurnOptions,
} from '../allocator/types.ts';
import { afterStart } from '../capacity/quotaLedger.ts';
import { offerAllocation } from '../capacity/snapshot.ts';
import type { Placement } from '../placement/matcher.ts';
import type { CycleParts } from './cycleParts.ts';
import { Operations } from './operations.ts';

/** Connects Mezzo's own scheduler to the ledger. */
export class SchedulerTurns {
  readonly #parts: CycleParts;
  readonly #operations: Operations;
  readonly #read = new Set<AgentId>();
  #rounds = 0;

  constructor(parts: CycleParts) {
    this.#parts = parts;
    this.#operations = new Operations(parts);
    parts.agentCache.follow((agent) => this.#read.add(agent));
  }

  /**
   * Tells the scheduler of these agents, and of all that were read again since the last call. The
   * latter include rescinded offers, and changes that the ledger does not see, such as a free port.
   */
  wake(entered: Iterable<AgentId>): void {
    const changed = new Set([...this.#read, ...entered]);
    this.#read.clear();
    const { scheduler, updater, agentCache } = this.#parts;
    const { holds } = agentCache;
    scheduler?.wake({ rooms: updater.allocator.rooms(scheduler.roles()), changed, holds });
  }

  /** Runs one round. Returns the offers of the frameworks that had a turn; they are not sent yet. */
  round(
    { number, offered }: { readonly number: number } & Pick<TurnOptions, 'offered'>,
    issue: (planned: PlannedOffer) => readonly OutstandingOffer[],
  ): Readonly<{ isComplete: boolean; hasPlaced: boolean; issued: readonly OutstandingOffer[] }> {
    const { scheduler, updater, agentCache, options, limits, divided } = this.#parts;
    const issued: OutstandingOffer[] = [];
    const onOffer = (planned: PlannedOffer): undefined => {
      const offers = issue(planned);
      divided.noteOffered(planned, offers[0]);
      const added = offers.map((offer) => offerAllocation(offer, options.reservations()));
      issued.push(...offers);
      updater.amend(planned.agent, (before) => [...before, ...added]);
      agentCache.invalidateOffers(planned.agent);
    };
    const turns = { nowMs: options.clock.nowMs(), seed: ++this.#rounds, offered, onOffer };
    const scrap = this.#scrap();
    let hasPlaced = false;
    const isComplete = scheduler?.place({
      cycle: number,
      rooms: updater.allocator.rooms(scheduler.roles()),
      holds: [...agentCache.holds.values()].flat(),
      limits,
      ledger: () => updater.promised,
      takeTurns: (own) => updater.takeTurns({ ...turns, ...own, scrap }, divided.divide),
      charge: (placed) => {
        updater.amend(placed.agent, (before) => withPlacement(before, placed));
        divided.notePlaced(placed.agent);
        const ledger = afterStart(updater.promised, placed.charge, placed.task.instance);
        if (ledger !== updater.promised) updater.setPromised(ledger);
      },
      launch: (...args) => {
        hasPlaced = true;
        this.#operations.start(...args);
      },
    });
    divided.endRound(isComplete ?? true, onOffer);
    return { isComplete: isComplete ?? true, hasPlaced, issued };
  }

  /**
   * A framework can combine its offers of one agent, so they are scrap only if their sum is. Held
   * room counts in the role's share whether it is offered or not.
   */
  #scrap(): Scrap {
    const { options, outstanding } = this.#parts;
    const includes = (room: OfferedRoom): boolean => {
      const use = options.demand?.demands.get(room.framework)?.offers;
      return use?.isScrap(room, add(room.resources, outstanding.offeredBeside(room))) === true;
    };
    const unanswered = outstanding
      .all()
      .filter((offer) => includes(offer))
      .map((offer) => ({ ...offer, resources: subtract(offer.resources, offer.fromHold) }));
    return { unanswered, includes };
  }
}

/** Adds a placed task to the allocations of its agent, and removes the hold that it starts in. */
export function withPlacement(
  allocations: readonly Allocation[],
  { task: { group }, agent, reserved, hold }: Placement,
): readonly Allocation[] {
  const { role, tier, resources, revocable, protectedBy } = group;
  const isSpent = (held: Allocation): boolean =>
    hold !== undefined &&
    held.heldFor === hold.jobKey &&
    held.role === role &&
    equal(held.resources, hold.resources) &&
    equal(held.revocable, hold.revocable ?? {});
  const spent = allocations.findIndex(isSpent);
  const terms = { role, tier, resources, revocable, isProtected: protectedBy !== undefined };
  return [
    ...allocations.filter((_allocation, at) => at !== spent),
    { kind: 'task', framework: JOBS_FRAMEWORK, agent, reserved, ...terms },
  ];
}
