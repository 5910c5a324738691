import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { Rng } from '../../../common/ports/rng.ts';
import { FRAMEWORKS } from '../../../common/schema/mezzoKinds.ts';
import { parseQuantity } from '../../../common/schema/quantity.ts';
import type { WriteFault } from '../../support/fakeApi/directTransport.ts';
import { playPipeline } from '../pipelines/runStory.ts';
import { configFor } from '../sharing/runStory.ts';
import { ownerOf, type Scene, type SharedJob } from '../sharing/scene.ts';
import { SceneWatch } from '../sharing/sceneWatch.ts';
import { Stage, type StoryOptions } from '../stage.ts';
import type { Finding } from '../untidy/finding.ts';
import { describeCluster } from '../untidy/narrate.ts';
import type { RunResult } from '../world.ts';
import { Chronicle } from './chronicle.ts';
import { StoryFramework } from './framework.ts';
import { judgeRest } from './judgeRest.ts';
import { isMoment } from './moments.ts';
import type { Step, Story } from './story.ts';

const TICK_MS = 1000;
/** Writes fail for this long after the last change by a user. */
const FAILURES_MS = 20_000;
/** The cluster is at rest if nothing has changed for this long. Every wait of a reclaim is shorter. */
const QUIET_MS = 10_000;
/** A finding counts if it lasts this long. A new leader waits 60 s for the writes of the former one. */
const PATIENCE_MS = 130_000;
const MAX_REST_MS = 900_000;
const WRITE_FAULTS: readonly WriteFault[] = ['refused', 'lost', 'unanswered', 'unanswered'];

const RESTLESS: Finding = {
  oracle: 'convergence',
  kind: 'the cluster never comes to rest',
  message: `Pods or holds still change ${MAX_REST_MS / 1000} s after the last step`,
};

/** Runs a story with the real operator, and stops at the first finding. */
export async function runStory(story: Story, options: StoryOptions): Promise<RunResult> {
  const run = new StoryRun(story, options);
  for (const step of story.steps) if (!run.hasFailed) await run.play(step);
  if (story.endsWithPipeline && !run.hasFailed) await run.playPipeline(options.seed);
  return run.close();
}

class StoryRun {
  readonly #story: Story;
  readonly #stage: Stage;
  readonly #watch: SceneWatch;
  readonly #chronicle: Chronicle;
  readonly #framework: StoryFramework;
  readonly #faultRng: Rng;
  #findingsAtRest: readonly Finding[] = [];
  #editedMs = 0;

  constructor(story: Story, options: StoryOptions) {
    this.#story = story;
    this.#stage = new Stage({ ...options, hasGuests: true }, configFor(story.policy));
    this.#watch = new SceneWatch(this.#stage.api, story.policy);
    this.#chronicle = new Chronicle(this.#stage.api);
    this.#framework = new StoryFramework(this.#stage.api, story.framework);
    this.#faultRng = createSeededRng(`${options.seed}/faults`);
    const { policy, framework } = story;
    this.#stage.history.record('==>', `top level ${JSON.stringify({ policy, framework })}`);
  }

  get hasFailed(): boolean {
    const { findings, guests } = this.#stage;
    const lists = [findings, guests?.findings, this.#chronicle.findings, this.#findingsAtRest];
    return lists.some((list) => list?.length);
  }

  async play({ changes, frameworkTasks = 0, seconds, startsFaults }: Step): Promise<void> {
    const stage = this.#stage;
    if (startsFaults) this.#startFaults();
    if (frameworkTasks > 0) stage.history.record('==>', `framework wants ${frameworkTasks} more`);
    this.#framework.addTasks(frameworkTasks);
    stage.apply(changes);
    this.#editedMs = stage.clock.monotonicMs();
    stage.changedMs = this.#editedMs;
    if (seconds === undefined) return this.#rest();
    for (let count = 0; count < seconds; count += 1) await this.#tick();
  }

  /** The new node has room for all waiting tasks too, so that each step can start when it is due. */
  async playPipeline(seed: string): Promise<void> {
    await this.play({ changes: [{ kind: 'node', name: 'node-large', cpus: 96 }] });
    if (!this.hasFailed) this.#findingsAtRest = await playPipeline(this.#stage, seed);
  }

  close(): RunResult {
    const { history } = this.#stage;
    if (history.keepsLines)
      for (const line of describeCluster(this.#scene())) history.note('at the end', line);
    return this.#stage.close([...this.#chronicle.findings, ...this.#findingsAtRest]);
  }

  #startFaults(): void {
    const stage = this.#stage;
    stage.faultOf = (what) => this.#drawFault(what);
    const kills = new Set(this.#story.kills);
    stage.api.onCommit((commit) => {
      const kill = [...kills].find(({ at }) => isMoment(at, commit));
      if (kill === undefined || stage.operator?.isLeader() !== true) return;
      kills.delete(kill);
      const strike = (): void => {
        if (stage.operator === undefined) return;
        stage.history.record('==>', `${kill.afterMs} ms after ${kill.at}`);
        stage.killOperator();
      };
      if (kill.afterMs === 0) strike();
      else stage.clock.setTimer(kill.afterMs, strike);
    });
  }

  /** The lease is spared, so that leaders change only when the story says so. */
  #drawFault(what: string): WriteFault | undefined {
    const { clock, history } = this.#stage;
    if (clock.monotonicMs() > this.#editedMs + FAILURES_MS || what.includes(' leases ')) return;
    if (this.#faultRng.next() >= this.#story.failureRate) return;
    const fault = WRITE_FAULTS[this.#faultRng.int(WRITE_FAULTS.length)];
    history.record('==>', `write is ${fault}: ${what}`);
    return fault;
  }

  async #tick(): Promise<void> {
    const stage = this.#stage;
    await stage.clock.advance(TICK_MS);
    this.#framework.poll(stage.operator);
    if (stage.operator?.isLeader() !== true) stage.changedMs = stage.clock.monotonicMs();
  }

  /** Waits until the cluster is at rest, and keeps the findings that have lasted. */
  async #rest(): Promise<void> {
    const stage = this.#stage;
    while (!this.hasFailed) {
      await this.#tick();
      const nowMs = stage.clock.monotonicMs();
      if (nowMs - this.#editedMs > MAX_REST_MS) this.#findingsAtRest = [RESTLESS];
      const quietMs = nowMs - stage.changedMs;
      if (quietMs < QUIET_MS) continue;
      const scene = this.#scene();
      if (stage.isWaiting() || isInMotion(scene)) continue;
      const findings = [...judgeRest(scene, this.#chronicle), ...this.#framework.judgeUpdates()];
      if (findings.length === 0) return;
      if (quietMs >= PATIENCE_MS) this.#findingsAtRest = findings;
    }
  }

  /** Reads the cluster. The framework counts as a job, and a child asks for nothing before its turn. */
  #scene(): Scene {
    const { api } = this.#stage;
    const { scene } = this.#watch;
    const jobs = scene.jobs.map((job) =>
      this.#chronicle.awaitedParents(job.name).length > 0 ? { ...job, instances: 0 } : job,
    );
    const frameworks = [...api.all(FRAMEWORKS)].map(({ metadata }) =>
      asJob(metadata.name, this.#framework),
    );
    return { ...scene, jobs: [...jobs, ...frameworks] };
  }
}

/** Whether a Pod is about to start or to end. */
const isInMotion = (scene: Scene): boolean =>
  scene.pods.some((pod) => pod.state !== 'running' || ownerOf(scene, pod)?.isAdhoc);

const asJob = (name: string, { plan, instances }: StoryFramework): SharedJob => ({
  name,
  role: plan.role,
  tier: plan.tier,
  instances,
  amounts: { cpus: plan.cpus * 1000, mem: parseQuantity('mem', '64Mi') ?? 0 },
  priority: 0,
  mayPreempt: false,
  labels: {},
  ports: [],
  antiAffinity: [],
  affinity: [],
  tolerates: [],
  maxPerValue: [],
  status: {},
  isAdhoc: false,
  finished: 0,
  runSecondsLeft: Infinity,
  retryMs: -Infinity,
  waitsSinceMs: 0,
  gang: undefined,
  places: [],
});
