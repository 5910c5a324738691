import { createSeededRng } from '../../../../common/model/seededRng.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Admission, Commit } from '../../../support/fakeApiServer.ts';
import { isRelease } from '../../guests/guestFacts.ts';
import { keyOf } from '../../jobs.ts';
import { FAILS_TO_START } from '../../kubelet.ts';
import type { Facts } from '../../safety/facts/facts.ts';
import { isServing } from '../../safety/facts/podRecord.ts';
import { configFor, LONG_LEASE } from '../../sharing/runStory.ts';
import { Stage, type StoryOptions } from '../../stage.ts';
import type { Finding } from '../../untidy/finding.ts';
import { compact, describeCluster } from '../../untidy/narrate.ts';
import { Observer } from '../../untidy/observer.ts';
import type { RunResult } from '../../world.ts';
import { drawStory } from './drawStory.ts';
import { GangController } from './gangController.ts';
import { GANG_KINDS } from './gangKinds.ts';
import { judgePlan, judgeStart, judgeStop } from './judgeProgress.ts';
import { hasOpenRecord, judgeRest } from './judgeRest.ts';
import { type Action, type Moment, OWNER_KINDS, RACK, type Step, type Story } from './story.ts';

const TICK_MS = 2000;
/** The cluster is at rest if nothing has changed for this long. A move or reclaim begins sooner. */
const QUIET_MS = 5000;
/** A finding counts if it lasts this long. A new leader waits 60 s for the writes of the former one. */
const PATIENCE_MS = 130_000;
/** A move is abandoned after ten minutes, and another one may follow. */
const MAX_REST_MS = 900_000;

const RESTLESS: Finding = {
  oracle: 'convergence',
  kind: 'the cluster never comes to rest',
  message: `Pods change, or a move or preemption is open, ${MAX_REST_MS / 1000} s after the last step`,
};

/** Runs the story of a seed with the real operator, and stops at the first finding. */
export async function runStory(options: StoryOptions): Promise<RunResult> {
  const story = drawStory(createSeededRng(`${options.seed}/story`));
  const run = new StoryRun(story, options);
  for (const step of story.steps) if (!run.hasFailed) await run.play(step);
  return run.close();
}

class StoryRun {
  readonly #stage: Stage;
  readonly #facts: Facts;
  readonly #observer: Observer;
  readonly #gangs = new Map<string, GangController>();
  readonly #interruptions: Set<Story['interruptions'][number]>;
  readonly #findings: Finding[] = [];
  /** The uids of the Pods that are ready. */
  readonly #serving = new Set<string | undefined>();
  #judgedMoves = 0;

  constructor({ policy, hasLevels, interruptions }: Story, options: StoryOptions) {
    const config = {
      ...configFor(policy),
      ...(interruptions.every(({ action }) => action.kind !== 'killOperator') && LONG_LEASE),
      move: true,
      gangsOf: OWNER_KINDS,
      topologyLevels: hasLevels ? [RACK] : [],
    };
    this.#stage = new Stage({ ...options, hasGuests: true }, config);
    const { api, history, facts } = this.#stage;
    this.#facts = facts;
    this.#observer = new Observer(api);
    this.#interruptions = new Set(interruptions);
    for (const { ref } of Object.values(GANG_KINDS)) api.register({ ref });
    api.onCommit((commit) => this.#observe(commit));
    history.record('==>', compact({ policy, hasLevels }));
  }

  get hasFailed(): boolean {
    const { findings, guests } = this.#stage;
    return [findings, guests?.findings, this.#findings].some((list) => list?.length);
  }

  async play({ actions, seconds }: Step): Promise<void> {
    for (const action of actions) this.#act(action);
    if (seconds === undefined) return this.#rest();
    for (let ms = 0; ms < seconds * 1000; ms += TICK_MS) await this.#tick();
  }

  close(): RunResult {
    const { history } = this.#stage;
    if (history.keepsLines)
      for (const line of describeCluster(this.#observer.cluster)) history.note('at the end', line);
    return this.#stage.close(this.#findings);
  }

  #act(action: Action): void {
    const stage = this.#stage;
    stage.changedMs = this.#facts.nowMs;
    if (action.kind === 'killOperator') return stage.killOperator();
    if ('name' in action) {
      this.#gangs.get(action.name)?.remove();
      this.#gangs.delete(action.name);
      return stage.apply([action]);
    }
    stage.history.record('==>', compact(action));
    if (action.kind === 'gang')
      this.#gangs.set(action.plan.name, new GangController(stage.api, action.plan));
    else if (action.kind === 'crash') this.#crash(action.app);
    else this.#breakNextPod(action.app);
  }

  #crash(app: string): void {
    const { api, live } = this.#facts;
    const victim = live.filter(isServing).find(({ pod }) => pod.metadata.labels?.['app'] === app);
    if (victim === undefined) return;
    const status = { phase: 'Failed', conditions: [{ type: 'Ready', status: 'False' }] };
    api.patch(
      PODS,
      keyOf(victim.pod),
      'merge',
      { status },
      { subresource: 'status', by: 'kubelet' },
    );
  }

  #breakNextPod(app: string): void {
    const { admissions } = this.#stage.api;
    const mark: Admission = (object, { ref, old, dryRun }) => {
      const { metadata } = object;
      if (ref.plural !== PODS.plural || old || metadata.labels?.['app'] !== app) return object;
      if (!dryRun) admissions.delete(mark);
      const annotations = { ...metadata.annotations, [FAILS_TO_START]: 'true' };
      return { ...object, metadata: { ...metadata, annotations } };
    };
    admissions.add(mark);
  }

  #observe({ change }: Commit): void {
    const facts = this.#facts;
    for (const claim of facts.moves.since(0).slice(this.#judgedMoves)) {
      this.#judgedMoves += 1;
      this.#findings.push(...judgePlan(facts, claim));
      this.#reach('a move begins');
    }
    const record = facts.recordOf(change.object);
    if (record === undefined) return;
    const { uid, name } = record.pod.metadata;
    if (isRelease(change) && this.#gangs.has(name.split('-')[0] ?? ''))
      this.#reach('a gang starts');
    if (isServing(record)) this.#serving.add(uid);
    else if (this.#serving.delete(uid)) {
      this.#findings.push(...judgeStop(facts, record));
      if (facts.moveOf(record)) this.#reach('a moved task stops');
    }
  }

  #reach(moment: Moment): void {
    for (const interruption of this.#interruptions) {
      const { at, afterMs, action } = interruption;
      if (at !== moment) continue;
      this.#interruptions.delete(interruption);
      // A kill falls between two writes. Other actions write, which a listener must not.
      if (afterMs === 0 && action.kind === 'killOperator') this.#act(action);
      else this.#stage.clock.setTimer(afterMs, () => this.#act(action));
    }
  }

  async #tick(): Promise<void> {
    const stage = this.#stage;
    await stage.clock.advance(TICK_MS);
    if (stage.operator?.isLeader() !== true) stage.changedMs = this.#facts.nowMs;
    else
      for (const gang of this.#gangs.values())
        this.#findings.push(...judgeStart(this.#facts, gang));
  }

  /** Waits until the cluster is at rest, and keeps the findings that have lasted. */
  async #rest(): Promise<void> {
    const [stage, facts] = [this.#stage, this.#facts];
    const startMs = facts.nowMs;
    while (!this.hasFailed) {
      await this.#tick();
      if (facts.nowMs - startMs > MAX_REST_MS) this.#findings.push(RESTLESS);
      const quietMs = facts.nowMs - stage.changedMs;
      if (quietMs < QUIET_MS || hasOpenRecord(facts) || stage.isWaiting()) continue;
      const gangs = [...this.#gangs.values()];
      const findings = judgeRest({ facts, gangs, cluster: this.#observer.cluster });
      if (findings.length === 0) return;
      if (quietMs >= PATIENCE_MS) this.#findings.push(...findings);
    }
  }
}
