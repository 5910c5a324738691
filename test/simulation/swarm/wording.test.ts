import { expect, test } from '@jest/globals';
import { playInBothWordings } from './playInBothWordings.ts';
import { readStory } from './readStory.ts';

// Wording changes no behaviour: with each sentence replaced by its code, the same happens to the
// same Pods at the same times, and `mezzo doctor` reports the same checks.
//
// Events with equal notes are merged, so the play in codes can write fewer of them. In a few stories
// that shifts the fake API server's uids or its random delays. Those stories do not belong here.

// biome-ignore format: a table
test.each<{ story: string; says?: string; check?: string }>([
  // Limits
  { story: 'pod-without-a-node-keeps-its-quota', says: 'HeldForOthers' },
  { story: 'refused-cluster-limit-evicts-nothing-in-a-pool', says: 'QuotaRefused' },
  { story: 'guest-bound-outside-its-reservation-keeps-the-limit', says: 'ReservationsCount' },
  { story: 'promise-follows-vacancy-to-another-podset', says: 'LargerThanTierLimit', check: 'NeverFits' },
  // Reclaim, preemption and moves
  { story: 'higher-priority-takes-exempt-task-beside-fair-share', says: 'ReclaimDue', check: 'EssentialPodsKeepRoom' },
  { story: 'guarantee-of-the-cluster-serves-beside-an-occupied-pool', says: 'ReclaimDue', check: 'PoolWithoutNodes' },
  { story: 'report-names-one-of-two-obstacles', says: 'PreemptionBlocked' },
  { story: 'budget-and-service-count-a-task-once', says: 'PodBeingDeleted' },
  { story: 'move-that-served-its-instance-is-completed', says: 'MovingTasks' },
  // Retries
  { story: 'retry-of-a-guest-waits-after-an-eviction', says: 'RetryAvoidsNodes' },
  { story: 'retry-preempts-beside-node-that-rejected-it', says: 'BackingOff' },
  // Gangs
  { story: 'gang-reads-that-a-share-protects-its-victim', says: 'GangWaits', check: 'EssentialPodsKeepRoom' },
  { story: 'gang-that-preempts-starts-in-one-pool', says: 'ReservedForGang' },
  { story: 'gang-that-never-ran-holds-no-room', says: 'ShareUsedUp' },
  // Updates
  { story: 'old-task-fails-in-update-above-limit', says: 'Held' },
  { story: 'gang-returns-to-no-template-that-was-never-ready', says: 'Held' },
  { story: 'rollout-evicts-nothing-for-an-old-template', says: 'LargerThanNodes' },
  // Frameworks
  { story: 'gang-starts-beside-a-slow-offer', says: 'ReservedForGang' },
  { story: 'framework-without-request-asks-for-one-task' },
  { story: 'guest-that-moves-for-a-framework-gets-its-place' },
  // Changes of leader
  { story: 'interrupted-eviction-of-framework-task-is-taken-back' },
  { story: 'no-eviction-for-a-node-that-is-gone', says: 'LargerThanNodes' },
  { story: 'guest-learns-that-its-quota-is-unreadable', says: 'QuotaUnreadable' },
  { story: 'reservation-waits-for-tasks-of-a-deleted-one', says: 'ReclaimOff', check: 'ReclaimOff' },
])('$story plays the same in codes', async ({ story, says, check }) => {
  const file = new URL(`stories/${story}.yaml`, import.meta.url);
  const { worded, coded, violations } = await playInBothWordings(readStory(file));
  expect(violations).toEqual([]);
  expect(worded.pods).not.toEqual([]);
  expect(coded.pods).toEqual(worded.pods);
  expect(coded.checks).toEqual(worded.checks);
  if (check) expect(coded.checks).toContainEqual(expect.stringContaining(` ${check} `));
  if (says) {
    const code = expect.stringMatching(new RegExp(`(^|; |: )${says}(;|$)`));
    expect([...coded.messages]).toContainEqual(code);
    expect([...worded.messages]).not.toContainEqual(code);
  }
});
