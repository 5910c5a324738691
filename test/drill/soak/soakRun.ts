import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { admitNamespace } from '../../../local-cluster/up/gate.ts';
import { clientFor } from '../../integration/kube/harness.ts';
import { wrongInTheEnd } from '../drill.ts';
import { type Outage, outageOf, STEP_MS } from './faultPlan.ts';
import { violationsOf } from './judgeSoak.ts';
import { MAX_WAIT_SECONDS, outstanding } from './judgeWaits.ts';
import { type Fact, historyOf, type Observation } from './observation.ts';
import { Programs } from './programs.ts';
import { watchPods } from './watchPods.ts';
import { PLATFORM, SCHEDULES, SERVICES, type Submission, submissionsOf } from './workload.ts';

export const RECORD_FILE = 'observations.jsonl';

/** Repeats an action until it works. */
async function insist(what: string, act: () => Promise<unknown>): Promise<void> {
  await waitFor(what, () => act().then(() => true), { timeoutMs: 120_000, pollMs: 2_000 });
}

/** Submits work, causes outages, and writes what it observes to a folder. */
export class SoakRun {
  readonly #log: Observation[] = [];
  readonly #reported = new Set<string>();
  readonly #ended = new AbortController();
  readonly #cluster: TestCluster;
  readonly #dir: string;
  readonly #say: (line: string) => void;
  readonly #programs: Programs;

  constructor(cluster: TestCluster, dir: string, say: (line: string) => void) {
    this.#cluster = cluster;
    this.#dir = dir;
    this.#say = (line) => say(`${new Date().toISOString().slice(11, 19)} ${line}`);
    this.#programs = new Programs(dir, (fact) => this.#record(fact));
  }

  async run(minutes: number): Promise<void> {
    const kube = clientFor(this.#cluster);
    const observers = [
      watchPods(kube, (fact) => this.#record(fact), this.#ended.signal),
      this.#every(3_000, () => this.#programs.restartExited()),
      this.#every(15_000, () => this.#programs.measure()),
      this.#every(20_000, () => this.#reportViolations()),
    ];
    try {
      await this.#prepare();
      await this.#play(minutes * 60_000);
      await this.#untilDone();
    } finally {
      this.#ended.abort();
      await Promise.all(observers);
      await this.#programs.stop();
      await kube.close();
    }
  }

  async #prepare(): Promise<void> {
    await this.#programs.startOn(this.#cluster);
    await this.#apply(PLATFORM);
    await admitNamespace(this.#cluster, 'guests');
    await this.#cluster.kubectl(
      'wait --for=condition=Ready mquota --all --timeout=100s'.split(' '),
    );
    await this.#submit(SERVICES);
    await this.#untilDone();
    await this.#apply(SCHEDULES);
  }

  async #play(durationMs: number): Promise<void> {
    this.#record({ kind: 'begin' });
    const beginMs = performance.now();
    const steps = Math.floor(durationMs / STEP_MS);
    for (let step = 0; step < steps; step += 1) {
      const outage = outageOf(step, steps);
      const plan = outage
        ? `kill -9 ${outage.fault}, down for ${outage.downMs / 1000} s`
        : 'no kill';
      this.#say(`step ${step + 1} of ${steps}: ${plan}`);
      await this.#attempt(() => this.#submit(submissionsOf(step)));
      if (outage) await this.#attempt(() => this.#cause(outage));
      await sleep(Math.max(0, beginMs + (durationMs * (step + 1)) / steps - performance.now()));
    }
    this.#record({ kind: 'end' });
  }

  /** The first node is spared, so that its agent and actuator live through the whole soak. */
  async #cause({ fault, afterMs, downMs }: Outage): Promise<void> {
    const cluster = this.#cluster;
    const node = cluster.realNodes?.nodes[1];
    if (node === undefined) throw new Error('the cluster has no second real node');
    const ways = {
      operator: () => this.#programs.killFor('operator', downMs),
      agent: () =>
        Promise.all(['agent-2', 'actuator-2'].map((name) => this.#programs.killFor(name, downMs))),
      async apiServer() {
        await cluster.killApiServer();
        await sleep(downMs);
        await insist('the API server to start', () => cluster.restartApiServer());
      },
      async kubelet() {
        await node.killKubelet();
        await sleep(downMs);
        await insist('the kubelet to start', () => node.restartKubelet());
      },
    };
    await sleep(afterMs);
    this.#record({ kind: 'killed', fault, node: node.name });
    await ways[fault]();
    this.#record({ kind: 'restarted', fault });
  }

  async #submit(submissions: readonly Submission[]): Promise<void> {
    for (const { order } of submissions) this.#record({ kind: 'order', order });
    await this.#apply(submissions.map(({ manifest }) => manifest));
  }

  async #apply(items: readonly object[]): Promise<void> {
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    await insist('the API server to accept the objects', () => this.#cluster.apply(list));
  }

  async #untilDone(): Promise<void> {
    await wrongInTheEnd(MAX_WAIT_SECONDS * 1000, () => outstanding(historyOf(this.#log)));
  }

  /** Prints new violations, and saves the cluster's objects for whoever looks for the cause. */
  async #reportViolations(): Promise<void> {
    const lines = violationsOf(historyOf(this.#log))
      .flatMap(({ what, found }) => found.map((one) => `WRONG ${what}: ${one}`))
      .filter((line) => !this.#reported.has(line));
    if (lines.length === 0) return;
    for (const line of lines) {
      this.#reported.add(line);
      this.#say(line);
    }
    const objects = await this.#cluster.kubectl('get sj,aj,pods,events -A -o yaml'.split(' '));
    appendFileSync(join(this.#dir, `violation-${this.#reported.size}.yaml`), objects);
  }

  #record(fact: Fact): void {
    const seen = { atMs: Date.now(), ...fact };
    this.#log.push(seen);
    appendFileSync(join(this.#dir, RECORD_FILE), `${JSON.stringify(seen)}\n`);
  }

  async #attempt(act: () => Promise<void>): Promise<void> {
    await act().catch((error: unknown) =>
      this.#say(`the drill continues after an error: ${errorMessage(error)}`),
    );
  }

  async #every(periodMs: number, act: () => Promise<void>): Promise<void> {
    const { signal } = this.#ended;
    while (await sleep(periodMs, true, { signal }).catch(() => false)) await this.#attempt(act);
  }
}
