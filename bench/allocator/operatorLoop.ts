import { setTimeout as sleep } from 'node:timers/promises';
import { frameworkId, rolePath, taskId } from '../../common/model/ids.ts';
import { ANNOTATION, LABEL } from '../../common/model/labels.ts';
import type { Clock } from '../../common/ports/clock.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { FlagValues } from '../../common/system/commandLine.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { DEFAULT_CONFIG } from '../../operator/src/manager/operatorConfig.ts';
import { AllocationLoop } from '../../operator/src/offers/allocationLoop.ts';
import type { Offer } from '../../operator/src/offers/types.ts';
import { createFrameworkReservations } from '../../operator/src/reservations/frameworkReservations.ts';
import { AssumedPods } from '../../operator/src/tasks/assumedPods.ts';
import type { LaunchQueue } from '../../operator/src/tasks/launcher.ts';
import { silentLog } from '../../test/support/frameworkHarness.ts';
import { NO_METRICS, OperatorWorld } from '../../test/support/operatorWorld.ts';
import { COUNT, runBenchmark } from '../harness.ts';
import { median, quantile, round } from '../statistics.ts';
import { measureBacklog } from './hopelessBacklog.ts';
import { type JournalLoadResult, startJournalLoad } from './journalLoad.ts';

// Benchmarks the operator's real allocation loop against an in-memory API server. Every agent is
// full of tasks. One task ends at a time, and its resources are offered and used again. The
// benchmark measures how long the loop blocks the event loop, and finally times a Quota status
// refresh and a metrics scrape.

const FLAGS = {
  agents: { type: COUNT, default: 2000, help: 'Agents.' },
  'tasks-per-agent': { type: COUNT, default: 4, help: 'Number of tasks that fit on one agent.' },
  frameworks: { type: COUNT, default: 200, help: 'Frameworks.' },
  rounds: { type: COUNT, default: 300, help: 'Rounds. One task ends in each.' },
  pause: { type: COUNT, default: 15, help: 'Milliseconds between rounds.' },
  journal: {
    type: COUNT,
    help: 'Run the rounds twice more: without a journal, and with one that gets N entries a minute.',
  },
  hopeless: {
    type: COUNT,
    help: 'Instead of the rounds, run the whole operator with N production instances that cannot start.',
  },
  'rest-seconds': { type: COUNT, default: 30, help: 'With --hopeless: time measured at rest.' },
  preemptions: { type: COUNT, default: 7, help: 'With --hopeless: new production tasks.' },
} as const;

/** Size of every task. An agent's capacity equals the sum of its tasks. */
const TASK_CPUS = 4;
const TASK_GIB = 16;

/**
 * How long the event loop was blocked, in milliseconds. Measured as wall time, which other programs
 * affect, and as CPU time.
 */
interface Block {
  readonly wall: number;
  readonly processor: number;
}

/** Time to wait for the journal's initial entries, one for each running task. */
const FIRST_ENTRIES_MS = 5_000;

/** Number of warm-up rounds, which are not measured. */
const WARM_UP = 20;

/**
 * Number of alternations between rounds with and without a journal, so that other load on the
 * machine affects both equally.
 */
const TURNS = 6;

interface Figures {
  readonly blocks: Block[];
  readonly cycles: number[];
  readonly waits: number[];
}

interface RoundSummary {
  readonly cycleMs: Quantiles;
  readonly nextOfferMs: Quantiles;
  /**
   * CPU time of the allocation loop per round. It is a mean, because CPU time is counted in ticks.
   */
  readonly processorMsPerRound: number;
}

interface Quantiles {
  readonly median: number;
  readonly p95: number;
  readonly p99: number;
}

interface Result {
  readonly agents: number;
  readonly tasks: number;
  readonly frameworks: number;
  readonly firstCycleMs: number;
  readonly cycleMs: { readonly median: number; readonly p95: number };
  /**
   * The longest time that the event loop was blocked. `start` covers the first offers of all
   * agents, and `rounds` covers the rounds after that.
   */
  readonly longestBlockMs: { readonly start: Block; readonly rounds: Block };
  readonly nextOfferMs: { readonly median: number; readonly p99: number };
  readonly rssMb: number;
  readonly journal?: {
    readonly without: RoundSummary;
    readonly with: RoundSummary;
    readonly written: readonly JournalLoadResult[];
  };
}

async function measure(flags: FlagValues<typeof FLAGS>): Promise<object> {
  const { rounds, pause, journal, hopeless } = flags;
  if (hopeless !== undefined) return await measureBacklog({ ...flags, hopeless });
  const bench = new Bench(flags.agents, flags.tasksPerAgent, flags.frameworks);
  return {
    ...(await bench.measure(rounds, pause)),
    ...(journal !== undefined && { journal: await bench.compare(rounds, pause, journal) }),
  };
}

class Bench {
  readonly #agents: number;
  readonly #tasksPerAgent: number;
  readonly #frameworks: number;
  readonly #clock: Clock;
  readonly #all: OperatorWorld;
  readonly #loop: AllocationLoop;
  #figures: Figures = { blocks: [], cycles: [], waits: [] };
  #freed: { readonly agent: string; readonly atMs: number } | undefined;
  #tasks = 0;
  #running = 0;

  constructor(agents: number, tasksPerAgent: number, frameworks: number) {
    this.#agents = agents;
    this.#tasksPerAgent = tasksPerAgent;
    this.#frameworks = frameworks;
    this.#clock = this.#timed(createSystemClock());
    this.#all = new OperatorWorld(this.#clock);
    this.#loop = this.#createLoop();
  }

  async measure(rounds: number, pauseMs: number): Promise<Result> {
    const tasks = this.#agents * this.#tasksPerAgent;
    const allocatable = {
      cpu: String(TASK_CPUS * this.#tasksPerAgent),
      memory: `${TASK_GIB * this.#tasksPerAgent}Gi`,
      pods: String(Math.max(110, this.#tasksPerAgent)),
    };
    for (let at = 0; at < this.#agents; at += 1) this.#all.node(`node-${at}`, allocatable);
    for (let at = 0; at < this.#frameworks; at += 1) this.#join(at);
    const startedMs = performance.now();
    this.#loop.start();
    await until(() => this.#running === tasks);
    const firstCycleMs = performance.now() - startedMs;
    await this.#waitUntilIdle();
    const start = longest(this.#figures.blocks);
    await this.#play(WARM_UP, pauseMs);
    const { blocks, cycles, waits } = (this.#figures = { blocks: [], cycles: [], waits: [] });
    await this.#play(rounds, pauseMs);
    return {
      agents: this.#agents,
      tasks,
      frameworks: this.#frameworks,
      firstCycleMs: round(firstCycleMs),
      cycleMs: { median: round(median(cycles)), p95: round(quantile(cycles, 0.95)) },
      longestBlockMs: { start, rounds: longest(blocks) },
      nextOfferMs: { median: round(median(waits)), p99: round(quantile(waits, 0.99)) },
      rssMb: Math.round(process.memoryUsage.rss() / 2 ** 20),
    };
  }

  /**
   * Runs the same rounds twice: without a journal, and with a journal that receives
   * `entriesPerMinute` entries a minute.
   */
  async compare(
    rounds: number,
    pauseMs: number,
    entriesPerMinute: number,
  ): Promise<NonNullable<Result['journal']>> {
    const without: Figures = { blocks: [], cycles: [], waits: [] };
    const journaled: Figures = { blocks: [], cycles: [], waits: [] };
    const written: JournalLoadResult[] = [];
    for (let turn = 0; turn < TURNS; turn += 1) {
      const isWith = turn % 2 === 1;
      const stop = isWith
        ? startJournalLoad(entriesPerMinute, this.#all.world, createSystemClock())
        : undefined;
      // Exclude the initial entries, one for each running task.
      if (stop !== undefined) await sleep(FIRST_ENTRIES_MS);
      this.#figures = isWith ? journaled : without;
      await this.#play(Math.ceil((rounds * 2) / TURNS), pauseMs);
      if (stop !== undefined) written.push(await stop());
    }
    return { without: summaryOf(without), with: summaryOf(journaled), written };
  }

  async #play(rounds: number, pauseMs: number): Promise<void> {
    for (let index = 0; index < rounds; index += 1) {
      this.#endOne(index);
      await until(() => this.#freed === undefined);
      await sleep(pauseMs);
    }
  }

  /** Waits until no cycle has run for a second. */
  async #waitUntilIdle(): Promise<void> {
    for (let seen = -1; seen !== this.#figures.cycles.length; await sleep(1_000))
      seen = this.#figures.cycles.length;
  }

  #createLoop(): AllocationLoop {
    const { world, kube } = this.#all;
    const clock = this.#clock;
    const signal = new AbortController().signal;
    return new AllocationLoop({
      world,
      launcher: this.#launcher(),
      clock,
      log: silentLog,
      metrics: { ...NO_METRICS, allocationCycle: (ms) => this.#figures.cycles.push(ms) },
      epoch: () => 1,
      mayAct: () => true,
      holds: () => [],
      reservations: () => new Map(),
      frameworkReservations: createFrameworkReservations({
        world,
        kube,
        clock,
        log: silentLog,
        signal,
      }),
      inMaintenance: () => new Set(),
      unavailable: () => new Map(),
      onBackOff: () => undefined,
      ...DEFAULT_CONFIG,
      allocate: { minAllocatable: [{ cpus: 10 }], mode: 'mezzo', fairnessExclude: [] },
    });
  }

  /** Returns a launcher that creates Pods asynchronously, without delay. */
  #launcher(): LaunchQueue {
    const assumed = new AssumedPods();
    return {
      assumed: (agent) => assumed.list(agent),
      coming: () => assumed.list(),
      waiting: () => 0,
      follow: (follower) => void assumed.followers.add(follower),
      launch: ({ pod }, done) => {
        assumed.add(pod);
        setImmediate(() => {
          const made = this.#all.pod(pod);
          assumed.delete(pod);
          this.#running += 1;
          done({ kind: 'created', pod: made });
        });
      },
    };
  }

  #join(at: number): void {
    const id = frameworkId(`framework-${at}`);
    this.#loop.scheduling.register(
      {
        id,
        roles: [rolePath(`role-${at}`)],
        suppressedRoles: [],
        capabilities: { revocable: false, gpu: false },
      },
      {
        onOffers: (offers) => {
          const now = performance.now();
          for (const offer of offers) {
            if (this.#freed?.agent === offer.agent) {
              this.#figures.waits.push(now - this.#freed.atMs);
              this.#freed = undefined;
            }
            setImmediate(() => this.#use(offer));
          }
        },
        onRescind: () => undefined,
        onLaunchFailed: () => undefined,
      },
    );
  }

  /** Accepts a whole offer by launching as many tasks as fit. */
  #use(offer: Offer): void {
    const parts = Math.max(1, Math.round((offer.resources['cpus'] ?? 0) / (TASK_CPUS * 1000)));
    const operations = Array.from({ length: parts }, () => {
      const name = `task-${this.#tasks++}`;
      const resources = { cpus: TASK_CPUS * 1000, mem: TASK_GIB * 2 ** 30 };
      const launch = { task: taskId(name), resources, revocable: {}, pod: podOf(name, offer) };
      return { kind: 'launch' as const, launch };
    });
    this.#loop.scheduling.perform(offer.framework, [offer.id], operations, 0);
  }

  #endOne(index: number): void {
    const agent = `node-${(index * 7_919) % this.#agents}`;
    const [pod] = this.#all.world.pods.byIndex('node', agent);
    if (pod === undefined) return;
    const { name, namespace = '' } = pod.metadata;
    this.#freed = { agent, atMs: performance.now() };
    this.#all.api.delete(PODS, { name, namespace }, { gracePeriodSeconds: 0 });
    this.#loop.trigger();
  }

  #timed(clock: Clock): Clock {
    return {
      nowMs: () => clock.nowMs(),
      monotonicMs: () => clock.monotonicMs(),
      setTimer: (delayMs, fire) =>
        clock.setTimer(delayMs, () => {
          const startedMs = performance.now();
          const before = process.threadCpuUsage();
          fire();
          const { user, system } = process.threadCpuUsage(before);
          this.#figures.blocks.push({
            wall: performance.now() - startedMs,
            processor: (user + system) / 1000,
          });
        }),
    };
  }
}

function podOf(name: string, { framework, role }: Offer): Pod {
  const requests = { cpu: String(TASK_CPUS), memory: `${TASK_GIB}Gi` };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: 'tenants',
      labels: { [LABEL.framework]: framework, [LABEL.role]: role },
      annotations: { [ANNOTATION.frameworkId]: framework, [ANNOTATION.rolePath]: role },
    },
    spec: { containers: [{ name: 'task', image: 'busybox:1', resources: { requests } }] },
  };
}

async function until(isReached: () => boolean): Promise<void> {
  while (!isReached()) await sleep(1);
}

const longest = (blocks: readonly Block[]): Block => ({
  wall: round(Math.max(0, ...blocks.map((block) => block.wall))),
  processor: round(Math.max(0, ...blocks.map((block) => block.processor))),
});

const summaryOf = ({ blocks, cycles, waits }: Figures): RoundSummary => ({
  cycleMs: quantiles(cycles),
  nextOfferMs: quantiles(waits),
  processorMsPerRound: round(
    blocks.reduce((sum, block) => sum + block.processor, 0) / Math.max(1, waits.length),
  ),
});

const quantiles = (values: readonly number[]): Quantiles => ({
  median: round(median(values)),
  p95: round(quantile(values, 0.95)),
  p99: round(quantile(values, 0.99)),
});

await runBenchmark({
  name: 'operator',
  description: 'Measures the allocation loop, from the end of a task to the next offer.',
  flags: FLAGS,
  measure,
});
