// Decides how long a Pod waits before it is admitted without a node, in which order such Pods are
// admitted, and how many for each role.

import { entryOf } from '../../../../common/model/memo.ts';
import { RoleOrder } from '../../placement/roleOrder.ts';
import { isUnschedulable } from '../../tasks/unschedulable.ts';
import type { GuestPod } from '../rules/members.ts';
import { needsOf } from '../rules/needs.ts';
import { type Candidate, type Ground, Grounds } from './decideGround.ts';

/** How long a Pod waits first. A new node may get its labels and devices a little late. */
export const PATIENCE_MS = {
  lowerPods: 0,
  uncounted: 10_000,
  notReady: 10_000,
  noNode: 10_000,
};
/** Where nodes are sure to come, placeholders get time to ask in the order of pools and shares. */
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
  /** The gated Pods of each task group, in the order of the queue. */
  readonly lines: readonly (readonly Candidate[])[];
  readonly unplaced: readonly GuestPod[];
  readonly grounds: Grounds;
  readonly order: () => RoleOrder;
  /**
   * Returns the Pod as it is after its admission, if its limits allow that beside the earlier ones.
   */
  readonly withinLimits: (candidate: Candidate) => GuestPod | undefined;
  readonly canGrow: boolean;
  readonly nowMs: number;
}

export interface GuestToAdmit {
  readonly pod: GuestPod;
  readonly admitted: GuestPod;
  readonly ground: Ground;
}

/**
 * Yields the admissions of one round, for the role with the lowest share first.
 * Assumes: the caller promises the quota of each admission before it takes the next.
 */
export function* decideGuestsToAdmit(facts: Facts): Generator<GuestToAdmit> {
  const { unplaced, grounds, order, nowMs } = facts;
  const patienceMs = facts.canGrow ? PATIENCE_WITH_PLACEHOLDERS_MS : PATIENCE_MS;
  const refusedSets = new Set(unplaced.map((pod) => needsOf(pod).group.jobKey));
  // The room that an earlier admission will take is known once kube-scheduler has tried that Pod.
  const isRoomKnown = unplaced.every(isUnschedulable);
  const needsByRole = new Map<string, string[]>();
  const needsBeside = ({ guest }: GuestPod) => entryOf(needsByRole, guest.role, () => []);
  for (const pod of unplaced) needsBeside(pod).push(needKeyOf(pod));
  const hasPlace = (pod: GuestPod): boolean =>
    needsBeside(pod).length < MAX_UNPLACED && !needsBeside(pod).includes(needKeyOf(pod));
  const dueGround = ({ pod, task }: Candidate): Ground | undefined => {
    const ground = refusedSets.has(task.group.jobKey) ? undefined : grounds.of({ pod, task });
    if (!ground || nowMs - task.sinceMs < patienceMs[ground.kind]) return undefined;
    if (ground.site && !isRoomKnown) return undefined;
    return ground.kind === 'lowerPods' || hasPlace(pod) ? ground : undefined;
  };
  const headOf = ([head]: readonly Candidate[]) => head as Candidate;
  const byShare = (left: readonly Candidate[], right: readonly Candidate[]): number =>
    order().compare(headOf(left).task.group.role, headOf(right).task.group.role);
  const lines = facts.lines.filter((line) => dueGround(headOf(line))).sort(byShare);
  for (let count = 0; lines.length > 0 && count < ADMITTED_PER_ROUND; ) {
    const [head, ...rest] = lines.shift() as [Candidate, ...Candidate[]];
    const ground = dueGround(head);
    const admitted = ground && facts.withinLimits(head);
    if (!ground || !admitted) continue;
    yield { pod: head.pod, admitted, ground };
    count += 1;
    needsBeside(head.pod).push(needKeyOf(head.pod));
    if (ground.site) grounds.assume(head, ground.site);
    order().charge(head.task.group.role, head.task.group.resources);
    if (rest.length > 0) lines.unshift(rest);
    lines.sort(byShare);
  }
}
