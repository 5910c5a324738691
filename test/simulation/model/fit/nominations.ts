import { isGated, isProtectedDatabase, isUnplaced } from '../../guests/guestFacts.ts';
import { jobNameOf } from '../../guests/guestJobs.ts';
import { isOperator, type PodRecord } from '../facts/podRecord.ts';
import { historyOf, type Rest } from '../observed/restScene.ts';
import type { Scene } from '../observed/scene.ts';
import type { Demand } from './demands.ts';

// What keeps an admitted guest from room that it would fit in: the nodes to which its admission has
// pinned it, and the nodes that kube-scheduler passes over.

/** Kubernetes allows no change of the nodes that an admitted Pod may use. */
const pinnedPods = ({ facts }: Rest, { name }: Demand): readonly PodRecord[] =>
  facts.pods.filter(
    ({ pod, endedMs }) =>
      endedMs === undefined &&
      jobNameOf(pod)?.startsWith(name) &&
      !isGated(pod) &&
      !pod.spec.nodeName &&
      pod.spec.affinity?.nodeAffinity,
  );

export const isPinned = (rest: Rest, demand: Demand): boolean =>
  pinnedPods(rest, demand).length > 0;

/** For free room, Mezzo replaces a pinned Pod that has no place, unless it is in a gang or protected. */
export const staysPinned = (rest: Rest, demand: Demand): boolean =>
  pinnedPods(rest, demand).some(
    ({ pod }) =>
      demand.job.gang !== undefined || !isUnplaced(pod) || isProtectedDatabase(rest.facts.api, pod),
  );

/**
 * Returns the nodes for which guests of the job were admitted of late, and bound elsewhere: two
 * that were evicted or rejected there, or one on a node that has accumulated room ever since.
 */
export function missedNodes({ facts, scene }: Rest, { job }: Demand): readonly string[] {
  const guests = job.isGuest ? historyOf(facts, job) : [];
  const tookAccumulatedRoom = ({ node, firstNode, placed }: PodRecord): boolean => {
    const ageMs = facts.nowMs - (placed?.atMs ?? -Infinity);
    const accumulatesSinceThen = ({ status: { gathering } }: Scene['jobs'][number]): boolean =>
      gathering?.places.some(({ agent }) => agent === node) === true &&
      Date.parse(gathering.since) <= scene.nowMs - ageMs;
    return node !== firstNode && ageMs < 610_000 && scene.jobs.some(accumulatesSinceThen);
  };
  const missed = guests.filter(
    ({ pod, node, firstNode, stopped, endedMs = -Infinity }) =>
      node !== firstNode &&
      (stopped ? isOperator(stopped.by) : pod.status?.message?.startsWith('Pod was rejected')) &&
      (stopped?.atMs ?? endedMs) > facts.nowMs - 610_000,
  );
  return scene.agents
    .map(({ name }) => name)
    .filter(
      (name) =>
        missed.filter(({ firstNode }) => firstNode === name).length > 1 ||
        guests.some((guest) => guest.firstNode === name && tookAccumulatedRoom(guest)),
    );
}

/** The demand avoids those nodes. To cordon them would free the quota of their Reservations. */
export const withoutMissed = (rest: Rest, demand: Demand): Demand => ({
  ...demand,
  avoided: [...(demand.avoided ?? []), ...missedNodes(rest, demand)],
});
