import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { HoldTable } from './holdTable.ts';

/** Two workloads with two rows each. Row `a1` depends on the topic `a1`, and `b2` has a deadline. */
function nestedRows() {
  const clock = new FakeClock();
  const table = new HoldTable(clock);
  const state = { instances: [1, 2], polled: 0, pollsIn: '' };
  const update = (): string => {
    const derived: string[] = [];
    const row = (name: string) =>
      table.row(name, [], (on) => {
        derived.push(name);
        on.topics.push(name);
        if (name === 'b2') on.untilMs = clock.monotonicMs() + 1_000;
        if (name === state.pollsIn) table.poll(() => [state.polled]);
      });
    table.update(() => {
      for (const job of ['a', 'b'])
        table.row(job, [state.instances], () => {
          derived.push(job);
          for (const instance of state.instances) row(`${job}${instance}`);
        });
    });
    return derived.join(' ');
  };
  return { clock, table, state, update };
}

test('a change derives its row and the rows around it again, and no others', () => {
  const { table, update } = nestedRows();
  expect([update(), table.isCurrent, update()]).toEqual(['a a1 a2 b b1 b2', true, '']);
  table.touch('a1');
  expect([table.isCurrent, update(), table.isCurrent]).toEqual([false, 'a a1', true]);
});

test('the deadline of an inner row outdates the table, also after updates that passed it over', async () => {
  const { clock, table, update } = nestedRows();
  update();
  await clock.advance(999);
  expect([update(), table.isCurrent]).toEqual(['', true]);
  await clock.advance(1);
  expect([table.isCurrent, update()]).toEqual([false, 'b b2']);
});

test('a row that is no longer asked for stops watching', () => {
  const { table, state, update } = nestedRows();
  update();
  state.instances = [2];
  expect(update()).toBe('a b');
  table.touch('a1');
  expect(table.isCurrent).toBe(true);
});

test('an inner row that polls is not passed over, so its poll is not lost', () => {
  const { table, state, update } = nestedRows();
  state.pollsIn = 'a2';
  update();
  expect([update(), table.isCurrent]).toEqual(['a a2', true]);
  state.polled += 1;
  expect(table.isCurrent).toBe(false);
});
