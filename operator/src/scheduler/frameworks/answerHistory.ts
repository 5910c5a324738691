import { equalJson } from '../../../../common/model/hash.ts';
import type { AgentId, RolePath } from '../../../../common/model/ids.ts';
import { amountOf, fits, isEmpty, type Resources } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { AcceptedLaunch } from '../../offers/types.ts';
import {
  afterSignOfWork,
  afterUnusedGuess,
  backOffEndMs,
  decideBackOff,
  hasSearched,
  hasStopped,
  justifies,
  type RoomBackOff,
  type SearchSubject,
  type UnusedGuess,
} from './decideBackOff.ts';
import type { Need } from './needs.ts';

/** Unused room is remembered for as long as the framework's filter lasts, within these bounds. */
const REMEMBER = { minMs: 300_000, maxMs: 3_600_000 };
/** Maximum number of unused rooms per pool. Those with the most CPU are kept. */
const MAX_UNUSED = 16;

export interface UnusedRoom {
  readonly agent: AgentId;
  readonly resources: Resources;
  readonly untilMs: number;
}

/** Remembers how a framework has answered its offers in one role. */
export class AnswerHistory {
  /** Its last task that is not revocable. */
  lastTask: Resources | undefined;
  /** The last task that the status of the Framework has for a new leader. */
  storedTask: Resources | undefined;
  hasBorrowed = false;
  backOff: RoomBackOff | undefined;
  readonly #role: RolePath;
  readonly #clock: Clock;
  /** By pool, because a framework may decline one kind of node and need another. */
  readonly #unused = new Map<string, readonly UnusedRoom[]>();
  /** For each requested need, until when it counts as passed over. */
  #passedOver = new WeakMap<Need, number>();
  #revivedAtMs = 0;
  /** True once it has suppressed the role. While it does not, it then probably has work. */
  #suppressesWhenIdle = false;
  /** The room that it asked for and left unused, if that is the cause of the back-off. */
  #wasted: Resources | undefined;

  constructor(role: RolePath, clock: Clock) {
    this.#role = role;
    this.#clock = clock;
  }

  /** The end of the back-off, while it lasts. */
  get pausedUntilMs(): number | undefined {
    const wasTooSmall = this.#suppressesWhenIdle && this.backOff?.search !== undefined;
    const endMs = backOffEndMs(this.backOff, wasTooSmall ? Infinity : this.#revivedAtMs);
    return this.#clock.nowMs() < endMs ? endMs : undefined;
  }

  /** True if no more tasks are assumed until the framework launches one or calls REVIVE. */
  get hasStopped(): boolean {
    return hasStopped(this.backOff, this.#clock.nowMs());
  }

  /** If room is held, the answer to its offer will show the new work, so a search goes on. */
  noteRevive(hasHeldRoom: boolean): void {
    this.#revivedAtMs = this.#clock.nowMs();
    this.forgetUnused();
    if (hasSearched(this.backOff) && !hasHeldRoom)
      this.backOff = afterSignOfWork(this.backOff, this.#clock.nowMs());
  }

  /** The framework has left the room unused for lack of work, and not for its size. */
  noteSuppressed(): void {
    this.#suppressesWhenIdle = true;
    if (this.backOff?.search === undefined) return;
    const { search: _, ...backOff } = this.backOff;
    this.backOff = backOff;
  }

  forgetSearchUnlessOf(subject: SearchSubject): void {
    if (this.backOff?.search === undefined) return;
    const { unused: _, ...searched } = this.backOff.search;
    if (!equalJson(searched, subject)) this.backOff = undefined;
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
    this.#unused.set(
      pool,
      this.unusedIn(pool).filter((room) => !fits(resources, room.resources)),
    );
  }

  noteUnused(pool: string, left: Omit<UnusedRoom, 'untilMs'>, refuseMs: number): void {
    const untilMs =
      this.#clock.nowMs() + Math.min(Math.max(refuseMs, REMEMBER.minMs), REMEMBER.maxMs);
    const known = this.unusedIn(pool);
    if (known.some((room) => room.untilMs >= untilMs && fits(left.resources, room.resources)))
      return;
    const unused = known
      .filter((room) => room.untilMs > untilMs || !fits(room.resources, left.resources))
      .concat({ ...left, untilMs })
      .sort(
        (first, other) => amountOf(other.resources, 'cpus') - amountOf(first.resources, 'cpus'),
      );
    this.#unused.set(pool, unused.slice(0, MAX_UNUSED));
  }

  unusedIn(pool: string): readonly UnusedRoom[] {
    return this.#unused.get(pool)?.filter(({ untilMs }) => untilMs > this.#clock.nowMs()) ?? [];
  }

  /** Notes that the framework did not use an offer in which a requested task fitted. */
  notePassedOver(need: Need): void {
    this.#passedOver.set(need, this.#clock.nowMs() + REMEMBER.minMs);
  }

  isPassedOver(need: Need): boolean {
    return this.#clock.nowMs() < (this.#passedOver.get(need) ?? 0);
  }

  /**
   * A new Pod ends the back-off. But a small one does not excuse a large room that the framework has
   * requested and left unused: otherwise each small launch would cost the victims of a large task.
   */
  noteNewPod(size: Resources, isInHeldRoom: boolean): void {
    if (this.backOff === undefined || (this.#wasted && !justifies(size, this.#wasted))) return;
    // A larger room or a retry has paid off, so the earlier attempts count no more.
    const isVindicated = isInHeldRoom && (hasSearched(this.backOff) || this.#wasted !== undefined);
    this.backOff = isVindicated ? undefined : afterSignOfWork(this.backOff, this.#clock.nowMs());
  }

  /**
   * Notes how much of the room that it asked for the framework has used. Here and in
   * `noteUnusedGuess`, room that stays unused during a back-off belongs to the attempt that caused
   * the back-off, and changes nothing.
   */
  noteEndOfHold(held: Resources, used: Resources): void {
    if (this.pausedUntilMs !== undefined && !justifies(used, held)) return;
    const attempt = { role: this.#role, held, used, nowMs: this.#clock.nowMs() };
    this.backOff = decideBackOff(this.backOff, attempt);
    this.#wasted = this.backOff && held;
  }

  noteUnusedGuess(room: Pick<UnusedGuess, 'subject' | 'pool' | 'offered'>): void {
    if (this.pausedUntilMs !== undefined) return;
    const guess = { ...room, role: this.#role, nowMs: this.#clock.nowMs() };
    this.backOff = afterUnusedGuess(this.backOff, guess);
    this.#wasted = undefined;
  }
}
