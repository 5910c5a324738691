import { isDeepStrictEqual } from 'node:util';
import { sharedCountsOf } from '../../../operator/src/placement/gather/seenCluster.ts';
import type { Topology } from '../../../operator/src/placement/podRules/seen.ts';
import { recountedCluster } from '../placement/recountedCluster.ts';
import type { Recount } from './recount.ts';

/** Recounts the Pods per topology domain, and the domains of each topology. */
export const recountTopologies: Recount = ({ world }) => {
  const { pods, domains } = sharedCountsOf(world);
  let checked: readonly unknown[] = [];
  return () => {
    const tallies = [...pods.tallies()];
    const size = tallies.length + domains.size;
    if (size === 0) return undefined;
    const inputs = [world.pods.list(), world.nodes.list(), world.namespaces.list(), size];
    if (inputs.every((input, at) => input === checked[at])) return undefined;
    checked = inputs;
    const cluster = recountedCluster(world);
    for (const { counter, counts } of tallies)
      if (!isDeepStrictEqual(counts, cluster.countPods(counter)))
        return `the Pods per domain differ for ${JSON.stringify(counter.shape)}`;
    for (const [topology, count] of domains)
      if (count !== cluster.countDomains(JSON.parse(topology) as Topology))
        return `the number of domains differs for ${topology}`;
    return undefined;
  };
};
