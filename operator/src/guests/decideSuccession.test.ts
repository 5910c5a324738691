import { expect, test } from '@jest/globals';
import type { Vacancy } from '../scheduler/holds/vacancy.ts';
import { decideSuccession, type SuccessionFacts } from './decideSuccession.ts';
import { type GuestPod, membersAmong } from './rules/members.ts';

const KEY = 'PodSet/apps/web';

const podOf = (kind: string, uid: string) =>
  ({ metadata: { name: uid, uid }, spec: {}, guest: { owner: { kind, name: 'web' } } }) as GuestPod;
const ownerOf = (spec: object, status = {}) => ({ metadata: { name: 'web' }, spec, status });
const failed = { conditions: [{ type: 'FailureTarget', status: 'True' }] };

interface Row {
  readonly when: string;
  readonly kind: string;
  readonly owner: SuccessionFacts['owner'];
  /** The uids of the Pods that stay. The Pod `old`, with the number 2, has left its room. */
  readonly staying?: readonly string[];
  readonly isHeld: boolean;
}

// biome-ignore format: one row per case
test.each<Row>([
  { when: 'a Deployment lacks a Pod', kind: 'Deployment', owner: ownerOf({ replicas: 3 }), isHeld: true },
  { when: 'a Deployment has all its Pods', kind: 'Deployment', owner: ownerOf({ replicas: 2 }), isHeld: false },
  { when: 'the cache does not show the eviction yet', kind: 'Deployment', owner: ownerOf({ replicas: 3 }), staying: ['a', 'b', 'old'], isHeld: true },
  { when: 'the owner is gone', kind: 'Deployment', owner: 'gone', isHeld: false },
  { when: 'the owner cannot be read', kind: 'Deployment', owner: undefined, isHeld: true },
  { when: 'the ordinal is too high', kind: 'StatefulSet', owner: ownerOf({ replicas: 2 }), isHeld: false },
  { when: 'the ordinals start at 1', kind: 'StatefulSet', owner: ownerOf({ replicas: 2, ordinals: { start: 1 } }), isHeld: true },
  { when: 'a Job goes on', kind: 'Job', owner: ownerOf({ parallelism: 3, completions: 3 }), isHeld: true },
  { when: 'a Job needs no further Pod', kind: 'Job', owner: ownerOf({ parallelism: 3, completions: 3 }, { succeeded: 1 }), isHeld: false },
  { when: 'a Job is suspended', kind: 'Job', owner: ownerOf({ parallelism: 3, suspend: true }), isHeld: false },
  { when: 'a Job has failed', kind: 'Job', owner: ownerOf({ parallelism: 3 }, failed), isHeld: false },
])('if $when, the room is held: $isHeld', ({ kind, owner, staying = ['a', 'b'], isHeld }) => {
  const old = { pod: podOf(kind, 'old') } as unknown as Vacancy['old'];
  const vacancies = [{ jobKey: KEY, instance: 2, old }];
  const ofOwner = { ...membersAmong([]), staying: staying.map((uid) => podOf(kind, uid)) };
  expect(decideSuccession({ key: KEY, ofOwner, vacancies, owner })).toMatchObject({
    own: isHeld ? vacancies : [],
    unneeded: isHeld ? [] : vacancies,
  });
});

test.each([
  { replicas: 1, isHeld: true },
  { replicas: 0, isHeld: false },
])('a stored vacancy, which has no labels, follows the size of its part: %j', (row) => {
  const pod = podOf('RayCluster', 'old');
  const old = { pod: { ...pod, guest: { ...pod.guest, gang: { part: 'gpu worker' } } } };
  const vacancies = [{ jobKey: KEY, instance: 2, old: old as unknown as Vacancy['old'] }];
  const owner = ownerOf({ workerGroupSpecs: [{ groupName: 'gpu', replicas: row.replicas }] });
  const plan = decideSuccession({ key: KEY, ofOwner: membersAmong([]), vacancies, owner });
  expect(plan.unneeded).toEqual(row.isHeld ? [] : vacancies);
});
