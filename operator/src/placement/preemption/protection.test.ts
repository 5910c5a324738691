import { expect, test } from '@jest/globals';
import { GRADE } from '../../../../common/model/grade.ts';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { guestPod } from '../../../../test/support/guestPod.ts';
import { waitingGroup } from '../../../../test/support/preemptionState.ts';
import { EVICTION_RULES } from '../../sharing/rank.ts';
import { serviceOfGuest } from '../../tasks/essential.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { isOwnWork } from './isOwnWork.ts';
import { spares, type VictimProtection } from './protection.ts';

const [ESSENTIAL, SPARE] = [
  { grade: () => GRADE.essential, isExempt: () => false },
  { grade: () => GRADE.spare, isExempt: () => false },
];
const BY_DEFAULT = { isRankedByDefault: true, role: rolePath('batch') } as const;

// biome-ignore format: a table
test.each<{ rule: keyof typeof EVICTION_RULES; when: string; protection?: Partial<VictimProtection>; taker?: Partial<TaskGroup>; stays: boolean }>([
  { rule: 'fairShare', when: 'it is exempt', stays: true },
  { rule: 'baseShare', when: 'it is only essential', protection: ESSENTIAL, stays: false },
  { rule: 'guarantee', when: 'it is exempt', stays: false },
  { rule: 'higherTier', when: 'it is essential, and within its share', protection: ESSENTIAL, stays: true },
  { rule: 'higherTier', when: 'it is spare', protection: SPARE, stays: false },
  { rule: 'higherTier', when: 'it is beyond its share', protection: { exceedsShare: () => true }, stays: false },
  { rule: 'higherTier', when: 'it names its tier', protection: { ...ESSENTIAL, isTierNamed: true }, stays: false },
  { rule: 'higherTier', when: 'it names its tier, but is exempt', protection: { isTierNamed: true }, stays: true },
  { rule: 'higherTier', when: 'it is revocable', protection: { tier: 'revocable' }, stays: false },
  { rule: 'higherTier', when: "it is Mezzo's own task", protection: { isGuest: false }, stays: false },
  { rule: 'higherTier', when: "it is in the taker's role", protection: { role: rolePath('web') }, stays: false },
  { rule: 'higherPriority', when: 'the taker is preemptible', taker: { tier: 'preemptible' }, stays: false },
  { rule: 'higherPriority', when: "nobody chose the taker's rank", taker: BY_DEFAULT, stays: true },
  { rule: 'higherPriority', when: 'that taker meets an essential guest', taker: BY_DEFAULT, protection: ESSENTIAL, stays: false },
  { rule: 'higherPriority', when: "that taker meets Mezzo's own task", taker: BY_DEFAULT, protection: { isGuest: false }, stays: false },
  { rule: 'higherPriority', when: 'a budget needs that task', taker: BY_DEFAULT, protection: { isGuest: false, isForBudget: () => true }, stays: true },
])('under the rule $rule, a guest stays if $when: $stays', ({ rule, protection, taker, stays }) => {
  const exempt: VictimProtection = { role: rolePath('batch'), tier: 'preemptible', isGuest: true, grade: () => GRADE.exempt, isForBudget: () => false, isExempt: () => true, exceedsShare: () => false };
  expect(spares(EVICTION_RULES[rule], waitingGroup({}, taker), { ...exempt, ...protection })).toBe(stays);
});

const REPLICA = taskViewOf(guestPod('a', 'ready'));

test.each<[Partial<TaskGroup>, boolean]>([
  [{ jobKey: 'PodSet/apps/set' }, true],
  [{ parent: 'apps/a' }, true],
  [{ service: serviceOfGuest(REPLICA.pod) ?? '' }, true],
  [{ controller: 'uid-web-new' }, true],
  [{ parent: 'apps/b', service: 'other', controller: 'other' }, false],
])('a running Pod is the own work of a group with %j: %s', (group, isOwn) => {
  expect(isOwnWork(REPLICA, waitingGroup({}, group))).toBe(isOwn);
});
