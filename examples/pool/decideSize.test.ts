import { expect, test } from '@jest/globals';
import { decideSize, type SizeInput } from './decideSize.ts';
import type { Member } from './probe.ts';

const POLICY = { minWorkers: 0, maxWorkers: 4, workPerWorker: 2, idleSeconds: 10 };
const idle = (address: string): Member => ({ address, load: 0, isBusy: false });
const busy = (address: string, load = 1): Member => ({ address, load, isBusy: true });
const queue = (waiting: number, ...members: Member[]) => ({ reading: { waiting, members } });

/** Decides for the workers a and b, which earlier readings have shown idle for the idle time. */
const decide = (input: Partial<SizeInput>, minWorkers = 0) =>
  decideSize(
    { ...POLICY, minWorkers },
    {
      workers: ['a', 'b'].map((id) => ({ id, address: id })),
      stopping: new Set(),
      reading: undefined,
      idleSinceMs: new Map(Object.entries({ a: 0, b: 0 })),
      nowMs: 10_000,
      ...input,
    },
  );

test.each<[string, Partial<SizeInput>, number]>([
  ['rounds waiting work up to whole workers', { ...queue(3), workers: [] }, 2],
  ['adds running work to waiting work', queue(1, busy('a', 2), busy('b', 2)), 1],
  ['ignores the load of other workers', queue(4, busy('other', 9)), 0],
  ['counts workers that have not joined', queue(4), 0],
  ['grows only to the maximum', queue(99), 2],
  ['replaces a stopping worker', { ...queue(4), stopping: new Set('a') }, 1],
  ['counts a stopping worker against the maximum', { ...queue(99), stopping: new Set('a') }, 2],
])('the pool %s', (_name, input, start) => {
  expect(decide(input)).toMatchObject({ start, stop: [] });
});

test.each<[string, Partial<SizeInput>, string[]]>([
  ['stops idle workers', queue(0, idle('a'), idle('b')), ['a', 'b']],
  ['waits for the idle time', { ...queue(0, idle('a'), idle('b')), nowMs: 9_999 }, []],
  ['keeps busy workers whose work would fit on one', queue(0, busy('a'), busy('b')), []],
  ['keeps a worker that only holds results', queue(0, busy('a', 0), idle('b')), ['b']],
  ['keeps a busy worker that has a stale entry', queue(0, idle('a'), busy('a')), ['b']],
  ['keeps an idle worker for waiting work', queue(1, idle('a'), idle('b')), ['a']],
  ['stops a worker that never joined', queue(0, busy('a')), ['b']],
  ['keeps workers that may be busy behind a proxy', queue(0, busy('proxy')), []],
  ['stops a worker only once', { ...queue(0), stopping: new Set('a') }, ['b']],
  ['stops no worker without a reading', {}, []],
])('the pool %s', (_name, input, stop) => {
  expect(decide(input)).toMatchObject({ start: 0, stop });
});

test('the pool keeps its minimum, even without a reading', () => {
  expect(decide(queue(0), 1).stop).toEqual(['a']);
  expect(decide({}, 3).start).toBe(1);
});

test('work or a failed probe restarts the idle time', () => {
  expect([...decide(queue(0, busy('a'), idle('b'))).idleSinceMs]).toEqual([['b', 0]]);
  expect(decide({}).idleSinceMs.size).toBe(0);
});
