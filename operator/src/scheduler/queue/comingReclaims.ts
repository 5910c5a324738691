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
  /** What an evicted task's role will be owed. Shares count the task only once it is pending. */
  readonly levels?: readonly Level[];
}

interface Period {
  /** Until this time, free room on the agent may stay idle. */
  readonly untilMs: number;
  /** No new period begins on the agent before this time. */
  readonly cooldownUntilMs: number;
  reclaims: readonly ComingReclaim[];
}

/**
 * Knows on which agents a waiting task will reclaim once reclaim's delay has passed. `Precedence`
 * keeps the free room of these agents from tasks that would be reclaimed. Such a task would be safe
 * for `minRunSeconds` (300 s) once it ran, so it would turn a wait of 30 s into one of 330 s.
 *
 * The first reclaim on an agent sets the end of the *period* in which room there may stay idle. A
 * cool-down as long as the delay follows, or a stream of new waiting tasks could keep the agent idle
 * for ever.
 */
export class ComingReclaims {
  readonly #periods = new Map<AgentId, Period>();
  readonly #onRelease: () => void;

  /** `onRelease` is called when a reclaim is forgotten, so that others may use its room. */
  constructor(onRelease: () => void) {
    this.#onRelease = onRelease;
  }

  on(agent: AgentId): readonly ComingReclaim[] {
    return this.#periods.get(agent)?.reclaims ?? [];
  }

  has(queue: string): boolean {
    return this.#periods
      .values()
      .some(({ reclaims }) => reclaims.some((each) => each.queue === queue));
  }

  add(agent: AgentId, reclaim: ComingReclaim, nowMs: number): void {
    const untilMs = reclaim.sinceMs + reclaim.afterMs;
    const begin = () => ({ untilMs, cooldownUntilMs: untilMs + reclaim.afterMs, reclaims: [] });
    const period = entryOf(this.#periods, agent, begin);
    if (nowMs < period.untilMs) period.reclaims = [...period.reclaims, reclaim];
  }

  /**
   * Forgets the reclaims that were due when a pass began at `nowMs`, and those whose group no longer
   * waits. Call it after the pass has searched, so that holds protect the room from then on.
   */
  prune(nowMs: number, isWaiting: (queue: string) => boolean): void {
    for (const [agent, period] of this.#periods) {
      const { reclaims, untilMs, cooldownUntilMs } = period;
      if (reclaims.length === 0 && nowMs >= cooldownUntilMs) this.#periods.delete(agent);
      period.reclaims = reclaims.filter(
        ({ queue, sinceMs, afterMs }) =>
          nowMs < Math.min(untilMs, sinceMs + afterMs) && (queue === undefined || isWaiting(queue)),
      );
      if (period.reclaims.length < reclaims.length) this.#onRelease();
    }
  }
}
