import type { AgentId, RolePath } from '../../../../common/model/ids.ts';
import { amountOf, fits, isEmpty, type Resources } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { AcceptedLaunch } from '../../offers/types.ts';
import { backOffEndMs, decideBackOff, type RoomBackOff } from './decideBackOff.ts';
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
  /** True once it has suppressed the role. While it does not, it then probably has work. */
  suppressesWhenIdle = false;
  backOff: RoomBackOff | undefined;
  /** The last offer of held room, if it stayed unused. */
  declined: Readonly<{ pool: string; resources: Resources; wasRequested: boolean }> | undefined;
  readonly #role: RolePath;
  readonly #clock: Clock;
  /** By pool, because a framework may decline one kind of node and need another. */
  readonly #unused = new Map<string, readonly UnusedRoom[]>();
  /** For each requested need, until when it counts as passed over. */
  #passedOver = new WeakMap<Need, number>();
  #revivedAtMs = 0;

  constructor(role: RolePath, clock: Clock) {
    this.#role = role;
    this.#clock = clock;
  }

  /** The end of the back-off, while it lasts. */
  get pausedUntilMs(): number | undefined {
    const wasTooSmall = this.suppressesWhenIdle && this.declined?.wasRequested === false;
    const endMs = backOffEndMs(this.backOff, wasTooSmall ? Infinity : this.#revivedAtMs);
    return this.#clock.nowMs() < endMs ? endMs : undefined;
  }

  noteRevive(): void {
    this.#revivedAtMs = this.#clock.nowMs();
    this.forgetUnused();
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
    this.declined = undefined;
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

  /** Holds that end during a back-off belong to the attempt that caused it, and change nothing. */
  noteEndOfHold(held: Resources, used: Resources): void {
    if (this.pausedUntilMs !== undefined) return;
    const attempt = { role: this.#role, held, used, nowMs: this.#clock.nowMs() };
    this.backOff = decideBackOff(this.backOff, attempt);
  }
}
