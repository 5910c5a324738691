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
 * Returns the terms of a Pod that Mezzo did not create; undefined if no role pays for it.
 * Guarantees: only a bound Pod is evictable, and only if Mezzo admitted it or gates its namespace.
 */
export function decideGuest(pod: Pod, facts: GuestFacts): Guest | undefined {
  const [isGated, admitted] = [hasAdmissionGate(pod), admittedAsOf(pod)];
  const isManaged = isGated || admitted !== undefined || isTakenOver(pod, facts);
  if (!isManaged && !facts.admits && facts.namespaceRole === undefined) return undefined;
  const reading = decideReading(pod, facts);
  const settings = withPriorityClass(pod, readSettings(pod, reading), { ...facts, reading });
  const decided = admitted
    ? decideAdmitted(pod, admitted, { ...facts, reading })
    : decideTerms(pod, settings, { ...facts, reading, isManaged, isGated });
  const { role, tier, priority: own, fault, closed } = decided;
  const priority =
    own === 0 && isManaged && !fault ? defaultPriority(pod, settings, tier, facts) : own;
  // A rollout may change the PriorityClass, and its Pods must still take each other's place.
  const terms = { role, tier, priority: controllerOf(pod) === undefined ? priority : own };
  const joinsGang = isInGang(pod) && !hasOtherScheduler(pod);
  return {
    role,
    tier,
    priority,
    ...stakeFields(settings, tier, facts),
    owner: ownerOf(pod, reading),
    ...(reading && { reading }),
    set: admitted?.set ?? setNameOf(pod, terms, gangOf(pod, settings, facts)),
    instance: admitted?.instance ?? ordinalOf(pod, reading) ?? NO_INSTANCE,
    isWaiting: isGated || (isManaged && !fault && lacksRoom(pod, admitted)),
    admittedAtMs: admitted && parseTime(admitted.at),
    hasOwnNode: facts.hasOwnNode,
    ...ungatedMark(pod, facts),
    ...(isManaged && !fault && hasNode(pod)
      ? evictability(pod, tier, facts)
      : { isEvictable: false }),
    ...(!isManaged && { isOnlyCounted: true }),
    isLost: facts.isNodeDown && pod.metadata.deletionTimestamp !== undefined,
    pools: settings.pools,
    gang: joinsGang ? settings.gang : undefined,
    ...(closed && { closed }),
    fault,
  };
}

/** True if Mezzo manages the Pod although it has not admitted it. */
const isTakenOver = (pod: Pod, { admits, admitsSinceMs = -1 }: GuestFacts): boolean =>
  admits && !isSystemPod(pod) && createdMsOf(pod) > admitsSinceMs;

const ownerOf = (pod: Pod, reading: Guest['reading']): Guest['owner'] =>
  reading?.member?.owner ?? guestOwnerOf(pod);

const stakeFields = (
  settings: Settings,
  tier: Terms['tier'],
  { namesTier, ownsPods }: GuestFacts,
): Pick<Guest, 'isTierNamed' | 'ownsPods' | 'classPriority'> => ({
  ...(settings.classPriority !== undefined && { classPriority: settings.classPriority }),
  ...((settings.tier !== undefined ||
    tier === 'revocable' ||
    (namesTier && tier === 'preemptible')) && {
    isTierNamed: true,
  }),
  ...(ownsPods && { ownsPods }),
});

const ungatedMark = (pod: Pod, { hadGate }: GuestFacts): Pick<Guest, 'isUngated'> =>
  hadGate && !hasAdmissionGate(pod) && admittedAsOf(pod) === undefined ? { isUngated: true } : {};

/** True for a Pod without a gate for which neither Mezzo nor kube-scheduler has room. */
const lacksRoom = (pod: Pod, admitted: AdmittedAs | undefined): boolean =>
  (isUnschedulable(pod) || (admitted?.unplaced === true && !hasNode(pod))) &&
  !pod.status?.nominatedNodeName &&
  daemonNodeOf(pod) === undefined &&
  !(admitted && pod.metadata.annotations?.[ANNOTATION.agent]);

/**
 * Mezzo's own setting takes precedence, even if it is 0. A protected database that is not production
 * ranks just above its PriorityClass, so that the stateless Pods of its role make room for it.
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

function decideAdmitted(
  pod: Pod,
  { role: recorded, tier, priority }: AdmittedAs,
  facts: GuestFacts,
): Decided {
  const [payers, role] = [payerFacts(pod, facts), rolePath(recorded)];
  if (!isClosed(role, payers)) return { role: decidePayer(role, payers), tier, priority };
  const claim = { role, tier, owner: ownerOf(pod, facts.reading) };
  const closed = { role, isCovered: isCovered(pod, claim, facts.allowances) };
  return { role: closed.isCovered ? role : defaultPayer(payers), tier, priority, closed };
}

/**
 * The first valid role applies: the Pod's, its queue's, its parent's, its namespace's, or `*`. A closed
 * role is valid for a Pod that an allowance covers.
 */
function decideTerms(pod: Pod, settings: Settings, facts: TermFacts): Decided {
  const payers = payerFacts(pod, facts);
  const named = (name: string | undefined, by: 'Pod' | 'namespace') =>
    name === undefined ? undefined : decideRole({ name, by }, payers);
  const own = [named(settings.role, 'Pod'), decideQueueRole(pod, facts, payers)];
  const inherited = named(facts.parent && chargedTaskOf(facts.parent)?.role, 'Pod');
  // A parent may still run in a role that has closed. Its new Pods then take a given role.
  const verdicts = [
    ...own,
    inherited?.ok ? inherited : undefined,
    named(facts.namespaceRole, 'namespace'),
  ].filter((verdict) => verdict !== undefined);
  const role = verdicts.find((verdict) => verdict.ok)?.value ?? defaultPayer(payers);
  const fault = verdicts[0]?.ok === false ? verdicts[0].refusal : undefined;
  const terms = termsIn(pod, settings, facts, { role, fault });
  const first = own[0] ?? own[1] ?? inherited;
  const closed = first?.ok === false ? first.refusal.closed : undefined;
  if (closed === undefined) return terms;
  const kept = termsIn(pod, settings, facts, { role: closed });
  const claim = { role: closed, tier: kept.tier, owner: ownerOf(pod, facts.reading) };
  if (isCovered(pod, claim, facts.allowances))
    return { ...kept, closed: { role: closed, isCovered: true } };
  const allowance = allowanceOf(facts.allowances.recordOf(closed), claim.owner);
  const uncovered = { closed: { role: closed, isCovered: false } };
  if (!facts.isGated || fault === undefined || allowance === undefined)
    return { ...terms, ...uncovered };
  const message = `${fault.message}; the Pod does not fit in the unused part of its owner's allowance of ${describeAllowance(allowance)}`;
  // The Pod stays in its PodSet, which keeps the room of a terminating predecessor for it.
  return { ...kept, ...uncovered, fault: { ...fault, message } };
}

/** A Pod keeps the role and tier of its admission for life. */
const UNREAD_NAMESPACE = {
  reason: 'Pending',
  message: 'waits until the operator has read its Namespace',
} as const;

function termsIn(
  pod: Pod,
  settings: Settings,
  facts: TermFacts,
  { role, fault: roleFault }: Pick<Guest, 'role' | 'fault'>,
): Decided {
  if (!facts.isManaged) return { role, tier: 'production', priority: 0, fault: roleFault };
  const object = facts.tenancy().roles.get(role);
  const tier = decideAskedTier(pod, settings, facts.isGated) ?? defaultTier(pod, object, facts);
  const fault =
    (facts.isGated && facts.awaitsNamespace ? UNREAD_NAMESPACE : undefined) ??
    unreadFault(pod, facts.reading) ??
    roleFault ??
    decideGuestFault({ pod, settings, role: object, tier });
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
