/** The collision policy: what to do when a run is due while an earlier one is active. */
export type CollisionPolicy = 'CANCEL_NEW' | 'KILL_EXISTING' | 'ALLOW';

/** What to do with scheduled times that passed while the operator was down. */
export type CatchUp =
  | { readonly kind: 'skip' }
  | { readonly kind: 'latest' }
  | { readonly kind: 'all'; readonly most: number };

/**
 * `active`: it runs, or may still start. `stuck`: it has not started and will not, since its image cannot be pulled or
 * its template has been corrected. `ending`: it is being stopped, but some tasks may still run.
 */
export type CronRunState = 'active' | 'stuck' | 'ending' | 'ended';

export interface CronRun {
  readonly id: string;
  readonly scheduledMs: number;
  readonly state: CronRunState;
}

export interface CronInput {
  /** The first target strictly after a time, by schedule and time zone; undefined when there is none. */
  readonly nextAfter: (afterMs: number) => number | undefined;
  /** Targets up to and including this time have been decided on; at first the creation time of the object. */
  readonly lastScheduleMs: number;
  /** Targets that wait for an earlier run to end, from the previous decision; the oldest first. */
  readonly waiting: readonly number[];
  /** Targets up to this time were missed and are caught up (`catchUp` all), from the previous decision. */
  readonly madeUpUntilMs?: number;
  readonly nowMs: number;
  /** How late a run may start; absent: any time. */
  readonly startingDeadlineMs?: number;
  readonly collision: CollisionPolicy;
  readonly catchUp: CatchUp;
  /** All known runs, ended ones included, so that no target gets a second run. */
  readonly runs: readonly CronRun[];
  readonly suspended: boolean;
  /** The template is invalid, so no run can start: targets wait until it is corrected. */
  readonly blocked: boolean;
}

export interface CronDecision {
  /** Targets to start a run for now, the oldest first. */
  readonly start: readonly number[];
  /** Ids of runs to stop. */
  readonly kill: readonly string[];
  /** Targets skipped in this decision: too late, superseded, or suspended. */
  readonly missed: number;
  /** Targets dropped because another run was active. */
  readonly cancelled: number;
  /** Record it before any run is created. */
  readonly lastScheduleMs: number;
  readonly waiting: readonly number[];
  readonly madeUpUntilMs?: number;
  readonly nextMs?: number;
}

/** A target this late is still on time, so that an operator restart or a leader change misses none. */
export const ON_TIME_MS = 60_000;

/** The most targets of one decision; older ones are skipped, and `missed` is then a lower bound. */
export const MAX_TARGETS = 1000;

/** The most runs that one decision starts, whatever `catchUp` says. */
export const MAX_STARTS = 100;

/**
 * Decides for which targets of a schedule to start runs.
 *
 * Guarantees: each target is decided once, provided `lastScheduleMs` and `waiting` of the decision are recorded. If that
 * fails, an existing run of the target is still not started again, since its name follows from the target. Nothing
 * starts twice when the clock jumps back. The work is bounded for any pause and schedule. A run that cannot start does
 * not delay others: it is stopped when the next one is due.
 * Source: Aurora `docs/features/cron-jobs.md` for the collision policies; Kubernetes CronJob for the starting deadline.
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

/** Targets since the last decision, the oldest first; only the newest `MAX_TARGETS`. */
function dueTargets(input: CronInput): {
  readonly targets: readonly number[];
  readonly skipped: number;
} {
  const first = walk(input, input.lastScheduleMs);
  if (first.length < MAX_TARGETS) return { targets: first, skipped: 0 };
  // Too many to list: search back from now in doubling steps for a window with targets.
  let windowMs = ON_TIME_MS;
  const pauseMs = input.nowMs - input.lastScheduleMs;
  while (windowMs < pauseMs && walk(input, input.nowMs - windowMs, 1).length === 0) windowMs *= 2;
  const targets = walk(input, Math.max(input.lastScheduleMs, input.nowMs - windowMs));
  return { targets, skipped: first.filter((target) => target < (targets[0] ?? 0)).length };
}

function walk(input: CronInput, fromMs: number, most = MAX_TARGETS): readonly number[] {
  const targets: number[] = [];
  let atMs = fromMs;
  while (targets.length < most) {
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
  /** From the previous decision, the oldest first. */
  readonly waiting: readonly number[];
  /** Newly due, the oldest first. */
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
 * Drops a new run while another is active, except while missed runs are caught up. Those run one after the other, and
 * runs that become due meanwhile wait, so that the outage costs no further run. After the last missed run new ones are
 * dropped again, so that runs longer than their period do not stay late for ever.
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
