import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { isInfrastructure } from '../../../../common/model/guest.ts';
import {
  isEmpty,
  max,
  type Resources,
  resourcesOf,
  subtract,
} from '../../../../common/model/resources.ts';
import type { AllocatorSnapshot } from '../../allocator/types.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { perAgentJobs, perAgentVersion } from '../../capacity/perAgentJobs.ts';
import { clusterFigures } from '../../placement/clusterFigures.ts';
import { seenNodeOf } from '../../placement/gather/seenCluster.ts';
import type { World } from '../../runtime/world.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { NodeDemand } from './decideNodeDemand.ts';
import { type AgentSize, decideOverhead } from './decideOverhead.ts';

interface Cluster {
  readonly world: World;
  /** Has no holds. */
  readonly snapshot: AllocatorSnapshot;
}

const MAX_REMEMBERED = 1_000;

/**
 * Enlarges placeholders by the *overhead* of `perAgent` jobs. These run on every node, and an
 * autoscaler does not know them, so it may add a node that is too small for the task.
 *
 * The overhead shows only while such a node exists. The autoscaler soon removes the useless node,
 * and must not add another. So each overhead is remembered until a `perAgent` job changes.
 */
export class PerAgentRoom {
  readonly #overheads = new BoundedMap<string, Resources>(MAX_REMEMBERED);
  #version = '';

  addTo(demands: readonly NodeDemand[], cluster: Cluster): readonly NodeDemand[] {
    if (perAgentJobs(cluster.world).length === 0 || demands.length === 0) return demands;
    const version = perAgentVersion(cluster.world);
    if (version !== this.#version) this.#overheads.clear();
    this.#version = version;
    const sizes = gatherSizes(cluster);
    return demands.map((demand) => {
      const key = JSON.stringify([demand.group.jobKey, demand.group.resources]);
      const overhead = max(this.#overheads.get(key) ?? {}, decideOverhead(demand, sizes));
      if (isEmpty(overhead)) return demand;
      this.#overheads.set(key, overhead);
      return { ...demand, overhead };
    });
  }
}

/** Groups the agents by their room without tasks, and by what `perAgent` jobs take of it. */
function gatherSizes({ world, snapshot }: Cluster): readonly AgentSize[] {
  const pods = perAgentJobs(world)
    .flatMap(({ metadata }) => world.pods.byIndex('jobUid', metadata.uid ?? ''))
    .filter((pod) => !hasEnded(pod));
  const podsOn = Map.groupBy(pods, (pod) => agentOfPod(pod));
  const { roomOn } = clusterFigures(snapshot);
  const agents = snapshot.agents.flatMap((agent) => {
    const node = world.nodes.get({ name: agent.id });
    const perAgentPods = podsOn.get(agent.id);
    if (node === undefined || perAgentPods === undefined) return [];
    const freeAndTaken = [roomOn(agent), ...roomOn(agent).taken];
    // A DaemonSet's Pod may count as a task, but it never leaves its room to another.
    const daemons = world.pods
      .byIndex('node', agent.id)
      .filter((pod) => pod.guest !== undefined && isInfrastructure(pod) && !hasEnded(pod));
    return {
      node: seenNodeOf(node),
      attributes: agent.attributes,
      room: subtract(resourcesOf(freeAndTaken), resourcesOf(daemons.map(taskViewOf))),
      perAgent: resourcesOf(perAgentPods.map(taskViewOf)),
    };
  });
  const bySize = Map.groupBy(agents, ({ room, perAgent }) => JSON.stringify([room, perAgent]));
  return Array.from(bySize.values(), (same) => ({
    room: same[0]?.room ?? {},
    perAgent: same[0]?.perAgent ?? {},
    agents: same,
  }));
}
