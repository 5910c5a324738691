import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { CachedCluster, seenNodeOf } from '../../../operator/src/placement/gather/seenCluster.ts';
import type { SeenCluster } from '../../../operator/src/placement/podRules/seen.ts';
import type { World } from '../../../operator/src/runtime/world.ts';
import { recountingCluster } from './handCluster.ts';

/** Reads all Pods of all nodes from the caches, without any running count. */
export function recountedCluster(
  world: Pick<World, 'nodes' | 'pods' | 'namespaces'>,
  assumed: readonly Pod[] = [],
): SeenCluster {
  const cached = new CachedCluster(world, () => assumed);
  const nodes = world.nodes.list().map(seenNodeOf);
  const pods = nodes.flatMap(({ name }) => cached.podsOn(name));
  return recountingCluster(nodes, pods, (name) => cached.labelsOfNamespace(name));
}
