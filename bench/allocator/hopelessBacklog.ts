import { setTimeout as sleep } from 'node:timers/promises';
import { GCProfiler } from 'node:v8';
import type { PodUsage } from '../../common/model/podUsage.ts';
import { isoTime } from '../../common/model/timestamps.ts';
import type { Clock } from '../../common/ports/clock.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { AGENTS, SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { leaseOf } from '../../operator/src/manager/operatorConfig.ts';
import { directClient } from '../../test/support/fakeApi/directTransport.ts';
import { MEZZO_KINDS } from '../../test/support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../test/support/fakeApiServer.ts';
import { NO_METRICS } from '../../test/support/operatorWorld.ts';
import { pretendKubelet } from '../../test/support/pretendKubelet.ts';
import { createTestOperator } from '../../test/support/testOperator.ts';
import { report } from '../harness.ts';
import { median, round } from '../statistics.ts';
import {
  agentName,
  type FullClusterSize,
  fillCluster,
  jobSpec,
  make,
  PREEMPTOR_CPUS,
  teamOf,
} from './fullCluster.ts';

// Runs the whole operator on a full cluster in which production instances wait in vain. Measures
// the operator's CPU use at rest, and then how fast it chooses the victims of new production tasks.

export interface BacklogOptions extends FullClusterSize {
  readonly restSeconds: number;
  readonly preemptions: number;
}

/** Intervals at which a node agent sends its usage and its heartbeat, and a kubelet its status. */
const USAGE_MS = 5_000;
const HEARTBEAT_MS = 30_000;
const NODE_STATUS_MS = 300_000;
/** Reports are sent in batches, because a faster timer would itself add to the measured CPU time. */
const TICK_MS = 97;
/** Time for every agent's first heartbeat, and for the compiler to warm up. */
const SETTLE_MS = HEARTBEAT_MS + 5_000;
/** The start is over when no offer was made and no job was written for this long. */
const QUIET_MS = 15_000;
/** The server sends no periodic bookmarks, so a quiet watch would cause a list of all Pods. */
const QUIET_WATCH_MS = 3_600_000;
const PATIENCE_MS = 240_000;

export async function measureBacklog(options: BacklogOptions): Promise<object> {
  const bench = new BacklogBench(options);
  await bench.start();
  report('measuring the operator at rest');
  const atRest = await bench.rest(options.restSeconds);
  report('creating production jobs');
  const times = [];
  for (let index = 0; index < options.preemptions; index += 1)
    times.push(await bench.preempt(index));
  const summary = (values: number[]) => ({
    median: round(median(values), 1),
    worst: round(Math.max(...values), 1),
  });
  return {
    agents: options.agents,
    tasks: options.agents * options.tasksPerAgent,
    hopeless: options.hopeless,
    atRest,
    victimsChosenMs: summary(times.map(({ passMs }) => passMs)),
    creationToRecordMs: summary(times.map(({ totalMs }) => totalMs)),
  };
}

const millisOf = ({ user, system }: NodeJS.CpuUsage): number => (user + system) / 1000;

function threadMs(): number {
  // Linux updates a thread's CPU time only at scheduler ticks, which most short calls miss. Reading
  // the time of the process forces an update.
  process.cpuUsage();
  return millisOf(process.threadCpuUsage());
}

/** Adds up the CPU time of synchronous calls. */
class CpuMeter {
  ms = 0;

  run<Result>(call: () => Result): Result {
    const beforeMs = threadMs();
    try {
      return call();
    } finally {
      this.ms += threadMs() - beforeMs;
    }
  }
}

/**
 * An in-memory API server that meters its lists and writes. Watch events are delivered after a
 * call, so the operator's work on them is not included.
 */
class MeteredServer extends FakeApiServer {
  readonly meter = new CpuMeter();

  override list(...call: Parameters<FakeApiServer['list']>) {
    return this.meter.run(() => super.list(...call));
  }

  override update(...call: Parameters<FakeApiServer['update']>) {
    return this.meter.run(() => super.update(...call));
  }

  override patch(...call: Parameters<FakeApiServer['patch']>) {
    return this.meter.run(() => super.patch(...call));
  }
}

class BacklogBench {
  readonly #size: FullClusterSize;
  readonly #api = new MeteredServer({ clock: createSystemClock(), kinds: MEZZO_KINDS });
  readonly #operator: Operator;
  /** When the operator's latest timer fired. A preemption pass starts with a timer. */
  #firedMs = 0;
  /** When the operator last made an offer or wrote a job. */
  #activeMs = 0;
  readonly #usage = new CpuMeter();
  readonly #counts = { cycles: 0, offers: 0, writes: 0 };
  #onRecord: ((job: string) => void) | undefined;

  constructor(size: FullClusterSize) {
    this.#size = size;
    const api = this.#api;
    fillCluster(api, size);
    pretendKubelet({ api });
    api.onCommit(({ ref, change, by }) => {
      if (by === 'operator') this.#counts.writes += 1;
      if (ref.kind !== SERVICE_JOBS.kind) return;
      this.#activeMs = performance.now();
      const { metadata, status } = change.object as ServiceJobObject;
      if ((status?.preemptions?.length ?? 0) > 0) this.#onRecord?.(metadata.name);
    });
    const system = createSystemClock();
    const clock: Clock = {
      nowMs: () => system.nowMs(),
      monotonicMs: () => system.monotonicMs(),
      setTimer: (delayMs, fire) =>
        system.setTimer(delayMs, () => {
          this.#firedMs = performance.now();
          fire();
        }),
    };
    this.#operator = createTestOperator({
      kube: directClient(api, 'operator'),
      clock,
      // The server shares the operator's thread, and its first lists outlast an ordinary lease.
      config: {
        ...leaseOf(PATIENCE_MS),
        watchSilentMs: QUIET_WATCH_MS,
        watchStaleMs: QUIET_WATCH_MS,
      },
      metrics: {
        ...NO_METRICS,
        allocationCycle: (_ms, offers) => {
          this.#counts.cycles += 1;
          this.#counts.offers += offers;
          if (offers > 0) this.#activeMs = performance.now();
        },
      },
    });
  }

  async start(): Promise<void> {
    await this.#operator.start();
    const jobs = () => [...this.#api.all(SERVICE_JOBS)] as ServiceJobObject[];
    await until('every job has a status', () => jobs().every((job) => job.status !== undefined));
    this.#sendHeartbeats();
    await sleep(SETTLE_MS);
    // Activity that never ends is part of the result, so it is not waited for beyond this time.
    const endMs = performance.now() + PATIENCE_MS;
    while (performance.now() < Math.min(endMs, this.#activeMs + QUIET_MS)) await sleep(500);
    const waiting = jobs().reduce((sum, job) => sum + (job.status?.pending?.instances ?? 0), 0);
    if (waiting !== this.#size.hopeless)
      throw new Error(`${waiting} instances wait instead of ${this.#size.hopeless}`);
  }

  async rest(seconds: number): Promise<object> {
    const [cpu, serverMs, counts] = [process.cpuUsage(), this.#api.meter.ms, { ...this.#counts }];
    const usageMs = this.#usage.ms;
    const startedMs = performance.now();
    const profiler = new GCProfiler();
    profiler.start();
    await sleep(seconds * 1000);
    const elapsedMs = performance.now() - startedMs;
    const collections = profiler.stop().statistics;
    const server = this.#api.meter.ms - serverMs;
    const percent = (ms: number): number => round((100 * ms) / elapsedMs, 1);
    const rate = (name: keyof typeof counts): number =>
      round(((this.#counts[name] - counts[name]) * 1000) / elapsedMs, 1);
    return {
      operatorPercent: percent(millisOf(process.cpuUsage(cpu)) - server),
      usageReportsPercent: percent(this.#usage.ms - usageMs),
      apiServerPercent: percent(server),
      fullCollections: collections.filter(({ gcType }) => gcType === 'MarkSweepCompact').length,
      perSecond: { cycles: rate('cycles'), offers: rate('offers'), writes: rate('writes') },
    };
  }

  /** Creates a production job that needs a victim, and waits until its task runs. */
  async preempt(index: number): Promise<{ passMs: number; totalMs: number }> {
    const name = `urgent-${index}`;
    const createdMs = performance.now();
    let times: { passMs: number; totalMs: number } | undefined;
    this.#onRecord = (job) => {
      const nowMs = performance.now();
      if (job === name) times ??= { passMs: nowMs - this.#firedMs, totalMs: nowMs - createdMs };
    };
    make(this.#api, SERVICE_JOBS, name, {
      ...jobSpec(teamOf(index), PREEMPTOR_CPUS),
      instances: 1,
    });
    const job = () => this.#api.get(SERVICE_JOBS, { name, namespace: 'apps' }) as ServiceJobObject;
    await until(`${name} runs`, () => job().status?.counts?.running === 1);
    if (times === undefined) throw new Error(`${name} started without a preemption`);
    return times;
  }

  /** Makes all nodes and node agents report, evenly spread over time. */
  #sendHeartbeats(): void {
    const api = this.#api;
    const { agents } = this.#size;
    const usage = new Map<string | undefined, PodUsage[]>();
    for (const [node, pods] of Map.groupBy(
      api.all(PODS) as Iterable<Pod>,
      (pod) => pod.spec.nodeName,
    ))
      usage.set(
        node,
        pods.map(({ metadata: { uid = '' } }) => ({ uid, cpuMillis: 1200, memoryBytes: 2 ** 25 })),
      );
    const write = (ref: typeof NODES, name: string, status: object): unknown =>
      api.patch(ref, { name }, 'merge', { status }, { subresource: 'status' });
    const [usageDue, heartbeatsDue, statusesDue] = [
      evenly(agents, USAGE_MS),
      evenly(agents, HEARTBEAT_MS),
      evenly(agents, NODE_STATUS_MS),
    ];
    setInterval(() => {
      const now = isoTime(Date.now());
      this.#usage.run(() => {
        for (const name of usageDue()) this.#operator.usage.report(name, usage.get(name) ?? []);
      });
      const revocable = { cpuMillis: 0, memoryBytes: 0, observedAt: now };
      for (const name of heartbeatsDue()) write(AGENTS, name, { revocable, agentHeartbeat: now });
      const conditions = [{ type: 'Ready', status: 'True', lastHeartbeatTime: now }];
      for (const name of statusesDue()) write(NODES, name, { conditions });
    }, TICK_MS);
  }
}

/** Returns a function that lists the agents whose turn has come since its last call. */
function evenly(agents: number, intervalMs: number): () => readonly string[] {
  const startedMs = performance.now();
  let sent = 0;
  return () => {
    const due = Math.floor(((performance.now() - startedMs) * agents) / intervalMs);
    return Array.from({ length: due - sent }, () => agentName(sent++ % agents));
  };
}

async function until(what: string, holds: () => boolean): Promise<void> {
  for (const endMs = performance.now() + PATIENCE_MS; !holds(); await sleep(100))
    if (performance.now() > endMs) throw new Error(`timed out waiting until ${what}`);
}
