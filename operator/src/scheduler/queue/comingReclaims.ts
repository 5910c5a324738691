import type { AgentId } from '../../../../common/model/ids.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import type { Level } from '../../sharing/levels.ts';
import type { TaskClass } from '../../sharing/taskClasses.ts';

/** A task that will reclaim room on an agent once it has waited for `afterMs`. */
export interface ComingReclaim {
  readonly taskClass: TaskClass;
  readonly sinceMs: number;
  readonly afterMs: number;
  /** The key of the waiting group. Unset for an evicted task, whose replacement may not exist yet. */
  readonly queue?: string;
  /** What an evicted task will be owed. The books do not say that while it is nobody's demand. */
  readonly levels?: readonly Level[];
}

interface Period {
  readonly untilMs: number;
  readonly restUntilMs: number;
  reclaims: readonly ComingReclaim[];
}

/**
 * Knows where reclaim will soon make room. A borrower that started there now would be safe for
 * `minRunSeconds`, so it would turn a wait of 30 s into one of 330 s. `Precedence` keeps it out.
 *
 * The first reclaim on an agent sets the end of the *period* in which room there may stay idle. The
 * agent then rests for as long, or a stream of new waiting tasks could keep it idle for ever.
 */
export class ComingReclaims {
  readonly #periods = new Map<AgentId, Period>();
  readonly #onRelease: () => void;

  constructor(onRelease: () => void) {
    this.#onRelease = onRelease;
  }

  on(agent: AgentId): readonly ComingReclaim[] {
    return this.#periods.get(agent)?.reclaims ?? [];
  }

  has(queue: string): boolean {
    return this.#periods.values().some((of) => of.reclaims.some((each) => each.queue === queue));
  }

  add(agent: AgentId, reclaim: ComingReclaim, nowMs: number): void {
    const untilMs = reclaim.sinceMs + reclaim.afterMs;
    const begin = () => ({ untilMs, restUntilMs: untilMs + reclaim.afterMs, reclaims: [] });
    const period = entryOf(this.#periods, agent, begin);
    if (nowMs < period.untilMs) period.reclaims = [...period.reclaims, reclaim];
  }

  /**
   * Forgets the reclaims that were due when a pass began at `nowMs`, and those whose group no longer
   * waits. Call it after the searches, so that their plans hold the room.
   */
  prune(nowMs: number, isWaiting: (queue: string) => boolean): void {
    for (const [agent, period] of this.#periods) {
      const { reclaims, untilMs, restUntilMs } = period;
      if (reclaims.length === 0 && nowMs >= restUntilMs) this.#periods.delete(agent);
      period.reclaims = reclaims.filter(
        ({ queue, sinceMs, afterMs }) =>
          nowMs < Math.min(untilMs, sinceMs + afterMs) && (queue === undefined || isWaiting(queue)),
      );
      if (period.reclaims.length < reclaims.length) this.#onRelease();
    }
  }
}
