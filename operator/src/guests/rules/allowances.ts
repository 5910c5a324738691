/**
 * An administrator can close a role to a namespace whose guests already run in that role. Each owner
 * then gets an *allowance*: the number, size and tier of the Pods that it has now. A Pod within its
 * owner's allowance is *covered*, and the closed role still pays for it.
 *
 * The allowances of one namespace in one role are granted together, once, and stored in a PodSet
 * without Pods: the *record*. Users can change the owner and the size of a running Pod, so every Pod
 * is counted against that record.
 */
import type { Guest, GuestOwner } from '../../../../common/model/guest.ts';
import { shortHash } from '../../../../common/model/hash.ts';
import type { RolePath } from '../../../../common/model/ids.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { MAX_ALLOWANCES } from '../../../../common/schema/crd/podSet.ts';
import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { PodSetObject } from '../../../../common/schema/mezzoKinds.ts';
import { type AllowedSize, allowanceFor, allowsTask } from '../../capacity/allowance.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { admittedAsOf } from '../../tasks/admittedAs.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { taskAmounts, taskViewOf } from '../../tasks/taskView.ts';
import { type GuestPod, isGuestPod } from './members.ts';

type Allowances = NonNullable<PodSetObject['spec']['allowances']>;

export const isAllowanceRecord = ({ spec }: PodSetObject): boolean => spec.allowances !== undefined;

/** Returns the name of the PodSet that stores a namespace's allowances in a role. */
export const recordNameOf = (role: string): string => `allowances-${shortHash(role, 10)}`;

const titleOf = ({ kind, name }: GuestOwner): string => `${kind}/${name}`;

const byOwner = memoize(
  (allowances: Allowances) => new Map(allowances.map((each) => [titleOf(each.owner), each])),
);

export const allowanceOf = (
  record: PodSetObject | undefined,
  owner: GuestOwner,
): AllowedSize | undefined =>
  record?.spec.allowances && byOwner(record.spec.allowances).get(titleOf(owner));

/** The index of the Pods that name a closed role. `closedRoleKeysOf` gives a Pod's keys. */
export const IN_CLOSED_ROLE = 'inClosedRole';

export const recordKeyOf = (namespace: string, role: string): string =>
  `${namespace}/${recordNameOf(role)}`;

export const ownerKeyIn = (
  namespace: string,
  closed: NonNullable<Guest['closed']>,
  owner: GuestOwner,
): string => `${recordKeyOf(namespace, closed.role)}/${titleOf(owner)}/${closed.isCovered}`;

/** A terminating Pod counts too. Otherwise a long grace period would multiply an allowance. */
export function closedRoleKeysOf(pod: Pod): readonly string[] {
  const { guest, metadata } = pod;
  if (guest?.closed === undefined || guest.isLost || hasEnded(pod)) return [];
  const { namespace = '' } = metadata;
  return [
    recordKeyOf(namespace, guest.closed.role),
    ownerKeyIn(namespace, guest.closed, guest.owner),
  ];
}

export const hasStarted = (pod: Pod): boolean => hasNode(pod) || admittedAsOf(pod) !== undefined;

/** A rollout may need one new Pod before it stops an old one. */
export const surgeOf = ({ kind }: GuestOwner): number =>
  kind === 'Deployment' || kind === 'Rollout' ? 1 : 0;

/** What is known about a namespace's work in closed roles. */
export interface AllowanceFacts {
  readonly recordOf: (role: RolePath) => PodSetObject | undefined;
  /** Returns the owner's Pods that are covered at present. */
  readonly coveredIn: (role: RolePath, owner: GuestOwner) => readonly Pod[];
  /** True if the role paid, before it closed, for the Pod in question on its node. */
  readonly hasPaid: (role: RolePath) => boolean;
}

export type Claim = Pick<Guest, 'role' | 'owner' | 'tier'>;

/** True if the closed role pays for the Pod. A Pod that has started comes before one that waits. */
export function isCovered(pod: Pod, { role, owner, tier }: Claim, facts: AllowanceFacts): boolean {
  const record = facts.recordOf(role);
  // Until the record exists, the role pays for the Pods that it has paid for so far.
  if (record === undefined) return admittedAsOf(pod) !== undefined || facts.hasPaid(role);
  const allowance = allowanceOf(record, owner);
  if (!allowance || !allowsTask(allowance, { ...taskAmounts(pod), tier })) return false;
  const covered = facts.coveredIn(role, owner);
  if (covered.length < allowance.tasks) return true;
  // The allowance is used up. The Pod may still be covered, so count the others. A started Pod
  // counts only those that have started, and so displaces one that waits.
  const isStarted = hasStarted(pod);
  const others = covered.filter(
    (other) => other.metadata.name !== pod.metadata.name && (!isStarted || hasStarted(other)),
  );
  const isRollout = others.some((other) => controllerOf(other)?.uid !== controllerOf(pod)?.uid);
  return others.length < allowance.tasks + (isRollout ? surgeOf(owner) : 0);
}

/** Returns one namespace's allowances in one closed role. Owners beyond the maximum get none. */
export function decideAllowances(pods: readonly Pod[]): Allowances {
  const paid = pods.filter(isGuestPod).filter(({ guest }) => guest.closed?.isCovered);
  return Array.from(Map.groupBy(paid, ({ guest }) => titleOf(guest.owner)).values(), (owned) => ({
    owner: (owned[0] as GuestPod).guest.owner,
    ...allowanceFor(
      owned.length,
      owned.map((pod) => ({ ...taskAmounts(pod), tier: taskViewOf(pod).tier })),
    ),
  })).slice(0, MAX_ALLOWANCES);
}
