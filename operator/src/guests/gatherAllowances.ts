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
 * Only a Pod that Mezzo has admitted records its role. For any other Pod a label proves nothing, so
 * it counts as older than the closing in two cases only: this process has charged it to the role, or
 * the last operator that wrote the Role's status did not close roles yet.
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
  const coverOf = (pod: Pod | undefined) =>
    pod?.guest?.closed?.isCovered ? closedRoleKeysOf(pod)[1] : undefined;
  world.pods.subscribe((event) => {
    const [before, after] = versionsIn(event);
    const [left, entered] = [coverOf(before), coverOf(after)];
    if (left === entered) return;
    if (before && left) passOn(world, before, revise);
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
  const most = (allowanceOf(facts.recordOf(closed.role), owner)?.tasks ?? 0) + surgeOf(owner);
  const key = ownerKeyIn(gone.metadata.namespace ?? '', { ...closed, isCovered: false }, owner);
  for (const pod of world.pods.byIndex(IN_CLOSED_ROLE, key))
    if (facts.coveredIn(closed.role, owner).length < most) revise(pod);
}
