import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { LEASES, PODS, SECRETS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import { directClient } from '../../support/fakeApi/directTransport.ts';
import { kubeError } from '../../support/fakeApi/errors.ts';
import { MEZZO_KINDS } from '../../support/fakeApi/mezzoKinds.ts';
import { type Commit, FakeApiServer } from '../../support/fakeApiServer.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { createTestOperator } from '../../support/testOperator.ts';
import { History } from '../history.ts';
import type { Finding } from '../model/finding.ts';
import type { Violation } from '../oracles.ts';
import { statusDelayOf } from '../realOperator.ts';
import type { RunResult } from '../runResult.ts';
import { watchSafety } from '../safety/safety.ts';
import type { StoryOptions } from '../stage.ts';
import { judgeDeadline, judgeMove, judgeSpread } from './judgeBadDay.ts';
import { judgeOutcome, judgeStalledReason, numbersOf } from './judgeOutcome.ts';
import { isScaledAway, judgePace, judgePorts, judgeScaling, judgeStop } from './judgeService.ts';
import { judgeConditions, judgeFigures } from './judgeStatus.ts';
import { VersionKubelets } from './kubelets.ts';
import { describeJob, describePods, describeState, stateOf } from './narrate.ts';
import { Owner } from './owner.ts';
import { type Instance, isGood, Observer, type Scene } from './scene.ts';
import {
  type Action,
  allSteps,
  type BadDay,
  JOB,
  SECRET,
  type Step,
  type Story,
  specOf,
} from './story.ts';

const CHECK_EVERY_MS = 1000;
/** More calls or timers than this between two checks indicate a busy loop. */
const MAX_WORK_PER_CHECK = 500;
/** A finding at rest counts when no Pod has been created or removed for this long. */
const PATIENCE_MS = 120_000;
const MAX_REST_MS = 400_000;
/** A port may be unserved for this long while an operator is at work. */
const PORT_PATIENCE_MS = 2000;
/** The operator makes all the stops of one decision within this time. */
const STOPS_MS = 300;
/** The end of a story must hold for this long. */
const EPILOGUE_MS = 8000;
const RESTART_MS = 1000;
/** A new operator leads and has watched the instances this long after the old one was killed. */
const TAKEOVER_MS = 17_000;
/** Each step of an update needs at most one approval, and so does a dead node. */
const MAX_APPROVALS = 4;

/** Runs a story with the real operator, and stops at the first findings. */
export async function runStory(story: Story, options: StoryOptions): Promise<RunResult> {
  const run = new StoryRun(story, options);
  for (const step of story.steps) await run.play(step);
  await run.settle();
  if (story.badDay !== undefined) await run.playBadDay(story.badDay);
  run.stop();
  const { history, clock, violations } = run;
  return {
    seed: options.seed,
    violations,
    hash: history.hash(),
    history: history.lines,
    events: history.count,
    simulatedMs: clock.monotonicMs(),
  };
}

/** One operator on a perfect network, so that every status is decided on the true state. */
class StoryRun {
  readonly clock = new FakeClock();
  readonly history: History;
  violations: readonly Violation[] = [];
  readonly #options: StoryOptions;
  readonly #api = new FakeApiServer({ clock: this.clock, kinds: MEZZO_KINDS });
  readonly #safety = watchSafety(this.#api, (finding) => this.#fail([finding]), OPERATOR_CONFIG);
  readonly #observer: Observer;
  readonly #owner: Owner;
  readonly #lease: typeof SHORT_LEASE;
  #stopOperator: () => void = () => undefined;
  #operators = 0;
  #killedMs = -Infinity;
  /** The operator is killed after this many further writes. */
  #writesLeft = Infinity;
  /** The operator's calls since the last check. */
  #calls = 0;
  #podsChangedMs = 0;
  #portsServedMs = 0;
  #state = '';
  readonly #scalingChecks: (() => readonly Finding[])[] = [];
  /** Set during the bad day. `triedMs` is when the first Pod of a bad version was created. */
  #badDay: { triedMs: number } | undefined;

  constructor(story: Story, options: StoryOptions) {
    const api = this.#api;
    const { settings, first, instances } = story;
    this.#options = options;
    const hasTakeover = allSteps(story).some(({ action }) => action.kind === 'killOperator');
    this.#lease = hasTakeover ? SHORT_LEASE : LONG_LEASE;
    this.history = new History(this.clock, options);
    this.#observer = new Observer(api, story);
    const behaviourOf = (pod: Pod) => this.#observer.versionOf(pod).behaviour;
    const rng = createSeededRng(`${options.seed}/kubelets`);
    const watchMs = settings.update.watchSeconds * 1000;
    const onFatal = (pod: Pod) => this.#killNodeOf(pod);
    const kubelets = new VersionKubelets({ api, rng, watchMs, behaviourOf, onFatal });
    this.#owner = new Owner({ api, kubelets, story });
    api.admissions.add((object, { ref, old }) => {
      if (ref.plural !== PODS.plural || old || behaviourOf(object as Pod) !== 'invalid')
        return object;
      throw kubeError('invalid', 'no such volume');
    });
    kubelets.addNode();
    kubelets.addNode();
    api.create(SECRETS, { metadata: SECRET, data: { password: 'b2xk' } } as KubeObject);
    api.create(ROLES, { metadata: { name: 'eng' }, spec: { path: 'eng' } } as KubeObject);
    api.create(SERVICE_JOBS, {
      metadata: JOB,
      spec: specOf(settings, first, instances),
    } as KubeObject);
    this.history.record('==>', describeJob(story));
    api.onCommit((commit) => this.#onCommit(commit));
    this.#startOperator();
  }

  get #hasFailed(): boolean {
    return this.violations.length > 0;
  }

  async play({ after, action }: Step): Promise<void> {
    if (after === 'rest') await this.#rest();
    else await this.#pass(after);
    const startMs = this.clock.monotonicMs();
    while (!this.#hasFailed && this.#owner.mustWait(action, this.#observer.read())) {
      await this.#pass(200);
      if (this.clock.monotonicMs() - startMs > PATIENCE_MS)
        this.#fail(judgeOutcome(this.#observer.read(), this.#owner.notes));
    }
    if (!this.#hasFailed) this.#act(action);
  }

  async playBadDay({ repair, steps }: BadDay): Promise<void> {
    if (!this.#observer.read().isReady || this.#owner.notes.rollback !== undefined) {
      await this.play({ after: 0, action: { kind: 'apply', version: repair } });
      await this.settle();
    }
    this.#badDay = { triedMs: Infinity };
    for (const step of steps) await this.play(step);
    await this.settle();
  }

  /** The owner lets the last update continue to its end, and checks that the end holds. */
  async settle(): Promise<void> {
    await this.#rest();
    if (this.#owner.notes.isPaused) {
      await this.play({ after: 0, action: { kind: 'resume' } });
      await this.#rest();
    }
    const approves = () =>
      this.#owner.notes.template.behaviour !== 'killsNodes' && this.#observer.read().approval;
    for (let count = 0; !this.#hasFailed && approves(); count += 1) {
      const { message } = this.#observer.read();
      if (count === MAX_APPROVALS)
        this.#fail([{ oracle: 'outcome', kind: 'approvals do not end an update', message }]);
      await this.play({ after: 0, action: { kind: 'approve' } });
      await this.#rest();
    }
    await this.#pass(EPILOGUE_MS);
    await this.#rest();
  }

  stop(): void {
    this.#stopOperator();
  }

  #killNodeOf({ metadata, spec: { nodeName = '' } }: Pod): void {
    this.#checkScaling();
    const scene = this.#observer.read();
    const runs = scene.instances.some(({ name }) => name === metadata.name);
    if (runs && !this.#owner.notes.nodesLostMs.has(nodeName))
      this.history.record('==>', this.#owner.loseNode(nodeName, scene));
  }

  #act(action: Action): void {
    if (action.kind === 'killOperator') {
      this.#writesLeft = action.afterWrites;
      if (action.afterWrites === 0) this.#killOperator();
      return;
    }
    const scene = this.#observer.read();
    const done = this.#owner.act(action, scene);
    if (done === undefined) return;
    this.#narrate(scene);
    this.history.record('==>', done);
    this.#podsChangedMs = scene.nowMs;
  }

  #narrate(scene: Scene): void {
    if (!this.history.keepsLines) return;
    this.history.note('    Pods', describePods(scene));
    this.history.note('    job ', `${describeState(scene)}: ${scene.message}`);
  }

  #fail(findings: readonly Finding[]): void {
    if (this.#hasFailed || findings.length === 0) return;
    this.violations = findings.map((finding) => ({ ...finding, atMs: this.clock.monotonicMs() }));
    this.#narrate(this.#observer.read());
    this.#stopOperator();
  }

  #onCommit({ ref, change, by }: Commit): void {
    if (this.#hasFailed || by === 'owner' || by === 'node-controller') return;
    const isByOperator = by.startsWith('operator');
    if (ref.plural === PODS.plural) this.#onPod(change, isByOperator);
    if (ref.plural === SERVICE_JOBS.plural) this.#onStatus();
    if (!isByOperator || ref.plural === LEASES.plural) return;
    this.#writesLeft -= 1;
    if (this.#writesLeft === 0) this.#killOperator();
  }

  #onPod({ type, object, previous }: Commit['change'], isByOperator: boolean): void {
    const observer = this.#observer;
    const { notes } = this.#owner;
    if (type !== 'modified') this.#podsChangedMs = this.clock.monotonicMs();
    const before = previous && observer.instanceOf(previous as Pod);
    const after = type === 'deleted' ? undefined : observer.instanceOf(object as Pod);
    if (stateOf(before) === stateOf(after)) return;
    const version = observer.versionOf(object as Pod);
    const news = type === 'added' ? 'created' : stateOf(after);
    if (!before?.isStopping)
      this.history.record('     ', `${object.metadata.name} ${version.image} ${news}`);
    const scene = observer.read();
    this.#owner.observe(scene);
    if (this.#badDay !== undefined && type === 'added' && !isGood(version)) {
      this.#badDay.triedMs = Math.min(this.#badDay.triedMs, scene.nowMs);
      this.#fail(judgeSpread(scene, notes));
    }
    // The stops that follow a new readiness are the update's next step, and no part of the scaling.
    if (after?.isReady === true) this.#checkScaling();
    if (isByOperator && before?.isReady === true) this.#onStop(after ?? before, scene);
  }

  #onStop(stopped: Instance, scene: Scene): void {
    const observer = this.#observer;
    const { notes } = this.#owner;
    this.#fail([
      ...judgeStop(stopped, scene, notes),
      ...judgePace(stopped, scene, notes),
      ...judgeMove(stopped, notes),
    ]);
    if (!isScaledAway(stopped, scene, notes)) return;
    const { scaled } = notes;
    this.#scalingChecks.push(() =>
      notes.scaled === scaled ? judgeScaling(stopped, observer.read(), notes) : [],
    );
    this.clock.setTimer(STOPS_MS, () => this.#checkScaling());
  }

  #checkScaling(): void {
    const checks = this.#scalingChecks.splice(0);
    if (!this.#isTakingOver()) this.#fail(checks.flatMap((check) => check()));
  }

  #onStatus(): void {
    const scene = this.#observer.read();
    const { notes } = this.#owner;
    const state = describeState(scene);
    if (state !== this.#state) this.history.record('   ', state);
    this.#state = state;
    this.#fail([...judgeConditions(scene, notes), ...judgeStalledReason(scene, notes)]);
    this.#owner.observe(scene);
  }

  #isTakingOver(): boolean {
    return this.clock.monotonicMs() - this.#killedMs < TAKEOVER_MS;
  }

  #killOperator(): void {
    this.#writesLeft = Infinity;
    if (this.#isTakingOver()) return;
    this.history.record('==>', 'the operator is killed');
    this.#killedMs = this.clock.monotonicMs();
    this.#stopOperator();
    this.clock.setTimer(RESTART_MS, () => this.#startOperator());
  }

  #startOperator(): void {
    this.#operators += 1;
    const identity = `operator-${this.#operators}`;
    const { seed } = this.#options;
    const clock = this.clock.forProcess();
    const refusal = (what: string): string | undefined => {
      this.#calls += 1;
      if (this.#calls > MAX_WORK_PER_CHECK) this.#fail([spinning(`calls, the last: ${what}`)]);
      return clock.state === 'killed' ? 'killed' : undefined;
    };
    this.#stopOperator = () => clock.kill();
    void createTestOperator({
      kube: directClient(this.#api, identity, refusal),
      clock,
      rng: createSeededRng(`${seed}/${identity}`),
      config: { identity, ...OPERATOR_CONFIG, ...this.#lease, ...statusDelayOf(seed) },
    }).start();
  }

  /** Lets time pass, and checks the deadline and the ports meanwhile. */
  async #pass(durationMs: number): Promise<void> {
    for (let leftMs = durationMs; leftMs > 0 && !this.#hasFailed; leftMs -= CHECK_EVERY_MS) {
      const { firedCount } = this.clock;
      this.#calls = 0;
      await this.clock.advance(Math.min(leftMs, CHECK_EVERY_MS));
      if (this.clock.firedCount - firedCount > MAX_WORK_PER_CHECK) this.#fail([spinning('timers')]);
      const { notes } = this.#owner;
      if (this.#badDay !== undefined && !this.#isTakingOver())
        this.#fail(judgeDeadline(this.#observer.read(), notes, this.#badDay.triedMs));
      if (!notes.settings.hasDiscovery) continue;
      const scene = this.#observer.read();
      const findings = this.#isTakingOver() ? [] : judgePorts(scene, notes);
      if (findings.length === 0) this.#portsServedMs = scene.nowMs;
      else if (scene.nowMs - this.#portsServedMs > PORT_PATIENCE_MS) this.#fail(findings);
    }
  }

  /** Waits until the oracles accept the state of the job, or until their findings have lasted. */
  async #rest(): Promise<void> {
    const startMs = this.clock.monotonicMs();
    const { notes } = this.#owner;
    while (!this.#hasFailed) {
      await this.#pass(CHECK_EVERY_MS);
      const scene = this.#observer.read();
      const outcome = judgeOutcome(scene, notes);
      const findings = outcome.length > 0 ? outcome : judgeFigures(scene, notes);
      const quietMs = scene.nowMs - this.#podsChangedMs;
      if (quietMs > PATIENCE_MS || scene.nowMs - startMs > MAX_REST_MS) this.#fail(findings);
      if (findings.length > 0 || this.#isTakingOver() || this.#safety.isWaiting()) continue;
      // A new job is ready before its first watch is over.
      if (scene.isReady && quietMs < (notes.settings.update.watchSeconds + 2) * 1000) continue;
      if (scene.isReady) this.#owner.prove();
      if (scene.isReady || scene.reason === 'RolledBack')
        notes.numbers = numbersOf(scene.instances);
      return;
    }
  }
}

const spinning = (work: string): Finding => ({
  oracle: 'convergence',
  kind: 'the operator spins',
  message: `one second had more than ${MAX_WORK_PER_CHECK} ${work}`,
});

const SHORT_LEASE = leaseOf(7500);
/** A story without a takeover saves the cost of frequent renewals. */
const LONG_LEASE = { ...leaseOf(180_000), retryPeriodMs: 40_000 };

/** Rare periodic work keeps a seed cheap. A dead node's tasks are soon lost. */
const OPERATOR_CONFIG = {
  expectsReports: false,
  batchMs: 500,
  safetyNetMs: 60_000,
  lostAfterMs: 5000,
};
