import { GUEST_SETTING, type Guest, type OwnerQueue } from '../../../../common/model/guest.ts';
import type { RolePath } from '../../../../common/model/ids.ts';
import { NAMESPACE_QUEUES, parseQueues, QUEUE_LABEL } from '../../../../common/model/queues.ts';
import { type Result, refuse } from '../../../../common/model/result.ts';
import type { KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import { controllerOf, guestOwnerOf } from '../../../../common/schema/guestOwner.ts';
import { settingOf } from '../../../../common/schema/guestTier.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { shortList } from '../../capacity/rolePermissions.ts';
import { admittedAsOf, hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { ownerKindOf } from '../../tasks/ownerKinds.ts';
import { decideRole } from './guestChecks.ts';
import type { PayerFacts } from './payer.ts';

export interface QueueFacts {
  /** The namespace's annotation `NAMESPACE_QUEUES`. Without it, queue labels have no effect. */
  readonly queues?: string | undefined;
  readonly ownerQueue?: OwnerQueue | undefined;
}

export const queueLabelOf = (object: KubeObject | undefined): string | undefined =>
  object?.metadata.labels?.[QUEUE_LABEL] || undefined;

/** Returns the kind of the Pod's owner, if the operator may read that kind. */
export function readableOwnerOf(pod: Pod): ResourceRef | undefined {
  const { ref } = ownerKindOf(guestOwnerOf(pod)).succession ?? {};
  return ref?.group === controllerOf(pod)?.apiVersion.split('/')[0] ? ref : undefined;
}

/** Returns the field `ownerQueue` of a guest whose role depends on the label of its owner. */
export function ownerQueueMark(
  pod: Pod,
  { queues, ownerQueue }: QueueFacts,
): Pick<Guest, 'ownerQueue'> {
  if (queues === undefined || readableOwnerOf(pod) === undefined) return {};
  if (admittedAsOf(pod) ?? settingOf(pod, GUEST_SETTING.role) ?? queueLabelOf(pod)) return {};
  if (ownerQueue?.isRead) return { ownerQueue };
  return hasEnded(pod) ? {} : { ownerQueue: { isRead: false } };
}

export const awaitsOwner = ({ guest }: Pod): boolean => guest?.ownerQueue?.isRead === false;

/** Returns the role of the Pod's queue; undefined if it has no queue. */
export function decideQueueRole(
  pod: Pod,
  facts: QueueFacts,
  payers: PayerFacts,
): Result<RolePath, NonNullable<Guest['fault']>> | undefined {
  if (facts.queues === undefined) return undefined;
  const { ownerQueue } = ownerQueueMark(pod, facts);
  const owner = guestOwnerOf(pod);
  const label = `the label ${QUEUE_LABEL} of ${ownerQueue ? `${owner.kind} ${owner.name}` : 'the Pod'}`;
  if (ownerQueue?.isRead === false && hasAdmissionGate(pod))
    return refuse({ reason: 'Pending', message: `waits until the operator has read ${label}` });
  const queue = queueLabelOf(pod) ?? ownerQueue?.name;
  if (queue === undefined) return undefined;
  const roles = parseQueues(facts.queues);
  const name = roles.get(queue);
  if (name !== undefined)
    return decideRole(payers.roles, { name, by: 'namespace', key: NAMESPACE_QUEUES }, payers);
  return refuse({
    reason: 'QueueNotFound',
    message: `queue \`${queue}\` in ${label} has no role; correct the label, or add ${queue}=ROLE to the namespace's annotation ${NAMESPACE_QUEUES}, which has ${shortList([...roles.keys()]) || 'no queue'}`,
  });
}
