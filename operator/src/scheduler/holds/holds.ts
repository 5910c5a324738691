/**
 * A hold exists for as long as its source requests it, and is in one of three states:
 *
 *              a source requests room
 *                │                  │
 *     unchecked: 'waiting'   unchecked: 'usable'
 *                ▼                  ▼
 *   ┌──────┐ 1 ┌─────────┐  3  ┌────────┐
 *   │ idle │──►│ waiting │────►│ usable │──► the instance's task starts, and replaces the hold
 *   │      │◄──│         │◄────│        │
 *   └──────┘ 2 └─────────┘  4  └────────┘
 *
 *   1. The instance could start if it had the room, and some of that room is free.
 *   2. A partial hold has no room, or its instance could not start even with enough room.
 *   3. All victims have ended, and the last pass found that the quota admits the instance.
 *   4. A pass found that the instance must wait for quota, or that its room will not come.
 *
 * The findings of a pass are its *verdicts*. They exist only in this leader's memory, so each hold
 * that a new leader inherits starts again in the `unchecked` state of its purpose.
 */
import type { RolePath } from '../../../../common/model/ids.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { type Hold, type HoldState, type HoldTarget, holdKey } from '../../capacity/hold.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { World } from '../../runtime/world.ts';
import type { Workloads } from '../workload.ts';
import { ComingRoomHolds } from './comingRoomHolds.ts';
import { GatheredHolds } from './gatheredHolds.ts';
import { HoldBook, type HoldRequest, type HoldSource } from './holdBook.ts';
import { preemptionHolds } from './preemptionHolds.ts';
import { SuccessorHolds } from './successorHolds.ts';

export interface HoldsOptions {
  readonly world: World;
  readonly clock: Clock;
  readonly workloads: Workloads;
  readonly allocation: () => Pick<AllocationState, 'agent' | 'lastFigures' | 'unspent'>;
}

/** The state that a pass allows a hold to have. Live victims still keep the hold waiting. */
export interface Verdict {
  readonly target: HoldTarget;
  readonly state: HoldState;
}

/** Lists the held room of all sources, and owns the state of each hold. */
export class Holds {
  readonly comingRoom: ComingRoomHolds;
  readonly successors: SuccessorHolds;
  readonly gathered: GatheredHolds;
  /** Each source gets the room and the instances that the earlier sources leave. */
  readonly #sources: readonly HoldSource[];
  #verdicts = new Map<string, HoldState>();

  /** `laterSources` know kinds of jobs that the scheduler does not. Gathered room comes last. */
  constructor(options: HoldsOptions, laterSources: readonly HoldSource[] = []) {
    this.comingRoom = new ComingRoomHolds(options.clock);
    this.successors = new SuccessorHolds(options);
    this.gathered = new GatheredHolds(options);
    this.#sources = [preemptionHolds(options), this.comingRoom, this.successors, ...laterSources];
  }

  /** Returns the room that is held now. */
  list(): readonly Hold[] {
    const book = this.#read();
    this.gathered.addTo(book);
    return book.holds;
  }

  /** Returns the requests, also the idle ones. Gathered room is left out: see `gatherers`. */
  requests(): readonly HoldRequest[] {
    return this.#read().requests;
  }

  /** Replaces all verdicts by those of a pass. Returns the roles whose holds have changed state. */
  judge(verdicts: readonly Verdict[]): ReadonlySet<RolePath> {
    const changed = verdicts.filter(({ target, state }) => state !== this.#verdictOn(target));
    this.#verdicts = new Map(verdicts.map(({ target, state }) => [verdictKey(target), state]));
    return new Set(changed.map(({ target }) => target.role));
  }

  /** Adds verdicts for the holds that a pass is about to create. They last until the next `judge`. */
  expect(verdicts: readonly Verdict[]): void {
    for (const { target, state } of verdicts) this.#verdicts.set(verdictKey(target), state);
  }

  #read(): HoldBook {
    const book = new HoldBook((request) => this.#verdictOn(request));
    for (const source of this.#sources) source.addTo(book);
    return book;
  }

  #verdictOn(target: HoldTarget): HoldState {
    return this.#verdicts.get(verdictKey(target)) ?? target.purpose.unchecked;
  }
}

const verdictKey = (target: HoldTarget): string =>
  `${target.purpose.source} ${holdKey(target)}@${target.agent}`;
