import type { Steps } from './functionSteps.ts';
import { backlog } from './loads/backlog.ts';
import type { Load } from './loads/load.ts';
import { offers } from './loads/offers.ts';
import { promises } from './loads/promises.ts';
import { replacement } from './loads/replacement.ts';
import { rest } from './loads/rest.ts';
import type { LoadName, Measurement } from './measurement.ts';
import type { StepCounter } from './stepCounter.ts';

const LOADS = { replacement, offers, backlog, promises, rest } as const satisfies Record<
  LoadName,
  Load
>;

/** Runs one load in this process. The operators of earlier loads do nothing: their clocks stand. */
export async function runLoad(name: LoadName, counter: StepCounter): Promise<Measurement> {
  const load = LOADS[name];
  let steps: Steps = {};
  const checks = await load.run(async (work) => {
    await counter.take();
    await work();
    steps = await counter.take();
  });
  const faults = checks
    .filter(([, found, expected]) => found !== expected)
    .map(([what, found, expected]) => `${what}: ${found}, but the load needs ${expected}`);
  if (Object.keys(steps).length === 0) faults.push('V8 has reported no steps');
  const { unit, units, loopSteps } = load;
  return { load: name, unit, units, loopSteps, steps, faults };
}
