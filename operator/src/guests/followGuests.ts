import { equalJson } from '../../../common/model/hash.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { parseQueues } from '../../../common/model/queues.ts';
import { roleLabel } from '../../../common/model/rolePaths.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { pathsByAge } from '../../../common/schema/givenRoles.ts';
import { parentNameOf } from '../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { isNodeReady } from '../capacity/agents.ts';
import { accessChanges, deletedRoleEvents, gatherRoles } from '../capacity/namespaceRoles.ts';
import type { Cache, CacheEvent } from '../runtime/cache.ts';
import { isSpecChange } from '../runtime/controller.ts';
import { cacheKey } from '../runtime/objectIndex.ts';
import { isUserBudget } from '../tasks/rules/jobBudget.ts';
import { followAllowances } from './gatherAllowances.ts';
import { ownsPods, type Sources, settingsOf, withGuest } from './guestBook.ts';

/** Stands for the namespaces that no Role lists by name. */
const UNLISTED_NAMESPACE = '';

/**
 * A cached Pod has derived fields, such as its role, its tier and what protects it. They depend on
 * other objects, which the index `dependsOn` lists as `Kind/name`. When one of those changes, this
 * function has `withGuest` derive them again.
 */
export function followGuests(world: Sources, pods: Pick<Cache<Pod>, 'revise'>): void {
  const revisePod = (pod: Pod) =>
    pods.revise(keyOf(pod), (cached) => withGuest(world, cached, cached));
  const revise = (index: string, value: string) =>
    world.pods.byIndex(index, value).forEach(revisePod);
  followAllowances(world, revisePod);

  // A role that is given to one namespace closes to the others.
  accessChanges(world).subscribe((affects) => {
    if (world.pods.size === 0) return;
    for (const path of pathsByAge(gatherRoles(world)))
      if (affects(UNLISTED_NAMESPACE, path)) revise('dependsOn', `Role/${roleLabel(path)}`);
  });

  world.namespaces.subscribe((event) => {
    const before = event.kind === 'modified' ? event.previous : undefined;
    if (!before || !equalJson(settingsOf(before), settingsOf(event.object)))
      revise('dependsOn', `Namespace/${event.object.metadata.name}`);
  });

  const followRole = (event: CacheEvent<RoleObject>): void => {
    if (!isSpecChange(event)) return;
    const { path, namespaces: listed = [] } = event.object.spec;
    const names: readonly unknown[] = [path, roleLabel(path)];
    revise('dependsOn', `Role/${roleLabel(path)}`);
    // A role's list of allowed namespaces also concerns those that it leaves out.
    const listedBefore = event.kind === 'modified' ? event.previous.spec.namespaces : undefined;
    const isListChange = !equalJson(listed, listedBefore ?? []);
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

  // A Pod may own other Pods. These inherit its terms, and it records whether it owns a live one.
  world.pods.subscribe((event) => {
    if (event.kind !== 'modified' || !equalJson(event.object.guest, event.previous.guest))
      revise('dependsOn', `Pod/${cacheKey(event.object.metadata)}`);
    const name = parentNameOf(event.object);
    const parent = name ? world.pods.get({ ...keyOf(event.object), name }) : undefined;
    if (parent?.guest === undefined) return;
    const ownedPods = parent.guest.ownsPods === true;
    if (ownedPods !== ownsPods(world, parent)) revisePod(parent);
  });
}

function rolesNamedBy(namespace: KubeObject): readonly (string | undefined)[] {
  const { namespaceRole, queues = '' } = settingsOf(namespace);
  return [namespaceRole, ...parseQueues(queues).values()];
}
