// A guest's queue, priority or gang can depend on its owner or its PodGroup, which Mezzo does not
// cache. A *reading* is what Mezzo has read of them for one Pod. This file says which Pods need
// one. The field `isRead` of a reading has three states:
// - unset: the reading only names the owner, and nothing needs to be read;
// - false: the owner must be read, and the Pod keeps its gate until then;
// - true: the read is done.

import type { Guest, GuestOwner, OwnerReading } from '../../../../common/model/guest.ts';
import { ownerKeyOf } from '../../../../common/model/ownerKey.ts';
import { gangOwnerOf } from '../../../../common/schema/gangOwner.ts';
import { guestOwnerOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { hasGangSetting } from '../../../../common/schema/kueue/kueueWork.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { isInGang, readableOwnerOf } from './owners.ts';
import { missingGroupFault, needsPodGroup, podGroupOf } from './podGroups.ts';
import { needsOwnerLabels, type QueueFacts } from './queues.ts';

export interface ReadingFacts extends QueueFacts {
  /** The kinds of owners whose Pods form gangs. */
  readonly gangsOf?: readonly string[] | undefined;
  /** Returns true if a live Pod of the namespace declares that it will create further Pods, its children. */
  readonly hasParents?: () => boolean;
}

/** Returns the owner that describes the Pod's gang, if gangs are enabled for its kind. */
export function enabledGangOwnerOf(
  pod: Pod,
  gangsOf: readonly string[] = [],
): GuestOwner | undefined {
  const owner = gangsOf.length === 0 ? undefined : gangOwnerOf(pod);
  if (owner === undefined) return undefined;
  const kindInSetting = owner.kind === 'RayJob' ? 'RayCluster' : owner.kind;
  return gangsOf.includes(kindInSetting) ? owner : undefined;
}

/** True if the Pod may be a child: its controller may be owned by a Pod that declares children. */
export const mayDescend = (pod: Pod): boolean =>
  hasAdmissionGate(pod) && readableOwnerOf(pod) !== undefined && !hasGangSetting(pod);

/** Returns the field `reading` of a guest; undefined if its terms do not depend on its owner. */
export function decideReading(pod: Pod, facts: ReadingFacts): OwnerReading | undefined {
  const { reading } = facts;
  const gangOwner = enabledGangOwnerOf(pod, facts.gangsOf);
  if (gangOwner) {
    const mustRead = needsGangOwner(pod, facts) || reading?.error !== undefined;
    if (!mustRead) return { of: gangOwner };
    // A member that has succeeded counts towards its gang, so the owner is read for an ended Pod too.
    const isRequested = reading?.isRead !== undefined;
    return isRequested ? reading : { of: gangOwner, isRead: false };
  }
  if (!needsReading(pod, facts)) return undefined;
  if (hasEnded(pod) && !reading?.isRead) return undefined;
  return reading ?? { of: guestOwnerOf(pod), isRead: false };
}

function needsReading(pod: Pod, facts: ReadingFacts): boolean {
  if (needsPodGroup(pod)) return true;
  const ownerMaySetTerms = needsOwnerLabels(pod, facts) || waitsInQueue(pod, facts);
  if (ownerMaySetTerms && readableOwnerOf(pod) !== undefined) return true;
  return mayDescend(pod) && facts.hasParents?.() === true;
}

/**
 * True for a gated Pod in a namespace with Kueue's queues. Even if the Pod names its own queue and
 * priority, its owner may ask for a gang or a limit on run time.
 */
export const waitsInQueue = (pod: Pod, { queues }: QueueFacts): boolean =>
  queues !== undefined && hasAdmissionGate(pod);

const needsGangOwner = (pod: Pod, facts: QueueFacts): boolean =>
  isInGang(pod) || needsPodGroup(pod) || needsOwnerLabels(pod, facts);

export const awaitsOwner = ({ guest }: Pod): boolean => guest?.reading?.isRead === false;

/** Returns the key of the owner that is read for a Pod, or no key. */
export const readingKeysOf = ({ guest, metadata }: Pod): readonly string[] =>
  guest?.reading ? [ownerKeyOf(metadata.namespace ?? '', guest.reading.of)] : [];

/** Returns why a gated Pod waits for its reading. Without it, the Pod might start alone or in the wrong role. */
export function unreadFault(pod: Pod, reading: OwnerReading | undefined): Guest['fault'] {
  if (reading?.isRead !== false || !hasAdmissionGate(pod)) return missingGroupFault(pod, reading);
  const { of, error } = reading;
  const message = `waits until the operator has read the labels and spec of ${of.kind} ${of.name}`;
  return { reason: 'Pending', message: error === undefined ? message : `${message}: ${error}` };
}

/** Names the object that describes a Pod's gang, if it could not be read. */
export function whyUnreadable(pod: Pod): string | undefined {
  const { of, error, group } = pod.guest?.reading ?? {};
  if (of && error !== undefined) return `${of.kind} ${of.name} could not be read: ${error}`;
  if (group?.kind !== 'unreadable' || pod.guest?.gang) return undefined;
  return `PodGroup ${podGroupOf(pod)} could not be read: ${group.error}`;
}
