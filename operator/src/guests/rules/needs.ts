// Translates a gated guest into the scheduler's terms (`needsOf`), and builds the Pod as it will be
// once Mezzo has admitted it (`asAdmittedGuest`).

import {
  ADMITTED_AS,
  ADMITTED_LABEL,
  GUEST_SETTING,
  isCritical,
  NAMESPACE_PROTECT_STATEFUL,
  podSetKeyOf,
} from '../../../../common/model/guest.ts';
import { shortHash } from '../../../../common/model/hash.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { controllerOf, parentNameOf } from '../../../../common/schema/guestOwner.ts';
import { settingOf } from '../../../../common/schema/guestTier.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import { startsAsStep } from '../../../../common/schema/steps.ts';
import { poolListOf } from '../../placement/guestRules.ts';
import { readPlacement } from '../../placement/podRules/placementOf.ts';
import { type AdmittedAs, admittedAsOf } from '../../tasks/admittedAs.ts';
import { serviceOfGuest } from '../../tasks/essential.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { GuestPod } from './members.ts';
import { jobGangSizeOf, readSettings } from './settings.ts';

/** What a gated guest needs of an agent, apart from its claims and its gang. */
interface Needs {
  /** Equal for the Pods of a PodSet that one decision about placement can stand for. */
  readonly shape: string;
  readonly group: TaskGroup;
}

/** True for a Pod that never ends by itself. */
export const isService = ({ spec }: Pod): boolean => (spec.restartPolicy ?? 'Always') === 'Always';

/** True for a Pod that only keeps a spare node. Source: Cluster Autoscaler's FAQ, overprovisioning. */
const isPausePod = ({ spec: { priority = 0, containers } }: Pod): boolean =>
  priority < 0 && containers.every(({ image }) => /(^|\/)pause([-:@][^/]*)?$/.test(image));

/**
 * True for a Pod that kube-scheduler may preempt although a role pays for it: a pause Pod, or a Pod
 * of negative priority that Mezzo only counts, and so never evicts itself.
 */
export const givesWay = (pod: Pod): boolean =>
  isPausePod(pod) || (pod.guest?.isOnlyCounted === true && (pod.spec.priority ?? 0) < 0);

export const needsOf = memoize((pod: GuestPod): Needs => {
  const { namespace = '' } = pod.metadata;
  const { role, tier, priority, resources, revocable } = taskViewOf(pod);
  const service = serviceOfGuest(pod);
  const jobKey = podSetKeyOf(namespace, pod.guest.set);
  // kube-scheduler must agree, and it counts the Pods of dead nodes for affinity too.
  const placement = { ...readPlacement(pod, namespace), countsLostPods: true };
  const constraints = poolListOf(pod);
  const terms = {
    role,
    tier,
    priority,
    resources,
    revocable,
    spread: isService(pod),
    ...(constraints.length > 0 && { constraints }),
    ...(pod.protectedBy && { protectedBy: pod.protectedBy }),
    ...(service && { service, isTierNamed: pod.guest.isTierNamed }),
    ...(service && pod.budget && { budget: pod.budget }),
    ...restrictionsOf(pod),
  };
  const claims = pod.spec.volumes?.flatMap(
    (volume) => volume.persistentVolumeClaim ?? volume.ephemeral ?? [],
  );
  // Controllers give each Pod labels of its own, such as an index, which would split the group.
  const controller = controllerOf(pod)?.uid;
  const rules = { ...placement, labels: controller ?? placement.labels };
  const parentName = parentNameOf(pod);
  const parent = parentName !== undefined && { parent: `${namespace}/${parentName}` };
  return {
    shape: shortHash(JSON.stringify([terms, rules, claims, pod.spec.resourceClaims]), 10),
    group: {
      ...terms,
      ...parent,
      ...(controller && { controller }),
      jobKey,
      jobUid: jobKey,
      constraints,
      placement,
    },
  };
});

/**
 * Returns what keeps the Pod from evicting others.
 * - `onlyReclaims`: the Pod is production only to protect it, so it preempts nothing by tier. That
 *   holds for a Pod without a controller, and for one with a `system-*` PriorityClass, which any user
 *   may name. A protected database does preempt, or it might not return after an eviction.
 * - `isRankedByDefault`: nobody has chosen the tier or the priority by which the Pod preempts.
 */
function restrictionsOf(
  pod: GuestPod,
): Pick<TaskGroup, 'onlyReclaims' | 'neverPreempts' | 'isRankedByDefault'> {
  const { tier, isTierNamed } = pod.guest;
  const isProductionByDefault =
    tier === 'production' && settingOf(pod, GUEST_SETTING.tier) !== tier;
  const onlyReclaims =
    isProductionByDefault && (controllerOf(pod) === undefined || isCritical(pod));
  const hasPriorityOfDatabase =
    pod.protectedBy === NAMESPACE_PROTECT_STATEFUL && namedPriorityOf(pod) === undefined;
  const isRankedByDefault = tier === 'production' ? !isTierNamed : hasPriorityOfDatabase;
  return {
    ...(isRankedByDefault && { isRankedByDefault }),
    ...(onlyReclaims && { onlyReclaims }),
    ...(pod.spec.preemptionPolicy === 'Never' && {
      neverPreempts: 'its PriorityClass has preemptionPolicy Never',
    }),
    ...(isPausePod(pod) && { neverPreempts: 'it is a pause Pod of negative priority' }),
  };
}

/** Returns the priority that the Pod names, itself or by Kueue's class. */
const namedPriorityOf = (pod: Pod): number | undefined =>
  readSettings(pod).priority ??
  pod.guest?.classPriority ??
  (admittedAsOf(pod)?.priority || undefined);

/** Returns Kueue's limit on the run time, for the record of the admission. 0 says that the owner has none. */
function runLimitOf(pod: GuestPod): number | undefined {
  const { reading } = pod.guest;
  const usesKueue = reading?.source !== undefined;
  return admittedAsOf(pod)?.maxRunSeconds ?? (usesKueue ? (reading.maxRunSeconds ?? 0) : undefined);
}

/** Returns the guest as it will be after its admission, except for its agent. */
export function asAdmittedGuest(
  pod: GuestPod,
  task: Pick<PendingTask, 'instance' | 'group'> & Pick<AdmittedAs, 'unplaced'>,
  nowMs: number,
): Pod {
  const { instance, group, unplaced } = task;
  const { role, tier, set } = pod.guest;
  // The value of a PriorityClass needs no record, because it cannot change.
  const priority = namedPriorityOf(pod) ?? 0;
  const { uid = '', labels, annotations: all = {} } = pod.metadata;
  // Drops the annotations that only Mezzo may set, in case the Pod's author has written them.
  const { [ANNOTATION.agent]: _agent, [ANNOTATION.reserved]: _reserved, ...annotations } = all;
  // The pin, a node affinity that an earlier admission has added, cannot change without a gate.
  const { pin } = admittedAsOf(pod) ?? {};
  const terms: AdmittedAs = {
    uid,
    role,
    tier,
    priority,
    set,
    instance,
    at: isoTime(nowMs),
    pin,
    unplaced,
    timesOut: pod.guest.gang && true,
    gangSize: jobGangSizeOf(pod),
    maxRunSeconds: runLimitOf(pod),
    isStep: startsAsStep(pod) || undefined,
  };
  const devices = group.devices && JSON.stringify(formatResources(group.devices));
  return {
    ...pod,
    guest: { ...pod.guest, instance, isWaiting: false, admittedAtMs: nowMs },
    metadata: {
      ...pod.metadata,
      labels: { ...labels, [ADMITTED_LABEL]: 'true' },
      annotations: {
        ...annotations,
        [ADMITTED_AS]: JSON.stringify(terms),
        ...(devices && { [ANNOTATION.resources]: devices }),
      },
    },
    status: { phase: 'Pending' },
  };
}
