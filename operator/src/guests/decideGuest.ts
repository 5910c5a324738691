import { type Guest, isSystemPod, NO_INSTANCE } from '../../../common/model/guest.ts';
import { shortHash, stableJson } from '../../../common/model/hash.ts';
import { rolePath } from '../../../common/model/ids.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { parseTime } from '../../../common/model/timestamps.ts';
import {
  controllerOf,
  daemonNodeOf,
  guestOwnerOf,
  namingOwnerOf,
  SPARK_RUN,
} from '../../../common/schema/guestOwner.ts';
import { defaultTier, evictability, hasOtherScheduler } from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { requestsAsked } from '../../../common/schema/podRequests.ts';
import type { Tenancy } from '../../../common/schema/roleAccess.ts';
import { isProtectedStateful } from '../../../common/schema/stateSigns.ts';
import { describeAllowance } from '../capacity/allowance.ts';
import { type AdmittedAs, admittedAsOf, hasAdmissionGate } from '../tasks/admittedAs.ts';
import { hasNode } from '../tasks/agentOfPod.ts';
import { chargedTaskOf } from '../tasks/taskView.ts';
import { isUnschedulable } from '../tasks/unschedulable.ts';
import { type AllowanceFacts, allowanceOf, isCovered } from './rules/allowances.ts';
import { decideAskedTier, decideGuestFault, decideRole } from './rules/guestChecks.ts';
import { createdMsOf } from './rules/members.ts';
import { GANG_PREFIX, isInGang, ordinalOf } from './rules/owners.ts';
import { decidePayer, defaultPayer, isClosed, type PayerFacts } from './rules/payer.ts';
import { decideQueueRole, withPriorityClass } from './rules/queues.ts';
import { decideReading, type ReadingFacts, unreadFault } from './rules/readings.ts';
import { readSettings, type Settings } from './rules/settings.ts';

/** The other objects on which the terms of a guest depend. */
export interface GuestFacts extends ReadingFacts {
  /** The role that the Pod's namespace names. */
  readonly namespaceRole: string | undefined;
  /** True if new Pods of the namespace are gated. */
  readonly admits: boolean;
  /** True if the watch of Pods is ahead of that of Namespaces, so that the role is not known yet. */
  readonly awaitsNamespace?: boolean;
  /** If set, the Pods that are older are only counted. */
  readonly admitsSinceMs?: number | undefined;
  /** True if the namespace has the label that protects its databases. */
  readonly protectsStateful?: boolean;
  /** True if the namespace names the tier `preemptible`. */
  readonly namesTier?: boolean;
  readonly ownsPods?: boolean;
  readonly tenancy: () => Tenancy;
  /**
   * A role is *closed* to a namespace that may no longer use it. An owner that ran there before keeps
   * an *allowance*, and the role still pays for the Pods that this allowance *covers*.
   */
  readonly allowances: AllowanceFacts;
  /** The Pod that owns this Pod, or its controller. */
  readonly parent: Pod | undefined;
  readonly isNodeDown: boolean;
  readonly hasOwnNode: boolean;
  /** True if this process has seen the Pod with Mezzo's gate. */
  readonly hadGate?: boolean;
}

type Terms = Pick<Guest, 'role' | 'tier' | 'priority'>;

/**
 * Returns the *terms* of a Pod that Mezzo did not create: its role, tier, priority, PodSet and
 * gang, and whether it waits or may be evicted. Returns undefined if no role pays for the Pod.
 *
 * A *managed* Pod is gated, admitted, or in a namespace that Mezzo gates. Any other Pod is only
 * counted in its role, as production. A Pod keeps the terms of its admission, whatever its labels
 * say later.
 * Guarantees: only a managed Pod that is bound is evictable.
 */
export function decideGuest(pod: Pod, facts: GuestFacts): Guest | undefined {
  const isGated = hasAdmissionGate(pod);
  const admitted = admittedAsOf(pod);
  const isManaged = isGated || admitted !== undefined || isTakenOver(pod, facts);
  if (!isManaged && !facts.admits && facts.namespaceRole === undefined) return undefined;
  // What Mezzo has read of the Pod's owner, which may name a queue, a priority or a gang.
  const reading = decideReading(pod, facts);
  const settings = withPriorityClass(pod, readSettings(pod, reading), { ...facts, reading });
  const decided = admitted
    ? decideAdmitted(pod, admitted, { ...facts, reading })
    : decideTerms(pod, settings, { ...facts, reading, isManaged, isGated });
  const { role, tier, priority: namedPriority, fault, closed } = decided;
  const followsSettings = isManaged && !fault;
  const usesDefault = namedPriority === 0 && followsSettings;
  const priority = usesDefault ? defaultPriority(pod, settings, tier, facts) : namedPriority;
  // A rollout may change the PriorityClass, and the new Pods must still take the place of the old ones.
  // So only a priority from Mezzo's own settings separates the PodSets of a controller.
  const priorityOfSet = controllerOf(pod) === undefined ? priority : namedPriority;
  const termsOfSet = { role, tier, priority: priorityOfSet };
  const joinsGang = isInGang(pod) && !hasOtherScheduler(pod);
  return {
    role,
    tier,
    priority,
    ...rankFields(settings, tier, facts),
    owner: ownerOf(pod, reading),
    ...(reading && { reading }),
    set: admitted?.set ?? setNameOf(pod, termsOfSet, gangOf(pod, settings, facts)),
    instance: admitted?.instance ?? ordinalOf(pod, reading) ?? NO_INSTANCE,
    isWaiting: isGated || (followsSettings && lacksRoom(pod, admitted)),
    admittedAtMs: admitted && parseTime(admitted.at),
    hasOwnNode: facts.hasOwnNode,
    ...ungatedMark(pod, facts),
    ...(followsSettings && hasNode(pod) ? evictability(pod, tier, facts) : { isEvictable: false }),
    ...(!isManaged && { isOnlyCounted: true }),
    isLost: facts.isNodeDown && pod.metadata.deletionTimestamp !== undefined,
    pools: settings.pools,
    gang: joinsGang ? settings.gang : undefined,
    ...(closed && { closed }),
    fault,
  };
}

/** True if the Pod's namespace makes it managed, even without a gate or an admission. */
const isTakenOver = (pod: Pod, { admits, admitsSinceMs = -1 }: GuestFacts): boolean =>
  admits && !isSystemPod(pod) && createdMsOf(pod) > admitsSinceMs;

const ownerOf = (pod: Pod, reading: Guest['reading']): Guest['owner'] =>
  reading?.member?.owner ?? guestOwnerOf(pod);

function rankFields(
  { tier: namedTier, classPriority }: Settings,
  tier: Terms['tier'],
  { namesTier, ownsPods }: GuestFacts,
): Pick<Guest, 'isTierNamed' | 'ownsPods' | 'classPriority'> {
  const isTierNamed =
    namedTier !== undefined || tier === 'revocable' || (namesTier && tier === 'preemptible');
  return {
    ...(classPriority !== undefined && { classPriority }),
    ...(isTierNamed && { isTierNamed }),
    ...(ownsPods && { ownsPods }),
  };
}

/** Marks a Pod whose gate another client has removed. */
const ungatedMark = (pod: Pod, { hadGate }: GuestFacts): Pick<Guest, 'isUngated'> =>
  hadGate && !hasAdmissionGate(pod) && admittedAsOf(pod) === undefined ? { isUngated: true } : {};

/** True for a Pod without a gate for which neither Mezzo nor kube-scheduler has room. */
function lacksRoom(pod: Pod, admitted: AdmittedAs | undefined): boolean {
  const isAdmittedWithoutNode = admitted?.unplaced === true && !hasNode(pod);
  if (!isUnschedulable(pod) && !isAdmittedWithoutNode) return false;
  // Mezzo counts an admitted Pod as started for as long as it has this annotation.
  const isCharged = admitted && pod.metadata.annotations?.[ANNOTATION.agent];
  return !pod.status?.nominatedNodeName && daemonNodeOf(pod) === undefined && !isCharged;
}

/**
 * Returns the priority of a Pod whose terms say 0. If Mezzo's own setting asked for 0, that stays.
 * Otherwise the PriorityClass decides. A protected database that is not production ranks just
 * above its class, so that the stateless Pods of its role make room for it.
 */
function defaultPriority(
  pod: Pod,
  settings: Settings,
  tier: Terms['tier'],
  facts: GuestFacts,
): number {
  if (settings.priority !== undefined) return 0;
  const isRaised =
    tier === 'preemptible' && isProtectedStateful(pod, facts.protectsStateful === true);
  return (pod.spec.priority ?? 0) + (isRaised ? 1 : 0);
}

const payerFacts = ({ metadata }: Pod, { tenancy }: GuestFacts): PayerFacts => ({
  tenancy: tenancy(),
  namespace: metadata.namespace ?? '',
});

type Decided = Terms & Pick<Guest, 'fault' | 'closed'>;
type TermFacts = GuestFacts & { readonly isGated: boolean; readonly isManaged: boolean };

/** Returns the recorded terms. Only the role can change, if the namespace may no longer use it. */
function decideAdmitted(
  pod: Pod,
  { role: recorded, tier, priority }: AdmittedAs,
  facts: GuestFacts,
): Decided {
  const payers = payerFacts(pod, facts);
  const role = rolePath(recorded);
  if (!isClosed(role, payers)) return { role: decidePayer(role, payers), tier, priority };
  const charge = { role, tier, owner: ownerOf(pod, facts.reading) };
  const closed = { role, isCovered: isCovered(pod, charge, facts.allowances) };
  return { role: closed.isCovered ? role : defaultPayer(payers), tier, priority, closed };
}

/**
 * Decides the terms of a Pod that is not admitted. The first valid role applies: the Pod's, its Kueue
 * queue's, its parent's, its namespace's, or `*`. If the first choice is invalid, the Pod has a fault.
 */
function decideTerms(pod: Pod, settings: Settings, facts: TermFacts): Decided {
  const payers = payerFacts(pod, facts);
  const check = (name: string | undefined, by: 'Pod' | 'namespace') =>
    name === undefined ? undefined : decideRole({ name, by }, payers);
  const ofPod = check(settings.role, 'Pod');
  const ofQueue = decideQueueRole(pod, facts, payers);
  const ofParent = check(facts.parent && chargedTaskOf(facts.parent)?.role, 'Pod');
  // A parent may still run in a role that has closed. That is no fault of its new Pods.
  const verdicts = [
    ofPod,
    ofQueue,
    ofParent?.ok ? ofParent : undefined,
    check(facts.namespaceRole, 'namespace'),
  ].filter((verdict) => verdict !== undefined);
  const role = verdicts.find((verdict) => verdict.ok)?.value ?? defaultPayer(payers);
  const fault = verdicts[0]?.ok === false ? verdicts[0].refusal : undefined;
  const terms = termsIn(pod, settings, facts, { role, fault });
  const wanted = ofPod ?? ofQueue ?? ofParent;
  const closedRole = wanted?.ok === false ? wanted.refusal.closed : undefined;
  if (closedRole === undefined) return terms;

  // The Pod wants a closed role. It gets that role only if its owner's allowance covers it.
  const inClosedRole = termsIn(pod, settings, facts, { role: closedRole });
  const charge = { role: closedRole, tier: inClosedRole.tier, owner: ownerOf(pod, facts.reading) };
  const closed = { role: closedRole, isCovered: isCovered(pod, charge, facts.allowances) };
  if (closed.isCovered) return { ...inClosedRole, closed };
  const allowance = allowanceOf(facts.allowances.recordOf(closedRole), charge.owner);
  const waitsForAllowance = facts.isGated && fault !== undefined && allowance !== undefined;
  if (!waitsForAllowance) return { ...terms, closed };
  const message = `${fault.message}; the Pod does not fit in the unused part of its owner's allowance of ${describeAllowance(allowance)}`;
  // The Pod stays in its PodSet, which keeps the room of a terminating predecessor for it.
  return { ...inClosedRole, closed, fault: { ...fault, message } };
}

/** A Pod keeps the role and tier of its admission for life, so it must not be admitted on a guess. */
const UNREAD_NAMESPACE = {
  reason: 'Pending',
  message: 'waits until the operator has read its Namespace',
} as const;

/** Returns the terms in a given role. A Pod with a fault stays gated, or else counts as production. */
function termsIn(
  pod: Pod,
  settings: Settings,
  facts: TermFacts,
  { role, fault: roleFault }: Pick<Guest, 'role' | 'fault'>,
): Decided {
  if (!facts.isManaged) return { role, tier: 'production', priority: 0, fault: roleFault };
  const roleObject = facts.tenancy().roles.get(role);
  const tier = decideAskedTier(pod, settings, facts.isGated) ?? defaultTier(pod, roleObject, facts);
  const namespaceFault = facts.isGated && facts.awaitsNamespace ? UNREAD_NAMESPACE : undefined;
  const fault =
    namespaceFault ??
    unreadFault(pod, facts.reading) ??
    roleFault ??
    decideGuestFault({ pod, settings, role: roleObject, tier });
  if (fault !== undefined && !facts.isGated)
    return { role, tier: 'production', priority: 0, fault };
  return { role, tier, priority: settings.priority ?? 0, fault };
}

/** Returns the name of the Pod's gang. A Pod joins the gang of a parent that expects children. */
function gangOf(
  pod: Pod,
  { gangName, gang }: Settings,
  { parent }: GuestFacts,
): string | undefined {
  if (gangName !== undefined) return gangName;
  if (parent?.guest?.gang?.childResources !== undefined) return readSettings(parent).gangName;
  const { kind, name } = namingOwnerOf(pod);
  return gang && [kind, name, pod.metadata.labels?.[SPARK_RUN] ?? []].flat().join('/');
}

/**
 * Pods share a PodSet if they are one gang, or if they wait for the same thing. The size does not
 * separate the Pods of a StatefulSet, because a resized successor takes its predecessor's place.
 */
export function setNameOf(pod: Pod, terms: Terms, gang: string | undefined): string {
  if (gang !== undefined) return objectName(GANG_PREFIX + gang, terms.role);
  const { kind, name } = namingOwnerOf(pod);
  const size = kind === 'StatefulSet' ? undefined : requestsAsked(pod.spec);
  return objectName(`${kind}-${name}`, [terms, size, pod.metadata.labels?.[SPARK_RUN]]);
}

function objectName(title: string, identity: unknown): string {
  const words =
    title
      .slice(0, 50)
      .toLowerCase()
      .match(/[a-z0-9]+/g) ?? [];
  return [...words, shortHash(stableJson([title, identity]), 8)].join('-');
}
