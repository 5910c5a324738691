import { expect, test } from '@jest/globals';
import type { Clock } from '../../../../common/ports/clock.ts';
import { mapInSteps } from '../../runtime/inSlices.ts';
import { sliceBudgetOf } from '../../runtime/sliceBudget.ts';
import { Pass } from './pass.ts';
import type { PlanTools } from './planTools.ts';

test('a pass gets one slice in each turn of the event loop, however many reconciles wait', async () => {
  let [nowMs, steps] = [0, ''];
  const timers: (() => void)[] = [];
  const clock: Clock = {
    nowMs: () => nowMs,
    monotonicMs: () => nowMs,
    setTimer(_delayMs, fire) {
      timers.push(fire);
      return () => undefined;
    },
  };
  const step = (name: string): void => {
    nowMs += 4;
    steps += name;
  };
  for (let job = 0; job < 100; job++) sliceBudgetOf(clock).wait(() => step('r'));
  const pass = new Pass({ clock, sliceMs: 8 } as PlanTools, () => []);
  void pass.run(mapInSteps('p'.repeat(100), step));
  for (let turn = 0; turn < 5; turn++) {
    steps = '';
    for (const fire of timers.splice(0)) {
      fire();
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(steps).toMatch(/^r+pp$/);
  }
});
