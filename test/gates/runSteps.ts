import { availableParallelism } from 'node:os';
import { runStep, type StepOutcome } from './runStep.ts';
import type { Lane, Step } from './steps.ts';

export interface StepListener {
  readonly starts: (step: Step) => void;
  /** Called once per step, in the order in which they end. */
  readonly ended: (outcome: StepOutcome) => void;
}

/**
 * Number of concurrent steps per lane. CPU-bound steps use all processors, and timed steps need
 * punctual timers.
 */
const PLACES: Readonly<Record<Lane, number>> = {
  gates: Math.max(2, availableParallelism()),
  browser: 1,
  build: 1,
  compute: Math.max(2, availableParallelism()),
  timed: 1,
};

/**
 * Runs each step as soon as its lane has a free slot and its prerequisites have ended.
 * Guarantees: every step runs even if others fail, and the outcomes are returned in the order of
 * the steps.
 */
export async function runSteps(
  steps: readonly Step[],
  listener: StepListener,
  run: (step: Step) => Promise<StepOutcome> = runStep,
): Promise<readonly StepOutcome[]> {
  const outcomes = new Map<Step, StepOutcome>();
  const running = new Map<Step, Promise<void>>();
  const start = async (step: Step): Promise<void> => {
    listener.starts(step);
    const outcome = await run(step);
    outcomes.set(step, outcome);
    running.delete(step);
    listener.ended(outcome);
  };
  while (outcomes.size < steps.length) {
    for (const step of steps) {
      if (outcomes.has(step) || running.has(step)) continue;
      if (canStart(step, steps, outcomes, running)) running.set(step, start(step));
    }
    if (running.size === 0) throw new Error('the steps that are left wait for each other');
    await Promise.race(running.values());
  }
  return steps.flatMap((step) => outcomes.get(step) ?? []);
}

function canStart(
  step: Step,
  steps: readonly Step[],
  outcomes: ReadonlyMap<Step, StepOutcome>,
  running: ReadonlyMap<Step, unknown>,
): boolean {
  const inLane = [...running.keys()].filter((other) => other.lane === step.lane).length;
  if (inLane >= PLACES[step.lane]) return false;
  return steps.every((other) => outcomes.has(other) || step.after?.includes(other.name) !== true);
}
