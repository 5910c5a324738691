import { GUEST_SETTING } from '../../../common/model/guest.ts';
import { roleLabel } from '../../../common/model/rolePaths.ts';
import { daemonNodeOf, parentNameOf } from '../../../common/schema/guestOwner.ts';
import { settingOf } from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { admittedAsOf, hasAdmissionGate } from '../tasks/admittedAs.ts';
import { foreignGateOf } from '../tasks/agentOfPod.ts';
import { ownerKeyOfPod } from '../tasks/shownJob.ts';
import { isCreatedByMezzo } from '../tasks/taskView.ts';
import { podSetKeysOf } from './guestBook.ts';
import { closedRoleKeysOf, IN_CLOSED_ROLE } from './rules/allowances.ts';
import { isLive } from './rules/members.ts';
import { POD_GROUP, podGroupKeysOf } from './rules/podGroups.ts';
import { readingKeysOf } from './rules/readings.ts';

/** The name of an index, and its only key. */
export const UNPLACED = 'unplaced';

export const UNBOUND_DAEMONS = 'unboundDaemons';

/**
 * The indexes of the Pod cache that concern guests. Each function returns the keys under which
 * `pods.byIndex(name, key)` finds a Pod.
 */
export const GUEST_INDEXERS = {
  /** The guests of DaemonSets that are admitted but not bound, or that wait for nothing but quota. */
  [UNBOUND_DAEMONS]: (pod: Pod) => {
    if (pod.spec.nodeName || !daemonNodeOf(pod) || !isLive(pod)) return [];
    if (admittedAsOf(pod) !== undefined) return ['admitted'];
    return hasAdmissionGate(pod) && !pod.guest?.fault && !foreignGateOf(pod) ? ['gated'] : [];
  },
  podSet: podSetKeysOf,
  guestOwner: (pod: Pod) => [ownerKeyOfPod(pod) ?? []].flat(),
  /** By the owner whose object Mezzo must read to know the Pod's role or gang (`guest.reading`). */
  reading: readingKeysOf,
  /** The Pods that name a role which their namespace may no longer use. */
  [IN_CLOSED_ROLE]: closedRoleKeysOf,
  [POD_GROUP]: podGroupKeysOf,
  /** The live Pods that will create further members of their gang, by namespace. */
  parents: (pod: Pod) =>
    pod.guest?.gang?.childResources && isLive(pod) ? [pod.metadata.namespace ?? ''] : [],
  /** Guests without a node: `admitted`, or `gated` if they wait for Mezzo, even without a gate. */
  unboundGuest: ({ guest, spec, metadata }: Pod) => {
    if (guest === undefined || spec.nodeName || metadata.deletionTimestamp) return [];
    if (guest.isWaiting) return ['gated'];
    return guest.admittedAtMs === undefined ? [] : ['admitted'];
  },
  /** The guests whose gate Mezzo has removed without choosing a node, and that still wait. */
  [UNPLACED]: (pod: Pod) =>
    pod.guest?.isWaiting && isLive(pod) && admittedAsOf(pod)?.unplaced ? [UNPLACED] : [],
  /** By the objects whose changes may change the role, tier or other terms of the Pod. */
  dependsOn: (pod: Pod) => {
    const { namespace } = pod.metadata;
    if (isCreatedByMezzo(pod)) return [`Namespace/${namespace}`];
    const roleOfGang = pod.guest?.reading?.member?.settings[GUEST_SETTING.role];
    const namedRole = settingOf(pod, GUEST_SETTING.role) ?? roleOfGang;
    const parent = parentNameOf(pod);
    return [
      `Namespace/${namespace}`,
      ...[namedRole ?? [], pod.guest?.role ?? [], pod.guest?.closed?.role ?? []]
        .flat()
        .map((name) => `Role/${roleLabel(name)}`),
      ...(parent === undefined ? [] : [`Pod/${namespace}/${parent}`]),
    ];
  },
};
