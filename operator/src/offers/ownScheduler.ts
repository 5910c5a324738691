import type { AgentId, RolePath } from '../../../common/model/ids.ts';
import type { Rooms } from '../allocator/rooms.ts';
import type { PlannedOffer, TurnOptions } from '../allocator/types.ts';
import type { Hold } from '../capacity/hold.ts';
import type { MatchInput, Placement } from '../placement/matcher.ts';
import type { ReturnInput } from '../reservations/decideReturn.ts';
import type { LaunchResult } from '../tasks/launcher.ts';
import type { LaunchRequest } from './types.ts';

/** Mezzo's own scheduler as the allocation cycle calls it. */
export interface OwnScheduler {
  /** Returns the roles that have pending tasks. */
  roles(): ReadonlySet<RolePath>;
  readonly waitingFor: ReturnInput['waitingFor'];
  /** Called after each update of the ledger, before anything is offered. */
  wake(news: LedgerNews): void;
  /** True if some task is worth trying in the cycle with this number. */
  hasWork(cycle: number): boolean;
  /** True if one framework may have to get offers before another, which takes a round too. */
  ordersOffers(): boolean;
  /** True while the room is kept from the framework for a task that will reclaim it. */
  keepsFrom(offer: PlannedOffer): boolean;
  /** Places and launches a bounded number of tasks. Returns false if it has more to try. */
  place(round: Round): boolean;
}

export interface LedgerNews {
  readonly rooms: Rooms;
  /** The agents on which anything may have changed: a Pod, the node, a hold or an offer. */
  readonly changed: ReadonlySet<AgentId>;
  /** The open holds by agent. A list is never modified. */
  readonly holds: ReadonlyMap<string, readonly Hold[]>;
}

/**
 * A *round* is a series of turns without a pause, on a ledger that has every cached change. A task
 * that is charged must be launched before the round ends. `limits` counts it only from then on.
 */
export interface Round
  extends Pick<MatchInput, 'rooms' | 'holds' | 'limits' | 'ledger' | 'charge'> {
  readonly cycle: number;
  readonly takeTurns: (
    own: Pick<TurnOptions, 'pool' | 'roles' | 'ask' | 'defers' | 'yieldsTo'>,
  ) => boolean;
  launch(request: LaunchRequest, placement: Placement, done: (result: LaunchResult) => void): void;
}
