import type { Finding } from '../../model/finding.ts';
import { withHoldsAgainst } from '../../model/fit/accumulated.ts';
import { growsInto } from '../../model/fit/essential.ts';
import {
  faultsOn,
  fits,
  freeRoom,
  mayBeVictim,
  refusingBudgets,
  subsets,
  without,
  withTask,
} from '../../model/fit/reference.ts';
import {
  type Cluster,
  isActive,
  isOpen,
  type Job,
  type LivePod,
  type PreemptionRecord,
  waitingCount,
} from '../../model/observed/cluster.ts';

/** A preemption record when it was first written, and the cluster at that moment. */
export interface Decision {
  readonly job: string;
  readonly record: PreemptionRecord;
  readonly cluster: Cluster;
  readonly atMs: number;
}
type Plan = Pick<Decision, 'job' | 'record'>;

/** Records that are written within this time may have been decided in any order. */
const SAME_PASS_MS = 100;
/** The maximum number of other waiting tasks that are assumed to take free room first. */
const MAX_RIVALS = 4;

export const victimsIn = ({ pods }: Cluster, { victims }: PreemptionRecord): readonly LivePod[] =>
  pods.filter((pod) => victims.some(({ uid }) => uid === pod.uid));

/** Returns the cluster without the old tasks that updates stop once these plans have made room. */
const withoutReplaced = (cluster: Cluster, plans: readonly Plan[]): Cluster =>
  without(
    cluster,
    cluster.pods.filter(({ name, task, instance }) =>
      plans.some(
        ({ job, record }) =>
          task?.job === job &&
          instance === record.instance &&
          !record.id.startsWith(`${name}.`) &&
          cluster.jobs.some((other) => other.name === job && other.update && !other.isGuest),
      ),
    ),
  );

/**
 * Judges whether a preemption was legal and needed. The operator may count on terminating Pods, on
 * earlier preemptions, and on free room going to other waiting tasks. The reference cannot see in
 * which order these were assumed, so any order that justifies the preemption is accepted.
 */
export function judgeDecision(decision: Decision, all: readonly Decision[]): readonly Finding[] {
  const { record } = decision;
  const cluster = withoutReplaced(decision.cluster, [decision]);
  const job = cluster.jobs.find(({ name }) => name === decision.job);
  if (job === undefined || record.victims.length === 0) return [];
  const peers = all.filter(
    (other) => other !== decision && Math.abs(other.atMs - decision.atMs) <= SAME_PASS_MS,
  );
  const earlier = cluster.jobs
    .flatMap(({ name, status }) =>
      (status.preemptions ?? []).filter(isOpen).map((open) => ({ job: name, record: open })),
    )
    .filter((plan) => ![decision, ...peers].some((other) => other.record.id === plan.record.id));
  // The instances of one job are decided together; jobs are decided one after another.
  const siblings = peers.filter((peer) => peer.job === job.name);
  let first: Fault | undefined;
  for (const before of subsets(peers).toReversed()) {
    const plans = [...earlier, ...before];
    const illegal = illegalVictims(decision, job, plans);
    const states = illegal ? [] : withRivals(roomAfter(cluster, job, plans), job, MAX_RIVALS);
    first ??= illegal;
    for (const state of states) {
      const fault =
        wrongVictims(state, job, record) ??
        needlessVictim({ ...decision, cluster: withoutReplaced(cluster, siblings) }, job, [
          ...new Set([...plans, ...siblings]),
        ]);
      if (fault === undefined) return [];
      first ??= fault;
    }
  }
  return first === undefined ? [] : [findingAbout(decision, ...first)];
}

/**
 * Judges the open preemptions of one job together: a victim is needless if as many instances fit
 * without its end, because the victim of a later instance frees room for both.
 */
function needlessVictim(decision: Decision, job: Job, others: readonly Plan[]): Fault | undefined {
  const { cluster, record } = decision;
  const own = others.filter((plan) => plan.job === job.name);
  if (own.length === 0) return undefined;
  const doomed = [decision, ...own].flatMap((plan) => victimsIn(cluster, plan.record));
  const settled = roomAfter(
    cluster,
    job,
    others.filter((plan) => plan.job !== job.name),
  );
  const needless = victimsIn(cluster, record).find((spared) => {
    const rest = doomed.filter((pod) => pod !== spared && pod.state !== 'stuck');
    return [...withRivals(without(settled, rest), job, MAX_RIVALS)].every(
      (state) => placeable(state, job) >= placeable(without(state, [spared]), job),
    );
  });
  if (needless === undefined) return undefined;
  const detail = `as many instances fit beside ${needless.name} once the job's other victims have ended`;
  return ['the victims of other instances would have sufficed', detail];
}

/** Returns the maximum number of waiting instances that fit into free room together. */
function placeable(cluster: Cluster, job: Job): number {
  if (waitingCount(cluster, job) <= 0) return 0;
  const counts = cluster.agents
    .filter((agent) => fits(cluster, job, agent))
    .map((agent) => 1 + placeable(withTask(cluster, job, agent), job));
  return Math.max(0, ...counts);
}

type Fault = readonly [kind: string, detail: string];

export function findingAbout({ job, record }: Plan, kind: string, detail: string): Finding {
  const victims = record.victims.map(({ pod }) => pod).join(', ');
  const message = `${job} preempted ${victims} for room on ${record.agent}, but ${detail}`;
  return { oracle: 'preemption', kind, message };
}

function illegalVictims(
  { cluster, record }: Decision,
  job: Job,
  plans: readonly Plan[],
): Fault | undefined {
  const victims = victimsIn(cluster, record);
  const spared = victims.find(
    (pod) => !mayBeVictim(cluster, job, pod, victims) && !growsInto(cluster, job, pod, victims),
  );
  if (spared !== undefined)
    return ['a victim is not allowed', `${spared.name} may not be a victim`];
  const doomed = plans.flatMap((plan) => victimsIn(cluster, plan.record));
  const own = (name: string): boolean =>
    refusingBudgets(
      { ...cluster, budgets: cluster.budgets.map((budget) => ({ ...budget, allowed: 0 })) },
      victims,
    ).includes(name);
  const budget = refusingBudgets(cluster, [...new Set([...doomed, ...victims])]).find(own);
  return budget === undefined ? undefined : ['a budget forbids the victims', `${budget} refuses`];
}

/** Returns the cluster after the terminating Pods have ended and the plans have been carried out. */
function afterPlans(cluster: Cluster, plans: readonly Plan[]): Cluster {
  let state = without(cluster, [
    ...cluster.pods.filter((pod) => pod.state === 'terminating'),
    ...plans
      .flatMap(({ record }) => victimsIn(cluster, record))
      .filter((pod) => pod.state !== 'stuck'),
  ]);
  for (const { job: name, record } of plans) {
    const job = cluster.jobs.find((candidate) => candidate.name === name);
    const agent = cluster.agents.find((candidate) => candidate.name === record.agent);
    const isPlaced = cluster.pods.some(
      (pod) => pod.task?.job === name && pod.instance === record.instance && isActive(pod),
    );
    // A preemption that has begun to evict keeps its room, even if a guarantee comes to lack room.
    const hasEvicted = victimsIn(cluster, record).some((pod) => pod.state === 'terminating');
    const quotas = state.quotas.map((quota) => (hasEvicted ? { ...quota, guarantees: {} } : quota));
    if (job && agent && !isPlaced && fits({ ...state, quotas }, job, agent))
      state = withTask(state, job, agent);
  }
  return state;
}

/** Accumulated holds yield to the holds of preemptions, so they take only the room that is left. */
const roomAfter = (cluster: Cluster, job: Job, plans: readonly Plan[]): Cluster =>
  withHoldsAgainst(afterPlans(withoutReplaced(cluster, plans), plans), job);

/**
 * Yields the cluster, and then the cluster after other waiting tasks have taken free room. A task
 * of a lower tier has a claim to free room only while an update or a rollout replaces it.
 */
function* withRivals(cluster: Cluster, job: Job, depth: number): Generator<Cluster> {
  yield cluster;
  if (depth === 0) return;
  for (const rival of cluster.jobs) {
    const isLower = job.tier === 'production' && rival.tier !== 'production' && !rival.update;
    if (waitingCount(cluster, rival) <= (rival === job ? 1 : 0)) continue;
    for (const agent of cluster.agents)
      if ((!isLower || rival.rolloutNodes?.includes(agent.name)) && fits(cluster, rival, agent))
        yield* withRivals(withTask(cluster, rival, agent), job, depth - 1);
  }
}

function wrongVictims(cluster: Cluster, job: Job, record: PreemptionRecord): Fault | undefined {
  const free = freeRoom(cluster, job);
  if (free !== undefined) return ['there was free room', `the task fits on ${free.name} as it is`];
  const victims = victimsIn(cluster, record);
  const agent = cluster.agents.find(({ name }) => name === record.agent);
  if (agent === undefined) return ['the agent does not exist', 'there is no such agent'];
  const [fault] = faultsOn(without(cluster, victims), job, agent);
  if (fault !== undefined)
    return [`the victims do not suffice: ${fault.split(':')[0]}`, `${fault} remains`];
  const needless = victims.find((_, index) =>
    fits(without(cluster, victims.toSpliced(index, 1)), job, agent),
  );
  return needless && ['a victim was not needed', `the task fits there beside ${needless.name}`];
}
