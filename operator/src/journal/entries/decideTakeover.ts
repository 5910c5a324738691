import type { FormerTerm } from '../../../../common/model/formerTerm.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import type { JournalEntry } from '../../../../common/ports/journal.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import { taskSums } from '../../capacity/sums.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';
import type { Checkpoint } from '../checkpoint.ts';
import { HOUR_MS, type Period, UseSums } from '../useEntries.ts';

/** What a new leader knew when it began to meter. */
export interface Takeover {
  readonly scheduler: string;
  readonly epoch: number;
  readonly startMs: number;
  readonly former: FormerTerm | undefined;
  readonly pods: readonly Pod[];
  readonly poolOf: (agent: string) => string | undefined;
  readonly jobOf: (task: TaskView) => string;
}

/**
 * Returns the time, by the new leader's clock, after which the former leader cannot have metered.
 * Only a leader that stopped says it exactly. Any other may have gone on until its lease ran out,
 * and may still write those entries.
 */
export function decideMeteredUntil(
  { epoch, former, startMs }: Takeover,
  checkpoint: Checkpoint | undefined,
): number {
  if (former === undefined) return startMs;
  const isExact = checkpoint?.meter === 'stopped' && checkpoint.epoch === epoch - 1;
  const untilMs = isExact ? checkpoint.meteredUntilMs : former.latestEndMs;
  return Math.min(startMs, untilMs + former.clockBehindMs);
}

/**
 * Returns the usage between two leaders, from the times on the Pods, in entries that end on the hour.
 * Nobody sampled it, so all of it is unmeasured.
 */
export function decideLeaderlessUse(takeover: Takeover, fromMs: number): JournalEntry[] {
  const { pods, poolOf, jobOf, scheduler, startMs } = takeover;
  const held = pods.flatMap((pod) => {
    const task = chargedTaskOf(pod);
    const endMs = liveTaskOf(pod) === undefined ? task?.terminalAtMs : startMs;
    return task && task.agent !== '' && endMs !== undefined && endMs > fromMs
      ? [{ task, endMs }]
      : [];
  });
  return hoursOf({ sinceMs: fromMs, untilMs: startMs }).flatMap((period) => {
    const sums = new UseSums();
    for (const { task, endMs } of held) {
      const forMs = Math.min(endMs, period.untilMs) - Math.max(task.createdAtMs, period.sinceMs);
      const pool = poolOf(task.agent) ?? DEFAULT_POOL.name;
      if (forMs <= 0) continue;
      sums.holdInPools(task.role, [[pool, task.resources]], forMs);
      sums.charge({ role: task.role, job: jobOf(task) }, taskSums(task, undefined), forMs);
    }
    return sums.entries(period, scheduler);
  });
}

function hoursOf({ sinceMs, untilMs }: Period): readonly Period[] {
  const first = Math.floor(sinceMs / HOUR_MS);
  return Array.from({ length: Math.ceil(untilMs / HOUR_MS) - first }, (_, index) => ({
    sinceMs: Math.max(sinceMs, (first + index) * HOUR_MS),
    untilMs: Math.min(untilMs, (first + index + 1) * HOUR_MS),
  }));
}
