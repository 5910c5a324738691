import type { OfferId, RolePath } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Answer } from '../../placement/decideAnswer.ts';
import { decideDeviceWaits } from '../../placement/decideDeviceWaits.ts';
import { decideMatch } from '../../placement/decideMatch.ts';
import type { SpreadInput } from '../../placement/decideSpreadWaits.ts';
import { SpreadWaits } from './spreadWaits.ts';

/**
 * How long a task that needs no scarce device, such as a GPU, may skip the agents that have one.
 * The time grows with the number of such agents. The reason is that a role close to its limit is
 * offered only one agent per allocation cycle, so skipping them all takes many cycles.
 */
const WAIT = { shortestMs: 2_000, perAgentMs: 30, longestMs: 15_000 } as const;
/**
 * How long a task refuses an agent with scarce devices while the agent that it prefers is on offer
 * to someone else. The time is short, because the preferred agent may be taken at any moment.
 */
const UNCERTAIN_MS = 100;

export interface TimedAnswer extends Answer {
  /** Maps each offer that a task has skipped to the time for which the scheduler refuses it. */
  readonly passedOver?: ReadonlyMap<OfferId, number>;
  /**
   * The roles for which the scheduler must request offers again after it has sent this answer. The
   * request clears their filters, so the agents that they declined are offered again.
   */
  readonly revived?: readonly RolePath[];
}

/**
 * Keeps tasks that need no scarce device, such as a GPU, off the agents that have one. A task waits
 * for a limited time, and only while an agent without the device has room.
 */
export class DeviceWaits {
  readonly #waits: SpreadWaits;
  /** The roles that have declined an agent because of its devices. */
  readonly #refusing = new Set<RolePath>();

  constructor(clock: Pick<Clock, 'monotonicMs'>, keyOf: (task: PendingTask) => string) {
    this.#waits = new SpreadWaits(clock, keyOf);
  }

  tasks(): Iterable<string> {
    return this.#waits.tasks();
  }

  /** Removes the placements whose tasks should wait for an agent without scarce devices. */
  revise(input: SpreadInput, answer: TimedAnswer): TimedAnswer {
    if (answer.placements.length === 0) return answer;
    const revised = this.#withoutWaiting(input, answer);
    if (this.#refusing.size === 0 || !leavesBacklog(input, revised)) return revised;
    // Some pending tasks were not placed, so the agents without devices may be full. Clear the
    // filters of the roles that have declined agents with devices. The allocator then offers those
    // agents to all roles again, in the order of their shares.
    const revived = [...this.#refusing];
    this.#refusing.clear();
    return { ...revised, revived };
  }

  #withoutWaiting(input: SpreadInput, answer: TimedAnswer): TimedAnswer {
    const waits = decideDeviceWaits({ ...input, mayWait: this.#waits.mayWait }, answer.placements);
    const agents = input.cluster?.scarceDevices?.().size ?? 0;
    const waitMs = Math.min(WAIT.shortestMs + agents * WAIT.perAgentMs, WAIT.longestMs);
    const refuseMs = this.#waits.record(waits, input.pending, waitMs);
    if (waits.length === 0) return answer;
    const passedOver = new Map([...(answer.passedOver ?? []), ...refuseMs]);
    const starting = new Set(answer.placements.map(({ task }) => task));
    const shared = new Set(answer.shared);
    for (const { task, offer, isUncertain } of waits) {
      this.#refusing.add(task.group.role);
      starting.delete(task);
      shared.delete(offer);
      if (isUncertain) passedOver.set(offer, UNCERTAIN_MS);
    }
    // Place the remaining tasks again. One of them may have been placed only because of its
    // affinity to a task that was just removed from the placements.
    const placements = decideMatch({ ...input, pending: [...starting] });
    return { ...answer, placements, passedOver, shared };
  }
}

/** True if some role starts a part of its pending tasks, but not all of them. */
function leavesBacklog({ pending }: SpreadInput, { placements }: Answer): boolean {
  const served = new Set(placements.map(({ task }) => task.group.role));
  return pending.filter(({ group }) => served.has(group.role)).length > placements.length;
}
