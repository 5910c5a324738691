import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { CONCURRENT_TURNS, MAX_TURN_MS, RestartTurns } from './restartTurns.ts';

const job = (name: string | number, namespace = 'apps') => `ServiceJob/${namespace}/${name}`;

function allTurnsTaken() {
  const clock = new FakeClock();
  const woken: string[] = [];
  const turns = new RestartTurns(clock, (jobKey) => void woken.push(jobKey));
  for (let index = 0; index < CONCURRENT_TURNS; index++) turns.take(job(index));
  return { clock, turns, woken };
}

test('namespaces alternate, and a job that asks again keeps its place', () => {
  const { turns, woken } = allTurnsTaken();
  for (const key of [job('a'), job('b'), job('a'), job('c', 'other')])
    expect(turns.take(key)).toBe(false);
  for (const index of [0, 1, 2]) turns.end(job(index));
  expect(woken).toEqual([job('a'), job('c', 'other'), job('b')]);
  expect([turns.take(job('a')), turns.take(job(0))]).toEqual([true, false]);
});

test('a job that does not end its turn stops delaying others, and may still use the turn', async () => {
  const { clock, turns, woken } = allTurnsTaken();
  for (let index = 0; index <= CONCURRENT_TURNS; index++) turns.take(job(`next-${index}`));
  await clock.advance(MAX_TURN_MS);
  expect(turns.take(job(0))).toBe(true);
  turns.end(job(0));
  expect(woken).toHaveLength(CONCURRENT_TURNS);
  expect(turns.take(job(0))).toBe(false);
});
