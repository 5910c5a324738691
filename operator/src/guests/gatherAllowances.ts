// A role *closes* to a namespace when that namespace may no longer use it. Each owner that ran Pods
// in the role keeps an *allowance* of so many Pods. The role still pays for the Pods that the
// allowance *covers*. This file reads the facts for that decision, and has it repeated when they
// change.

import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isUnguarded } from '../../../common/schema/roleAccess.ts';
import { gatherRoles, type RoleSources } from '../capacity/namespaceRoles.ts';
import { versionsIn } from '../runtime/cache.ts';
import { cacheKey } from '../runtime/objectIndex.ts';
import type { World } from '../runtime/world.ts';
import { hasNode } from '../tasks/agentOfPod.ts';
import {
  type AllowanceFacts,
  allowanceOf,
  closedRoleKeysOf,
  hasStarted,
  IN_CLOSED_ROLE,
  isAllowanceRecord,
  ownerKeyIn,
  recordNameOf,
  surgeOf,
} from './rules/allowances.ts';

type Sources = RoleSources & Pick<World, 'pods' | 'podSets' | 'hasSynced'>;

/**
 * Reads what decides whether a closed role pays for a Pod. `former` is its cached version.
 *
 * `hasPaid` says whether the role paid for the Pod before it closed. Anybody can add a role's label
 * later, so only two things prove that: this process has charged the bound Pod to the role, or the
 * Role's status comes from a release that did not close roles yet (`isUnguarded`).
 */
export function gatherAllowanceFacts(world: Sources, pod: Pod, former: Pod): AllowanceFacts {
  const { namespace = '', uid } = pod.metadata;
  return {
    recordOf: (role) => world.podSets.get({ namespace, name: recordNameOf(role) }),
    coveredIn: (role, owner) =>
      world.pods.byIndex(IN_CLOSED_ROLE, ownerKeyIn(namespace, { role, isCovered: true }, owner)),
    hasPaid(role) {
      if (isUnguarded(gatherRoles(world).get(role))) return hasNode(pod);
      const isKnown = world.hasSynced?.() !== false && former.metadata.uid === uid;
      return isKnown && hasNode(former) && former.guest?.role === role;
    },
  };
}

/** Revises the Pods that share an allowance when it is stored, and when its use changes. */
export function followAllowances(world: Sources, revise: (pod: Pod) => void): void {
  world.podSets.subscribe(({ object }) => {
    if (isAllowanceRecord(object))
      world.pods.byIndex(IN_CLOSED_ROLE, cacheKey(object.metadata)).forEach(revise);
  });
  const coveringKeyOf = (pod: Pod | undefined) => {
    if (!pod?.guest?.closed?.isCovered) return undefined;
    const [, ownerKey] = closedRoleKeysOf(pod);
    return ownerKey;
  };
  world.pods.subscribe((event) => {
    const [before, after] = versionsIn(event);
    const left = coveringKeyOf(before);
    const entered = coveringKeyOf(after);
    if (left === entered) return;
    if (before && left) passOn(world, before, revise);
    // A Pod that has started comes first, so a waiting Pod may lose its place in the allowance.
    if (after && entered && hasStarted(after))
      for (const pod of world.pods.byIndex(IN_CLOSED_ROLE, entered))
        if (!hasStarted(pod)) revise(pod);
  });
}

/** Offers the place of a Pod that is no longer covered to the other Pods of its owner. */
function passOn(world: Sources, gone: Pod, revise: (pod: Pod) => void): void {
  const { closed, owner } = gone.guest ?? {};
  if (closed === undefined || owner === undefined) return;
  const facts = gatherAllowanceFacts(world, gone, gone);
  const maxCovered = (allowanceOf(facts.recordOf(closed.role), owner)?.tasks ?? 0) + surgeOf(owner);
  const key = ownerKeyIn(gone.metadata.namespace ?? '', { ...closed, isCovered: false }, owner);
  for (const pod of world.pods.byIndex(IN_CLOSED_ROLE, key))
    if (facts.coveredIn(closed.role, owner).length < maxCovered) revise(pod);
}
