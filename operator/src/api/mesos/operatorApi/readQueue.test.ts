import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { beforeEach, expect, test } from '@jest/globals';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import { MAX_WAITING_READS, type Reader, ReadQueue } from './readQueue.ts';

const clock = new FakeClock();
let queue: ReadQueue;
beforeEach(() => {
  queue = new ReadQueue(clock);
});

function ask(who: string, name: string, read: (reader: Reader) => Promise<void>) {
  const response = new ServerResponse(new IncomingMessage(new Socket()));
  const done = queue.answer(name, { principal: { name: who, groups: [] }, response }, read);
  return { response, done };
}

test('a read waits only for the same read of the same principal, also if that one fails', async () => {
  const first = Promise.withResolvers<void>();
  const { done } = ask('alice', '/state', () => first.promise);
  const begun: string[] = [];
  for (const [who, name] of [
    ['alice', '/state'],
    ['bob', '/state'],
    ['alice', '/roles'],
  ] as const)
    ask(who, name, () => Promise.resolve(void begun.push(`${who} ${name}`)));
  await clock.settle();
  expect(begun.splice(0)).toEqual(['bob /state', 'alice /roles']);
  first.reject(new Error('no review'));
  await expect(done).rejects.toThrow('no review');
  await clock.settle();
  expect(begun).toEqual(['alice /state']);
});

test('a request past the limit gets 429', () => {
  const { promise } = Promise.withResolvers<void>();
  const all = Array.from({ length: MAX_WAITING_READS + 2 }, () =>
    ask('alice', '/state', () => promise),
  );
  expect(all.slice(-2).map(({ response }) => response.statusCode)).toEqual([200, 429]);
});

test('a read takes no further step once its caller has left', async () => {
  let taken = 0;
  function* steps(response: ServerResponse): Generator<void, void> {
    while (taken < 10) {
      taken += 1;
      if (taken === 3) response.destroy();
      yield;
    }
  }
  await ask('alice', '/state', ({ run, response }) => run(steps(response))).done;
  expect(taken).toBe(3);
});
