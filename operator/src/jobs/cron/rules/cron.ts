/** The collision policy: what to do when a run is due while an earlier one is active. */
export type CollisionPolicy = 'CANCEL_NEW' | 'KILL_EXISTING' | 'ALLOW';

/** What to do with scheduled times that passed while the operator was down. */
export type CatchUp =
  | { readonly kind: 'skip' }
  | { readonly kind: 'latest' }
  | { readonly kind: 'all'; readonly most: number };

/**
 * The state of a run.
 * `active`: the run is running, or may still start.
 * `stuck`: the run has not started and never will, because its image cannot be pulled or the
 * CronJob's template has since been corrected.
 * `ending`: the run is being stopped, but some tasks may still be running.
 */
export type CronRunState = 'active' | 'stuck' | 'ending' | 'ended';

export interface CronRun {
  readonly id: string;
  readonly scheduledMs: number;
  readonly state: CronRunState;
}

export interface CronInput {
  /**
   * Returns the first target (scheduled start time) strictly after `afterMs`, according to the
   * schedule and its time zone. Returns undefined if there is none.
   */
  readonly nextAfter: (afterMs: number) => number | undefined;
  /**
   * All scheduled times up to and including this time have been handled. The initial value is the
   * CronJob's creation time.
   */
  readonly lastScheduleMs: number;
  /**
   * Scheduled times that wait for an earlier run to end, oldest first. Taken from the previous
   * decision.
   */
  readonly waiting: readonly number[];
  /**
   * Scheduled times up to this time were missed and are being caught up (`catchUp` all). Taken from
   * the previous decision.
   */
  readonly madeUpUntilMs?: number;
  readonly nowMs: number;
  /** How late a run may start. If absent, there is no deadline. */
  readonly startingDeadlineMs?: number;
  readonly collision: CollisionPolicy;
  readonly catchUp: CatchUp;
  /** All known runs, including ended runs, so that no scheduled time gets a second run. */
  readonly runs: readonly CronRun[];
  readonly suspended: boolean;
  /** True if the template is invalid. Scheduled runs wait until it is corrected. */
  readonly blocked: boolean;
}

export interface CronDecision {
  /** Scheduled times for which to start a run, oldest first. */
  readonly start: readonly number[];
  /** Ids of runs to stop. */
  readonly kill: readonly string[];
  /**
   * Number of scheduled runs that this decision skips. A run is skipped if it is too late, if a
   * newer run supersedes it, or if the CronJob is suspended.
   */
  readonly missed: number;
  /** Number of scheduled runs dropped because another run was active. */
  readonly cancelled: number;
  /**
   * The latest scheduled time that has been handled. The caller must record it before creating any
   * run.
   */
  readonly lastScheduleMs: number;
  readonly waiting: readonly number[];
  readonly madeUpUntilMs?: number;
  readonly nextMs?: number;
}

/**
 * A run may be this late and still count as on time. This prevents missed runs after an operator
 * restart or a leader change.
 */
export const ON_TIME_MS = 60_000;

/**
 * Maximum number of scheduled times in one decision. Older times are skipped, and `missed` is then
 * a lower bound.
 */
export const MAX_TARGETS = 1000;

/** Maximum number of runs that one decision starts, regardless of `catchUp`. */
export const MAX_STARTS = 100;

/**
 * Decides which targets (scheduled start times) of a schedule get a run.
 *
 * Guarantees: each target is handled once, provided that the decision's `lastScheduleMs` and
 * `waiting` are recorded. Even if recording fails, an existing run is not started again, because
 * its name is derived from the target. Nothing starts twice when the clock jumps back. The work is
 * bounded for any outage and schedule. A run that cannot start does not delay other runs: it is
 * stopped when the next run is due.
 * Source: Aurora `docs/features/cron-jobs.md` for the collision policies; Kubernetes CronJob for
 * the starting deadline.
 */
export function decideCronRuns(input: CronInput): CronDecision {
  const due = dueTargets(input);
  const next = input.nextAfter(Math.max(input.nowMs, input.lastScheduleMs));
  const lastScheduleMs = Math.max(input.lastScheduleMs, due.targets.at(-1) ?? 0);
  const nextPart = next === undefined ? {} : { nextMs: next };
  const known = new Set(input.runs.map((run) => run.scheduledMs));
  const waiting = input.waiting.filter((target) => !known.has(target));
  const fresh = due.targets.filter((target) => !known.has(target));
  const considered = due.skipped + waiting.length + fresh.length;
  if (input.suspended) {
    const missed = considered;
    return { start: [], kill: [], waiting: [], missed, cancelled: 0, lastScheduleMs, ...nextPart };
  }
  const madeUpUntilMs = newestMissed(input, fresh);
  const untilPart = madeUpUntilMs === undefined ? {} : { madeUpUntilMs };
  const outcome = resolveCollision(
    { ...input, ...untilPart },
    {
      waiting: waiting.filter((target) => isBeforeDeadline(input, target)),
      fresh: chosenTargets(input, fresh).filter((target) => isBeforeDeadline(input, target)),
    },
  );
  const kept = outcome.start.length + outcome.cancelled + outcome.waiting.length;
  return { ...outcome, ...untilPart, missed: considered - kept, lastScheduleMs, ...nextPart };
}

function newestMissed(input: CronInput, fresh: readonly number[]): number | undefined {
  if (input.catchUp.kind !== 'all') return undefined;
  return fresh.findLast((target) => input.nowMs - target > ON_TIME_MS) ?? input.madeUpUntilMs;
}

/**
 * Returns the scheduled times since the last decision, oldest first, limited to the newest
 * `MAX_TARGETS`.
 */
function dueTargets(input: CronInput): {
  readonly targets: readonly number[];
  readonly skipped: number;
} {
  const first = walk(input, input.lastScheduleMs);
  if (first.length < MAX_TARGETS) return { targets: first, skipped: 0 };
  // There are too many scheduled times to list. Search backwards from now, and double the window
  // until it contains a scheduled time.
  let windowMs = ON_TIME_MS;
  const pauseMs = input.nowMs - input.lastScheduleMs;
  while (windowMs < pauseMs && walk(input, input.nowMs - windowMs, 1).length === 0) windowMs *= 2;
  const targets = walk(input, Math.max(input.lastScheduleMs, input.nowMs - windowMs));
  return { targets, skipped: first.filter((target) => target < (targets[0] ?? 0)).length };
}

function walk(input: CronInput, fromMs: number, limit = MAX_TARGETS): readonly number[] {
  const targets: number[] = [];
  let atMs = fromMs;
  while (targets.length < limit) {
    const next = input.nextAfter(atMs);
    // Guards against an endless loop.
    if (next === undefined || next <= atMs || next > input.nowMs) break;
    targets.push(next);
    atMs = next;
  }
  return targets;
}

function chosenTargets(input: CronInput, targets: readonly number[]): readonly number[] {
  const latest = targets.slice(-1);
  switch (input.catchUp.kind) {
    case 'skip':
      return latest.filter((target) => input.nowMs - target <= ON_TIME_MS);
    case 'latest':
      return latest;
    case 'all':
      return targets.slice(-Math.min(MAX_STARTS, Math.max(1, input.catchUp.most)));
  }
}

function isBeforeDeadline(input: CronInput, target: number): boolean {
  return input.startingDeadlineMs === undefined || input.nowMs - target <= input.startingDeadlineMs;
}

interface Candidates {
  /** Scheduled times still waiting from the previous decision, oldest first. */
  readonly waiting: readonly number[];
  /** Scheduled times that have just become due, oldest first. */
  readonly fresh: readonly number[];
}

type Outcome = Pick<CronDecision, 'start' | 'kill' | 'cancelled' | 'waiting'>;

function resolveCollision(input: CronInput, candidates: Candidates): Outcome {
  const idsOf = (...states: readonly CronRunState[]): readonly string[] =>
    input.runs.filter((run) => states.includes(run.state)).map((run) => run.id);
  const all = [...candidates.waiting, ...candidates.fresh];
  const kept = input.catchUp.kind === 'all' ? all.slice(-input.catchUp.most) : all.slice(-1);
  if (all.length === 0 || input.blocked)
    return { start: [], kill: [], cancelled: 0, waiting: kept };
  const isBusy = idsOf('active', 'stuck', 'ending').length > 0;
  switch (input.collision) {
    case 'ALLOW':
      return { start: all, kill: idsOf('stuck'), cancelled: 0, waiting: [] };
    case 'CANCEL_NEW': {
      if (idsOf('active').length > 0) return waitOrCancel(input, candidates);
      return isBusy
        ? { start: [], kill: idsOf('stuck'), cancelled: 0, waiting: kept }
        : { start: kept.slice(0, 1), kill: [], cancelled: 0, waiting: kept.slice(1) };
    }
    case 'KILL_EXISTING':
      return isBusy
        ? { start: [], kill: idsOf('active', 'stuck'), cancelled: 0, waiting: all.slice(-1) }
        : { start: all.slice(-1), kill: [], cancelled: 0, waiting: [] };
  }
}

/**
 * Drops a new run while another run is active, except during a catch-up.
 *
 * In a catch-up, missed runs execute one after another. Runs that become due in the meantime are
 * queued, so that the outage does not cause more lost runs. After the last missed run, colliding
 * runs are dropped again. Otherwise a job that takes longer than its period would stay behind
 * forever.
 */
function waitOrCancel(input: CronInput, { waiting, fresh }: Candidates): Outcome {
  if (input.catchUp.kind !== 'all')
    return { start: [], kill: [], cancelled: fresh.length, waiting: waiting.slice(-1) };
  const untilMs = input.madeUpUntilMs ?? 0;
  const active = input.runs.filter((run) => run.state === 'active').map((run) => run.scheduledMs);
  const isMakingUp = [...active, ...waiting, ...fresh].some((target) => target <= untilMs);
  return {
    start: [],
    kill: [],
    cancelled: isMakingUp ? 0 : fresh.length,
    waiting: [...waiting, ...(isMakingUp ? fresh : [])].slice(-input.catchUp.most),
  };
}
