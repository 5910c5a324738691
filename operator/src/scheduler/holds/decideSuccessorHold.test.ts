import { expect, test } from '@jest/globals';
import { agentId } from '../../../../common/model/ids.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { guestPod } from '../../../../test/support/guestPod.ts';
import { runningTask, waitingGroup } from '../../../../test/support/preemptionState.ts';
import { PURPOSES } from '../../capacity/hold.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { Demand, Workload } from '../workload.ts';
import { decideSuccessorHold, type SuccessorFacts } from './decideSuccessorHold.ts';
import type { Replacement } from './replacement.ts';

const JOB = runningTask('old', { cpus: 1000 }, { role: 'web', instance: 3 });
const GUEST = { ...taskViewOf(guestPod('old', 'ready')), agent: agentId('A') };
const MEMBER = {
  ...taskViewOf(guestPod('old', 'ready', { owner: 'Job/a', guest: { gang: { size: 2 } } })),
  agent: agentId('A'),
};
const successor = (cpus: number, needsVictims = false) =>
  ({
    agent: agentId('B'),
    resources: { cpus: cpus * 1000 },
    revocable: {},
    needsVictims,
  }) as Replacement['successor'];
const pendingWith = (cpus: number) =>
  ({ task: { group: waitingGroup({ cpus: cpus * 1000 }) } }) as Demand;
const ranked = (more: object) => ({ role: 'web', tier: 'preemptible', ...more }) as Workload;
const STOPPING = { state: { kind: 'stopping' } } as const;
const UNUSABLE = { state: { kind: 'unusable', endedMs: 0 } } as const;
const STUCK = {
  ...JOB,
  pod: { ...JOB.pod, metadata: { ...JOB.pod.metadata, deletionTimestamp: isoTime(0) } },
};

interface Case extends Partial<Replacement> {
  readonly when: string;
  /** The agents that have room. Default: both. */
  readonly room?: string;
  readonly facts?: Partial<SuccessorFacts>;
}

/** By default, a job's task of 1 CPU has ended on A, and an update has planned 2 CPUs on B. */
const decide = ({ room = 'AB', facts, ...more }: Case) =>
  decideSuccessorHold(
    {
      jobKey: 'key',
      old: JOB,
      stoppedMs: 0,
      stoppedAtMs: 0,
      wasOverCommitted: false,
      cause: 'update',
      successor: successor(2),
      state: { kind: 'vacant', endedMs: 0 },
      ...more,
    },
    {
      kind: 'observed',
      monotonicMs: 0,
      wallMs: 0,
      live: undefined,
      workload: undefined,
      pending: undefined,
      isVictim: false,
      isGangIdle: false,
      isClosedTo: () => false,
      pool: 'p',
      hasOtherRevision: false,
      roomFor: ({ agent }) => ({ fits: room.includes(agent), isCrowded: false }),
      ...facts,
    },
  );

// biome-ignore format: a table
test.each<Case & { hold?: [keyof typeof PURPOSES, string, number]; promised?: number }>([
  { when: 'its planned capacity is free', hold: ['successor', 'B', 2] },
  { when: 'the template has shrunk since', facts: { pending: pendingWith(1.5) }, hold: ['successor', 'B', 1.5] },
  { when: 'the template has grown since', facts: { pending: pendingWith(3) }, hold: ['predecessor', 'A', 1], promised: 2 },
  { when: 'it needs victims', successor: successor(2, true), hold: ['predecessor', 'A', 1], promised: 1 },
  { when: 'its planned capacity is taken', room: 'A', hold: ['predecessor', 'A', 1], promised: 2 },
  { when: 'all capacity is taken', room: '', hold: ['predecessor', 'A', 0], promised: 2 },
  { when: 'it has given up its capacity', hasLeftRoom: true, hold: ['predecessor', 'A', 0], promised: 2 },
  { when: 'all capacity is taken while the old task stops', room: '', ...STOPPING, facts: { live: JOB }, promised: 2 },
  { when: 'the old task has stopped for a minute', ...STOPPING, facts: { live: JOB, monotonicMs: 60_000 }, hold: ['predecessor', 'A', 1], promised: 2 },
  { when: 'the old task is stuck', ...STOPPING, facts: { live: STUCK, monotonicMs: 60_000, wallMs: 60_000 }, promised: 2 },
  { when: 'an evicted task has no capacity', room: '', cause: 'eviction', promised: 2 },
  { when: 'the old task has failed', room: 'A', cause: 'failure', hold: ['predecessor', 'A', 1] },
  { when: 'the old task is a victim', room: 'A', facts: { isVictim: true }, hold: ['predecessor', 'A', 1] },
  { when: 'it is revocable', room: 'A', facts: { workload: ranked({ tier: 'revocable' }) }, promised: 2 },
  { when: 'a job changes its tier', facts: { workload: ranked({ tier: 'production' }) }, hold: ['successor', 'B', 2] },
  { when: 'a guest has capacity', old: GUEST, hold: ['successor', 'B', 2] },
  { when: 'a guest changes its tier', old: GUEST, facts: { workload: ranked({ tier: 'production' }) }, hold: ['keptRoom', 'A', 1] },
  { when: 'a guest changes its role', old: GUEST, facts: { workload: ranked({ role: 'other' }) }, hold: ['keptRoom', 'A', 1] },
  { when: 'a guest could not use its capacity', old: GUEST, ...UNUSABLE, heir: 'new', hold: ['predecessor', 'A', 1] },
  { when: "a guest's quota has lapsed", old: GUEST, room: 'A', hasLapsed: true, hold: ['keptRoom', 'A', 1] },
  { when: "a guest's role is over-committed", old: GUEST, room: 'A', wasOverCommitted: true, hold: ['keptRoom', 'A', 1] },
  { when: 'that guest is in an update', old: GUEST, room: 'A', wasOverCommitted: true, facts: { hasOtherRevision: true }, hold: ['predecessor', 'A', 1] },
  { when: 'a guest was evicted for a larger heir', old: GUEST, heir: 'new', facts: { pending: pendingWith(3) }, hold: ['predecessor', 'A', 1], promised: 3 },
  { when: 'a replica has no capacity', old: GUEST, room: '', promised: 2 },
  { when: 'it has another tier as well', old: GUEST, room: '', facts: { workload: ranked({ tier: 'production' }) } },
  { when: "a Job's member has no capacity", old: MEMBER, room: '' },
  { when: 'a presumed Pod has no capacity', old: GUEST, room: 'A', cause: 'presumed' },
  { when: 'it is part of a rollout', old: GUEST, room: 'A', cause: 'presumed', isForRollout: true, hold: ['predecessor', 'A', 1] },
])('if $when, a successor holds $hold, and is promised $promised CPUs', ({ hold, promised, ...row }) => {
  const { request, check, isEmpty } = decide(row);
  expect(request && [request.purpose, request.agent, (request.resources['cpus'] ?? 0) / 1000]).toEqual(hold && [PURPOSES[hold[0]], hold[1], hold[2]]);
  expect(check.promise?.resources).toEqual(promised && { cpus: promised * 1000 });
  expect(check).toMatchObject({ isRoomless: hold === undefined, isCrowded: false });
  expect(isEmpty).toBe(!row.facts?.live && !hold?.[2]);
});

const ONE = { cpus: 1000 };
const WHOLE_QUOTA = { agent: 'A', unreserved: ONE, inRole: ONE, inTier: ONE };
const ONLY_ROOM = { agent: 'A', unreserved: ONE };

// biome-ignore format: a table
test.each<Case & { replaces?: object; mayPassLimit?: boolean; movedPod?: string }>([
  { when: 'the old task has ended', replaces: WHOLE_QUOTA, mayPassLimit: true },
  { when: 'it was evicted, and still stops', cause: 'drain', ...STOPPING, replaces: WHOLE_QUOTA, movedPod: 'old' },
  { when: 'its quota has lapsed', hasLapsed: true, replaces: ONLY_ROOM },
  { when: "a guest's role is over-committed", old: GUEST, wasOverCommitted: true, replaces: ONLY_ROOM, mayPassLimit: false },
  { when: 'a guest is deleted within its limits', old: GUEST, replaces: WHOLE_QUOTA, mayPassLimit: false },
  { when: 'a task is evicted within its limits', cause: 'eviction', replaces: WHOLE_QUOTA, mayPassLimit: false, movedPod: 'old' },
  { when: 'it is only presumed', cause: 'presumed' },
  { when: 'it had another role', facts: { workload: ranked({ role: 'other' }) } },
])('the quota that a successor takes over if $when', ({ replaces, mayPassLimit, movedPod, ...row }) => {
  const { request } = decide(row);
  expect([request?.replaces, request?.movedPod]).toEqual([replaces, movedPod]);
  expect(request?.inherits).toEqual(mayPassLimit === undefined ? undefined : { role: 'web', tier: 'preemptible', pool: 'p', resources: ONE, revocable: {}, reserved: {}, mayPassLimit, wasOverCommitted: row.wasOverCommitted ?? false });
});
