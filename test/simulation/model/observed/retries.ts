import { instanceOf as numberOf } from '../../guests/guestJobs.ts';
import { copiesIn, perResource, sum } from '../facts/amounts.ts';
import { type Facts, REACTION_MS } from '../facts/facts.ts';
import { hasFinished, instanceOf, type PodRecord, showsError } from '../facts/podRecord.ts';
import { fits } from '../fit/reference.ts';
import { type Agent, type Cluster, type Job, waitingCount } from './cluster.ts';
import { historyOf, objectOf, type Rest } from './restScene.ts';

// The wait of a retry for another node, from Pods and specs. Source: docs/guide/batch.md.

const RETRY_WAIT_MS = 3_600_000;
const SPARE_WAIT_MS = 180_000;

/** A kubelet's rejection has a wait of its own. */
export const hasFailed = ({ pod, stopped }: PodRecord): boolean =>
  stopped
    ? showsError(pod)
    : pod.status?.phase === 'Failed' && !pod.status.message?.startsWith('Pod was rejected');

/** Whether the last two Pods that succeeded or failed on the node until `atMs` both failed, within an hour. */
function failsEveryPod(facts: Facts, node: string, atMs: number): boolean {
  const [newer, older] = facts.pods
    .filter((record) => record.node === node && record.kind !== 'foreign')
    .filter((record) => (hasFailed(record) || hasFinished(record)) && endOf(record) <= atMs)
    .sort((left, right) => endOf(left) - endOf(right))
    .reverse();
  return Boolean(newer && older && [newer, older].every(hasFailed) && isClose(newer, older));
}

/** A Pod that is stopped with an error has failed from then on. */
export const endOf = ({ stopped, endedMs = Infinity }: PodRecord): number =>
  stopped?.atMs ?? endedMs;

const isClose = (left: PodRecord, right: PodRecord): boolean =>
  Math.abs(endOf(left) - endOf(right)) < RETRY_WAIT_MS;

/** Whether a Job's retry has succeeded, and so has a later Pod of the Job on the node of the failure. */
function isOvercome(failure: PodRecord, history: readonly PodRecord[], atMs: number): boolean {
  const later = history.filter(
    (record) =>
      hasFinished(record) && endOf(record) <= atMs && (record.placed?.atMs ?? 0) >= endOf(failure),
  );
  return (
    failure.kind === 'guest' &&
    later.some(({ pod }) => numberOf(pod) === numberOf(failure.pod)) &&
    later.some(({ node }) => node === failure.node)
  );
}

/** Returns the failures among a job's Pods that count at `atMs`, and those whose nodes its retries avoid. */
export function failuresAt(facts: Facts, history: readonly PodRecord[], atMs: number) {
  const all = history.filter((record) => hasFailed(record) && endOf(record) <= atMs);
  const successes = history.filter((record) => hasFinished(record) && endOf(record) <= atMs);
  // The successes of a Kubernetes Job renew the failures that it has repeated on a node.
  const renewedMs = (record: PodRecord): number =>
    record.kind === 'guest' &&
    all.some((other) => other !== record && other.node === record.node && isClose(other, record))
      ? Math.max(...[record, ...successes].map(endOf))
      : endOf(record);
  const failures = all.filter(
    (record) =>
      atMs - renewedMs(record) < RETRY_WAIT_MS + REACTION_MS && !isOvercome(record, history, atMs),
  );
  const blamed = failures.filter(
    (failure) =>
      all.some(
        (other) => other !== failure && other.node === failure.node && isClose(other, failure),
      ) || failsEveryPod(facts, failure.node, atMs),
  );
  return { failures, blamed };
}

/** Returns how long the retry of a failed Pod waits. The Kubernetes Jobs of a story have no last try. */
export function waitMsAfter(facts: Facts, job: Job, failure: PodRecord): number {
  if (job.isGuest) return SPARE_WAIT_MS;
  const { maxRetries = 0 } = objectOf(facts, job)?.spec ?? {};
  const spent = historyOf(facts, job).filter(
    (record) => instanceOf(record) === instanceOf(failure) && hasFailed(record),
  );
  return spent.length < maxRetries ? SPARE_WAIT_MS : RETRY_WAIT_MS;
}

/** Returns the agents without one of these failures that could hold the task if no role used room or quota. */
export function otherAgents(
  cluster: Cluster,
  job: Job,
  failures: readonly PodRecord[],
): readonly Agent[] {
  const empty = {
    ...cluster,
    pods: cluster.pods.filter(({ task }) => task === undefined),
    quotas: cluster.quotas.map((quota) => ({ ...quota, guarantees: {} })),
  };
  return cluster.agents.filter(
    (agent) => !failures.some(({ node }) => node === agent.name) && fits(empty, job, agent),
  );
}

/** Whether the agent has had room for the job's task at some moment since `sinceMs`. */
function hasHadRoom(facts: Facts, agent: Agent, job: Job, sinceMs: number): boolean {
  const pods = facts.aliveSince(sinceMs).filter(({ node }) => node === agent.name);
  return [sinceMs, ...pods.flatMap(({ endedMs }) => endedMs ?? [])].some((atMs) => {
    const there = pods.filter(
      ({ placed, endedMs = Infinity }) => (placed?.atMs ?? 0) < atMs && atMs < endedMs,
    );
    const free = perResource(
      (name) => (agent.allocatable[name] ?? 0) - sum(there, ({ amounts }) => amounts[name]),
    );
    return copiesIn(free, job.amounts) > 0;
  });
}

/** Says which nodes the waiting tasks of a job avoid. Returns undefined unless all of them are retries. */
export function retryWaitOf(rest: Rest, job: Job) {
  const { facts, scene } = rest;
  if (!job.isAdhoc || job.framework) return undefined;
  // A Job that is created again under its name begins with first tries.
  const ownerOf = (record?: PodRecord) => record?.pod.metadata.ownerReferences?.[0]?.uid;
  const history = historyOf(facts, job).filter(
    (record, _at, all) => !job.isGuest || ownerOf(record) === ownerOf(all.at(-1)),
  );
  const { failures, blamed } = failuresAt(facts, history, facts.nowMs);
  if (blamed.length === 0) return undefined;
  const latest = new Map(history.map((record) => [instanceOf(record), record]));
  const gated = history.find(({ node, endedMs }) => node === '' && endedMs === undefined);
  const waitsStill = (failure: PodRecord, sinceMs = -Infinity): boolean =>
    facts.nowMs <
    Math.max(sinceMs, endOf(failure)) + waitMsAfter(facts, job, failure) + REACTION_MS;
  const retried = failures.filter((failure) => {
    const { endedMs } = latest.get(instanceOf(failure)) ?? {};
    return job.isGuest
      ? waitsStill(failure, gated?.createdMs)
      : endedMs !== undefined && waitsStill(failure, endedMs);
  });
  // A guest does not say which Pod it replaces.
  const retries = job.isGuest ? retried.length : new Set(retried.map(instanceOf)).size;
  if (retries < waitingCount(scene, job) || otherAgents(scene, job, blamed).length === 0)
    return undefined;
  const avoided = scene.agents.filter(({ name }) => blamed.some(({ node }) => node === name));
  // The wait begins with the first end after which a node is avoided.
  const beganMs = facts.pods
    .map(endOf)
    .filter((atMs) => atMs >= Math.min(...blamed.map(endOf)) && atMs <= facts.nowMs)
    .sort((left, right) => left - right)
    .find((atMs) => failuresAt(facts, history, atMs).blamed.length > 0);
  // The clock of a node can shorten a job's back-off to nothing.
  const dueMs = Math.max(gated?.createdMs ?? 0, beganMs ?? 0);
  return {
    avoided: avoided.map(({ name }) => name),
    hasPassedRoom: avoided.some((agent) => hasHadRoom(facts, agent, job, dueMs)),
  };
}
