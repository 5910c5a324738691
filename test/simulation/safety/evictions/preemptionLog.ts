import { ANNOTATION } from '../../../../common/model/labels.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Commit, FakeApiServer } from '../../../support/fakeApiServer.ts';
import { isEvicted } from '../../guests/guestFacts.ts';
import { isLaunch, jobNameOf, recordedJobOf } from '../../guests/guestJobs.ts';
import { NEVER_STOPS } from '../../kubelet.ts';
import type { Change } from '../../model/changes.ts';
import type { Finding } from '../../model/finding.ts';
import { fits, outranks, waysToMakeRoom, without } from '../../model/fit/reference.ts';
import {
  type Cluster,
  isOpen,
  type PreemptionRecord,
  waitingCount,
} from '../../model/observed/cluster.ts';
import type { Observer } from '../../model/observed/observer.ts';
import { isLost, isMezzo, placeOf } from '../../podFacts.ts';
import { type Decision, findingAbout, judgeDecision, victimsIn } from './judgePreemption.ts';

/** A task starts within this time once its held room is ready. */
const START_MS = 2000;

/** Observes the preemptions of one step, and judges them when the cluster has come to rest. */
export class PreemptionLog {
  readonly #api: FakeApiServer;
  readonly #observer: Observer;
  /** The latest version of every record, keyed by id and start. */
  readonly #records = new Map<string, PreemptionRecord>();
  #decisions: Decision[] = [];
  #launches: { readonly job: string; readonly atMs: number }[] = [];
  /** The decisions for which a task was evicted. An abandoned one may name the same victim. */
  #evicting = new Set<Decision>();
  /** The nodes that were closed or got a stuck Pod after the step's changes. */
  #disturbed = new Set<string>();
  #delays: Finding[] = [];
  /** Set if the leader was killed in this step, which may delay any start. */
  hasLostLeader = false;
  /** Called when a record is first written. */
  onRecord: (record: PreemptionRecord) => void = () => undefined;

  constructor(observer: Observer) {
    const { api } = observer;
    this.#api = api;
    this.#observer = observer;
    api.onCommit((commit) => {
      const { plural } = commit.ref;
      if (plural === PODS.plural) this.#podChanged(commit);
      const job = recordedJobOf(commit.change.object);
      if (job !== undefined) this.#jobChanged(job, commit.change.object as ServiceJobObject);
    });
  }

  disturb(node: string): void {
    this.#disturbed.add(node);
  }

  /** Judges the step that began with the cluster `before`, and starts the log of the next step. */
  close(before: Cluster, changes: readonly Change[], after: Cluster): readonly Finding[] {
    const decisions = this.#decisions;
    const isCompleted = ({ record }: Decision): number =>
      Number(this.#records.get(keyOf(record))?.phase === 'Completed');
    const completedFirst = decisions
      .toReversed()
      .toSorted((left, right) => isCompleted(right) - isCompleted(left));
    const findings = [
      ...this.#delays,
      ...decisions.flatMap((decision) => judgeDecision(decision, decisions)),
      ...completedFirst.flatMap((decision) => this.#judgeOutcome(decision)),
      ...changes.flatMap(({ kind, name }) =>
        kind === 'restart' ? this.#judgeUpdate(name, before, after) : [],
      ),
    ];
    this.#decisions = [];
    this.#launches = [];
    this.#delays = [];
    this.hasLostLeader = false;
    this.#evicting = new Set();
    this.#disturbed = new Set();
    return findings;
  }

  #jobChanged(job: string, { status }: ServiceJobObject): void {
    for (const record of status?.preemptions ?? []) {
      const former = this.#records.get(keyOf(record));
      this.#records.set(keyOf(record), record);
      if (record.phase === 'Held' && former?.phase !== 'Held') this.#awaitStart(job, record);
      if (former !== undefined) continue;
      const [cluster, atMs] = [this.#observer.cluster, this.#api.clock.monotonicMs()];
      this.#decisions.push({ job, record, cluster, atMs });
      this.onRecord(record);
    }
  }

  /** A task must start soon if it fits in its held room, and no other job holds any. */
  #awaitStart(name: string, record: PreemptionRecord): void {
    const isReady = (): boolean => {
      const { cluster } = this.#observer;
      const job = cluster.jobs.find((candidate) => candidate.name === name);
      const agent = cluster.agents.find((candidate) => candidate.name === record.agent);
      const open = cluster.jobs.flatMap(({ status }) => status.preemptions ?? []).filter(isOpen);
      const hasOtherHolds = cluster.jobs.some(({ update, status }) => update ?? status.gathering);
      if (!job || !agent || hasOtherHolds || open.map(keyOf).join() !== keyOf(record)) return false;
      const isPlaced = cluster.pods.some(
        ({ task, instance }) => task?.job === name && instance === record.instance,
      );
      return !isPlaced && waitingCount(cluster, job) > 0 && fits(cluster, job, agent);
    };
    if (!isReady()) return;
    this.#api.clock.setTimer(START_MS, () => {
      if (this.hasLostLeader || !isReady()) return;
      const detail = `its task has not started ${START_MS / 1000} s after the room was ready`;
      this.#delays.push(findingAbout({ job: name, record }, 'held room is used late', detail));
    });
  }

  #podChanged({ change }: Commit): void {
    const [pod, previous] = [change.object as Pod, change.previous as Pod | undefined];
    const { uid = '', annotations, deletionTimestamp } = pod.metadata;
    if (isLaunch(change))
      this.#launches.push({ job: jobNameOf(pod) ?? '', atMs: this.#api.clock.monotonicMs() });
    if (previous === undefined) return;
    if (isLost(pod) && !isLost(previous) && this.#decisions.length > 0) this.disturb(placeOf(pod));
    if (deletionTimestamp === undefined || previous.metadata.deletionTimestamp !== undefined)
      return;
    if (annotations?.[NEVER_STOPS] !== undefined) this.disturb(placeOf(pod));
    const decision = this.#decisions.findLast(({ record }) =>
      isMezzo(pod)
        ? record.id === annotations?.[ANNOTATION.preemptedBy]
        : isEvicted(pod) && record.victims.some((victim) => victim.uid === uid),
    );
    if (decision === undefined) return;
    this.#evicting.add(decision);
  }

  /**
   * Each preemption that stopped a task must be followed by a launch of its own. The launch may be
   * on another agent, for example if the victims freed quota.
   */
  #judgeOutcome(decision: Decision): readonly Finding[] {
    const { job, record, atMs } = decision;
    if (!this.#evicting.has(decision)) return [];
    const index = this.#launches.findLastIndex(
      (launch) => launch.job === job && launch.atMs >= atMs,
    );
    if (index >= 0) {
      this.#launches.splice(index, 1);
      return [];
    }
    if (this.#isDisturbed(decision)) return [];
    const { phase, message = '' } = this.#records.get(keyOf(record)) ?? record;
    const detail = `no task of the job was placed; the record is ${phase} "${message}"`;
    return [findingAbout(decision, `the preemptor did not get the room (${phase})`, detail)];
  }

  /**
   * Whether a disturbance bears on the preemption: it hit the agent or the node of a victim, or the
   * task would not fit if the disturbed nodes were closed and kept all their Pods.
   */
  #isDisturbed({ cluster, job: name, record }: Decision): boolean {
    const victims = victimsIn(cluster, record);
    if (
      [record.agent, ...victims.map(({ node }) => node)].some((node) => this.#disturbed.has(node))
    )
      return true;
    const job = cluster.jobs.find((candidate) => candidate.name === name);
    const agent = cluster.agents.find((candidate) => candidate.name === record.agent);
    const agents = cluster.agents.map((other) =>
      this.#disturbed.has(other.name) ? { ...other, isCordoned: true } : other,
    );
    const closed = without({ ...cluster, agents }, victims);
    return this.#disturbed.size > 0 && !(job && agent && fits(closed, job, agent));
  }

  /** If each instance could run again where it ran, a restart must keep these places. */
  #judgeUpdate(name: string, before: Cluster, after: Cluster): readonly Finding[] {
    const job = before.jobs.find((candidate) => candidate.name === name);
    if (job === undefined || waitingCount(before, job) > 0) return [];
    // The successor of a task needs no more than the task holds, so no guarantee keeps it waiting.
    const quotas = before.quotas.map((quota) => ({ ...quota, guarantees: {} }));
    const keepsPlaces = before.pods
      .filter((pod) => pod.task?.job === name && pod.state !== 'lost')
      .every((pod) =>
        before.agents.some(
          (agent) =>
            agent.name === pod.node &&
            !this.#disturbed.has(pod.node) &&
            fits(without({ ...before, quotas }, [pod]), job, agent),
        ),
      );
    // A job that outranks this one may take the place, as it could have by a preemption.
    const hasRival = before.jobs.some(
      (other) =>
        outranks(other, job) &&
        waitingCount(before, other) > 0 &&
        !waysToMakeRoom(before, { ...other, mayPreempt: true }).next().done,
    );
    if (!keepsPlaces || hasRival) return [];
    const own = this.#decisions.find(
      (decision) => decision.job === name && decision.record.victims.length > 0,
    );
    const update = job.isGuest ? 'the rollout of a Deployment' : 'an update';
    if (own !== undefined)
      return [findingAbout(own, `${update} preempts`, `${update} had freed a place itself`)];
    if (waitingCount(after, job) <= 0) return [];
    const message = `all instances of ${name} ran before ${update}, and now some wait`;
    return [{ oracle: 'preemption', kind: `${update} loses its place`, message }];
  }
}

const keyOf = ({ id, startedAt }: PreemptionRecord): string => `${id} ${startedAt}`;
