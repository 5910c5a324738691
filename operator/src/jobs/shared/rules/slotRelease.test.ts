import { describe, expect, test } from '@jest/globals';
import { DEFAULT_BACKOFF } from './flapping.ts';
import { decideSlots } from './jobSlots.ts';
import type { SlotPod, SlotsInput } from './slots.ts';

const NOW_MS = 10_000_000;
const RETENTION_MS = 120_000;

/** Returns a task that stopped a second ago because its Pod was deleted. */
const deleted = (generation: number, more: Partial<SlotPod> = {}): SlotPod => ({
  name: `web-u1-0-${generation}`,
  uid: `uid-${generation}`,
  jobUidHash: 'u1',
  instance: 0,
  generation,
  templateHash: 'h1',
  state: 'KILLED',
  deleting: true,
  createdAtMs: NOW_MS - 60_000,
  startedAtMs: NOW_MS - 60_000,
  terminalAtMs: NOW_MS - 1000,
  flaps: 0,
  failures: 0,
  ...more,
});
const runs = (generation: number): SlotPod => {
  const { terminalAtMs: _, ...pod } = deleted(generation, { state: 'RUNNING', deleting: false });
  return pod;
};
const coming = (generation: number, instance = 0) => [{ instance, generation }];
const batch = (finished: string): Partial<SlotsInput> => ({
  restart: { kind: 'completion', maxRetries: 1, finished, failed: '' },
});

interface Row {
  readonly sentence: string;
  readonly pods: readonly SlotPod[];
  readonly more?: Partial<SlotsInput>;
  readonly release: readonly number[];
  /** Generations of the Pods that are expected to be requested. */
  readonly pending: readonly number[];
  readonly wakeInMs?: number;
}

const FOREIGN = { hasOtherFinalizer: true, terminalAtMs: NOW_MS - 2 * RETENTION_MS };

const ROWS: readonly Row[] = [
  {
    sentence: 'a deleted Pod with another finalizer is replaced, and keeps its name until then',
    pods: [deleted(3, FOREIGN)],
    release: [],
    pending: [4],
  },
  {
    sentence: 'an unfinished instance is replaced although its Pod has another finalizer',
    pods: [deleted(3, FOREIGN)],
    more: batch(''),
    release: [],
    pending: [4],
  },
  {
    sentence: 'a deleted Pod with another finalizer is released once it has a successor',
    pods: [deleted(3, FOREIGN), runs(4)],
    release: [3],
    pending: [],
  },
  {
    sentence: 'a deleted Pod with another finalizer is released if it needs no successor',
    pods: [deleted(3, FOREIGN)],
    more: { replicas: 0 },
    release: [3],
    pending: [],
  },
  {
    sentence: 'a deleted Pod keeps its name while another finalizer holds its predecessor',
    pods: [deleted(3, FOREIGN), deleted(4)],
    release: [3],
    pending: [5],
    wakeInMs: RETENTION_MS - 1000,
  },
  {
    sentence: 'a deleted Pod goes at once, and its slot is asked for when it is gone',
    pods: [deleted(3)],
    release: [3],
    pending: [],
  },
  { sentence: 'then its names begin again', pods: [], release: [], pending: [0] },
  {
    sentence: 'nor does it wait for its successor to grow old',
    pods: [deleted(0), runs(1)],
    release: [0],
    pending: [],
  },
  {
    sentence: 'one that crashed and that nobody deletes keeps its logs',
    pods: [deleted(0, { state: 'FAILED', deleting: false }), runs(1)],
    release: [],
    pending: [],
    wakeInMs: RETENTION_MS - 1000,
  },
  {
    sentence:
      'while its successor is being created it stays, or another leader would name that one anew',
    pods: [deleted(0)],
    more: { coming: coming(1) },
    release: [],
    pending: [1],
  },
  {
    sentence: 'a successor on its way keeps its name though nothing is left before it',
    pods: [],
    more: { coming: coming(4) },
    release: [],
    pending: [4],
  },
  {
    sentence: 'a request for its own name that nobody answered may still land',
    pods: [deleted(0), runs(1)],
    more: { coming: coming(0) },
    release: [],
    pending: [],
    wakeInMs: RETENTION_MS - 1000,
  },
  {
    sentence: 'what is on its way for another instance holds nothing back',
    pods: [deleted(0)],
    more: { coming: coming(1, 1) },
    release: [0],
    pending: [],
  },
  {
    sentence:
      'after a change of leader every name stays taken until what the former one sent has landed',
    pods: [deleted(0)],
    more: { previousLeaderWritesUntilMs: NOW_MS + 30_000 },
    release: [],
    pending: [1],
    wakeInMs: 30_000,
  },
  {
    sentence: 'one that may still run on a lost node waits for the node',
    pods: [deleted(0, { state: 'LOST', mayStillRun: true })],
    release: [],
    pending: [1],
    wakeInMs: RETENTION_MS - 1000,
  },
  {
    sentence: 'a stopped attempt of a bounded job hands its count of failures on',
    pods: [deleted(2, { failures: 1 })],
    more: batch(''),
    release: [],
    pending: [3],
    wakeInMs: RETENTION_MS - 1000,
  },
  {
    sentence: 'and goes as soon as that has happened',
    pods: [deleted(2, { failures: 1 }), runs(3)],
    more: batch(''),
    release: [2],
    pending: [],
  },
  {
    sentence: 'a finished run stays until that is written down',
    pods: [deleted(0, { state: 'FINISHED' })],
    more: batch(''),
    release: [],
    pending: [],
  },
  {
    sentence: 'and goes then',
    pods: [deleted(0, { state: 'FINISHED' })],
    more: batch('0'),
    release: [0],
    pending: [],
  },
];

describe('when a terminated Pod is released', () => {
  test.each(ROWS)('$sentence', ({ pods, more, release, pending, wakeInMs }) => {
    const decision = decideSlots({
      replicas: 1,
      jobUidHash: 'u1',
      pods,
      nowMs: NOW_MS,
      retentionMs: RETENTION_MS,
      restart: { kind: 'service' },
      backoff: DEFAULT_BACKOFF,
      templateHash: 'h1',
      ...more,
    });
    expect(decision.release.map((pod) => pod.generation)).toEqual(release);
    expect(decision.pending.map((slot) => slot.generation)).toEqual(pending);
    expect(decision.nextWakeMs).toBe(wakeInMs === undefined ? undefined : NOW_MS + wakeInMs);
  });
});
