import type { Clock } from '../../../common/ports/clock.ts';

/** `crash`: the operator logged an unexpected error. `harness`: a judge or a fake threw. */
type Source = 'crash' | 'harness';

/** Ends a simulated run, for an error that the operator catches. */
export class RunFailure extends Error {
  readonly source: Source;
  readonly atMs: number;

  constructor(source: Source, message: string, atMs: number) {
    super(message);
    this.source = source;
    this.atMs = atMs;
  }
}

/** The first failure of each run, until it is thrown. */
const pending = new Map<Clock, RunFailure>();

/** Returns the clock that identifies a run. All processes of the run share it. */
export const worldOf = (clock: Clock & { readonly world?: Clock }): Clock => clock.world ?? clock;

/** Records a failure. `FakeClock` throws it after the current step, or else Jest after the test. */
export function failRun(clock: Clock, source: Source, message: string): void {
  const world = worldOf(clock);
  if (!pending.has(world)) pending.set(world, new RunFailure(source, message, world.monotonicMs()));
}

export function throwFailureOf(world: Clock): void {
  const failure = pending.get(world);
  if (failure === undefined) return;
  pending.delete(world);
  throw failure;
}

/** Throws the first failure that no clock has thrown, and forgets the others. */
export function throwAnyFailure(): void {
  const [failure] = pending.values();
  pending.clear();
  if (failure !== undefined) throw failure;
}
