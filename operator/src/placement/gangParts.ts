// A gang is a set of Pods that must run together. Its members may differ, such as one launcher and
// eight workers. The members of one kind form a *part*.

import { type Gang, partMinimumOf } from '../../../common/model/gang.ts';
import { shortHash, stableJson } from '../../../common/model/hash.ts';
import { memoize } from '../../../common/model/memo.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { requestsAsked } from '../../../common/schema/podRequests.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { guestRulesOf } from './guestRules.ts';

/** Returns a guest's part: the one that its owner declares, or else a hash of its size and node rules. */
export const partNameOf = (pod: Pod): string => pod.guest?.gang?.part ?? shapeOf(pod);

const shapeOf = memoize((pod: Pod) => {
  const { constraints, placement } = guestRulesOf(pod);
  const { nodeSelector = {}, tolerations = [] } = pod.spec;
  const rules = [constraints, nodeSelector, tolerations, placement.nodeAffinity ?? []];
  return shortHash(stableJson([requestsAsked(pod.spec), rules]), 8);
});

/** Returns the gang with `part` set to the part of this member. */
export const gangOfMember = (gang: Gang, pod: Pod): Gang =>
  gang.parts === undefined ? gang : { ...gang, part: partNameOf(pod) };

/**
 * Returns how many members of `gang.part` can be lost before the gang breaks. The result is negative
 * if `members` are already too few.
 */
export const spareAmong = (gang: Gang, members: readonly TaskView[]): number =>
  gang.needsEachPart
    ? members.filter(({ pod }) => partNameOf(pod) === gang.part).length - partMinimumOf(gang)
    : members.length - gang.minCount;
