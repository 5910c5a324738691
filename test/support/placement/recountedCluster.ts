import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../../../operator/src/capacity/ledger.ts';
import { CachedCluster, seenNodeOf } from '../../../operator/src/placement/gather/seenCluster.ts';
import type { SeenCluster } from '../../../operator/src/placement/podRules/seen.ts';
import { seenPodOf } from '../../../operator/src/placement/seenPod.ts';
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
  const labelsOf = (name: string) => cached.labelsOfNamespace(name);
  const present = recountingCluster(nodes, pods, labelsOf);
  const live = world.pods
    .list()
    .filter((pod) => !hasEnded(pod))
    .map(seenPodOf);
  const withLost = recountingCluster(nodes, [...new Set([...pods, ...live])], labelsOf);
  return {
    ...present,
    countPods: (counter) => (counter.countsLostPods ? withLost : present).countPods(counter),
    hasPodThatAvoids: () => withLost.hasPodThatAvoids(),
  };
}
