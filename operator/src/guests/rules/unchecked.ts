import { ABOVE_LIMIT, isInfrastructure, isSystemPod } from '../../../../common/model/guest.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isEmpty, subtract } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { requestsAsked } from '../../../../common/schema/podRequests.ts';
import { admittedAsOf, hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { queueLabelOf } from './queues.ts';
import { readSettings } from './settings.ts';

// Which changes of a Pod add to a role's use without having passed the check of its limits. The
// changes of Quotas, Roles and namespaces are not among them, so these stop no Pod.

/** True if Mezzo takes back what the Pod holds above a limit. */
export function isHeldToLimits(pod: Pod, isAdmittedNamespace: boolean): boolean {
  const { guest, metadata } = pod;
  // Mezzo itself resizes an executor, by the offers that its framework has accepted.
  if (guest === undefined) return metadata.annotations?.[ANNOTATION.executorInfo] === undefined;
  if (isInfrastructure(pod) || metadata.annotations?.[ABOVE_LIMIT] === 'true') return false;
  return isAdmittedNamespace || guest.releasedAtMs !== undefined;
}

/** True for a guest that was created so that it got no gate. */
export const avoidsGate = (pod: Pod): boolean =>
  pod.guest !== undefined &&
  pod.guest.releasedAtMs === undefined &&
  (pod.guest.hasOwnNode || isSystemPod(pod));

/** True if kube-scheduler has bound a guest that waited without a gate, and that its owner would replace. */
export const isBoundWhileWaiting = (before: Pod, after: Pod): boolean =>
  (before.guest?.isWaiting === true ||
    (!hasNode(before) && admittedAsOf(before)?.unplaced === true)) &&
  !hasAdmissionGate(before) &&
  (after.guest?.isEvictable === true || after.guest?.isProtected === true) &&
  after.guest.isUngated !== true;

export const hasStarted = ({ status }: Pod): boolean =>
  (status?.phase ?? 'Pending') !== 'Pending' ||
  [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].some(
    ({ state, lastState }) => state?.waiting === undefined || lastState?.terminated !== undefined,
  );

export const hasGrown = (before: Pod, after: Pod): boolean =>
  before.spec !== after.spec &&
  !isEmpty(subtract(requestsAsked(after.spec), requestsAsked(before.spec)));

/** True if new settings of a Pod that avoided the gate have moved it to another role or tier. */
export const isRelabelled = (before: Pod, after: Pod): boolean =>
  (before.guest?.role !== after.guest?.role || before.guest?.tier !== after.guest?.tier) &&
  avoidsGate(after) &&
  (queueLabelOf(before) !== queueLabelOf(after) ||
    !equalJson(readSettings(before), readSettings(after)));
