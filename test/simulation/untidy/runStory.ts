import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import { directClient } from '../../support/fakeApi/directTransport.ts';
import { GarbageCollector } from '../../support/fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from '../../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../support/fakeApiServer.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { createTestOperator } from '../../support/testOperator.ts';
import { History } from '../history.ts';
import { Kubelets } from '../kubelet.ts';
import type { RunResult } from '../world.ts';
import { applyChange, type Change, type Step, type Story } from './changes.ts';
import { type Cluster, isOpen, readCluster } from './cluster.ts';
import { startDisruptionController } from './disruptionController.ts';
import type { Finding } from './finding.ts';
import { judgeReasons } from './judgeReasons.ts';
import { judgeWaiting } from './judgeWaiting.ts';
import { describeChange, describeCluster, describeCommit } from './narrate.ts';
import { PreemptionLog } from './preemptionLog.ts';

export interface StoryOptions {
  readonly seed: string;
  /** Wraps the operator's client to inject a bug. */
  readonly sabotage?: (kube: KubeApi, identity: string) => KubeApi;
  readonly keepsHistory?: boolean;
}

const CHECK_EVERY_MS = 1000;
/** The cluster is at rest if no Pod has changed for this long and the oracles find nothing. */
const QUIET_MS = 2000;
/**
 * A finding counts if it lasts this long. A Pod counts as stuck 15 s after its grace period, and the
 * operator refreshes a pending report every 10 s.
 */
const PATIENCE_MS = 30_000;
/** A new leader may wait this long for the writes of a killed leader. */
const LONG_PATIENCE_MS = 100_000;
const MAX_STEP_MS = 400_000;
const RESTART_MS = 1000;

/** Runs a story with the real operator, and stops after the first step that has findings. */
export async function runStory(story: Story, options: StoryOptions): Promise<RunResult> {
  const run = new StoryRun(options);
  let findings: readonly Finding[] = [];
  for (const step of story) if (findings.length === 0) findings = await run.play(step);
  run.killOperator();
  const { history, clock } = run;
  return {
    seed: options.seed,
    violations: findings.map((finding) => ({ ...finding, atMs: clock.monotonicMs() })),
    hash: history.hash(),
    history: history.lines,
    events: history.count,
    simulatedMs: clock.monotonicMs(),
    convergedAfterMs: undefined,
  };
}

/** One operator on a perfect network, so that its records are decided on the true state. */
class StoryRun {
  readonly clock = new FakeClock();
  readonly history: History;
  killOperator: () => void = () => undefined;
  readonly #options: StoryOptions;
  readonly #api = new FakeApiServer({ clock: this.clock, kinds: MEZZO_KINDS });
  readonly #kubelets: Kubelets;
  readonly #preemptions: PreemptionLog;
  #operators = 0;
  #changedMs = 0;
  #killedMs = -Infinity;

  constructor(options: StoryOptions) {
    const { clock } = this;
    const api = this.#api;
    this.#options = options;
    this.history = new History(clock, options.keepsHistory === true);
    api.onCommit((commit) => {
      const lines = describeCommit(commit);
      if (lines.length > 0 || commit.ref.plural === PODS.plural)
        this.#changedMs = clock.monotonicMs();
      for (const line of lines) this.history.record('   ', line);
    });
    this.#kubelets = new Kubelets({ api, clock, rng: createSeededRng(`${options.seed}/kubelets`) });
    this.#preemptions = new PreemptionLog(api);
    void new GarbageCollector(api, clock, () => 200);
    startDisruptionController(api);
  }

  async play({ changes, interruption }: Step): Promise<readonly Finding[]> {
    const before = readCluster(this.#api);
    let pending = interruption;
    this.#preemptions.onProgress = (at, { agent }) => {
      if (pending?.at !== at) return;
      const { kind } = pending;
      pending = undefined;
      this.#interrupt(kind, agent);
    };
    for (const change of changes) this.#apply(change);
    if (this.#operators === 0) this.#startOperator();
    const { cluster, findings } = await this.#rest();
    if (this.history.keepsLines)
      for (const line of describeCluster(cluster)) this.history.note('at rest', line);
    return [...this.#preemptions.close(before, changes, cluster), ...findings];
  }

  #apply(change: Change): void {
    this.history.record('==>', describeChange(change));
    this.#changedMs = this.clock.monotonicMs();
    applyChange(this.#api, this.#kubelets, change);
  }

  #interrupt(kind: NonNullable<Step['interruption']>['kind'], agent: string): void {
    if (kind === 'cordonAgent') {
      this.#preemptions.disturb();
      const spec = { unschedulable: true };
      this.clock.setTimer(1, () => this.#apply({ kind: 'edit', of: 'node', name: agent, spec }));
      return;
    }
    this.history.record('==>', 'the operator is killed');
    this.#killedMs = this.clock.monotonicMs();
    this.killOperator();
    this.clock.setTimer(RESTART_MS, () => this.#startOperator());
  }

  #startOperator(): void {
    this.#operators += 1;
    const identity = `operator-${this.#operators}`;
    const { seed, sabotage = (kube: KubeApi) => kube } = this.#options;
    const clock = this.clock.forProcess();
    const refusal = (): string | undefined => (clock.state === 'killed' ? 'killed' : undefined);
    this.killOperator = () => clock.kill();
    void createTestOperator({
      kube: sabotage(directClient(this.#api, identity, refusal), identity),
      clock,
      rng: createSeededRng(`${seed}/${identity}`),
      config: { identity, ...leaseOf(7500), expectsReports: false, batchMs: 200 },
    }).start();
  }

  /** Waits until the cluster is at rest, and returns the findings that have lasted. */
  async #rest(): Promise<{ cluster: Cluster; findings: readonly Finding[] }> {
    const startMs = this.clock.monotonicMs();
    for (;;) {
      await this.clock.advance(CHECK_EVERY_MS);
      const nowMs = this.clock.monotonicMs();
      const quietMs = nowMs - this.#changedMs;
      const isOverdue = nowMs - startMs > MAX_STEP_MS;
      if (quietMs < QUIET_MS && !isOverdue) continue;
      const cluster = readCluster(this.#api);
      if (isOverdue) return { cluster, findings: [RESTLESS] };
      if (isInMotion(cluster)) continue;
      const findings = [...judgeWaiting(cluster), ...judgeReasons(cluster), ...unclosed(cluster)];
      const isSlow = this.#killedMs >= startMs;
      if (findings.length === 0 || quietMs >= (isSlow ? LONG_PATIENCE_MS : PATIENCE_MS))
        return { cluster, findings };
    }
  }
}

const RESTLESS: Finding = {
  oracle: 'convergence',
  kind: 'the cluster never comes to rest',
  message: `Pods or preemptions still change ${MAX_STEP_MS / 1000} s after the last step`,
};

/** Whether a Pod is about to start, to end or to be declared lost. */
const isInMotion = ({ agents, pods }: Cluster): boolean =>
  pods.some(({ node, state, task }) =>
    agents.some(({ name, isReady }) => name === node && isReady)
      ? state === 'starting' || state === 'terminating'
      : task !== undefined && state !== 'lost',
  );

const unclosed = ({ jobs }: Cluster): readonly Finding[] =>
  jobs.flatMap(({ name, status }) =>
    (status.preemptions ?? []).filter(isOpen).map(({ phase, agent }) => ({
      oracle: 'preemption',
      kind: `a record stays ${phase}`,
      message: `the preemption of ${name} on ${agent} stays ${phase} although nothing changes`,
    })),
  );
