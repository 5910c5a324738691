import { describe, expect, test } from '@jest/globals';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Demand, Workload } from '../workload.ts';
import {
  decideReplacement,
  nextDeadlines,
  type Observation,
  type ReplacementEvent,
} from './decideReplacement.ts';
import type { Replacement, ReplacementState } from './replacement.ts';

type Kind = ReplacementState['kind'];

/** The old task stopped at 0 and ended at 1 s. Its successor has been pending since 2 s. */
const STATES: { readonly [K in Kind]: ReplacementState & { kind: K } } = {
  stopping: { kind: 'stopping' },
  vacant: { kind: 'vacant', endedMs: 1000 },
  pending: { kind: 'pending', endedMs: 1000, pendingMs: 2000 },
  unusable: { kind: 'unusable', endedMs: 1000 },
};

const taskOf = (kind?: string, gang?: object) =>
  ({
    jobUid: 'uid',
    instance: 0,
    pod: { metadata: {}, guest: kind && { owner: { kind }, gang } },
  }) as unknown as Replacement['old'];
const JOB = { old: taskOf() };
const MEMBER = { old: taskOf('Job', {}) };
const LATER_PART = { old: taskOf('JobSet', { part: 'workers' }) };
const PREEMPTING = { ...JOB, successor: { needsVictims: true } as Replacement['successor'] };
const FAILED = { ...JOB, cause: 'failure', dueMs: 30_000 } as const;

/** By default, the replica of a Deployment. */
const replacementIn = (kind: Kind, more?: Partial<Replacement>) =>
  ({
    old: taskOf('Deployment'),
    successor: {},
    cause: 'update',
    stoppedMs: 0,
    state: STATES[kind],
    ...more,
  }) as Replacement;

const workload = { uid: 'uid', isUpdating: true, needs: () => true } as unknown as Workload;
const pending = {} as Demand;
const liveTask = (metadata: object) =>
  ({ deleting: 'deletionTimestamp' in metadata, pod: { metadata } }) as TaskView;
const RUNNING = liveTask({});
/** It counts as stuck after 45 s. */
const TERMINATING = liveTask({ deletionTimestamp: '1970-01-01T00:00:30Z' });

const at = (ms: number, more?: Partial<Observation>): Observation => ({
  kind: 'observed',
  monotonicMs: ms,
  wallMs: ms,
  live: undefined,
  workload,
  pending: undefined,
  isVictim: false,
  isGangIdle: false,
  isClosedTo: () => false,
  ...more,
});
const checked = (isRoomless: boolean): ReplacementEvent => ({
  kind: 'roomChecked',
  check: { isRoomless, isCrowded: false },
  isEmpty: isRoomless,
});
const startFailed = { kind: 'startFailed' } as const;
const CROWDED = { lastCheck: { isRoomless: false, isCrowded: true } };
const CLOSED = { pending, isClosedTo: () => true };

type Outcome = Kind | 'over' | 'same';
interface Row {
  readonly name: string;
  readonly of?: Partial<Replacement>;
  readonly event: ReplacementEvent;
  /** The outcome in each state. */
  readonly to: Readonly<Record<Kind, Outcome>>;
  /** What the event records, unless the replacement is over. */
  readonly sets?: Partial<Pick<Replacement, 'hasLeftRoom' | 'hasLapsed' | 'isForRollout'>>;
}

const all = (to: Outcome) => ({ stopping: to, vacant: to, pending: to, unusable: to });
const SAME = all('same');
const ENDED = { ...SAME, stopping: 'vacant' } as const;
const NOW_PENDING = { ...SAME, stopping: 'pending', vacant: 'pending' } as const;
const EXPIRED = { ...all('over'), stopping: 'vacant' } as const;
const [LEFT, LAPSED] = [{ hasLeftRoom: true }, { hasLapsed: true }];

// biome-ignore format: one row per event
const ROWS: Readonly<Record<ReplacementEvent['kind'], readonly [Row, ...Row[]]>> = {
  observed: [
    { name: 'the old task is terminating', event: at(3000, { live: TERMINATING }), to: SAME },
    { name: 'the old task has ended', event: at(3000), to: ENDED },
    { name: 'the successor is pending', event: at(11_999, { pending }), to: NOW_PENDING },
    { name: 'the successor is late', event: at(12_000, { pending }), to: { ...NOW_PENDING, pending: 'unusable' } },
    { name: 'a member of a gang is late', of: MEMBER, event: at(12_000, { pending }), to: { ...NOW_PENDING, pending: 'over', unusable: 'over' } },
    { name: 'a later part stops waiting', of: LATER_PART, event: at(3000), to: { ...all('vacant'), unusable: 'over' } },
    { name: 'the node suits neither template', event: at(3000, CLOSED), to: { ...NOW_PENDING, unusable: 'over' } },
    { name: 'a drained node is closed', of: { ...JOB, cause: 'drain' }, event: at(3000, CLOSED), to: NOW_PENDING, sets: LEFT },
    { name: 'the gang has no tasks', event: at(3000, { isGangIdle: true }), to: ENDED, sets: LEFT },
    { name: 'a guest is a victim', event: at(3000, { isVictim: true }), to: all('over') },
    { name: 'an updated task is a victim', of: JOB, event: at(3000, { isVictim: true }), to: ENDED, sets: LAPSED },
    { name: 'an evicted task is a victim', of: { ...JOB, cause: 'eviction' }, event: at(3000, { isVictim: true }), to: all('over') },
    { name: 'an update is above a limit', of: { wasOverCommitted: true }, event: at(3000), to: ENDED },
    { name: 'a lost task is above a limit', of: { cause: 'lostNode', wasOverCommitted: true }, event: at(3000), to: all('over') },
    { name: 'the job is gone', of: JOB, event: at(3000, { workload: undefined }), to: all('over') },
    { name: 'the job has shrunk', of: JOB, event: at(3000, { workload: { ...workload, needs: () => false } }), to: all('over') },
    { name: 'a failed task has no update', of: FAILED, event: at(3000, { workload: { ...workload, isUpdating: false } }), to: all('over') },
    { name: 'an announced eviction has failed', event: at(10_000, { live: RUNNING }), to: all('over') },
    { name: 'a replica is stuck', event: at(45_001, { live: TERMINATING }), to: all('over') },
    { name: 'a numbered replica is stuck', of: { old: taskOf('StatefulSet') }, event: at(45_001, { live: TERMINATING }), to: SAME },
    { name: 'the vacancy has expired', event: at(61_000), to: EXPIRED },
  ],
  roomChecked: [
    { name: 'there is capacity', event: checked(false), to: SAME },
    { name: 'a job has no capacity', of: JOB, event: checked(true), to: SAME, sets: LAPSED },
    { name: 'a replica has no capacity', event: checked(true), to: { ...SAME, unusable: 'over' }, sets: LAPSED },
    { name: 'a presumed replica has no capacity', of: { cause: 'presumed' }, event: checked(true), to: { ...all('over'), stopping: 'same' }, sets: LAPSED },
    { name: 'a member has no capacity', of: MEMBER, event: checked(true), to: { ...all('over'), stopping: 'same' }, sets: LAPSED },
  ],
  startFailed: [
    { name: 'a replica cannot start', event: startFailed, to: SAME, sets: LEFT },
    { name: 'a task cannot start', of: JOB, event: startFailed, to: SAME, sets: LEFT },
    { name: 'a member cannot start', of: MEMBER, event: startFailed, to: all('over') },
    { name: 'a rollout cannot start', of: { isForRollout: true }, event: startFailed, to: all('unusable'), sets: { isForRollout: true } },
    { name: 'other tasks are in the way', of: { ...MEMBER, ...CROWDED }, event: startFailed, to: SAME },
  ],
  rolloutSeen: [{ name: 'the owner rolls out', event: { kind: 'rolloutSeen' }, to: SAME, sets: { isForRollout: true } }],
  gangIdle: [{ name: 'another member gives up', event: { kind: 'gangIdle' }, to: SAME, sets: LEFT }],
};

// A missing state or kind of event does not compile.
describe.each(Object.entries(ROWS))('the event %s', (eventKind, rows) => {
  const kinds = Object.keys(STATES) as Kind[];
  const pairs = rows.flatMap((row) => kinds.map((kind) => ({ ...row, kind })));
  test.each(pairs)('$kind: $name', ({ kind, of, event, to, sets = {} }) => {
    const next = decideReplacement(Object.freeze(replacementIn(kind, of)), event);
    expect(event.kind).toBe(eventKind);
    expect(next?.state.kind ?? 'over').toBe(to[kind] === 'same' ? kind : to[kind]);
    for (const flag of next ? (['hasLeftRoom', 'hasLapsed', 'isForRollout'] as const) : [])
      expect([flag, next?.[flag] ?? false]).toEqual([flag, sets[flag] ?? false]);
  });
});

test.each<[string, Partial<Replacement>, number]>([
  ['an update', JOB, 11_000],
  ['a successor that must preempt', PREEMPTING, 41_000],
  ['a task in its back-off', FAILED, 40_000],
  ['a Deployment', {}, 61_000],
  ['a rollout', { isForRollout: true }, 601_000],
])('the vacancy of %s ends at its next deadline', (_name, of, endMs) => {
  const vacant = replacementIn('vacant', of);
  const clock = of === FAILED ? 'wallMs' : 'monotonicMs';
  expect(nextDeadlines(vacant, at(3000))[clock]).toBe(endMs);
  expect(decideReplacement(vacant, at(endMs - 1))).toBeDefined();
  expect(decideReplacement(vacant, at(endMs))).toBeUndefined();
});

test('a drained task has time to start in room that returns late', () => {
  const roomless = { isRoomless: true, isCrowded: false };
  const waiting = replacementIn('vacant', { ...JOB, cause: 'drain', lastCheck: roomless });
  const seen = decideReplacement(waiting, at(30_000)) as Replacement;
  const withRoom = decideReplacement(seen, checked(false)) as Replacement;
  expect(decideReplacement(withRoom, at(39_999))).toBeDefined();
  expect(decideReplacement(withRoom, at(40_000))).toBeUndefined();
});
