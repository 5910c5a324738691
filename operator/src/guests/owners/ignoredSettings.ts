import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { gangOwnerOf } from '../../../../common/schema/gangOwner.ts';
import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import { describeIgnored } from '../../../../common/schema/kueue/findIgnored.ts';
import type { KueueWork } from '../../../../common/schema/kueue/kueueWork.ts';
import { UNREAD_KINDS } from '../../../../common/schema/queuedKinds.ts';
import type { GuestPod } from '../rules/members.ts';
import { awaitsOwner } from '../rules/readings.ts';

export interface IgnoredSettings {
  /** The object that the user wrote: the owner, or else the Pod. */
  readonly object: KubeObject;
  readonly message: string;
}

/**
 * Mezzo understands only some of Kueue's labels and annotations. Returns a warning for each object
 * behind these waiting Pods that has others, so that its author learns that they have no effect.
 */
export function decideIgnoredSettings(
  pods: readonly GuestPod[],
  namespace: KueueWork['namespace'],
): readonly IgnoredSettings[] {
  const objectOf = (pod: GuestPod): KubeObject => pod.guest.reading?.source ?? pod;
  const read = pods.filter((pod) => !awaitsOwner(pod));
  // One Pod stands for all Pods of its object.
  const samples = new Map(read.map((pod) => [objectOf(pod).metadata.uid, pod]));
  return [...samples.values()].flatMap((pod) => {
    const message = describeIgnored({ ...workOf(pod), namespace });
    return message === undefined ? [] : { object: objectOf(pod), message };
  });
}

/** `reading.source` is the owner as Mezzo has read it. Without one, the Pod stands for itself. */
function workOf(pod: GuestPod): Omit<KueueWork, 'namespace'> {
  const { reading, gang } = pod.guest;
  const { kind = 'Pod', metadata = pod.metadata, together = 1 } = reading?.source ?? {};
  const templates = [pod, ...(gang?.parts ?? []).map(({ template }) => template)];
  const isGang = gang !== undefined;
  return { kind, metadata, templates, together, isGang, unreadKind: unreadKindOf(pod) };
}

/** Returns the kind of an owner above the Pod that may name a queue which Mezzo has not seen. */
function unreadKindOf(pod: GuestPod): string | undefined {
  const { source, of, queue } = pod.guest.reading ?? {};
  const gangKind = gangOwnerOf(pod)?.kind;
  if (gangKind !== undefined && gangKind !== of?.kind) return gangKind;
  const above = source ? source.controllerKind : controllerOf(pod)?.kind;
  return queue === undefined ? UNREAD_KINDS.find(({ kind }) => kind === above)?.kind : undefined;
}
