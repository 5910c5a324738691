import {
  ADMITTED_AS,
  GUEST_SETTING,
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
import { keyOf } from '../../../common/model/keys.ts';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import {
  NAMESPACE_PRIORITIES,
  NAMESPACE_QUEUES,
  parseQueues,
} from '../../../common/model/queues.ts';
import { roleLabel } from '../../../common/model/rolePaths.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { namedRoleOf, pathsByAge } from '../../../common/schema/givenRoles.ts';
import { daemonNodeOf, owningPodOf, parentNameOf } from '../../../common/schema/guestOwner.ts';
import {
  hasOtherScheduler,
  settingOf,
  waivesProtection,
} from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { isProtectedStateful } from '../../../common/schema/stateSigns.ts';
import { startsAsStep } from '../../../common/schema/steps.ts';
import { isNodeReady } from '../capacity/agents.ts';
import {
  accessChanges,
  deletedRoleEvents,
  gatherRoles,
  gatherTenancy,
} from '../capacity/namespaceRoles.ts';
import { budgetOfPod, protectingBudget } from '../placement/protectingBudget.ts';
import type { Cache, CacheEvent } from '../runtime/cache.ts';
import { isSpecChange } from '../runtime/controller.ts';
import { cacheKey } from '../runtime/objectIndex.ts';
import type { World } from '../runtime/world.ts';
import { admittedAsOf, hasAdmissionGate } from '../tasks/admittedAs.ts';
import { agentOfPod, foreignGateOf } from '../tasks/agentOfPod.ts';
import { disruptionTargetOf } from '../tasks/endCause.ts';
import { isRepeated } from '../tasks/essential.ts';
import { isReplica, leavesRoom } from '../tasks/ownerKinds.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { isUserBudget } from '../tasks/rules/jobBudget.ts';
import { ownerKeyOfPod } from '../tasks/shownJob.ts';
import { isCreatedByMezzo, recordedRoleOf } from '../tasks/taskView.ts';
import { decideGuest, type GuestFacts } from './decideGuest.ts';
import { followAllowances, gatherAllowanceFacts } from './gatherAllowances.ts';
import { closedRoleKeysOf, IN_CLOSED_ROLE } from './rules/allowances.ts';
import { isLive, type Members, membersAmong } from './rules/members.ts';
import { ordinalOf } from './rules/owners.ts';
import { decidePayer } from './rules/payer.ts';
import { POD_GROUP, podGroupKeysOf } from './rules/podGroups.ts';
import { readingKeysOf } from './rules/readings.ts';

type Sources = Pick<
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

/** The name of an index, and its only key. */
export const UNPLACED = 'unplaced';

export const UNBOUND_DAEMONS = 'unboundDaemons';

export const GUEST_INDEXERS = {
  /** The guests of DaemonSets that are admitted but not bound, or that wait for nothing but quota. */
  [UNBOUND_DAEMONS]: (pod: Pod) => {
    if (pod.spec.nodeName || !daemonNodeOf(pod) || !isLive(pod)) return [];
    if (admittedAsOf(pod) !== undefined) return ['admitted'];
    return hasAdmissionGate(pod) && !pod.guest?.fault && !foreignGateOf(pod) ? ['gated'] : [];
  },
  podSet: podSetKeysOf,
  guestOwner: (pod: Pod) => [ownerKeyOfPod(pod) ?? []].flat(),
  reading: readingKeysOf,
  [IN_CLOSED_ROLE]: closedRoleKeysOf,
  [POD_GROUP]: podGroupKeysOf,
  /** The live Pods that expect children, by namespace. */
  parents: (pod: Pod) =>
    pod.guest?.gang?.childResources && isLive(pod) ? [pod.metadata.namespace ?? ''] : [],
  /** Guests without a node, as `gated` or `admitted`. */
  unboundGuest: ({ guest, spec, metadata }: Pod) => {
    if (guest === undefined || spec.nodeName || metadata.deletionTimestamp) return [];
    if (guest.isWaiting) return ['gated'];
    return guest.admittedAtMs === undefined ? [] : ['admitted'];
  },
  /** The guests that were admitted without a node, and still wait. */
  [UNPLACED]: (pod: Pod) =>
    pod.guest?.isWaiting && isLive(pod) && admittedAsOf(pod)?.unplaced ? [UNPLACED] : [],
  /** The objects whose changes may change the terms of a Pod. */
  dependsOn: (pod: Pod) => {
    const { namespace } = pod.metadata;
    if (isCreatedByMezzo(pod)) return [`Namespace/${namespace}`];
    const shared = pod.guest?.reading?.member?.settings[GUEST_SETTING.role];
    const [role, parent] = [settingOf(pod, GUEST_SETTING.role) ?? shared, parentNameOf(pod)];
    return [
      `Namespace/${namespace}`,
      ...[role ?? [], pod.guest?.role ?? [], pod.guest?.closed?.role ?? []]
        .flat()
        .map((name) => `Role/${roleLabel(name)}`),
      ...(parent === undefined ? [] : [`Pod/${namespace}/${parent}`]),
    ];
  },
};

const settingsOf = (namespace: KubeObject | undefined) => ({
  namespaceRole: namedRoleOf(namespace),
  queues: namespace?.metadata.annotations?.[NAMESPACE_QUEUES],
  priorityClasses: namespace?.metadata.annotations?.[NAMESPACE_PRIORITIES],
  admits: namespace?.metadata.labels?.[NAMESPACE_ADMIT] === 'true',
  admitsSinceMs: timeOf(namespace?.metadata.annotations?.[NAMESPACE_ADMIT_SINCE]),
  protectsStateful: namespace?.metadata.labels?.[NAMESPACE_PROTECT_STATEFUL] === 'true',
  namesTier: waivesProtection(namespace),
});

function rolesNamedBy(namespace: KubeObject): readonly (string | undefined)[] {
  const { namespaceRole, queues = '' } = settingsOf(namespace);
  return [namespaceRole, ...parseQueues(queues).values()];
}

/** Returns what the namespace of a Pod says about its guests. */
export const namespaceSettingsOf = ({ namespaces }: Sources, { metadata }: Pod) =>
  settingsOf(namespaces.get({ name: metadata.namespace ?? '' }));

/**
 * Returns the Pod with a current `guest`, by which the rest of the operator treats it as a task.
 * Returns the same object if nothing changed.
 */
export function withGuest(world: Sources, pod: Pod, former?: Pod): Pod {
  return withProtection(
    world,
    isCreatedByMezzo(pod) ? withPayer(world, pod) : withTerms(world, pod, former),
  );
}

/** Returns a cached Pod as it would be if its namespace were admitted. */
export function asIfAdmitted(world: Sources, pod: Pod): Pod {
  if (isCreatedByMezzo(pod)) return pod;
  const parent = parentOf(world, pod);
  const supposed = { admits: true, parent: parent && asIfAdmitted(world, parent) };
  return withProtection(world, withTerms(world, pod, pod, supposed));
}

function withTerms(
  world: Sources,
  pod: Pod,
  former: Pod | undefined,
  supposed?: Pick<GuestFacts, 'admits' | 'parent'>,
): Pod {
  const { namespace = '' } = pod.metadata;
  const node = world.nodes.get({ name: pod.spec.nodeName ?? '' });
  const reading = (former ?? pod).guest?.reading;
  const decided = decideGuest(pod, {
    ...namespaceSettingsOf(world, pod),
    awaitsNamespace: !supposed && !world.namespaces.get({ name: namespace }),
    tenancy: () => gatherTenancy(world),
    allowances: gatherAllowanceFacts(world, pod, former ?? pod),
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
  const { hintEndedMs, evictedFor = ownEvictionOf(world, pod) } = (former ?? pod).guest ?? {};
  const isPlain = hintEndedMs === undefined && evictedFor === undefined;
  const guest = decided && !isPlain ? { ...decided, hintEndedMs, evictedFor } : decided;
  if (equalJson(guest, pod.guest)) return pod;
  if (guest === undefined) return { ...pod, guest };
  return { ...pod, guest, metadata: { ...pod.metadata, annotations: annotationsOf(pod, guest) } };
}

const ownEvictionOf = ({ evictions }: Sources, pod: Pod): string | undefined =>
  pod.metadata.deletionTimestamp === undefined
    ? undefined
    : evictions.reasonOf(pod.metadata.uid ?? '')?.why;

const ownsPods = ({ pods }: Sources, { metadata }: Pod): boolean =>
  pods.byIndex('dependsOn', `Pod/${cacheKey(metadata)}`).some(isLive);

/** Returns the Pod with a current `budget` and `protectedBy`, so that no guarantee counts on its room. */
function withProtection(world: Sources, pod: Pod): Pod {
  const { guest, metadata } = pod;
  const tier = guest?.tier ?? metadata.labels?.[LABEL.tier];
  const protectedBy = tier === 'preemptible' ? protectionOf(world, pod) : undefined;
  const budget = tier === undefined ? undefined : budgetOfPod(world, pod);
  const isSame = protectedBy === pod.protectedBy && equalJson(budget, pod.budget);
  return isSame ? pod : { ...pod, protectedBy, budget };
}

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

/** A binding sets the node together with the condition PodScheduled. */
const isCreatedOnNode = ({ spec, status }: Pod): boolean =>
  Boolean(spec.nodeName) && (status?.conditions ?? []).length === 0;

/**
 * A Pod that has a parent passes nothing on, so a cycle of owners cannot be revised for ever. The
 * owner of a controller is a parent only if it expects children.
 */
function parentOf({ pods }: Sources, child: Pod, reading = child.guest?.reading): Pod | undefined {
  const [name, namespace = ''] = [parentNameOf(child, reading), child.metadata.namespace];
  const pod = name === undefined ? undefined : pods.get({ namespace, name });
  if (pod === undefined || parentNameOf(pod) !== undefined) return undefined;
  return owningPodOf(child) || pod.guest?.gang?.childResources ? pod : undefined;
}

const OF_TASKS: ReadonlySet<string> = new Set([...Object.values(ANNOTATION), ADMITTED_AS]);
const OF_GATED: readonly string[] = [ANNOTATION.priority];
const OF_COUNTED = [...OF_GATED, ANNOTATION.endedFirst, ANNOTATION.resources];
const OF_ADMITTED = [...OF_COUNTED, ADMITTED_AS, ANNOTATION.agent, ANNOTATION.reserved];

/**
 * Leaves out the annotations of tasks that Mezzo cannot have written, such as `mezzo.dev/lost`. A
 * Pod that its StatefulSet deletes is marked as restarting, so that its place is kept.
 */
function annotationsOf(pod: Pod, guest: Guest): Record<string, string> {
  const { annotations = {} } = pod.metadata;
  const ungated = guest.admittedAtMs === undefined ? OF_COUNTED : OF_ADMITTED;
  const valid = hasAdmissionGate(pod) ? OF_GATED : ungated;
  const kept = Object.entries(annotations).filter(
    ([key]) => !OF_TASKS.has(key) || valid.includes(key),
  );
  if (
    ordinalOf(pod, guest.reading) !== undefined &&
    !disruptionTargetOf(pod) &&
    leavesRoom({ ...pod, guest })
  )
    kept.push([ANNOTATION.intent, 'restart']);
  return Object.fromEntries(kept);
}

/** Revises the cached Pods when an object changes on which their terms depend. */
export function followGuests(world: Sources, pods: Pick<Cache<Pod>, 'revise'>): void {
  const revisePod = (pod: Pod) => pods.revise(keyOf(pod), (held) => withGuest(world, held, held));
  const revise = (index: string, value: string) =>
    world.pods.byIndex(index, value).forEach(revisePod);
  followAllowances(world, revisePod);
  // A role that is given to one namespace closes to the others.
  accessChanges(world).subscribe((concerns) => {
    if (world.pods.size === 0) return;
    for (const path of pathsByAge(gatherRoles(world)))
      if (concerns('', path)) revise('dependsOn', `Role/${roleLabel(path)}`);
  });
  world.namespaces.subscribe((event) => {
    const before = event.kind === 'modified' ? event.previous : undefined;
    if (!before || !equalJson(settingsOf(before), settingsOf(event.object)))
      revise('dependsOn', `Namespace/${event.object.metadata.name}`);
  });
  const followRole = (event: CacheEvent<RoleObject>): void => {
    if (!isSpecChange(event)) return;
    const { path } = event.object.spec;
    const names: readonly unknown[] = [path, roleLabel(path)];
    revise('dependsOn', `Role/${roleLabel(path)}`);
    const versions = event.kind === 'modified' ? [event.object, event.previous] : [event.object];
    const lists = versions.map(({ spec }) => spec.namespaces ?? []);
    // A list concerns the namespaces that it excludes too.
    const isListChange = !equalJson(lists[0], lists[1] ?? []);
    for (const namespace of world.namespaces.list())
      if (isListChange || rolesNamedBy(namespace).some((name) => names.includes(name)))
        revise('dependsOn', `Namespace/${namespace.metadata.name}`);
  };
  world.roles.subscribe(followRole);
  deletedRoleEvents(world).subscribe(followRole);
  world.budgets.subscribe((event) => {
    const before = event.kind === 'modified' ? event.previous.status : undefined;
    const isResized = before?.desiredHealthy !== event.object.status?.desiredHealthy;
    if ((isSpecChange(event) || isResized) && isUserBudget(event.object))
      revise('dependsOn', `Namespace/${event.object.metadata.namespace}`);
  });
  world.nodes.subscribe((event) => {
    const wasReady = event.kind !== 'modified' || isNodeReady(event.previous);
    if (wasReady !== isNodeReady(event.object)) revise('node', event.object.metadata.name);
  });
  world.pods.subscribe((event) => {
    if (event.kind !== 'modified' || !equalJson(event.object.guest, event.previous.guest))
      revise('dependsOn', `Pod/${cacheKey(event.object.metadata)}`);
    const name = parentNameOf(event.object);
    const parent = name && world.pods.get({ ...keyOf(event.object), name });
    if (parent && parent.guest && (parent.guest.ownsPods === true) !== ownsPods(world, parent))
      revisePod(parent);
  });
}
