import type { FormerTerm } from '../../../../common/model/formerTerm.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import type { JournalEntry } from '../../../../common/ports/journal.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import { taskSums } from '../../capacity/sums.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';
import type { Checkpoint } from '../checkpoint.ts';
import { SAMPLE_MS } from '../roleUseMeter.ts';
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

/** A leader saves after each sample. One that misses that loses its lease ten seconds later. */
const MAX_UNSAVED_MS = SAMPLE_MS + 10_000;

export interface Unmetered {
  /** The periods in which no operator led, by the new leader's clock, oldest first. */
  readonly leaderless: readonly Period[];
  /** The time since the checkpoint in which an operator may have metered usage that is lost. */
  readonly unsaved: Period | undefined;
}

/**
 * Returns what the new leader must fill in, and what it must list as a gap. Only a leader that stopped
 * says exactly how far it has metered. Any other may have gone on until its lease ran out, and may
 * still write those entries.
 *
 * The lease is no proof that its holder has metered. If A crashes at 0 s, and B takes the lease at
 * 180 s and crashes before it has saved anything, C finds the checkpoint of A. The time between A and
 * B is then still to be filled in.
 */
export function decideUnmetered(takeover: Takeover, checkpoint: Checkpoint | undefined): Unmetered {
  const { epoch, former, startMs } = takeover;
  const byOwnClock = (ms = startMs): number => Math.min(startMs, ms + (former?.clockBehindMs ?? 0));
  const after = (ms?: number): Period => ({ sinceMs: byOwnClock(ms), untilMs: startMs });
  const afterFormer = after(former?.latestEndMs);
  if (checkpoint === undefined) return { leaderless: [afterFormer], unsaved: undefined };
  const { meteredUntilMs, meter, entries } = checkpoint;
  const isOfFormer = former !== undefined && checkpoint.epoch === epoch - 1;
  if (isOfFormer && meter === 'stopped')
    return { leaderless: [after(meteredUntilMs)], unsaved: undefined };
  const endMs = meteredUntilMs + (meter === 'running' ? MAX_UNSAVED_MS : 0);
  const unsaved = { sinceMs: meteredUntilMs, untilMs: former?.latestEndMs ?? byOwnClock(endMs) };
  const earlier = { sinceMs: byOwnClock(endMs), untilMs: byOwnClock(former?.startMs) };
  // The leaders of an idle cluster save nothing, so an old checkpoint alone shows no loss.
  const isMissed = !isOfFormer && heldIn(takeover, earlier).length > 0;
  const isLost = isMissed || entries.some(({ kind }) => kind === 'use');
  return {
    leaderless: isMissed ? [earlier, afterFormer] : [afterFormer],
    unsaved: isLost && unsaved.sinceMs < unsaved.untilMs ? unsaved : undefined,
  };
}

/** Returns the tasks that held resources in a period, and when each ended. */
const heldIn = ({ pods, startMs }: Takeover, { sinceMs, untilMs }: Period) =>
  pods.flatMap((pod) => {
    const task = chargedTaskOf(pod);
    const endMs = liveTaskOf(pod) === undefined ? task?.terminalAtMs : startMs;
    if (task === undefined || task.agent === '' || endMs === undefined) return [];
    return Math.max(task.createdAtMs, sinceMs) < Math.min(endMs, untilMs) ? [{ task, endMs }] : [];
  });

/**
 * Returns the usage between two leaders, from the times on the Pods, in entries that end on the hour.
 * Nobody sampled it, so all of it is unmeasured.
 */
export function decideLeaderlessUse(takeover: Takeover, leaderless: Period): JournalEntry[] {
  const { poolOf, jobOf, scheduler } = takeover;
  const held = heldIn(takeover, leaderless);
  return hoursOf(leaderless).flatMap((period) => {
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
