import { decideGivenUp, readyFromMs } from './health.ts';
import {
  CALL_TIMEOUT_MS,
  MIN_HELPER_GRACE_MS,
  type Plan,
  type Process,
  type ShutdownCall,
} from './plan.ts';
import {
  decideResult,
  decideStarts,
  isRunning,
  nextRunOf,
  type Progress,
  type Run,
} from './progress.ts';

/**
 * The life of a task with processes, as a pure state machine.
 *
 *     active ──stop──► calling ─► cleaning ─► cleaningHelpers ─► finalizing ─► ended
 *        └──── result is known ──────┘
 *
 * Source: Aurora `thermos/core/runner.py` and `executor/http_lifecycle.py`. Unlike there, cleaning
 * and finalizing each have their own time, so that a slow process cannot prevent the final ones.
 * The ephemeral processes (*helpers*) stop after the others, which may need them until their end.
 */
type Phase =
  | { readonly kind: 'active' | 'ended' }
  | { readonly kind: 'calling'; readonly call: ShutdownCall; readonly untilMs: number }
  | { readonly kind: 'cleaning' | 'cleaningHelpers' | 'finalizing'; readonly untilMs: number };

export interface RunnerState {
  readonly plan: Plan;
  readonly phase: Phase;
  /** Set when the task leaves the active phase, and never changed. */
  readonly result?: 'Succeeded' | 'Failed' | 'Killed';
  readonly processes: readonly Progress[];
}

export type RunnerEvent =
  | { readonly kind: 'tick' | 'stop' }
  | {
      readonly kind: 'exit';
      readonly name: string;
      readonly exitCode: number;
      readonly note?: string | undefined;
    }
  | { readonly kind: 'called'; readonly call: ShutdownCall; readonly isAnswered: boolean };

export type Effect =
  | { readonly kind: 'start'; readonly spec: Process; readonly run: number }
  | { readonly kind: 'signal'; readonly name: string; readonly signal: 'SIGTERM' | 'SIGKILL' }
  | { readonly kind: 'call'; readonly call: ShutdownCall };

export interface Step {
  readonly state: RunnerState;
  readonly effects: readonly Effect[];
  /** When the next tick is due. Infinity if only another event can change the state. */
  readonly wakeAtMs: number;
  /** True while the task works. Set only if the plan has `judgesHealth`. */
  readonly isReady?: boolean;
}

/** Number of runs that are remembered per process. */
export const KEPT_RUNS = 5;
const SIGKILL_CODE = 137;
export const SIGTERM_CODE = 143;

export const initialState = (plan: Plan): RunnerState => ({
  plan,
  phase: { kind: 'active' },
  processes: plan.processes.map((spec) => ({ spec, runs: [], failures: 0 })),
});

/** Records an event, and returns everything that is due at `nowMs`. */
export function step(state: RunnerState, event: RunnerEvent, nowMs: number): Step {
  const { phase } = state;
  switch (event.kind) {
    case 'tick':
      return advance(state, nowMs);
    case 'exit':
      return advance(recordExit(state, event, nowMs), nowMs);
    case 'stop':
      return phase.kind === 'active'
        ? beginCall({ ...state, result: 'Killed' }, 0, nowMs)
        : advance(state, nowMs);
    case 'called': {
      if (phase.kind !== 'calling' || phase.call !== event.call) return advance(state, nowMs);
      const untilMs = nowMs + (event.isAnswered ? event.call.waitMs : 0);
      return advance({ ...state, phase: { ...phase, untilMs } }, nowMs);
    }
  }
}

function advance(state: RunnerState, nowMs: number): Step {
  const { plan, phase, processes } = state;
  switch (phase.kind) {
    case 'active':
      return advanceActive(state, nowMs);
    case 'calling':
      return isProgramRunning(state) && nowMs < phase.untilMs
        ? wait(state)
        : beginCall(state, plan.calls.indexOf(phase.call) + 1, nowMs);
    case 'cleaning':
      return isProgramRunning(state) && nowMs < phase.untilMs
        ? wait(state)
        : beginCleaningHelpers(state, nowMs);
    case 'cleaningHelpers':
      return processes.some(isRunning) && nowMs < phase.untilMs
        ? wait(state)
        : killAndEnter(state, { kind: 'finalizing', untilMs: nowMs + plan.finalizationMs }, nowMs);
    case 'finalizing': {
      const group = processes.filter(({ spec }) => spec.final);
      return decideResult(group, 0) === undefined && nowMs < phase.untilMs
        ? startDue(state, group, nowMs)
        : killAndEnter(state, { kind: 'ended' }, nowMs);
    }
    case 'ended':
      return wait(state);
  }
}

function advanceActive(state: RunnerState, nowMs: number): Step {
  const { maxFailures, judgesHealth = false } = state.plan;
  const group = withoutFinals(state);
  const result = decideResult(group, maxFailures);
  if (result !== undefined) return beginCleaning({ ...state, result }, nowMs);
  if (!judgesHealth) return startDue(state, group, nowMs);
  const givenUp = decideGivenUp(group, state.plan);
  if (givenUp.length > 0) {
    const processes = state.processes.map((progress) => ({
      ...progress,
      isGivenUp: givenUp.includes(progress),
    }));
    return beginCleaning({ ...state, processes, result: 'Failed' }, nowMs);
  }
  const next = startDue(state, group, nowMs);
  const readyAtMs = readyFromMs(withoutFinals(next.state), state.plan);
  return readyAtMs <= nowMs
    ? { ...next, isReady: true }
    : { ...next, wakeAtMs: Math.min(next.wakeAtMs, readyAtMs) };
}

const withoutFinals = ({ processes }: RunnerState): readonly Progress[] =>
  processes.filter(({ spec }) => !spec.final);

const withoutHelpers = ({ processes }: RunnerState): readonly Progress[] =>
  processes.filter(({ spec }) => !spec.ephemeral);

const isProgramRunning = (state: RunnerState): boolean => withoutHelpers(state).some(isRunning);

const deadlineOf = ({ phase }: RunnerState): number =>
  'untilMs' in phase ? phase.untilMs : Number.POSITIVE_INFINITY;

const wait = (state: RunnerState): Step => ({ state, effects: [], wakeAtMs: deadlineOf(state) });

function startDue(state: RunnerState, group: readonly Progress[], nowMs: number): Step {
  const { starts, nextDueMs } = decideStarts(group, state.plan, nowMs);
  const processes = state.processes.map((progress) => {
    if (!starts.includes(progress)) return progress;
    const run: Run = { run: nextRunOf(progress), state: 'Running', startedMs: nowMs };
    return { firstStartedMs: nowMs, ...progress, runs: [...progress.runs, run].slice(-KEPT_RUNS) };
  });
  return {
    state: { ...state, processes },
    effects: starts.map((progress) => ({
      kind: 'start',
      spec: progress.spec,
      run: nextRunOf(progress),
    })),
    wakeAtMs: Math.min(nextDueMs, deadlineOf(state)),
  };
}

function beginCall(state: RunnerState, index: number, nowMs: number): Step {
  const call = state.plan.calls[index];
  if (call === undefined || !isProgramRunning(state)) return beginCleaning(state, nowMs);
  const phase = { kind: 'calling', call, untilMs: nowMs + CALL_TIMEOUT_MS } as const;
  return enter({ ...state, phase }, [{ kind: 'call', call }], nowMs);
}

function beginCleaning(state: RunnerState, nowMs: number): Step {
  const phase = { kind: 'cleaning', untilMs: nowMs + state.plan.killGraceMs } as const;
  return enter({ ...state, phase }, signalAll(withoutHelpers(state), 'SIGTERM'), nowMs);
}

function beginCleaningHelpers(state: RunnerState, nowMs: number): Step {
  const untilMs = Math.max(deadlineOf(state), nowMs + MIN_HELPER_GRACE_MS);
  const processes = state.processes.map((progress) =>
    progress.spec.ephemeral ? progress : killed(progress, nowMs),
  );
  const effects = [
    ...signalAll(withoutHelpers(state), 'SIGKILL'),
    ...signalAll(processes, 'SIGTERM'),
  ];
  return enter(
    { ...state, processes, phase: { kind: 'cleaningHelpers', untilMs } },
    effects,
    nowMs,
  );
}

function killAndEnter(state: RunnerState, phase: Phase, nowMs: number): Step {
  const processes = state.processes.map((progress) => killed(progress, nowMs));
  return enter({ ...state, phase, processes }, signalAll(state.processes, 'SIGKILL'), nowMs);
}

/** Does not wait for the exit, because a process that hangs in the kernel outlives SIGKILL. */
const killed = (progress: Progress, nowMs: number): Progress =>
  endRun(progress, { state: 'Killed', endedMs: nowMs, exitCode: SIGKILL_CODE });

function enter(state: RunnerState, effects: readonly Effect[], nowMs: number): Step {
  const next = advance(state, nowMs);
  return { ...next, effects: [...effects, ...next.effects] };
}

const signalAll = (
  processes: readonly Progress[],
  signal: 'SIGTERM' | 'SIGKILL',
): readonly Effect[] =>
  processes.filter(isRunning).map(({ spec: { name } }) => ({ kind: 'signal', name, signal }));

/** A run that was asked to stop counts as killed, whatever its exit code. */
function recordExit(
  state: RunnerState,
  { name, exitCode, note }: Extract<RunnerEvent, { kind: 'exit' }>,
  nowMs: number,
): RunnerState {
  const isStopping = state.phase.kind !== 'active' && state.phase.kind !== 'finalizing';
  const own = exitCode === 0 ? 'Succeeded' : 'Failed';
  const end = { state: isStopping ? 'Killed' : own, endedMs: nowMs, exitCode, note } as const;
  const processes = state.processes.map((progress) =>
    progress.spec.name === name ? endRun(progress, end) : progress,
  );
  return { ...state, processes };
}

function endRun(progress: Progress, end: Omit<Run, 'run' | 'startedMs'>): Progress {
  const { runs, failures, longestRunMs = 0 } = progress;
  const last = runs.at(-1);
  if (last?.state !== 'Running') return progress;
  return {
    ...progress,
    runs: [...runs.slice(0, -1), { ...last, ...end }],
    failures: failures + Number(end.state === 'Failed'),
    longestRunMs: Math.max(longestRunMs, (end.endedMs ?? 0) - last.startedMs),
  };
}
