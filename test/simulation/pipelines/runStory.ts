import { mainCondition } from '../../../common/model/dependencies/linkedJob.ts';
import { repairPatch, requestedRepair } from '../../../common/model/dependencies/repair.ts';
import { stopPatch } from '../../../common/model/dependencies/stop.ts';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { decideManualRun } from '../../../common/schema/cronRun.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  API_VERSION,
  CRON_JOBS,
  type CronJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { type Commit, tolerant } from '../../support/fakeApiServer.ts';
import { NAMESPACE } from '../jobs.ts';
import type { Finding } from '../model/finding.ts';
import type { RunResult } from '../runResult.ts';
import { NOTIFICATION_URL, Stage, type StoryOptions } from '../stage.ts';
import { StoryAuthor } from '../storyAuthor.ts';
import { CLEAN_UP, drawStory, INNER_STEPS, type Move, ROOT, type Story } from './drawStory.ts';
import { finding, judgeRest, judgeStart } from './judge.ts';
import { isLive, type Run, RunBook } from './runBook.ts';

/** Writes fail for this long after a move. */
const FAILURES_MS = 15_000;
const QUIET_MS = 10_000;
/** A retry may wait 60 s for the writes of a former leader, and 120 s for the clock of a node. */
const PATIENCE_MS = 200_000;
const MAX_REST_SECONDS = 1500;
const BY_USER = { by: 'user' };

const keyOf = (name: string) => ({ namespace: NAMESPACE, name });

/**
 * Plays the story of a seed on a cluster that has room for it, and returns the first findings.
 * A retry avoids the nodes on which its job has failed, so `beforeRetry` may have to add a node.
 */
export const playPipeline = (
  stage: Stage,
  seed: string,
  beforeRetry?: () => void,
): Promise<readonly Finding[]> => new Owner(stage, seed, beforeRetry).play();

export async function runStory(options: StoryOptions): Promise<RunResult> {
  const stage = new Stage(options);
  stage.apply([{ kind: 'node', name: 'node-1', cpus: 4 }]);
  return stage.close(await playPipeline(stage, options.seed));
}

/** The owner of the pipeline. Like a user, it reads statuses to see which requests are possible. */
class Owner extends StoryAuthor {
  readonly #stage: Stage;
  readonly #story: Story;
  readonly #book: RunBook;
  readonly #findings: Finding[] = [];
  readonly #hanging = new Set<Run>();
  readonly #beforeRetry: (() => void) | undefined;
  #movedMs = 0;
  #writesUntilKill = Infinity;

  constructor(stage: Stage, seed: string, beforeRetry?: () => void) {
    super(createSeededRng(`${seed}/pipeline`));
    this.#stage = stage;
    this.#beforeRetry = beforeRetry;
    this.#story = drawStory(this.rng);
    this.#book = new RunBook(this.#story.graph);
    stage.api.onCommit((commit) => this.#observe(commit));
    stage.faultOf = (what) => this.#drawFault(what);
    stage.onPost = (_url, body) => Promise.resolve({ status: this.#receive(body), body: '' });
  }

  async play(): Promise<readonly Finding[]> {
    const { moves, ...setting } = this.#story;
    this.#noteMove(`applies a pipeline: ${JSON.stringify(setting)}`);
    for (const [index, { action, seconds, killAfterWrites }] of moves.entries()) {
      if (this.#hasFailed) break;
      this.#writesUntilKill = killAfterWrites ?? Infinity;
      await (index === 0 ? this.#apply() : this.#act(action));
      if (seconds === undefined || index === moves.length - 1) await this.#rest();
      else await this.#stage.clock.advance(seconds * 1000);
    }
    return this.#findings;
  }

  get #hasFailed(): boolean {
    return this.#findings.length + this.#stage.findings.length > 0;
  }

  #noteMove(text: string): void {
    this.#stage.history.record('==>', `the owner ${text}`);
    this.#movedMs = this.#stage.clock.monotonicMs();
    this.#stage.changedMs = this.#movedMs;
  }

  async #apply(): Promise<void> {
    const { api, clock } = this.#stage;
    const { graph, trigger, shortLived } = this.#story;
    const dueMs = Math.ceil((clock.nowMs() + 2000) / 60_000) * 60_000;
    const due = new Date(dueMs);
    const first =
      trigger === 'schedule'
        ? { schedule: `${due.getUTCMinutes()} ${due.getUTCHours()} * * *` }
        : { onDemand: true };
    for (const [step, parents] of Object.entries(graph)) {
      const after = parents.map((job) => ({ job, ...(step === CLEAN_UP && { until: 'Ended' }) }));
      const run = {
        role: '*',
        tier: 'production',
        template: { image: 'app:1', killGraceSeconds: 3, resources: { cpus: '100m', mem: '64Mi' } },
        notify: [{ name: 'owner', url: NOTIFICATION_URL, events: ['RunFailed'] }],
        ...(shortLived.includes(step) && { ttlSecondsAfterFinished: 0 }),
      };
      if (step !== CLEAN_UP && trigger === 'schedule') this.#book.overlapping.add(step);
      const cron = {
        ...(step === ROOT ? first : { after }),
        ...(this.#book.overlapping.has(step) && { collisionPolicy: 'Allow' }),
        jobTemplate: { spec: run },
      };
      const [ref, spec] = trigger === 'apply' ? [ADHOC_JOBS, { ...run, after }] : [CRON_JOBS, cron];
      const object = { apiVersion: API_VERSION, kind: ref.kind, metadata: keyOf(step), spec };
      api.create(ref, object, BY_USER);
    }
    if (trigger === 'onDemand') this.#runByHand(ROOT);
    if (trigger !== 'schedule') return;
    await clock.advance(dueMs - clock.nowMs());
    this.#noteMove('expects the scheduled run');
  }

  async #act(action: Move['action']): Promise<void> {
    if (action === 'run') return this.#runByHand(this.pick([ROOT, 'orders', 'orders', 'stock']));
    if (action === 'suspend') return await this.#suspend(this.pick(INNER_STEPS));
    const runs = [...this.#book.runs.values()].filter(
      (run) => run.step !== CLEAN_UP && this.#patchFor(run, action) !== undefined,
    );
    if (runs.length > 0) this.#request(this.pick(runs), action);
  }

  #runByHand(step: string): void {
    const { api } = this.#stage;
    // The owner does not look for active runs, so the operator has to keep the runs apart.
    const cron = { ...(api.get(CRON_JOBS, keyOf(step)) as CronJobObject), status: {} };
    const run = decideManualRun(cron, [], { random: this.rng.next() });
    if (!run.ok) throw new Error(run.refusal);
    this.#noteMove(`runs ${run.value.metadata.name} by hand`);
    api.create(ADHOC_JOBS, run.value, BY_USER);
  }

  /** Suspends or resumes a step at rest, so that it is certain which runs this affects. */
  async #suspend(step: string): Promise<void> {
    await this.#rest();
    const suspend = !this.#book.suspended.delete(step);
    if (suspend) this.#book.suspended.add(step);
    this.#noteMove(`${suspend ? 'suspends' : 'resumes'} ${step}`);
    this.#stage.api.patch(CRON_JOBS, keyOf(step), 'merge', { spec: { suspend } }, BY_USER);
    this.#runByHand(ROOT);
  }

  #patchFor({ name, round }: Run, action: Run['requests'][number]): object | undefined {
    const job = this.#stage.api.peek(ADHOC_JOBS, keyOf(name)) as AdhocJobObject | undefined;
    if (job === undefined || requestedRepair(job) !== undefined) return undefined;
    // Before the first task, the operator may never have seen the pipeline.
    if (action === 'delete')
      return [...round.runs.values()].some(({ tasks }) => tasks.length > 0) ? {} : undefined;
    const patch = action === 'stop' ? stopPatch(job) : repairPatch(job, action);
    return patch.ok ? patch.value : undefined;
  }

  #request(run: Run, action: Run['requests'][number]): void {
    const { api } = this.#stage;
    const patch = this.#patchFor(run, action);
    this.#hanging.delete(run);
    if (patch === undefined) return;
    if (action === 'retry') this.#beforeRetry?.();
    this.#noteMove(`asks to ${action} ${run.name}`);
    this.#book.noteRequest(run, action);
    if (action === 'delete') api.delete(ADHOC_JOBS, keyOf(run.name));
    else api.patch(ADHOC_JOBS, keyOf(run.name), 'merge', patch, BY_USER);
  }

  #observe({ ref, change: { type, object }, by }: Commit): void {
    const stage = this.#stage;
    if (![ADHOC_JOBS, CRON_JOBS, PODS].some(({ plural }) => plural === ref.plural)) return;
    if (ref.plural === ADHOC_JOBS.plural) {
      const job = object as AdhocJobObject;
      this.#book.addJob(job);
      if (this.#book.runs.has(job.metadata.name))
        stage.history.note(job.metadata.name, `${type}: ${mainCondition(job)?.message ?? ''}`);
    }
    const run = ref.plural === PODS.plural && this.#book.notePod(object as Pod, type === 'deleted');
    if (run && type === 'added') this.#startTask(run, object as Pod);
    if (by?.startsWith('operator') && stage.operator !== undefined && --this.#writesUntilKill === 0)
      stage.killOperator();
  }

  /** Judges a new task, and draws how it ends. */
  #startTask(run: Run, pod: Pod): void {
    const { api, clock, history } = this.#stage;
    this.#findings.push(...judgeStart(run, this.#book, pod));
    const fate =
      run.step === CLEAN_UP || this.chance(0.65)
        ? 'succeed'
        : this.pick(['fail', 'fail', 'fail', 'fail', 'hang', 'hang', 'be deleted']);
    history.record('   ', `Pod ${pod.metadata.name} will ${fate}`);
    if (fate === 'hang') return void this.#hanging.add(run);
    if (fate === 'be deleted') return void clock.setTimer(1, () => this.#request(run, 'delete'));
    const annotations = {
      'sim.mezzo.dev/duration-seconds': this.pick(['1', '2', '6']),
      'sim.mezzo.dev/exit-code': fate === 'fail' ? '1' : '0',
    };
    clock.setTimer(1, () =>
      tolerant(() =>
        api.patch(PODS, keyOf(pod.metadata.name), 'merge', { metadata: { annotations } }),
      ),
    );
  }

  #drawFault(what: string): ReturnType<Stage['faultOf']> {
    const { clock, history } = this.#stage;
    if (clock.monotonicMs() > this.#movedMs + FAILURES_MS || what.includes(' leases ')) return;
    if (!this.chance(this.#story.failureRate)) return;
    const fault = this.pick(['refused', 'lost', 'unanswered']);
    history.record('==>', `write is ${fault}: ${what}`);
    return fault;
  }

  #receive(body: { readonly notices?: readonly { readonly name: string }[] }): number {
    for (const { name } of body.notices ?? []) {
      const run = this.#book.runs.get(name);
      if (run?.isSuspended && run.requests.length === 0)
        this.#findings.push(finding('a suspended step is reported as failed', name));
    }
    return 200;
  }

  /** Waits until nothing is due. The owner ends each task that hangs. */
  async #rest(): Promise<void> {
    const stage = this.#stage;
    for (let seconds = 0; !this.#hasFailed; seconds += 1) {
      await stage.clock.advance(1000);
      if (seconds > MAX_REST_SECONDS)
        this.#findings.push(finding('the pipeline never comes to rest', 'Pods still change'));
      if (stage.operator?.isLeader() !== true) stage.changedMs = stage.clock.monotonicMs();
      const quietMs = stage.clock.monotonicMs() - stage.changedMs;
      if (quietMs < QUIET_MS) continue;
      const hanging = [...this.#hanging].find(isLive);
      const due = [...judgeRest(this.#book)];
      if (hanging !== undefined) this.#request(hanging, this.pick(['stop', 'delete']));
      else if (due.length === 0) return;
      else if (quietMs >= PATIENCE_MS) this.#findings.push(...due);
    }
  }
}
