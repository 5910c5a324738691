import type { Plan, Process, ShutdownCall } from './plan.ts';
import {
  type Effect,
  initialState,
  type RunnerEvent,
  type RunnerState,
  SIGTERM_CODE,
  step,
} from './planner.ts';

/** How the processes of a simulated task behave. Times count from the task's start. */
export interface Script {
  /** `termMs` is the time from SIGTERM to the exit; the default is 0. */
  readonly run: (
    spec: Process,
    run: number,
  ) => { readonly durationMs: number; readonly exitCode?: number; readonly termMs?: number };
  /** Whether a call is answered. Undefined, the default, lets the call time out. */
  readonly answer?: (call: ShutdownCall) => boolean | undefined;
  readonly stopAtMs?: number | undefined;
  readonly untilMs: number;
}

export interface Playback {
  readonly state: RunnerState;
  /** Time of the last event. */
  readonly atMs: number;
  readonly effects: readonly (Effect & { readonly atMs: number })[];
  /** The changes of `Step.isReady`, which begins as false. */
  readonly readiness: readonly { readonly atMs: number; readonly isReady: boolean }[];
}

interface DueEvent {
  readonly atMs: number;
  readonly event: RunnerEvent;
}

/** Runs the planner in virtual time, until the task ends or nothing is due before `untilMs`. */
export function play(plan: Plan, script: Script): Playback {
  const effects: Playback['effects'][number][] = [];
  const readiness: Playback['readiness'][number][] = [];
  const due = new Map<string, DueEvent>([['tick', { atMs: 0, event: { kind: 'tick' } }]]);
  due.set('stop', { atMs: script.stopAtMs ?? Number.POSITIVE_INFINITY, event: { kind: 'stop' } });
  let state = initialState(plan);
  let atMs = 0;
  while (state.phase.kind !== 'ended') {
    const [key, first] = [...due].reduce((best, next) =>
      next[1].atMs < best[1].atMs ? next : best,
    );
    if (first.atMs > script.untilMs) break;
    due.delete(key);
    atMs = first.atMs;
    const next = step(state, first.event, atMs);
    state = next.state;
    const { isReady = false } = next;
    if (isReady !== (readiness.at(-1)?.isReady ?? false)) readiness.push({ atMs, isReady });
    due.set('tick', { atMs: next.wakeAtMs, event: { kind: 'tick' } });
    for (const effect of next.effects) {
      effects.push({ ...effect, atMs });
      const { afterMs, event } = reactionTo(effect, state, script);
      due.set(String(effects.length), { atMs: atMs + afterMs, event });
    }
  }
  return { state, atMs, effects, readiness };
}

const NEVER = { afterMs: Number.POSITIVE_INFINITY, event: { kind: 'tick' } } as const;

function reactionTo(
  effect: Effect,
  { processes }: RunnerState,
  script: Script,
): { readonly afterMs: number; readonly event: RunnerEvent } {
  switch (effect.kind) {
    case 'start': {
      const { durationMs, exitCode = 0 } = script.run(effect.spec, effect.run);
      return { afterMs: durationMs, event: { kind: 'exit', name: effect.spec.name, exitCode } };
    }
    case 'signal': {
      const target = processes.find(({ spec }) => spec.name === effect.name);
      if (target === undefined || effect.signal === 'SIGKILL') return NEVER;
      const { termMs = 0 } = script.run(target.spec, target.runs.at(-1)?.run ?? 0);
      return {
        afterMs: termMs,
        event: { kind: 'exit', name: effect.name, exitCode: SIGTERM_CODE },
      };
    }
    case 'call': {
      const isAnswered = script.answer?.(effect.call);
      return isAnswered === undefined
        ? NEVER
        : { afterMs: 0, event: { kind: 'called', call: effect.call, isAnswered } };
    }
  }
}
