// Recognises the ways in which a Pod can add to its role's use without Mezzo's check of the limits:
// it is created with a node, is bound while it waits, grows, or moves to another role or tier.
// Mezzo checks such a Pod afterwards, and stops it if it exceeds a limit. Changes of Quotas, Roles
// and namespaces are not among these ways, so they stop no Pod.

import { ABOVE_LIMIT, isCritical, isNeverGated } from '../../../../common/model/guest.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isEmpty, subtract } from '../../../../common/model/resources.ts';
import { daemonNodeOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { requestsAsked } from '../../../../common/schema/podRequests.ts';
import { admittedAsOf, hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { createdMsOf } from './members.ts';
import { queueLabelOf } from './queues.ts';
import { readSettings } from './settings.ts';

/** True if Mezzo stops the Pod when it has taken its role above a limit. */
export function isHeldToLimits(pod: Pod, isAdmittedNamespace: boolean): boolean {
  const { guest, metadata } = pod;
  // Mezzo itself resizes an executor, by the offers that its framework has accepted.
  if (guest === undefined) return metadata.annotations?.[ANNOTATION.executorInfo] === undefined;
  if (isNeverGated(pod) || metadata.annotations?.[ABOVE_LIMIT] === 'true') return false;
  return isAdmittedNamespace || guest.admittedAtMs !== undefined;
}

/** True for a guest that has a node, although Mezzo has not admitted it. */
export const isUnadmitted = (pod: Pod): boolean =>
  pod.guest !== undefined && pod.guest.admittedAtMs === undefined && hasNode(pod);

/** True for a guest that was created with a node, so that it got no gate. */
export const avoidsGate = (pod: Pod): boolean =>
  isUnadmitted(pod) && pod.guest?.hasOwnNode === true;

/** Returns when a Pod got its node. Only the API server and kubelets write these times. */
export const boundMsOf = (pod: Pod): number =>
  timeOf(pod.status?.conditions?.find(({ type }) => type === 'PodScheduled')?.lastTransitionTime) ??
  createdMsOf(pod);

/** True if kube-scheduler has bound a guest that waited without a gate, and that its owner would replace. */
export function isBoundWhileWaiting(before: Pod, after: Pod): boolean {
  // `unplaced` means that Mezzo removed the gate, but left the choice of a node to kube-scheduler.
  const wasWaiting =
    before.guest?.isWaiting === true ||
    (!hasNode(before) && admittedAsOf(before)?.unplaced === true);
  if (!wasWaiting || hasAdmissionGate(before) || daemonNodeOf(after) !== undefined) return false;
  const { guest } = after;
  const wouldBeReplaced =
    guest?.isEvictable === true || guest?.isProtected === true || isCritical(after);
  // Limits do not apply to the start of a Pod whose gate another client has removed.
  return wouldBeReplaced && guest?.isUngated !== true;
}

export const hasGrown = (before: Pod, after: Pod): boolean =>
  before.spec !== after.spec &&
  !isEmpty(subtract(requestsAsked(after.spec), requestsAsked(before.spec)));

/** True if new settings or another owner have moved a Pod without an admission to another role or tier. */
export const isRelabelled = (before: Pod, after: Pod): boolean =>
  (before.guest?.role !== after.guest?.role || before.guest?.tier !== after.guest?.tier) &&
  isUnadmitted(after) &&
  (queueLabelOf(before) !== queueLabelOf(after) ||
    !equalJson(before.metadata.ownerReferences, after.metadata.ownerReferences) ||
    !equalJson(readSettings(before), readSettings(after)));
