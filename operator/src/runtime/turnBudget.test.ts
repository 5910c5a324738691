import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { createLogger } from '../../../common/system/logger.ts';
import { inSlices, mapInSteps } from './inSlices.ts';
import { turnBudgetOf } from './turnBudget.ts';
import { WorkQueue } from './workQueue.ts';

/** Runs two queues and a walk, whose steps take 1 ms. Returns who worked in each turn. */
async function turnsBeside(otherWorkMs: number): Promise<readonly string[]> {
  let [nowMs, steps] = [0, ''];
  const timers: (() => void)[] = [];
  const clock: Clock = {
    nowMs: () => nowMs,
    monotonicMs: () => nowMs,
    setTimer(_, fire) {
      timers.push(fire);
      return () => undefined;
    },
  };
  const step = (name: string): void => {
    nowMs += 1;
    steps += name;
  };
  const settle = () => new Promise((resolve) => setImmediate(resolve));
  const tools = { clock, rng: createSeededRng('turns'), log: createLogger('error') };
  for (const name of 'ab') {
    const work = async () => {
      step(await Promise.resolve(name));
      return { kind: 'awaitChange' } as const;
    };
    const queue = new WorkQueue({
      ...tools,
      name,
      work,
      concurrency: 1,
      budget: turnBudgetOf(clock),
    });
    for (let key = 0; key < 50; key += 1) queue.add(`${key}`);
    queue.start();
    await settle();
  }
  void inSlices(mapInSteps('w'.repeat(50), step), { clock, sliceMs: 8 });
  const turns: string[] = [];
  while (turns.length < 5) {
    [nowMs, steps] = [nowMs + otherWorkMs, ''];
    for (const fire of timers.splice(0)) {
      fire();
      await settle();
    }
    turns.push(steps);
  }
  return turns;
}

test('queues and walks take turns, and together work for 4 ms in each', async () => {
  expect(await turnsBeside(0)).toEqual(['aaaa', 'bbbb', 'wwww', 'aaaa', 'bbbb']);
});

test('they share a third of the time when other work makes the turns long', async () => {
  expect((await turnsBeside(30)).at(-1)).toBe('aaaaabbbbbwwwww');
});
