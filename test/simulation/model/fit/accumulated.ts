import { isWithin, perResource, RESOURCES } from '../facts/amounts.ts';
import type { Finding } from '../finding.ts';
import {
  type Cluster,
  isActive,
  isOpen,
  type Job,
  type LivePod,
  waitingCount,
} from '../observed/cluster.ts';
import { consumed, freeOn } from './books.ts';
import { faultsOn, outranks, without } from './reference.ts';

// The operator chooses for which job it accumulates room, and on which agent. The reference counts
// with that choice, and `judgeAccumulation` checks it. The size of the hold is computed from the
// Pods.
// Source: docs/concepts/large-pods.md.

/** Returns the agents on which room is accumulated for the job, as its status claims. */
export const accumulatesOn = ({ status }: Job): readonly string[] =>
  (status.gathering?.places ?? []).map(({ agent }) => agent);

/** Held room. The victims on its node still use a part of the room that the instance will get. */
interface Place {
  readonly node: string;
  readonly victims?: readonly LivePod[];
}

const accumulatedPlaces = (job: Job): readonly Place[] =>
  accumulatesOn(job).map((node) => ({ node }));

/** Returns the places of the job's unfinished preemptions whose instances have no Pod yet. */
const preemptsOn = ({ pods }: Cluster, job: Job): readonly Place[] =>
  (job.status.preemptions ?? [])
    .filter(isOpen)
    .filter(({ instance }) =>
      pods.every(
        (pod) => pod.task?.job !== job.name || pod.instance !== instance || !isActive(pod),
      ),
    )
    .map(({ agent, victims }) => ({
      node: agent,
      victims: pods.filter(
        (pod) => pod.node === agent && victims.some(({ uid }) => uid === pod.uid),
      ),
    }));

/**
 * Adds the holds of some jobs to the cluster. A hold takes room and quota like a task, but it has no
 * labels or ports, and it is never a victim.
 */
function withHolds(
  cluster: Cluster,
  holders: readonly Job[],
  holdsOn = accumulatedPlaces,
): Cluster {
  let state = cluster;
  for (const job of holders)
    for (const { node, victims = [] } of holdsOn(job)) {
      const agent = cluster.agents.find(({ name }) => name === node);
      if (agent === undefined) continue;
      const before = state;
      const lacking = perResource((name) =>
        victims.reduce(
          (rest, { amounts }) => Math.max(0, rest - (amounts[name] ?? 0)),
          job.amounts[name] ?? 0,
        ),
      );
      const take = (part: (free: ReturnType<typeof freeOn>) => number) =>
        perResource((name) =>
          Math.min(lacking[name] ?? 0, part(freeOn(before, agent, name, job.role))),
        );
      const name = `the hold of ${job.name}`;
      const hold: LivePod = {
        name,
        node: agent.name,
        task: { job: name, role: job.role, tier: job.tier },
        state: 'running',
        amounts: take(({ reserved, unreserved }) => reserved + unreserved),
        reserved: take(({ reserved }) => reserved),
        holdFor: job.name,
        labels: {},
        ports: [],
        antiAffinity: [],
      };
      state = { ...state, pods: [...state.pods, hold] };
    }
  return state;
}

/** Returns the cluster with the room that is held for the preemptions of all jobs. */
export const withPreemptionHolds = (cluster: Cluster): Cluster =>
  withHolds(cluster, cluster.jobs, (job) => preemptsOn(cluster, job));

/** Whether one more task of the job fits in a guarantee that does not cover the other job too. */
const isGuaranteed = (cluster: Cluster, job: Job, other: Job): boolean =>
  cluster.quotas.some(({ role, guarantees }) => {
    const named = RESOURCES.filter((name) => job.amounts[name] && guarantees[name] !== undefined);
    return (
      isWithin(job.role, role) &&
      !isWithin(other.role, role) &&
      (job.amounts.gpus ? named.includes('gpus') : named.length > 0) &&
      named.every(
        (name) =>
          consumed(cluster, role, name) + (job.amounts[name] ?? 0) <= (guarantees[name] ?? 0),
      )
    );
  });

/** The stories have no time limits and no fair shares, which would be further reasons. */
const mayUseRoomOf = (cluster: Cluster, job: Job, accumulating: Job): boolean =>
  job.name === accumulating.name ||
  outranks(job, accumulating) ||
  job.isEstablished === true ||
  (isGuaranteed(cluster, job, accumulating) && !isGuaranteed(cluster, accumulating, job));

/** Returns the cluster with the accumulated holds that the job may not use. */
export const withHoldsAgainst = (cluster: Cluster, job: Job): Cluster =>
  withHolds(
    cluster,
    cluster.jobs.filter((accumulating) => !mayUseRoomOf(cluster, job, accumulating)),
  );

/**
 * Returns the cluster with the accumulated holds of all other jobs, as a pending report describes
 * it.
 */
export const withHoldsOfOthers = (cluster: Cluster, job: Job): Cluster =>
  withHolds(
    cluster,
    cluster.jobs.filter(({ name }) => name !== job.name),
  );

function faultOf(cluster: Cluster, job: Job): string | undefined {
  if (waitingCount(cluster, job) <= 0) return 'for a job that does not wait';
  // A tenth of the agents may accumulate, and at least one.
  if (cluster.jobs.flatMap(accumulatesOn).length > Math.max(1, cluster.agents.length / 10))
    return 'on too many agents';
  const endsByItself = ({ task, state }: LivePod): boolean =>
    state !== 'stuck' &&
    cluster.jobs.some((owner) => owner !== job && owner.isAdhoc && owner.name === task?.job);
  const ending = cluster.pods.filter(endsByItself);
  const later = without(cluster, ending);
  // Only the tasks in the way are awaited. So a task may still need a Pod that ends by itself, and
  // the tasks on other agents may go on meeting their role's guarantee.
  const isHopeless = cluster.agents.some((agent) => {
    if (!accumulatesOn(job).includes(agent.name)) return false;
    const inTheWay = ending.filter(({ node }) => node === agent.name);
    return (
      faultsOn(without(cluster, inTheWay), job, agent).length > 0 &&
      faultsOn(later, job, agent).some(
        (fault) =>
          !fault.startsWith('PodAffinity') || faultsOn(cluster, job, agent).includes(fault),
      )
    );
  });
  return isHopeless ? 'where it cannot become enough' : undefined;
}

/** Finds accumulated room that only keeps other jobs waiting. */
export const judgeAccumulation = (cluster: Cluster): readonly Finding[] =>
  cluster.jobs.flatMap((job): Finding[] => {
    const fault = accumulatesOn(job).length === 0 ? undefined : faultOf(cluster, job);
    if (fault === undefined) return [];
    const kind = `room is gathered ${fault}`;
    const message = `${kind}: ${job.name} on ${accumulatesOn(job).join(', ')}`;
    return [{ oracle: 'waiting', kind, message }];
  });
