import type { OfferId, RolePath } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Answer } from '../../placement/decideAnswer.ts';
import { decideDeviceWaits } from '../../placement/decideDeviceWaits.ts';
import { decideMatch } from '../../placement/decideMatch.ts';
import type { SpreadInput } from '../../placement/decideSpreadWaits.ts';
import { SpreadWaits } from './spreadWaits.ts';

/**
 * How long a task passes over agents with scarce devices. The time grows with their number, because
 * a role at its limit is offered one agent per cycle.
 */
const WAIT = { shortestMs: 2_000, perAgentMs: 30, longestMs: 15_000 } as const;
/** Duration of the filter while the better agent is on offer. */
const UNCERTAIN_MS = 100;

export interface TimedAnswer extends Answer {
  /** For how long to refuse the offers that tasks have passed over. */
  readonly passedOver?: ReadonlyMap<OfferId, number>;
  /** Roles whose filters must be removed once the offers are answered. */
  readonly revived?: readonly RolePath[];
}

/** Keeps tasks off agents with scarce devices, for a limited time, while other agents have room. */
export class DeviceWaits {
  readonly #waits: SpreadWaits;
  /** Roles that have refused an agent because of its devices. */
  readonly #refusing = new Set<RolePath>();

  constructor(clock: Pick<Clock, 'monotonicMs'>, keyOf: (task: PendingTask) => string) {
    this.#waits = new SpreadWaits(clock, keyOf);
  }

  tasks(): Iterable<string> {
    return this.#waits.tasks();
  }

  /** Returns the answer without the placements that wait. */
  revise(input: SpreadInput, answer: TimedAnswer): TimedAnswer {
    if (answer.placements.length === 0) return answer;
    const revised = this.#withoutWaiting(input, answer);
    if (this.#refusing.size === 0 || !leavesBacklog(input, revised)) return revised;
    // The awaited room may be used up. The refused agents are then divided by share again.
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
    // Match again, because a task may have been placed by its affinity to a task that waits.
    const placements = decideMatch({ ...input, pending: [...starting] });
    return { ...answer, placements, passedOver, shared };
  }
}

/** True if a role starts some of its pending tasks, but not all. */
function leavesBacklog({ pending }: SpreadInput, { placements }: Answer): boolean {
  const served = new Set(placements.map(({ task }) => task.group.role));
  return pending.filter(({ group }) => served.has(group.role)).length > placements.length;
}
