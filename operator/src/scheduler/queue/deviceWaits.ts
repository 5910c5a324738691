import type { OfferId, RolePath } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Answer } from '../../placement/decideAnswer.ts';
import { decideDeviceWaits } from '../../placement/decideDeviceWaits.ts';
import { decideMatch } from '../../placement/decideMatch.ts';
import type { SpreadInput } from '../../placement/decideSpreadWaits.ts';
import { SpreadWaits } from './spreadWaits.ts';

/**
 * How long a task may skip agents because it does not need their scarce devices, such as GPUs. The
 * time grows with the number of such agents. A role close to its limit is offered only one agent
 * per allocation cycle, so skipping all of these agents takes many cycles.
 */
const WAIT = { shortestMs: 2_000, perAgentMs: 30, longestMs: 15_000 } as const;
/**
 * A task may skip an agent with scarce devices while a better agent is on offer elsewhere. The
 * scheduler then refuses the skipped agent for only this long, because the receiver of the other
 * offer may fill the better agent at any moment.
 */
const UNCERTAIN_MS = 100;

export interface TimedAnswer extends Answer {
  /** The offers that tasks have skipped. Each value says how long to refuse the offer, in ms. */
  readonly passedOver?: ReadonlyMap<OfferId, number>;
  /**
   * The roles for which the scheduler must request offers again after it has sent this answer. The
   * request clears a role's filters, so the allocator offers the declined agents again.
   */
  readonly revived?: readonly RolePath[];
}

/**
 * Keeps agents with a scarce device, such as a GPU, free for the tasks that need the device. Other
 * tasks skip these agents for a limited time, but only while an agent with fewer scarce devices has
 * room.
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

  /**
   * Removes a placement from the answer if its task should wait for an agent with fewer scarce
   * devices.
   */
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
    // Match the remaining tasks again. A task may have been placed only because of its affinity to
    // a task that the loop above has removed.
    const placements = decideMatch({ ...input, pending: [...starting] });
    return { ...answer, placements, passedOver, shared };
  }
}

/** True if at least one role got some, but not all, of its pending tasks placed. */
function leavesBacklog({ pending }: SpreadInput, { placements }: Answer): boolean {
  const served = new Set(placements.map(({ task }) => task.group.role));
  return pending.filter(({ group }) => served.has(group.role)).length > placements.length;
}
