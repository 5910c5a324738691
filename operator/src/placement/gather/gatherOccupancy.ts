import type { RolePath } from '../../../../common/model/ids.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import {
  min,
  NO_RESOURCES,
  type Resources,
  resourcesOf,
  subtract,
} from '../../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../../common/model/rolePaths.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import type { AllocatorAgent, AllocatorSnapshot } from '../../allocator/types.ts';
import { idleIn } from '../../capacity/agents.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import type { World } from '../../runtime/world.ts';
import { agentOfPod, hasNode } from '../../tasks/agentOfPod.ts';
import { shownKeyOf } from '../../tasks/shownFramework.ts';
import { chargedTaskOf } from '../../tasks/taskView.ts';
import { isStuckTerminating, TERMINATING } from '../../tasks/terminating.ts';
import { clusterFigures } from '../clusterFigures.ts';
import type { Occupancy, Occupant } from '../shortages.ts';

export interface OccupancySources {
  readonly world: Pick<World, 'pods' | 'frameworks'>;
  readonly snapshot: AllocatorSnapshot;
  readonly role: RolePath;
  readonly nowMs: number;
}

/**
 * Caches the total requests of each agent's foreign Pods. A Pod is foreign if no role pays for it.
 * An entry never goes stale: a change of these requests changes `agent.total`, so the agent gets a
 * new object, which is a new key.
 */
const foreignRequests = new WeakMap<AllocatorAgent, Resources>();

const NOTHING_HELD = { own: NO_RESOURCES, all: NO_RESOURCES };

/** Tells what occupies an agent, as seen by a job in `role`. Data is read only when it is asked for. */
export function gatherOccupancy({ world, snapshot, role, nowMs }: OccupancySources): Occupancy {
  const { roomOn } = clusterFigures(snapshot);
  let stuck: ReadonlyMap<string | undefined, readonly Pod[]> | undefined;
  const foreignOn: Occupancy['foreignOn'] = ({ id }) =>
    occupantsOf(world.pods.byIndex('node', id).filter((pod) => chargedTaskOf(pod) === undefined));
  return {
    reservedOn(agent) {
      if (agent.reservations.length === 0) return [];
      const { resources: free, taken } = roomOn(agent);
      const idleOf = idleIn(agent.reservations, taken);
      // Pods outside Mezzo may occupy reserved resources, so the unused part of a reservation can
      // exceed the agent's free room. Report no more than is free.
      let rest = subtract(free, roomFor(agent, role, taken).resources);
      return agent.reservations
        .filter((other) => other.volume !== undefined || !isAllocatableTo(other.role, role))
        .map((other) => {
          const unused = min(rest, idleOf(other));
          rest = subtract(rest, unused);
          return [other.role, unused] as const;
        });
    },
    heldOn(agent, jobKey) {
      const { resources: free, taken, hasHolds } = roomOn(agent);
      if (!hasHolds) return NOTHING_HELD;
      // Compute the held amount as total minus used minus free. Summing the holds would give too
      // much, because a hold includes room that its victims still use until they have stopped.
      const used = resourcesOf(taken.filter(({ kind }) => kind !== 'hold'));
      const all = subtract(subtract(agent.total, used), free);
      const own = resourcesOf(taken.filter(({ heldFor }) => heldFor === jobKey));
      return { own: min(own, all), all };
    },
    stuckOn(agent) {
      stuck ??= Map.groupBy(
        world.pods
          .byIndex(TERMINATING, TERMINATING)
          .filter((pod) => isStuckTerminating(pod, nowMs)),
        agentOfPod,
      );
      return occupantsOf(stuck.get(agent.id) ?? []);
    },
    foreignRequestsOn: (agent) =>
      entryOf(foreignRequests, agent, () => resourcesOf(foreignOn(agent))),
    foreignOn,
    countedOn: ({ id }) => occupantsOf(world.pods.byIndex('node', id).filter(runsCounted)),
    shownKeyOf: (jobKey) => shownKeyOf(world, jobKey),
  };
}

/**
 * True for a Pod on a node that a role pays for, but that Mezzo does not admit. The index by node also
 * has Pods that only wait for the node, such as those of a DaemonSet.
 */
const runsCounted = (pod: Pod): boolean => pod.guest?.isOnlyCounted === true && hasNode(pod);

const occupantsOf = (pods: readonly Pod[]): readonly Occupant[] =>
  pods
    .filter((pod) => !hasEnded(pod))
    .map((pod) => ({
      namespace: pod.metadata.namespace ?? '',
      name: pod.metadata.name,
      role: pod.guest?.role,
      kubePriority: pod.spec.priority ?? 0,
      resources: chargedTaskOf(pod)?.resources ?? podRequests(pod),
    }));
