import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { createLogger } from '../../../common/system/logger.ts';
import { inEveryTurn, inHalfOfEachTurn, inSlices, mapInSteps } from './inSlices.ts';
import { sliceBudgetOf } from './sliceBudget.ts';
import { WorkQueue } from './workQueue.ts';

type Walk = (clock: Clock, step: (name: string) => void) => Promise<unknown>;

const plainWalk: Walk = (clock, step) =>
  inSlices(mapInSteps('w'.repeat(500), step), { clock, sliceMs: 4 });

const heavyWalk: Walk = async (clock, step) => {
  for (;;) {
    await new Promise<void>((resolve) => sliceBudgetOf(clock).wait(resolve, 4));
    while (sliceBudgetOf(clock).hasTime()) step('w');
  }
};

/** Runs two queues and a walk, whose steps take 1 ms. Returns who worked in each turn. */
async function turnsBeside(otherWorkMs: number, walk = plainWalk) {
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
      budget: sliceBudgetOf(clock),
    });
    for (let key = 0; key < 500; key += 1) queue.add(`${key}`);
    queue.start();
    await settle();
  }
  void walk(clock, step);
  const turns: string[] = [];
  while (turns.length < 5) {
    [nowMs, steps] = [nowMs + otherWorkMs, ''];
    for (const fire of timers.splice(0)) {
      fire();
      await settle();
    }
    turns.push(steps);
  }
  return { turns, budget: sliceBudgetOf(clock), step };
}

test('queues and walks take turns, and together work for 4 ms in each', async () => {
  expect((await turnsBeside(0)).turns).toEqual(['aabb', 'wwaa', 'bbww', 'aabb', 'wwaa']);
});

test('the console gets a slice of every turn, so that an overloaded operator can be observed', async () => {
  const feed: Walk = (clock, step) => inEveryTurn(mapInSteps('w'.repeat(500), step), clock);
  for (const turn of (await turnsBeside(200, feed)).turns)
    expect(turn).toMatch(/^(?=.*[ab]).*w{10}/);
});

test.each([
  { otherWorkMs: 0, sliceMs: 10 },
  { otherWorkMs: 20, sliceMs: 32 },
  { otherWorkMs: 200, sliceMs: 50 },
])(
  'a scrape gets $sliceMs ms of a turn in which the queues work, and other work takes $otherWorkMs ms',
  async ({ otherWorkMs, sliceMs }) => {
    const scrape: Walk = (clock, step) =>
      inHalfOfEachTurn(mapInSteps('w'.repeat(500), step), clock);
    const turn = (await turnsBeside(otherWorkMs, scrape)).turns.at(-1);
    expect(turn).toMatch(/[ab]/);
    expect(turn?.match(/w/g)).toHaveLength(sliceMs);
  },
);

test('they share half of the time by weight when other work makes the turns long', async () => {
  expect((await turnsBeside(6)).turns.at(-1)).toMatch(/^(?=.*aa)(?=.*bb)(?=.*ww).{6}$/);
  expect((await turnsBeside(12, heavyWalk)).turns.at(-1)).toMatch(
    /^(?=.*aa)(?=.*bb)(?=.*w{8}).{12}$/,
  );
});

test('long steps overdraw a turn', async () => {
  const { budget, step } = await turnsBeside(30);
  expect(budget.isOverdrawn()).toBe(false);
  for (let ms = 0; ms < 11; ms += 1) step('long');
  expect(budget.isOverdrawn()).toBe(true);
});
