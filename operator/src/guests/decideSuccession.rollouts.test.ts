import { expect, test } from '@jest/globals';
import { type GuestShape, guestPod, namesOf, type Phase } from '../../../test/support/guestPod.ts';
import type { Vacancy } from '../scheduler/holds/vacancy.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { decideRolloutNeeds } from './decideRolloutNeeds.ts';
import {
  blockedVacancy,
  decideSuccession,
  fitsIn,
  type Owner,
  type SuccessionFacts,
} from './decideSuccession.ts';
import { type GuestPod, membersAmong } from './rules/members.ts';

const KEY = 'PodSet/apps/set';
const old = (name: string, phase: Phase = 'ready', shape: GuestShape = {}) =>
  guestPod(name, phase, { revision: 'old', ...shape });
const [A, B, NEW, OLD] = [old('a'), old('b'), guestPod('n', 'gated'), old('o', 'gated')];
const LARGE = guestPod('n', 'gated', { cpus: 2 });
const left = (more: Partial<Vacancy> = {}, pod = old('l', 'leaving')): Vacancy => ({
  jobKey: KEY,
  instance: 0,
  old: taskViewOf(pod),
  ...more,
});
const NO_SHRINKING = { replicas: 3, strategy: { rollingUpdate: { maxUnavailable: '0%' } } };

interface Case extends Partial<Owner> {
  readonly when: string;
  readonly pods: readonly GuestPod[];
  readonly vacancies?: readonly Vacancy[];
}

/** By default, a Deployment of 3 rolls out. */
const factsOf = ({ pods, vacancies = [], ...owner }: Case): SuccessionFacts => ({
  key: KEY,
  ofOwner: membersAmong(pods),
  vacancies,
  owner: { metadata: { name: 'web' }, spec: { replicas: 3 }, current: 'web-new', ...owner },
});
const numbered = (instance: number, phase: Phase) =>
  guestPod(`db-${instance}`, phase, { owner: 'StatefulSet/db', guest: { instance } });
const leftBy = (instance: number, more: Partial<Vacancy> = {}) =>
  left({ instance, ...more }, numbered(instance, 'leaving'));

// biome-ignore format: a table
test.each<Case & { takers: string | undefined; isOfRollout: boolean }>([
  { when: 'both revisions wait', pods: [OLD, NEW], takers: 'n o', isOfRollout: true },
  { when: 'only the old revision waits', pods: [OLD], takers: 'o', isOfRollout: false },
  { when: 'new Pods cannot be created', pods: [], status: { replicas: 3, updatedReplicas: 2 }, takers: '', isOfRollout: true },
  { when: 'the new Pod cannot use the capacity', pods: [OLD, NEW], vacancies: [left({ isUnusable: true })], takers: 'o', isOfRollout: true },
  { when: 'no old Pod waits for unusable capacity', pods: [NEW], vacancies: [left({ isUnusable: true })], takers: 'n', isOfRollout: true },
  { when: 'the capacity has an heir', pods: [guestPod('x', 'gated', { revision: 'third' }), NEW], vacancies: [left({ heir: 'web-new' })], takers: 'n', isOfRollout: true },
  { when: 'the rollout has turned', pods: [OLD, NEW], current: 'web-old', fallsBack: true, takers: 'o', isOfRollout: true },
  { when: 'new Pods cannot be placed', pods: [guestPod('f', 'gated', { guest: { fault: { reason: 'Pending', message: '' } } }), guestPod('v', 'gated', { spec: { schedulerName: 'volcano' } })], takers: '', isOfRollout: true },
  { when: 'the new Pod is in another PodSet', pods: [OLD, guestPod('n', 'gated', { guest: { set: 'other' } })], takers: undefined, isOfRollout: true },
  { when: 'the Pods have numbers', pods: [numbered(0, 'gated'), numbered(1, 'gated')], vacancies: [leftBy(1)], takers: 'db-1', isOfRollout: false },
  { when: 'the owner is being deleted', pods: [NEW], metadata: { name: 'web', deletionTimestamp: 'now' }, takers: undefined, isOfRollout: false },
])('if $when, the room of an old Pod is for: $takers', ({ takers, isOfRollout, ...row }) => {
  const { own, ofRollout } = decideSuccession(factsOf({ vacancies: [left()], ...row }));
  expect(own[0] && namesOf(own[0].takers)).toBe(takers);
  expect(ofRollout.length > 0).toBe(isOfRollout);
});

// biome-ignore format: a table
test.each<Case & { overtaken: string }>([
  { when: 'all new Pods serve', pods: [old('a', 'starting'), guestPod('r', 'ready'), OLD, NEW], overtaken: 'o' },
  { when: 'a new Pod does not serve', pods: [A, guestPod('r', 'starting'), OLD, NEW], overtaken: '' },
  { when: 'the rollout is paused', pods: [OLD, NEW], spec: { paused: true }, overtaken: '' },
  { when: 'the new template is unknown', pods: [OLD, NEW], current: undefined, overtaken: '' },
])('if $when, new Pods pass "$overtaken"', (row) => {
  expect(namesOf(decideSuccession(factsOf(row)).overtaken)).toBe(row.overtaken);
});

// biome-ignore format: a table
test.each<Case & { counts?: [missing: number, lacking: number, growsTo?: number] }>([
  { when: 'one revision exists', pods: [A, OLD] },
  { when: 'the owner is no Deployment', pods: [A, numbered(0, 'gated')] },
  { when: 'it has one replica', pods: [A, NEW], spec: { replicas: 1 } },
  { when: 'it may not shrink', pods: [A, NEW], spec: NO_SHRINKING },
  { when: 'it may not shrink, but has turned', pods: [A, NEW], spec: NO_SHRINKING, fallsBack: true, counts: [2, 1] },
  { when: 'two Pods run', pods: [A, B, NEW], counts: [1, 0] },
  { when: 'only a vacancy is left', pods: [NEW], vacancies: [left()], counts: [2, 1] },
  { when: 'its budget needs three Pods', pods: [{ ...A, budget: { name: 'b', desiredHealthy: 3 } }, B, NEW], counts: [1, 2] },
  { when: 'the new Pod is larger', pods: [A, guestPod('r', 'ready', { cpus: 2 }), LARGE], counts: [1, 0, 4] },
  { when: 'only a new Pod is smaller', pods: [old('a', 'ready', { cpus: 2 }), guestPod('r', 'ready'), LARGE], counts: [1, 0] },
  { when: 'an old Pod waits beside the larger one', pods: [A, B, LARGE, OLD], counts: [1, 0] },
  { when: 'the growing rollout is paused', pods: [A, B, LARGE], spec: { replicas: 3, paused: true }, counts: [1, 0] },
])('if $when, the missing, lacking and most Pods of a rollout are $counts', ({ counts, ...row }) => {
  const { rollout } = decideSuccession(factsOf(row));
  expect(rollout && [rollout.missing, rollout.lacking, rollout.growsTo]).toEqual(counts && [counts[0], counts[1], counts[2]]);
});

test('a new Pod may follow each live Pod of another revision', () => {
  const pods = [A, OLD, old('l', 'leaving'), old('e', 'failed'), guestPod('r', 'ready'), NEW];
  expect(namesOf(decideSuccession(factsOf({ when: '', pods })).rollout?.predecessorsOf(NEW))).toBe(
    'o a l',
  );
});

test('a Pod fits in the room of an old one with the same role and tier, and no less of anything', () => {
  const task = taskViewOf(A);
  const others = [{}, { role: 'other' }, { tier: 'production' }, { resources: { cpus: 999 } }];
  expect(others.map((other) => fitsIn(NEW, { ...task, ...other } as Vacancy['old']))).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

// biome-ignore format: a table
test.each<Case & { size: number | undefined }>([
  { when: 'it does not roll out', pods: [A, OLD], size: undefined },
  { when: 'one old Pod runs', pods: [A, NEW], size: 2 },
  { when: 'two old Pods run, and no new one', pods: [A, B, NEW], size: 1 },
  { when: 'a new Pod has started', pods: [A, B, guestPod('r', 'ready')], size: 2 },
  { when: 'it may not shrink', pods: [A, B, NEW], spec: NO_SHRINKING, size: 4 },
  { when: 'it is paused', pods: [A, NEW], spec: { replicas: 3, paused: true }, size: undefined },
  { when: 'only new Pods run', pods: [guestPod('r', 'ready'), OLD], size: undefined },
  { when: 'a StatefulSet scales down past a waiting member', pods: [numbered(1, 'gated'), numbered(2, 'ready'), numbered(3, 'ready')], size: 4 },
  { when: 'its ordinals start at 1', pods: [numbered(1, 'gated'), numbered(3, 'ready')], spec: { replicas: 3, ordinals: { start: 1 } }, size: undefined },
  { when: 'its last member waits', pods: [numbered(3, 'ready'), numbered(4, 'gated')], size: undefined },
])('if $when, a service of 3 needs $size Pods for its rollout', (row) => {
  const { ofOwner, owner } = factsOf(row);
  expect(decideRolloutNeeds(ofOwner, owner)).toEqual(row.size && { size: row.size, replicas: 3 });
});

const FIRST = numbered(1, 'gated');

// biome-ignore format: a table
test.each<Case & { from: number | undefined }>([
  { when: 'a later member has left capacity', pods: [FIRST, numbered(5, 'gated')], vacancies: [leftBy(0), leftBy(2)], from: 2 },
  { when: 'the successor of that member exists', pods: [FIRST, numbered(2, 'gated')], vacancies: [leftBy(2)], from: undefined },
  { when: 'the Pods start in parallel', pods: [FIRST], vacancies: [leftBy(2)], spec: { podManagementPolicy: 'Parallel' }, from: undefined },
  { when: 'the waiting member has capacity', pods: [FIRST], vacancies: [leftBy(1), leftBy(2)], from: undefined },
  { when: 'it has only quota', pods: [FIRST], vacancies: [leftBy(1, { isRoomless: true }), leftBy(2, { isRoomless: true }), leftBy(3)], from: 3 },
  { when: 'the Pods have no numbers', pods: [FIRST], vacancies: [left({ instance: 2 })], from: undefined },
])('if $when, member 1 of a StatefulSet gets the room of member $from', ({ from, ...row }) => {
  const blocked = blockedVacancy(factsOf(row));
  expect(blocked && [blocked.instance, blocked.vacancy.instance]).toEqual(from && [1, from]);
});
