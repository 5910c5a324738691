import { equalJson } from '../../../../common/model/hash.ts';
import type { RolePath } from '../../../../common/model/ids.ts';
import { amountOf, fits, isEmpty, type Resources } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { AcceptedLaunch } from '../../offers/types.ts';
import {
  afterSignOfWork,
  afterUnrequestedRoom,
  backOffEndMs,
  decideBackOff,
  hasGivenUpAnywhere,
  justifies,
  type RoomBackOff,
  type SearchSubject,
  type UnrequestedRoom,
} from './decideBackOff.ts';
import type { Need } from './needs.ts';

/** Unused room is remembered while the framework refuses offers of it, within these bounds. */
const REMEMBER = { minMs: 300_000, maxMs: 3_600_000 };
/** Maximum number of unused rooms per pool. Those with the most CPU are kept. */
const MAX_UNUSED = 16;

interface UnusedRoom {
  readonly resources: Resources;
  readonly untilMs: number;
}

/**
 * Remembers how a framework has answered its offers in one role, so that Mezzo can guess what it
 * wants, and evicts no tasks for room that it would decline. It keeps:
 * - the size of the framework's last task;
 * - the sizes of the rooms that it has recently left unused, by pool;
 * - the tasks that it has named in a REQUEST call, but *passed over* when an offer had room for them;
 * - the back-off (`decideBackOff.ts`).
 *
 * An *attempt* makes room for the framework. If the room stays unused, Mezzo *backs off*: it pauses
 * for 5 minutes, the next time for 25, and so on. With a REQUEST, attempts then go on for ever.
 * Without one, a *search* follows the pause: each pool gets one attempt, and Mezzo *gives up* in
 * the pools where that fails. `afterSignOfWork` ends pause and search, but remembers repeated
 * attempts, so that the next pause is longer. Setting `backOff` to undefined forgets those too.
 */
export class AnswerHistory {
  /** The size of the framework's last task that is not revocable. */
  lastTask: Resources | undefined;
  /** The `lastTask` in the Framework's status, for a new leader. Other classes maintain it. */
  storedTask: Resources | undefined;
  launchedAtMs = Number.NEGATIVE_INFINITY;
  /** True once the framework has launched a revocable task. */
  hasBorrowed = false;
  backOff: RoomBackOff | undefined;
  /**
   * Mezzo may *cut* an offer to the size of one task. If the framework cannot use the cut offer, its
   * task may need the whole room. This map then has that room, by pool, and offers there are not cut.
   * `offerUse.ts` adds the entries, and deletes one after a launch or an unused uncut offer.
   */
  readonly neededWhole = new Map<string, Resources>();
  readonly #role: RolePath;
  readonly #clock: Clock;
  /** By pool, because a framework may decline one kind of node and need another. */
  readonly #unused = new Map<string, readonly UnusedRoom[]>();
  /** For each requested need, until when it counts as passed over. */
  #passedOver = new WeakMap<Need, number>();
  #revivedAtMs = 0;
  /** The room that the framework requested and left unused, if that is the cause of the back-off. */
  #wasted: Resources | undefined;

  constructor(role: RolePath, clock: Clock) {
    this.#role = role;
    this.#clock = clock;
  }

  /** The end of the back-off, while it lasts. */
  get pausedUntilMs(): number | undefined {
    const endMs = backOffEndMs(this.backOff, this.#revivedAtMs);
    return this.#clock.nowMs() < endMs ? endMs : undefined;
  }

  /**
   * The call REVIVE says that the framework has work again, so Mezzo no longer gives up. But if room
   * is held for it, the search goes on: the answer to that offer will show whether it has work.
   */
  noteRevive(hasHeldRoom: boolean): void {
    this.#revivedAtMs = this.#clock.nowMs();
    this.forgetUnused();
    if (hasGivenUpAnywhere(this.backOff) && !hasHeldRoom)
      this.backOff = afterSignOfWork(this.backOff, this.#clock.nowMs());
  }

  /** The call SUPPRESS says "no work", which explains the unused room. Only the search ends. */
  noteSuppressed(): void {
    if (this.backOff?.search === undefined) return;
    const { search: _, ...backOff } = this.backOff;
    this.backOff = backOff;
  }

  /** Drops the back-off if its search was for another framework id or task size. */
  forgetSearchUnlessOf(subject: SearchSubject): void {
    if (this.backOff?.search === undefined) return;
    const { unused: _, ...formerSubject } = this.backOff.search;
    if (!equalJson(formerSubject, subject)) this.backOff = undefined;
  }

  forgetUnused(): void {
    this.#unused.clear();
    this.#passedOver = new WeakMap();
  }

  /** A launch shows that the framework now wants the rooms in which the task fits. */
  noteLaunch(pool: string, { resources, revocable }: AcceptedLaunch, need: Need | undefined): void {
    if (need !== undefined) this.#passedOver.delete(need);
    if (!isEmpty(revocable)) this.hasBorrowed = true;
    if (!isEmpty(revocable) || isEmpty(resources)) return;
    this.lastTask = resources;
    this.launchedAtMs = this.#clock.nowMs();
    this.#unused.set(
      pool,
      this.unusedIn(pool).filter((room) => !fits(resources, room.resources)),
    );
  }

  /** Remembers room that the framework has `left`. A larger room that lasts as long replaces a smaller. */
  noteUnused(pool: string, left: Resources, refuseMs: number): void {
    const untilMs =
      this.#clock.nowMs() + Math.min(Math.max(refuseMs, REMEMBER.minMs), REMEMBER.maxMs);
    const known = this.unusedIn(pool);
    if (known.some((room) => room.untilMs >= untilMs && fits(left, room.resources))) return;
    const unused = known
      .filter((room) => room.untilMs > untilMs || !fits(room.resources, left))
      .concat({ resources: left, untilMs })
      .sort(
        (first, other) => amountOf(other.resources, 'cpus') - amountOf(first.resources, 'cpus'),
      );
    this.#unused.set(pool, unused.slice(0, MAX_UNUSED));
  }

  unusedIn(pool: string): readonly UnusedRoom[] {
    return this.#unused.get(pool)?.filter(({ untilMs }) => untilMs > this.#clock.nowMs()) ?? [];
  }

  hasLeftUnused(pool: string, size: Resources): boolean {
    return this.unusedIn(pool).some(({ resources }) => fits(size, resources));
  }

  /** Notes that the framework did not use an offer in which a requested task fitted. */
  notePassedOver(need: Need): void {
    this.#passedOver.set(need, this.#clock.nowMs() + REMEMBER.minMs);
  }

  isPassedOver(need: Need): boolean {
    return this.#clock.nowMs() < (this.#passedOver.get(need) ?? 0);
  }

  /**
   * A new Pod ends the pause. But it must justify the wasted room, by using at least half of one
   * resource. Otherwise each small launch would cost the victims of a large task.
   */
  noteNewPod(size: Resources, isInHeldRoom: boolean): void {
    if (this.backOff === undefined) return;
    const isTooSmall = this.#wasted !== undefined && !justifies(size, this.#wasted);
    if (isTooSmall) return;
    // If the Pod uses room that was made for it after failed attempts, these are forgotten.
    const hasPaidOff =
      isInHeldRoom && (hasGivenUpAnywhere(this.backOff) || this.#wasted !== undefined);
    this.backOff = hasPaidOff ? undefined : afterSignOfWork(this.backOff, this.#clock.nowMs());
  }

  /**
   * Notes how much of the room that it asked for the framework has used. Here and in
   * `noteUnrequested`, room that stays unused during a back-off belongs to the attempt that caused
   * the back-off, and changes nothing.
   */
  noteEndOfHold(held: Resources, used: Resources): void {
    if (this.pausedUntilMs !== undefined && !justifies(used, held)) return;
    const attempt = { role: this.#role, held, used, nowMs: this.#clock.nowMs() };
    this.backOff = decideBackOff(this.backOff, attempt);
    this.#wasted = this.backOff && held; // No back-off means that the room was used well.
  }

  /** Notes that the framework has left room unused for which it had sent no REQUEST. */
  noteUnrequested(room: Pick<UnrequestedRoom, 'subject' | 'pool' | 'offered'>): void {
    if (this.pausedUntilMs !== undefined) return;
    const unused = { ...room, role: this.#role, nowMs: this.#clock.nowMs() };
    this.backOff = afterUnrequestedRoom(this.backOff, unused);
    this.#wasted = undefined;
  }
}
