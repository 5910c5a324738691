import { beforeEach, describe, expect, test } from '@jest/globals';
import { frameworkId } from '../../../../../common/model/ids.ts';
import type { WireOperationStatus } from '../../../../../common/schema/mesos/event.ts';
import { uuidFromBase64 } from '../../../../../common/schema/mesos/uuid.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import { OperationStatuses, operationUuid } from './operationStatuses.ts';

const F = frameworkId('f');
const O = { operation: 'offer#0', id: 'o', agent: 'a' };
const FINISHED = { state: 'OPERATION_FINISHED' } as const;
const FAILED = { state: 'OPERATION_FAILED', message: 'full' } as const;
let clock: FakeClock;
let sent: WireOperationStatus[];
let over: string[];
let toStore: number;
let isConnected: boolean;
let statuses: OperationStatuses;
beforeEach(() => {
  clock = new FakeClock();
  sent = [];
  over = [];
  toStore = 0;
  isConnected = true;
  statuses = newStatuses();
});

const newStatuses = (): OperationStatuses =>
  new OperationStatuses({
    clock,
    deliver: (_framework, status) => {
      if (isConnected) sent.push(status);
      return isConnected;
    },
    store: () => {
      toStore += 1;
    },
    onOver: (uuid) => over.push(uuid),
  });

const uuidOf = (status: WireOperationStatus | undefined): string =>
  uuidFromBase64(status?.uuid?.value ?? '') ?? '';

test('an operation rejected by the master is reported once, without a uuid or agent', async () => {
  statuses.refuse(F, 'o', 'no');
  await clock.advance(3_600_000);
  expect(sent).toEqual([{ operation_id: { value: 'o' }, state: 'OPERATION_ERROR', message: 'no' }]);
  expect(statuses.known(F)).toEqual([]);
});

describe("an operation's outcome", () => {
  beforeEach(() => {
    statuses.begin(F, O);
    statuses.finish(F, O.operation, FINISHED);
  });

  test('is resent with the same uuid after 10 s, with the delay doubling up to 10 min', async () => {
    const sentAtMs: number[] = [];
    for (let second = 0; second < 2_000; second += 1) {
      const before = sent.length;
      await clock.advance(1_000);
      if (sent.length > before) sentAtMs.push(second + 1);
    }
    expect(sentAtMs).toEqual([10, 30, 70, 150, 310, 630, 1230, 1830]);
    expect(new Set(sent.map(uuidOf)).size).toBe(1);
    expect(sent[0]).toMatchObject({ state: 'OPERATION_FINISHED', agent_id: { value: 'a' } });
  });

  test('is resent until it is acknowledged with the matching id and uuid', async () => {
    statuses.acknowledge(F, 'o', operationUuid(F, 'another'));
    statuses.acknowledge(F, 'another', uuidOf(sent[0]));
    await clock.advance(10_000);
    expect([sent.length, over]).toEqual([2, []]);
    statuses.acknowledge(F, 'o', uuidOf(sent[0]));
    await clock.advance(3_600_000);
    expect([sent.length, over]).toEqual([2, [uuidOf(sent[0])]]);
    expect(statuses.known(F)).toEqual([]);
  });

  test("is not recovered from an object's stale record after it was acknowledged", () => {
    statuses.acknowledge(F, 'o', uuidOf(sent[0]));
    statuses.recover(F, O, FINISHED);
    expect([sent.length, statuses.isOver(F, O.operation)]).toEqual([1, true]);
  });

  test('is held while the framework is disconnected, and sent when it reconnects', async () => {
    isConnected = false;
    await clock.advance(3_600_000);
    expect(sent).toHaveLength(1);
    isConnected = true;
    statuses.resume(F);
    expect(sent).toHaveLength(2);
    expect(uuidOf(sent[1])).toBe(uuidOf(sent[0]));
  });

  test('is reported by the next master with the same uuid', () => {
    const next = newStatuses();
    next.recover(F, O, FINISHED);
    expect(sent).toHaveLength(2);
    expect(sent[1]).toEqual(sent[0]);
  });

  test('is dropped when its framework is removed', async () => {
    statuses.forget(F);
    await clock.advance(3_600_000);
    expect([sent.length, statuses.known(F), over.length]).toEqual([1, [], 1]);
  });

  test('is neither resent nor discarded after the master stops', async () => {
    statuses.stop();
    await clock.advance(3_600_000);
    expect([sent.length, over]).toEqual([1, []]);
  });
});

test('a failure is sent only after it is stored', () => {
  statuses.begin(F, O);
  expect([statuses.underWay, statuses.known(F)]).toMatchObject([
    1,
    [{ id: 'o', state: 'OPERATION_PENDING' }],
  ]);
  statuses.finish(F, O.operation, FAILED);
  expect([toStore, statuses.underWay, sent]).toEqual([1, 0, []]);
  expect(statuses.known(F)).toMatchObject([{ state: 'OPERATION_PENDING' }]);
  expect(statuses.failures(F)).toEqual([{ ...O, message: 'full' }]);
  statuses.onStored(F);
  expect(sent).toMatchObject([{ state: 'OPERATION_FAILED', message: 'full' }]);
  expect(statuses.known(F)).toMatchObject([{ state: 'OPERATION_FAILED' }]);
  statuses.acknowledge(F, 'o', uuidOf(sent[0]));
  expect([toStore, statuses.failures(F)]).toEqual([2, []]);
});

test('drops the oldest operation when a framework has more than 1,000', () => {
  for (let count = 0; count <= 1_000; count += 1) {
    const operation = `offer#${count}`;
    statuses.begin(F, { operation, id: `o${count}`, agent: 'a' });
    statuses.finish(F, operation, FINISHED);
  }
  expect(statuses.known(F)).toHaveLength(1_000);
  expect(statuses.known(F)[0]?.id).toBe('o1');
  expect(over).toEqual([operationUuid(F, 'offer#0')]);
});
