import { beforeEach, expect, test } from '@jest/globals';
import type { Resources } from '../../../common/model/resources.ts';
import type { TaskUsage } from '../../wire.ts';
import { VisibleUsage } from './visibleUsage.ts';

let asked: (readonly string[])[];
let timers: { readonly afterMs: number; readonly act: () => void }[];
let answer: TaskUsage | Error;
/** Usage shown in each cell. */
let shown: { [cell: string]: Resources | undefined };
let usage: VisibleUsage;

beforeEach(() => {
  asked = [];
  timers = [];
  shown = {};
  answer = { 'shop/a': { cpus: '410m' } };
  usage = new VisibleUsage({
    ask: (tasks) => {
      asked.push(tasks);
      return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
    },
    later: (afterMs, act) => {
      const timer = { afterMs, act };
      timers.push(timer);
      return () => {
        timers = timers.filter((other) => other !== timer);
      };
    },
  });
});

const show = (task: string, cell: string): (() => void) =>
  usage.show(task, (used) => {
    shown[cell] = used;
  });

/** Lets the next timer fire; resolves with its delay. */
async function next(): Promise<number | undefined> {
  const timer = timers.shift();
  timer?.act();
  await new Promise((resolve) => setImmediate(resolve));
  return timer?.afterMs;
}

test('fetches usage for all visible rows in one request, then every ten seconds', async () => {
  show('shop/a', 'CPU of a');
  show('shop/a', 'memory of a');
  show('shop/b', 'CPU of b');
  expect(await next()).toBe(300);
  expect(asked).toEqual([['shop/a', 'shop/b']]);
  expect(shown).toEqual({
    'CPU of a': { cpus: 410 },
    'memory of a': { cpus: 410 },
    'CPU of b': undefined,
  });
  expect(timers).toMatchObject([{ afterMs: 10_000 }]);
});

test('skips rows that scrolled out of view, and stops polling when no row is visible', async () => {
  const pass = show('shop/a', 'a');
  const leave = show('shop/b', 'b');
  pass();
  await next();
  expect(asked).toEqual([['shop/b']]);
  leave();
  await next();
  expect(asked).toHaveLength(1);
  expect(timers).toEqual([]);
});

test('keeps the last values while the console does not respond', async () => {
  show('shop/a', 'a');
  await next();
  answer = new Error('away');
  await next();
  expect(asked).toHaveLength(2);
  expect(shown).toEqual({ a: { cpus: 410 } });
  expect(timers).toHaveLength(1);
});
