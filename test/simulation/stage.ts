import { PLACEHOLDER_LABEL } from '../../common/model/labels.ts';
import { createSeededRng } from '../../common/model/seededRng.ts';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import type { Webhook } from '../../common/ports/webhook.ts';
import { NAMESPACES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { leaseOf } from '../../operator/src/manager/operatorConfig.ts';
import type { NetworkConditions } from '../support/fakeApi/conditions.ts';
import { type WriteFault } from '../support/fakeApi/directTransport.ts';
import { FakeKubeClient } from '../support/fakeApi/fakeKubeClient.ts';
import { GarbageCollector } from '../support/fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { NO_METRICS } from '../support/operatorWorld.ts';
import { type ConfigChanges, createTestOperator } from '../support/testOperator.ts';
import { asJobCommit } from './frameworkJobs.ts';
import { StoryGuests } from './guests/storyGuests.ts';
import { History, type HistoryOptions } from './history.ts';
import { NAMESPACE } from './jobs.ts';
import { SeededKubelets } from './kubelet.ts';
import { watchLease } from './leaseWatch.ts';
import { applyChange, type Change } from './model/changes.ts';
import { startDisruptionController } from './model/disruptionController.ts';
import type { Finding } from './model/finding.ts';
import { describeChange, describeCommit } from './model/narrate.ts';
import { Replica, type ReplicaOptions } from './replica.ts';
import type { RunResult } from './runResult.ts';
import { type Safety, watchSafety } from './safety/safety.ts';

export interface StoryOptions extends HistoryOptions {
  readonly seed: string;
  /** Wraps the operator's client to inject a bug. */
  readonly sabotage?: (kube: KubeApi, identity: string) => KubeApi;
  /** If true, kube-scheduler and other controllers run too. */
  readonly hasGuests?: boolean;
  /** If true, a second replica waits for the lease. */
  readonly hasStandby?: boolean | undefined;
  /** If true, each process has a clock with an offset and a rate of its own. */
  readonly hasSkew?: boolean | undefined;
  /** Without it, calls and events take no time. */
  readonly network?: {
    readonly conditions: () => NetworkConditions;
    /** A working watch delivers an event within this time. */
    readonly delayMs: number;
    /** If true, watches can break, and calls can be late or outlive their sender. */
    readonly canFail: boolean;
  };
}

export const NOTIFICATION_URL = 'https://notices.test/log';
const RESTART_MS = 1000;
const MEASURE_MS = 500;
/** What a leader has decided on an old view may take effect this much later. */
const AFTERMATH_MS = 60_000;
const CONFIG: ConfigChanges = {
  ...leaseOf(7500),
  expectsReports: false,
  batchMs: 200,
  noticeWebhooks: [NOTIFICATION_URL],
};

/**
 * The placeholders of a waiting gang ask the next pool every five minutes, by a clock that may run
 * fast. So after this much quiet, they end no rest. Each gang has its own rhythm, so the asks of
 * other gangs do not break that quiet. Source: docs/guide/node-autoscaling.md.
 */
export const NEXT_ASK_MS = 280_000;

/** A cluster with the real operator. By default it has one replica, whose watches never lag. */
export class Stage {
  readonly clock = new FakeClock();
  readonly api = new FakeApiServer({ clock: this.clock, kinds: MEZZO_KINDS });
  /** The findings of the safety checks. */
  readonly findings: Finding[] = [];
  readonly history: History;
  readonly guests: StoryGuests | undefined;
  readonly kubelets: SeededKubelets;
  killedMs = -Infinity;
  failedWrites = 0;
  /** Decides how a write of the operator, such as `create pods web-0`, fails. By default none does. */
  faultOf: (what: string) => WriteFault | undefined = () => undefined;
  /** Receives the requests to `NOTIFICATION_URL` and the paths below it. */
  onPost: Webhook['post'] = () => Promise.resolve({ status: 200, body: '' });
  readonly #options: StoryOptions;
  readonly #config: ConfigChanges;
  readonly #safety: Safety;
  /** All processes that have run. */
  readonly #processes: Replica[] = [];
  readonly #startedMs = new Map<string, number>();
  #disturbedUntilMs = -1;
  #changedMs = 0;
  /** When the placeholders of each owner last ended a rest. */
  readonly #askedMs = new Map<string, number>();

  constructor(options: StoryOptions, config: ConfigChanges = {}) {
    const { api, clock } = this;
    this.#options = options;
    this.#config = { ...CONFIG, ...config };
    this.history = new History(clock, options);
    this.#safety = watchSafety(api, (finding) => this.findings.push(finding), {
      lagMs: options.network?.delayMs ?? 0,
      startedMs: this.#startedMs,
    });
    this.facts.gangOwners.kinds = config.gangsOf ?? [];
    this.facts.topLevelReclaim = this.#config.sharing?.reclaim ?? 'Never';
    api.onCommit((commit) => {
      const lines = describeCommit(asJobCommit(commit));
      const [asker, nowMs] = [
        commit.change.object.metadata.labels?.[PLACEHOLDER_LABEL],
        clock.monotonicMs(),
      ];
      if (asker === undefined) {
        if (lines.length > 0 || commit.ref.plural === PODS.plural) this.#changedMs = nowMs;
      } else if (nowMs - Math.max(this.#changedMs, this.#askedMs.get(asker) ?? 0) < NEXT_ASK_MS)
        this.#askedMs.set(asker, nowMs);
      for (const line of lines) this.history.record('   ', line);
    });
    this.kubelets = new SeededKubelets(api, createSeededRng(`${options.seed}/kubelets`));
    void new GarbageCollector(api, clock, () => 200);
    startDisruptionController(api);
    this.guests = options.hasGuests ? new StoryGuests(this.#safety.books) : undefined;
    if (options.network?.canFail) this.#followLag(options.network.delayMs);
  }

  /** Monotonic time of the last change by the user, of a Pod or of a hold. */
  get changedMs(): number {
    return Math.max(this.#changedMs, ...this.#askedMs.values());
  }

  set changedMs(atMs: number) {
    this.#changedMs = atMs;
  }

  /** The processes that exist. The leader comes first. */
  get replicas(): readonly Replica[] {
    return this.#processes
      .filter(({ isDead }) => !isDead)
      .toSorted(
        (left, right) => Number(right.operator.isLeader()) - Number(left.operator.isLeader()),
      );
  }

  /** The leader, or else another replica. Undefined while none runs. */
  get operator(): Operator | undefined {
    return this.replicas.find(({ clock }) => clock.state === 'running')?.operator;
  }

  /** Whether a fault lasts, or the leader has missed a write. Nothing is due meanwhile. */
  get isDisturbed(): boolean {
    return this.clock.monotonicMs() <= this.#disturbedUntilMs;
  }

  get books(): Safety['books'] {
    return this.#safety.books;
  }

  get facts(): Safety['books']['facts'] {
    return this.#safety.books.facts;
  }

  /** Applies the changes. The operator starts after the first call. */
  apply(changes: readonly Change[]): void {
    for (const change of changes) {
      this.history.record('==>', describeChange(change));
      this.changedMs = this.clock.monotonicMs();
      if (!this.guests?.apply(change)) applyChange(this.api, this.kubelets, change);
    }
    const metadata = { name: NAMESPACE };
    if (this.guests && !this.api.peek(NAMESPACES, metadata))
      this.api.create(NAMESPACES, { metadata }, { uid: NAMESPACE });
    while (this.#processes.length < (this.#options.hasStandby ? 2 : 1)) this.#startOperator();
  }

  /** Notes a fault that lasts for `ms`, and calls `end` afterwards. */
  disturb(ms: number, end?: () => void): void {
    this.#disturbedUntilMs = Math.max(this.#disturbedUntilMs, this.clock.monotonicMs() + ms);
    if (end) this.clock.setTimer(ms, end);
  }

  /** Lets the checks allow a view as old as the network has recently made that of a leader. */
  #followLag(delayMs: number): void {
    const [leaders, recent] = [new Set<Replica>(), [] as number[]];
    const measure = (): void => {
      const lags = this.#processes.map((replica) => {
        if (!replica.isDead && replica.operator.isLeader()) leaders.add(replica);
        const lagMs = replica.measureLagMs(delayMs);
        return leaders.has(replica) ? lagMs : 0;
      });
      const lagMs = Math.max(delayMs, ...lags);
      if (lagMs > delayMs + MEASURE_MS) this.disturb(2 * MEASURE_MS);
      if (recent.push(lagMs) > AFTERMATH_MS / MEASURE_MS) recent.shift();
      this.facts.lagMs = Math.max(...recent) + MEASURE_MS;
      this.clock.setTimer(MEASURE_MS, measure);
    };
    measure();
  }

  /** Judges the guests, and returns whether they or a safety check still wait for the operator. */
  isWaiting(): boolean {
    return this.guests?.judgeState() === true || this.#safety.isWaiting();
  }

  /** Kills the operator. Another one starts soon after, and waits for the lease. */
  killOperator(replica = this.replicas[0], restartMs = RESTART_MS): void {
    if (replica === undefined || replica.isDead) return;
    this.history.record('   ', 'the operator is killed');
    this.killedMs = this.clock.monotonicMs();
    replica.clock.kill();
    if (this.#options.network?.canFail) replica.network?.processDied();
    this.clock.setTimer(restartMs, () => this.#startOperator());
  }

  /** Ends the run. */
  close(findings: readonly Finding[]): RunResult {
    for (const replica of this.#processes) replica.close();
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
    const identity = `operator-${this.#processes.length + 1}`;
    const { seed, hasSkew, network, sabotage = (kube: KubeApi) => kube } = this.#options;
    const options: ReplicaOptions = {
      api: this.api,
      world: this.clock,
      rng: createSeededRng(`${seed}/${identity}/network`),
      hasSkew,
      conditions: network?.conditions,
      faultOf: (write) => this.faultOf(write),
      onFailedWrite: (write) => {
        this.failedWrites += 1;
        this.facts.noteFailedWrite(write);
      },
    };
    const illegalTransition = (from: string, to: string): void => {
      const kind = `a task that was ${from} is ${to}`;
      this.findings.push({ oracle: 'lifecycle', kind, message: `${identity} sees that ${kind}` });
    };
    const replica = new Replica(options, (transport) => {
      const { clock } = transport;
      const client = new FakeKubeClient(this.api, identity, transport);
      const kube = network
        ? watchLease(client, { identity, clock, findings: this.findings })
        : client;
      return createTestOperator({
        kube: sabotage(kube, identity),
        clock,
        metrics: { ...NO_METRICS, illegalTransition },
        webhook: { post: (...request) => this.onPost(...request) },
        rng: createSeededRng(`${seed}/${identity}`),
        config: { identity, ...this.#config },
      });
    });
    this.#processes.push(replica);
    this.facts.operatorClocks.set(identity, replica.clock);
    this.#startedMs.set(identity, this.clock.monotonicMs());
    const started = replica.operator.start();
    // A process exits if it cannot start, or has lost its lease.
    if (network?.canFail)
      void started
        .then(
          () => replica.operator.exited,
          () => undefined,
        )
        .then(() => this.killOperator(replica));
  }
}
