import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { RecordingLogger } from '../../../test/support/agent/recordingLogger.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import type { SendOutcome } from '../ports/reportSender.ts';
import { Backoff } from '../report/backoff.ts';
import { LendingClient } from './lendingClient.ts';
import type { Borrowers, EvictionRequest } from './types.ts';

const BORROWER = 'aaaaaaaa-1';
const NEED: EvictionRequest = { kind: 'memory', availableBytes: 5 };
const ANSWER = JSON.stringify({
  borrowers: [{ uid: BORROWER, terminating: false, cpuMillis: 100 }],
});

function talkTo(answer: (count: number) => SendOutcome) {
  const clock = new FakeClock();
  const sent: object[] = [];
  const learned: Borrowers[] = [];
  const client = new LendingClient({
    node: 'node-1',
    sender: {
      send: (report) => {
        sent.push(report);
        return Promise.resolve(answer(sent.length));
      },
    },
    backoff: new Backoff(clock, createSeededRng('x')),
    clock,
    log: new RecordingLogger(),
    learn: (borrowers) => learned.push(borrowers),
  });
  /** Advances time, at four ticks a second. */
  const pass = async (
    ms: number,
    others: readonly string[] = [],
    eviction?: EvictionRequest,
    isLimiting = false,
  ): Promise<void> => {
    for (let passed = 0; passed < ms; passed += 250) {
      void client.offer({
        others,
        eviction: passed === 0 ? eviction : undefined,
        isLimiting,
        notLending: undefined,
      });
      await clock.advance(250);
    }
  };
  return { sent, learned, pass };
}

const accepted: SendOutcome = { kind: 'accepted', answer: ANSWER };

test('polls the operator every ten seconds, and immediately when a new Pod appears', async () => {
  const { sent, learned, pass } = talkTo(() => accepted);
  await pass(30_000);
  expect(sent).toEqual([{ node: 'node-1' }, { node: 'node-1' }, { node: 'node-1' }]);
  expect(learned[0]).toEqual(new Map([[BORROWER, { terminating: false, cpuMillis: 100 }]]));
  await pass(1000, [BORROWER]);
  expect(sent).toHaveLength(4);
  await pass(5000, [BORROWER]);
  expect(sent).toHaveLength(4);
});

test('sends an eviction request immediately, and does not resend it after an outage', async () => {
  const away: SendOutcome = { kind: 'failed', reason: 'away', retryAfterMs: undefined };
  const { sent, pass } = talkTo((count) => (count === 2 ? away : accepted));
  await pass(1000);
  await pass(1000, [], NEED);
  expect(sent).toEqual([{ node: 'node-1' }, { node: 'node-1', need: NEED }]);
  await pass(60_000);
  expect(sent.slice(2).every((report) => !('need' in report))).toBe(true);
  expect(sent.length).toBeGreaterThan(3);
});

test('drops an eviction request that arises while the operator is unavailable', async () => {
  const away: SendOutcome = { kind: 'failed', reason: 'away', retryAfterMs: undefined };
  const { sent, pass } = talkTo((count) => (count === 1 ? away : accepted));
  await pass(1000);
  await pass(60_000, [], NEED);
  expect(sent.length).toBeGreaterThan(2);
  expect(sent.every((report) => !('need' in report))).toBe(true);
});

test('polls again soon after an eviction request, to learn which Pod is terminating', async () => {
  const { sent, pass } = talkTo(() => accepted);
  await pass(1000);
  await pass(2000, [], NEED);
  expect(sent).toHaveLength(2);
  await pass(1000);
  expect(sent).toHaveLength(3);
  await pass(5000);
  expect(sent).toHaveLength(3);
});

test('reports throttling immediately, and then in every call until the limits are lifted', async () => {
  const { sent, pass } = talkTo(() => accepted);
  await pass(1000);
  await pass(12_000, [], undefined, true);
  await pass(10_000);
  expect(sent).toEqual([
    { node: 'node-1' },
    { node: 'node-1', isLimiting: true },
    { node: 'node-1', isLimiting: true },
    { node: 'node-1' },
  ]);
});

test('ignores a response that cannot be parsed', async () => {
  const { learned, pass } = talkTo(() => ({ kind: 'accepted', answer: '<html>' }));
  await pass(20_000);
  expect(learned).toEqual([]);
});
