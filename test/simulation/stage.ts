import { createSeededRng } from '../../common/model/seededRng.ts';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import type { Webhook } from '../../common/ports/webhook.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { leaseOf } from '../../operator/src/manager/operatorConfig.ts';
import { NO_FAULTS } from '../support/fakeApi/conditions.ts';
import {
  DirectTransport,
  sendFailing,
  type WriteFault,
} from '../support/fakeApi/directTransport.ts';
import { FakeKubeClient, type Transport } from '../support/fakeApi/fakeKubeClient.ts';
import { GarbageCollector } from '../support/fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { SimulatedNetwork } from '../support/fakeApi/network.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { type ConfigChanges, createTestOperator } from '../support/testOperator.ts';
import { StoryGuests } from './guests/storyGuests.ts';
import { History, type HistoryOptions } from './history.ts';
import { SeededKubelets } from './kubelet.ts';
import type { RunResult } from './runResult.ts';
import { type Safety, watchSafety } from './safety/safety.ts';
import { applyChange, type Change } from './untidy/changes.ts';
import { startDisruptionController } from './untidy/disruptionController.ts';
import type { Finding } from './untidy/finding.ts';
import { describeChange, describeCommit } from './untidy/narrate.ts';

export interface StoryOptions extends HistoryOptions {
  readonly seed: string;
  /** Wraps the operator's client to inject a bug. */
  readonly sabotage?: (kube: KubeApi, identity: string) => KubeApi;
  /** If true, kube-scheduler and other controllers run too. */
  readonly hasGuests?: boolean;
  /** The longest delay of a watch's event. */
  readonly lagMs?: number | undefined;
}

export const NOTICE_URL = 'https://notices.test/log';
const RESTART_MS = 1000;
const CONFIG: ConfigChanges = {
  ...leaseOf(7500),
  expectsReports: false,
  batchMs: 200,
  noticeWebhooks: [NOTICE_URL],
};

/** One operator whose watches never lag, so that its records are decided on the true state. */
export class Stage {
  readonly clock = new FakeClock();
  readonly api = new FakeApiServer({ clock: this.clock, kinds: MEZZO_KINDS });
  /** The findings of the safety checks. */
  readonly findings: Finding[] = [];
  readonly history: History;
  readonly guests: StoryGuests | undefined;
  /** Undefined before the first start, and between a kill and the next start. */
  operator: Operator | undefined;
  /** Monotonic time of the last change by the user, of a Pod or of a hold. */
  changedMs = 0;
  killedMs = -Infinity;
  failedWrites = 0;
  /** Decides how a write of the operator, such as `create pods web-0`, fails. By default none does. */
  faultOf: (what: string) => WriteFault | undefined = () => undefined;
  /** Receives the requests to `NOTICE_URL` and the paths below it. */
  onPost: Webhook['post'] = () => Promise.resolve({ status: 200, body: '' });
  readonly #options: StoryOptions;
  readonly #config: ConfigChanges;
  readonly #kubelets: SeededKubelets;
  readonly #safety: Safety;
  #stopOperator: () => void = () => undefined;
  #operators = 0;

  constructor(options: StoryOptions, config: ConfigChanges = {}) {
    const { api, clock } = this;
    this.#options = options;
    this.#config = { ...CONFIG, ...config };
    this.history = new History(clock, options);
    this.#safety = watchSafety(api, (finding) => this.findings.push(finding), {
      lagMs: options.lagMs ? options.lagMs + 100 : 0,
    });
    this.facts.gangOwners.kinds = config.gangsOf ?? [];
    this.facts.topLevelReclaim = this.#config.sharing?.reclaim ?? 'Never';
    api.onCommit((commit) => {
      const lines = describeCommit(commit);
      if (lines.length > 0 || commit.ref.plural === PODS.plural)
        this.changedMs = clock.monotonicMs();
      for (const line of lines) this.history.record('   ', line);
    });
    this.#kubelets = new SeededKubelets(api, createSeededRng(`${options.seed}/kubelets`));
    void new GarbageCollector(api, clock, () => 200);
    startDisruptionController(api);
    this.guests = options.hasGuests ? new StoryGuests(this.#safety.books) : undefined;
  }

  get facts(): Safety['books']['facts'] {
    return this.#safety.books.facts;
  }

  /** Applies the changes. The operator starts after the first call. */
  apply(changes: readonly Change[]): void {
    for (const change of changes) {
      this.history.record('==>', describeChange(change));
      this.changedMs = this.clock.monotonicMs();
      if (!this.guests?.apply(change)) applyChange(this.api, this.#kubelets, change);
    }
    if (this.#operators === 0) this.#startOperator();
  }

  #faultOn(write: string): WriteFault | undefined {
    const fault = this.faultOf(write);
    if (fault === undefined) return undefined;
    this.failedWrites += 1;
    this.facts.noteFailedWrite(write);
    return fault;
  }

  /** Judges the guests, and returns whether they or a safety check still wait for the operator. */
  isWaiting(): boolean {
    return this.guests?.judgeState() === true || this.#safety.isWaiting();
  }

  /** Kills the operator. Another one starts soon after, and waits for the lease. */
  killOperator(): void {
    this.history.record('   ', 'the operator is killed');
    this.killedMs = this.clock.monotonicMs();
    this.#stopOperator();
    this.operator = undefined;
    this.clock.setTimer(RESTART_MS, () => this.#startOperator());
  }

  /** Ends the run. */
  close(findings: readonly Finding[]): RunResult {
    this.#stopOperator();
    const { history, clock } = this;
    return {
      seed: this.#options.seed,
      violations: [...this.findings, ...(this.guests?.findings ?? []), ...findings].map(
        (finding) => ({
          ...finding,
          atMs: clock.monotonicMs(),
        }),
      ),
      hash: history.hash(),
      history: history.lines,
      events: history.count,
      simulatedMs: clock.monotonicMs(),
      cases: this.facts.cases.counts,
    };
  }

  #startOperator(): void {
    this.#operators += 1;
    const identity = `operator-${this.#operators}`;
    const { seed, sabotage = (kube: KubeApi) => kube } = this.#options;
    const clock = this.clock.forProcess();
    const refusal = (): string | undefined => (clock.state === 'killed' ? 'killed' : undefined);
    const { lagMs = 0 } = this.#options;
    const conditions = { ...NO_FAULTS, watches: { ...NO_FAULTS.watches, maxEventDelayMs: lagMs } };
    const rng = createSeededRng(`${seed}/${identity}/network`);
    const link =
      lagMs > 0
        ? new SimulatedNetwork({
            world: this.clock,
            process: clock,
            rng,
            conditions: () => conditions,
          })
        : new DirectTransport(this.clock, refusal);
    this.#stopOperator = () => clock.kill();
    const faultOf = (what: string) => (clock.state === 'killed' ? undefined : this.#faultOn(what));
    const transport: Transport = {
      replicaLag: () => link.replicaLag(),
      watch: (exchange) => link.watch(exchange),
      exchange: (exchange) => sendFailing(exchange, faultOf, (sent) => link.exchange(sent)),
    };
    this.operator = createTestOperator({
      kube: sabotage(new FakeKubeClient(this.api, identity, transport), identity),
      clock,
      webhook: { post: (...request) => this.onPost(...request) },
      rng: createSeededRng(`${seed}/${identity}`),
      config: { identity, ...this.#config },
    });
    void this.operator.start();
  }
}
