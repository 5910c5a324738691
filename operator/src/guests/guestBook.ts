// Adds derived fields to each Pod in the operator's cache. They are never written to Kubernetes.
// - `guest`: the role, tier, PodSet and other terms of another controller's Pod.
// - `protectedBy` and `budget`: what limits the eviction of the Pod.
// - `payer`: the role that pays for one of Mezzo's own Pods, if its recorded role may not.
// The cache passes each Pod through `withGuest`. `followGuests.ts` repeats that as inputs change.

import {
  ADMITTED_AS,
  type Guest,
  isInfrastructure,
  NAMESPACE_ADMIT,
  NAMESPACE_ADMIT_SINCE,
  NAMESPACE_PROTECT_STATEFUL,
  NO_AGENT,
  NOT_REPEATED,
  podSetKeyOf,
} from '../../../common/model/guest.ts';
import { equalJson } from '../../../common/model/hash.ts';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import { NAMESPACE_PRIORITIES, NAMESPACE_QUEUES } from '../../../common/model/queues.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { namedRoleOf } from '../../../common/schema/givenRoles.ts';
import { owningPodOf, parentNameOf } from '../../../common/schema/guestOwner.ts';
import { hasOtherScheduler, waivesProtection } from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isProtectedStateful } from '../../../common/schema/stateSigns.ts';
import { startsAsStep } from '../../../common/schema/steps.ts';
import { isNodeReady } from '../capacity/agents.ts';
import { gatherTenancy } from '../capacity/namespaceRoles.ts';
import { budgetOfPod, protectingBudget } from '../placement/protectingBudget.ts';
import { cacheKey } from '../runtime/objectIndex.ts';
import type { World } from '../runtime/world.ts';
import { hasAdmissionGate } from '../tasks/admittedAs.ts';
import { agentOfPod } from '../tasks/agentOfPod.ts';
import { disruptionTargetOf } from '../tasks/endCause.ts';
import { isRepeated } from '../tasks/essential.ts';
import { isReplica, leavesRoom } from '../tasks/ownerKinds.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { isCreatedByMezzo, recordedRoleOf } from '../tasks/taskView.ts';
import { decideGuest, type GuestFacts } from './decideGuest.ts';
import { gatherAllowanceFacts } from './gatherAllowances.ts';
import { isLive, type Members, membersAmong } from './rules/members.ts';
import { ordinalOf } from './rules/owners.ts';
import { decidePayer } from './rules/payer.ts';

export type Sources = Pick<
  World,
  | 'namespaces'
  | 'roles'
  | 'quotas'
  | 'nodes'
  | 'pods'
  | 'evictions'
  | 'budgets'
  | 'gangsOf'
  | 'podSets'
  | 'hasSynced'
>;

/** Returns the key of a guest's PodSet, or no key for any other Pod. */
export const podSetKeysOf = ({ guest, metadata }: Pod): readonly string[] =>
  guest === undefined ? [] : [podSetKeyOf(metadata.namespace ?? '', guest.set)];

/** Returns the replicas of the service with this owner key. They may be in several PodSets. */
export const replicasOf = ({ pods }: Pick<World, 'pods'>, owner = ''): Members =>
  membersAmong(pods.byIndex('guestOwner', owner).filter(isReplica));

export const settingsOf = (namespace: KubeObject | undefined) => ({
  namespaceRole: namedRoleOf(namespace),
  queues: namespace?.metadata.annotations?.[NAMESPACE_QUEUES],
  priorityClasses: namespace?.metadata.annotations?.[NAMESPACE_PRIORITIES],
  admits: namespace?.metadata.labels?.[NAMESPACE_ADMIT] === 'true',
  admitsSinceMs: timeOf(namespace?.metadata.annotations?.[NAMESPACE_ADMIT_SINCE]),
  protectsStateful: namespace?.metadata.labels?.[NAMESPACE_PROTECT_STATEFUL] === 'true',
  namesTier: waivesProtection(namespace),
});

/** Returns what the namespace of a Pod says about its guests. */
export const namespaceSettingsOf = ({ namespaces }: Sources, { metadata }: Pod) =>
  settingsOf(namespaces.get({ name: metadata.namespace ?? '' }));

/**
 * Returns the Pod with current derived fields, by which the rest of the operator treats it as a
 * task. Returns the same object if nothing changed. `former` is the cached version of the Pod.
 */
export function withGuest(world: Sources, pod: Pod, former?: Pod): Pod {
  return withProtection(
    world,
    isCreatedByMezzo(pod) ? withPayer(world, pod) : withTerms(world, pod, former),
  );
}

/** Returns a cached Pod as it would be if its namespace had the label `mezzo.dev/admit=true`. */
export function asIfAdmitted(world: Sources, pod: Pod): Pod {
  if (isCreatedByMezzo(pod)) return pod;
  const parent = parentOf(world, pod);
  const supposed = { admits: true, parent: parent && asIfAdmitted(world, parent) };
  return withProtection(world, withTerms(world, pod, pod, supposed));
}

/** Returns the Pod with a current `guest`. `supposed` replaces facts, for a preview. */
function withTerms(
  world: Sources,
  pod: Pod,
  former: Pod | undefined,
  supposed?: Pick<GuestFacts, 'admits' | 'parent'>,
): Pod {
  const { namespace = '' } = pod.metadata;
  const node = world.nodes.get({ name: pod.spec.nodeName ?? '' });
  // The cached version remembers what Mezzo has read of the Pod's owner.
  const cached = former ?? pod;
  const reading = cached.guest?.reading;
  const decided = decideGuest(pod, {
    ...namespaceSettingsOf(world, pod),
    awaitsNamespace: !supposed && !world.namespaces.get({ name: namespace }),
    tenancy: () => gatherTenancy(world),
    allowances: gatherAllowanceFacts(world, pod, cached),
    parent: parentOf(world, pod, reading),
    ownsPods: ownsPods(world, pod),
    isNodeDown: node !== undefined && !isNodeReady(node),
    hasOwnNode: former?.guest?.hasOwnNode ?? isCreatedOnNode(pod),
    hadGate: former !== undefined && (hasAdmissionGate(former) || former.guest?.isUngated === true),
    reading,
    gangsOf: world.gangsOf,
    hasParents: () => world.pods.byIndex('parents', namespace).length > 0,
    ...supposed,
  });
  // Other code sets these two fields, so they are carried over.
  const { hintEndedMs, evictedFor = ownEvictionOf(world, pod) } = cached.guest ?? {};
  const hasEither = hintEndedMs !== undefined || evictedFor !== undefined;
  const guest = decided && hasEither ? { ...decided, hintEndedMs, evictedFor } : decided;
  if (equalJson(guest, pod.guest)) return pod;
  if (guest === undefined) return { ...pod, guest };
  return { ...pod, guest, metadata: { ...pod.metadata, annotations: annotationsOf(pod, guest) } };
}

/** Returns why this process has evicted a terminating Pod, if it has. */
const ownEvictionOf = ({ evictions }: Sources, pod: Pod): string | undefined =>
  pod.metadata.deletionTimestamp === undefined
    ? undefined
    : evictions.reasonOf(pod.metadata.uid ?? '')?.why;

export const ownsPods = ({ pods }: Sources, { metadata }: Pod): boolean =>
  pods.byIndex('dependsOn', `Pod/${cacheKey(metadata)}`).some(isLive);

/**
 * Returns the Pod with a current `budget` and `protectedBy`. No role's guarantee may count on the
 * room of a protected Pod, because Mezzo may be unable to evict it.
 */
function withProtection(world: Sources, pod: Pod): Pod {
  const { guest, metadata } = pod;
  const tier = guest?.tier ?? metadata.labels?.[LABEL.tier];
  const protectedBy = tier === 'preemptible' ? protectionOf(world, pod) : undefined;
  const budget = tier === undefined ? undefined : budgetOfPod(world, pod);
  const isSame = protectedBy === pod.protectedBy && equalJson(budget, pod.budget);
  return isSame ? pod : { ...pod, protectedBy, budget };
}

/** Names what keeps Mezzo from evicting a preemptible Pod; undefined if nothing does. */
function protectionOf(world: Sources, pod: Pod): string | undefined {
  const { guest, metadata } = pod;
  if (guest !== undefined && (guest.hasOwnNode || hasOtherScheduler(pod) || isInfrastructure(pod)))
    return 'its template';
  if (guest && isProtectedStateful(pod, namespaceSettingsOf(world, pod).protectsStateful))
    return NAMESPACE_PROTECT_STATEFUL;
  if (guest && !guest.isTierNamed && startsAsStep(pod) && !isRepeated(pod)) return NOT_REPEATED;
  if (agentOfPod(pod) === NO_AGENT) return 'the lack of a node';
  return protectingBudget(world, metadata.namespace ?? '', metadata.labels);
}

/** Returns one of Mezzo's own Pods with a current `payer`. */
function withPayer(world: Sources, pod: Pod): Pod {
  const { namespace = '' } = pod.metadata;
  const recorded = recordedRoleOf(pod);
  const role = decidePayer(recorded, { tenancy: gatherTenancy(world), namespace });
  const payer = role === recorded ? undefined : role;
  return payer === pod.payer ? pod : { ...pod, payer };
}

/**
 * A binding also adds the condition PodScheduled. So a Pod with a node and no conditions was
 * created with that node.
 */
const isCreatedOnNode = ({ spec, status }: Pod): boolean =>
  Boolean(spec.nodeName) && (status?.conditions ?? []).length === 0;

/**
 * Returns the Pod whose role and gang this Pod may inherit, such as the driver of a Spark executor.
 * The parent owns the child itself, or it owns the child's controller and has declared that it
 * expects children. A Pod that has a parent is no parent itself, or a cycle of owners would be
 * revised for ever.
 */
function parentOf({ pods }: Sources, child: Pod, reading = child.guest?.reading): Pod | undefined {
  const name = parentNameOf(child, reading);
  const { namespace = '' } = child.metadata;
  const pod = name === undefined ? undefined : pods.get({ namespace, name });
  if (pod === undefined || parentNameOf(pod) !== undefined) return undefined;
  return owningPodOf(child) || pod.guest?.gang?.childResources ? pod : undefined;
}

const TASK_ANNOTATIONS: ReadonlySet<string> = new Set([...Object.values(ANNOTATION), ADMITTED_AS]);
// The annotations that Mezzo can have written on a guest that is gated, only counted, or admitted.
const OF_GATED: readonly string[] = [ANNOTATION.priority];
const OF_COUNTED = [...OF_GATED, ANNOTATION.endedFirst, ANNOTATION.resources];
const OF_ADMITTED = [...OF_COUNTED, ADMITTED_AS, ANNOTATION.agent, ANNOTATION.reserved];

/**
 * Returns the annotations that the operator should see on a guest. It leaves out those of Mezzo's
 * that Mezzo cannot have written on this Pod, such as `mezzo.dev/lost`. A Pod that its StatefulSet
 * deletes is marked as restarting, so that its room is kept for its successor.
 */
function annotationsOf(pod: Pod, guest: Guest): Record<string, string> {
  const { annotations = {} } = pod.metadata;
  const ungated = guest.admittedAtMs === undefined ? OF_COUNTED : OF_ADMITTED;
  const valid = hasAdmissionGate(pod) ? OF_GATED : ungated;
  const kept = Object.entries(annotations).filter(
    ([key]) => !TASK_ANNOTATIONS.has(key) || valid.includes(key),
  );
  const isOfStatefulSet = ordinalOf(pod, guest.reading) !== undefined;
  const isRestarting = isOfStatefulSet && !disruptionTargetOf(pod) && leavesRoom({ ...pod, guest });
  if (isRestarting) kept.push([ANNOTATION.intent, 'restart']);
  return Object.fromEntries(kept);
}
