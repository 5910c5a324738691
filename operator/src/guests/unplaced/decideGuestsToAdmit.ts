// Some gated Pods have a reason (a *ground*) to be admitted without a node, such as that no node is
// large enough, so that an autoscaler must see them. Once admitted, such a Pod is *unplaced* until
// it is bound. This file decides how long these Pods wait first, in which order they are admitted,
// and how many for each role.

import { entryOf } from '../../../../common/model/memo.ts';
import { RoleOrder } from '../../placement/roleOrder.ts';
import { isUnschedulable } from '../../tasks/unschedulable.ts';
import type { GuestPod } from '../rules/members.ts';
import { needsOf } from '../rules/needs.ts';
import { type Candidate, type Ground, Grounds } from './decideGround.ts';

/** The wait for each of `GROUNDS`. A new node may get its labels and devices a little late. */
export const PATIENCE_MS = {
  lowerPods: 0,
  uncounted: 10_000,
  notReady: 10_000,
  noNode: 10_000,
};
/** Placeholders ask for nodes in the order of pools and shares, so they get time to go first. */
export const PATIENCE_WITH_PLACEHOLDERS_MS = { ...PATIENCE_MS, noNode: 300_000 };
/** Unplaced Pods get a new node before all gated ones, so a role may have only so many. */
const MAX_UNPLACED = 10;
export const ADMITTED_PER_ROUND = 50;

/** Equal for the Pods that wait for the same nodes. Each service has a key of its own. */
function needKeyOf(pod: GuestPod): string {
  const { role, service, resources } = needsOf(pod).group;
  const { nodeSelector, tolerations, priority } = pod.spec;
  return JSON.stringify([role, service, resources, nodeSelector, tolerations, priority]);
}

interface Facts {
  /** The gated Pods of each line, in the order of the queue. */
  readonly lines: readonly (readonly Candidate[])[];
  readonly unplaced: readonly GuestPod[];
  readonly grounds: Grounds;
  readonly order: () => RoleOrder;
  /** Returns the Pod as admitted, or undefined if its limits do not allow that beside the earlier ones. */
  readonly withinLimits: (candidate: Candidate) => GuestPod | undefined;
  /** True if placeholder Pods ask an autoscaler for nodes. */
  readonly canGrow: boolean;
  readonly nowMs: number;
}

export interface GuestToAdmit {
  readonly pod: GuestPod;
  readonly admitted: GuestPod;
  readonly ground: Ground;
}

/**
 * Yields the admissions of one round, for the role with the lowest share first. A line ends at its
 * first Pod that is refused.
 * Assumes: the caller reserves the quota of each admission before it takes the next.
 */
export function* decideGuestsToAdmit(facts: Facts): Generator<GuestToAdmit> {
  const { unplaced, grounds, order, nowMs } = facts;
  const patienceMs = facts.canGrow ? PATIENCE_WITH_PLACEHOLDERS_MS : PATIENCE_MS;
  const setsWithUnplaced = new Set(unplaced.map((pod) => needsOf(pod).group.jobKey));
  const hasSchedulerTriedAll = unplaced.every(isUnschedulable);
  const unplacedNeedsByRole = new Map<string, string[]>();
  const unplacedNeedsOf = ({ guest }: GuestPod) =>
    entryOf(unplacedNeedsByRole, guest.role, () => []);
  for (const pod of unplaced) unplacedNeedsOf(pod).push(needKeyOf(pod));
  // One unplaced Pod for each need is enough to show that need to an autoscaler.
  const roleMayAdd = (pod: GuestPod): boolean =>
    unplacedNeedsOf(pod).length < MAX_UNPLACED && !unplacedNeedsOf(pod).includes(needKeyOf(pod));
  const dueGround = ({ pod, task }: Candidate): Ground | undefined => {
    if (setsWithUnplaced.has(task.group.jobKey)) return undefined;
    const ground = grounds.of({ pod, task });
    if (!ground || nowMs - task.sinceMs < patienceMs[ground.kind]) return undefined;
    // `site` is where kube-scheduler may bind the Pod. An untried earlier Pod may take that room.
    if (ground.site && !hasSchedulerTriedAll) return undefined;
    const willPreempt = ground.kind === 'lowerPods';
    return willPreempt || roleMayAdd(pod) ? ground : undefined;
  };
  const headOf = ([head]: readonly Candidate[]) => head as Candidate;
  const byShare = (left: readonly Candidate[], right: readonly Candidate[]): number =>
    order().compare(headOf(left).task.group.role, headOf(right).task.group.role);
  const lines = facts.lines.filter((line) => dueGround(headOf(line))).sort(byShare);
  let count = 0;
  while (lines.length > 0 && count < ADMITTED_PER_ROUND) {
    const [head, ...rest] = lines.shift() as [Candidate, ...Candidate[]];
    const ground = dueGround(head);
    const admitted = ground && facts.withinLimits(head);
    if (!ground || !admitted) continue;
    yield { pod: head.pod, admitted, ground };
    count += 1;
    unplacedNeedsOf(head.pod).push(needKeyOf(head.pod));
    // The following decisions count this Pod on its likely node, and in its role's share.
    if (ground.site) grounds.assume(head, ground.site);
    order().charge(head.task.group.role, head.task.group.resources);
    if (rest.length > 0) lines.unshift(rest);
    lines.sort(byShare);
  }
}
