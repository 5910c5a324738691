import { createSeededRng } from '../../common/model/seededRng.ts';
import { repeat } from '../../common/ports/clock.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import type { ImaginedJob, WhatIf } from '../../operator/src/whatIf/types.ts';
import { isRunning } from '../../test/simulation/guests/guestFacts.ts';
import { guestTemplate, withRequests } from '../../test/simulation/guests/guestPlan.ts';
import { keyOf } from '../../test/simulation/jobs.ts';
import { FakeKubeClient } from '../../test/support/fakeApi/fakeKubeClient.ts';
import type { Commit } from '../../test/support/fakeApiServer.ts';
import { type ConfigChanges, createTestOperator } from '../../test/support/testOperator.ts';
import { round } from '../statistics.ts';
import { GuestCluster, isGuestAdmission } from './guestCluster.ts';
import { OwnCore } from './ownCore.ts';
import type { PreviewCost } from './preview.ts';
import { StepTimes } from './threadTime.ts';
import { TimedTransport } from './timedTransport.ts';

const CONFIG: ConfigChanges = {
  expectsReports: false,
  workSliceMs: 8,
  sharing: { reclaim: 'FairShare', afterMs: 30_000, minRunMs: 300_000 },
};
const BYSTANDER = 'bystander';

const noCounts = () => ({
  started: 0,
  ended: 0,
  evicted: 0,
  leasesLost: 0,
  /** The longest wait of another team's small Pod that always has room. */
  bystanderSeconds: 0,
  /** The operator's requests by verb and kind, without lists and leases. */
  calls: {} as Record<string, number>,
});

export interface Figures extends ReturnType<typeof noCounts> {
  readonly seconds: number;
  readonly threadMs: number;
  readonly busyPercent: number;
  readonly blockMs: number;
  /** How much of the situation's work was still to do at the end. */
  readonly left: number;
  /** The median time of the answer to each what-if question. */
  readonly answerMs?: Readonly<Record<string, number>>;
  readonly preview?: PreviewCost;
}

/** Runs the whole operator on a cluster of guests, and counts what it does. */
export class Measurement {
  readonly core = new OwnCore();
  readonly cluster = new GuestCluster(this.core.clusterClock);
  readonly #rng = createSeededRng('crowded');
  readonly #runningBatch = new Map<string | undefined, Pod>();
  readonly #bystandersSinceMs = new Map<string | undefined, number>();
  #counts = noCounts();
  #operator: Operator | undefined;
  #terms = 0;

  constructor() {
    this.cluster.onPod((pod, commit) => this.#count(pod, commit));
  }

  /** Starts the Pods that have nodes, and lets them become old enough to be reclaimed. */
  age(): Promise<void> {
    return this.core.run(3_600);
  }

  startOperator(config: ConfigChanges = {}): void {
    this.#addBystanders();
    this.cluster.api.compact();
    this.#startProcess({ ...CONFIG, ...config });
  }

  async warmUp(seconds: number, config?: ConfigChanges): Promise<void> {
    await this.age();
    this.startOperator(config);
    await this.core.run(seconds);
  }

  every(ms: number, act: () => void): void {
    repeat(this.core.clusterClock, ms, act);
  }

  succeed(pod: Pod): void {
    this.#counts.ended += 1;
    const patch = { status: { phase: 'Succeeded' } };
    this.cluster.api.patch(PODS, keyOf(pod), 'merge', patch, { subresource: 'status' });
  }

  /** Five times a second a random Pod of a Job succeeds. */
  keepEnding(onEnd?: (pod: Pod) => void): void {
    this.every(200, () => {
      const pod = [...this.#runningBatch.values()][this.#rng.int(this.#runningBatch.size)];
      if (pod === undefined) return;
      this.succeed(pod);
      onEnd?.(pod);
    });
  }

  /** Asks the operator what would happen to a job, and times the answer. */
  async whatIf(job: ImaginedJob): Promise<{ readonly answer: WhatIf; readonly ms: number }> {
    const { core } = this;
    let answered: { answer: WhatIf; ms: number } | undefined;
    const ask = async (): Promise<void> => {
      const fromMs = core.operatorClock.monotonicMs();
      const answer = await this.#operator?.whatIf(job);
      answered = answer && { answer, ms: core.operatorClock.monotonicMs() - fromMs };
    };
    core.queueStep(0, () => void ask());
    await core.run(60, () => answered !== undefined);
    if (answered === undefined) throw new Error('a what-if got no answer within a minute');
    return answered;
  }

  /** Measures for at most `seconds`. It ends early when `countLeft` returns 0. */
  async measure(seconds: number, countLeft?: () => number): Promise<Figures> {
    const [times, fromMs] = [new StepTimes(), this.core.nowMs];
    this.#counts = noCounts();
    let isDone = false;
    this.every(1_000, () => {
      isDone = countLeft?.() === 0;
    });
    await this.core.run(seconds, () => isDone, times);
    for (const uid of this.#bystandersSinceMs.keys()) this.#endWait(uid);
    const elapsedMs = this.core.nowMs - fromMs;
    return {
      seconds: round(elapsedMs / 1000, 1),
      threadMs: Math.round(times.totalMs),
      busyPercent: Math.min(100, Math.round((100 * times.totalMs) / elapsedMs)),
      blockMs: Math.round(await times.longestMs()),
      left: countLeft?.() ?? 0,
      ...this.#counts,
    };
  }

  /** As in a Deployment, another process follows one that has lost its lease. */
  #startProcess(config: ConfigChanges): void {
    const { core } = this;
    const identity = `operator-${++this.#terms}`;
    const transport = new TimedTransport(core, (call) => {
      const { calls } = this.#counts;
      if (!/^list|leases/.test(call)) calls[call] = (calls[call] ?? 0) + 1;
    });
    const operator = createTestOperator({
      kube: new FakeKubeClient(this.cluster.api, identity, transport),
      clock: core.operatorClock,
      config: { ...config, identity },
    });
    this.#operator = operator;
    core.queueStep(0, () => void operator.start());
    const restart = (): void => {
      this.#counts.leasesLost += 1;
      transport.cut();
      core.dropSteps();
      this.#startProcess(config);
    };
    void operator.exited.then(() => core.clusterClock.setTimer(1, restart));
  }

  #addBystanders(): void {
    const { cluster, core } = this;
    const namespace = cluster.team(BYSTANDER);
    cluster.node(BYSTANDER, { cpus: 2, taints: [{ key: BYSTANDER, effect: 'NoSchedule' }] });
    const podSpec = withRequests({ cpu: '5m' });
    const { spec } = guestTemplate('small', { tolerates: [BYSTANDER], podSpec });
    this.every(2_000, () => {
      if (this.#operator?.isLeader() !== true) return;
      const pod = { metadata: { name: `small-${Math.round(core.nowMs)}`, namespace }, spec };
      this.#bystandersSinceMs.set(cluster.api.create(PODS, pod).metadata.uid, core.nowMs);
    });
  }

  #count(pod: Pod, commit: Commit): void {
    const { uid, namespace, ownerReferences, deletionTimestamp } = pod.metadata;
    const { type, previous } = commit.change;
    if (type !== 'deleted' && isRunning(pod) && ownerReferences?.[0]?.kind === 'Job')
      this.#runningBatch.set(uid, pod);
    else this.#runningBatch.delete(uid);
    const isStopped = deletionTimestamp && !previous?.metadata.deletionTimestamp;
    if (isStopped && pod.spec?.nodeName && commit.by.startsWith('operator'))
      this.#counts.evicted += 1;
    if (!isGuestAdmission(commit)) return;
    if (namespace === BYSTANDER) this.#endWait(uid);
    else this.#counts.started += 1;
  }

  #endWait(uid: string | undefined): void {
    const { nowMs } = this.core;
    const seconds = round((nowMs - (this.#bystandersSinceMs.get(uid) ?? nowMs)) / 1000, 1);
    this.#counts.bystanderSeconds = Math.max(this.#counts.bystanderSeconds, seconds);
    this.#bystandersSinceMs.delete(uid);
  }
}
