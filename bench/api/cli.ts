import { type ChildProcess, fork } from 'node:child_process';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FlagValues } from '../../common/system/commandLine.ts';
import {
  CONTAINER_HEAP,
  COUNT_OR_ZERO,
  decimal,
  NODE_FLAGS,
  report,
  runBenchmark,
} from '../harness.ts';
import { quantile, round } from '../statistics.ts';
import { Load } from './load.ts';
import type { FromServer, ServerStats } from './server.ts';

const FLAGS = {
  frameworks: { type: COUNT_OR_ZERO, default: 200, help: 'Connected frameworks.' },
  agents: { type: COUNT_OR_ZERO, default: 2000, help: 'Agents.' },
  rate: {
    type: decimal(0),
    fallback: 'half of the highest rate',
    help: 'Cycles per second at which latency is measured.',
  },
  seconds: { type: decimal(0), default: 10, help: 'Duration of each measurement.' },
  idle: { type: COUNT_OR_ZERO, default: 2000, help: 'Idle subscribers.' },
} as const;

type Flags = FlagValues<typeof FLAGS>;

const WARM_UP_CYCLES = 10_000;
const MAX_WARMING_MS = 60_000;

interface Server {
  readonly port: number;
  stats(): Promise<ServerStats>;
  stop(): void;
}

type ServerFile = 'server.ts' | 'bareServer.ts';

async function startServer(agents: number, file: ServerFile = 'server.ts'): Promise<Server> {
  const child: ChildProcess = fork(join(import.meta.dirname, file), [String(agents)], {
    execArgv: ['--no-warnings', CONTAINER_HEAP, ...NODE_FLAGS],
  });
  const next = (): Promise<FromServer> =>
    new Promise((resolve, reject) => {
      child.once('message', (message) => resolve(message as FromServer));
      child.once('exit', (code) => reject(new Error(`the server ended with ${code}`)));
    });
  const first = await next();
  if (first.kind !== 'listening') throw new Error('the server did not start listening');
  return {
    port: first.port,
    async stats() {
      const answer = next();
      child.send('stats');
      const message = await answer;
      if (message.kind !== 'stats') throw new Error('the server sent no statistics');
      return message.stats;
    },
    stop: () => child.disconnect(),
  };
}

async function measure(flags: Flags) {
  const bareCyclesPerSecond = await measureBare(flags);
  const busy = await measureBusy(flags);
  return {
    ...busy,
    bareCyclesPerSecond: round(bareCyclesPerSecond),
    ratioBare: round(busy.cyclesPerSecond / bareCyclesPerSecond),
    idleSubscribersCores: await measureIdle(flags),
  };
}

/** Measures `bareServer.ts` on this machine, under the same load. */
async function measureBare({ frameworks, seconds }: Flags): Promise<number> {
  const server = await startServer(0, 'bareServer.ts');
  const load = new Load(server.port);
  for (let index = 0; index < frameworks; index += 1) await load.subscribe(`bare-${index}`);
  load.start(Number.POSITIVE_INFINITY, maxInFlightFor(frameworks));
  await warm(load);
  load.reset();
  await sleep(seconds * 1_000);
  const { cycles } = load;
  load.stop();
  server.stop();
  return cycles / seconds;
}

const maxInFlightFor = (frameworks: number): number => Math.max(400, 5 * frameworks);

/**
 * Measures peak throughput, and then latency at `--rate` (default: half the peak). Latency is
 * measured twice: the second time with an extra subscriber that never reads.
 */
async function measureBusy(flags: Flags) {
  const server = await startServer(flags.agents);
  const load = new Load(server.port);
  for (let index = 0; index < flags.frameworks; index += 1)
    await load.subscribe(`framework-${index}`);
  report(`${flags.frameworks} frameworks, ${flags.agents} agents`);
  const maxInFlight = maxInFlightFor(flags.frameworks);
  load.start(Number.POSITIVE_INFINITY, maxInFlight);
  await warm(load);
  load.reset();
  const before = await server.stats();
  await sleep(flags.seconds * 1_000);
  const { cycles } = load;
  const after = await server.stats();
  if (cycles === 0) throw new Error(`no cycle was completed in ${flags.seconds} s`);
  const cyclesPerSecond = cycles / flags.seconds;
  const serverCores = (after.cpuMs - before.cpuMs) / 1_000 / flags.seconds;
  const rate = flags.rate || cyclesPerSecond / 2;
  const latencyAt = async (): Promise<{ p99Ms: number; cyclesPerSecond: number }> => {
    await load.drain();
    load.start(rate, maxInFlight);
    await sleep(2_000);
    load.reset();
    await sleep(flags.seconds * 1_000);
    return {
      p99Ms: quantile(load.latenciesMs, 0.99),
      cyclesPerSecond: load.cycles / flags.seconds,
    };
  };
  const alive = await latencyAt();
  const { rssMb } = await server.stats();
  const dead = deadReader(server.port);
  const withDead = await latencyAt();
  dead.destroy();
  load.stop();
  server.stop();
  if (load.firstFailure !== '') report(`first failure: ${load.firstFailure}`);
  return {
    cyclesPerSecond: round(cyclesPerSecond),
    p99Ms: round(alive.p99Ms),
    rssMb: Math.round(rssMb),
    deadReaderP99Ratio: round(withDead.p99Ms / alive.p99Ms),
    atCyclesPerSecond: round(alive.cyclesPerSecond),
    serverCores: round(serverCores),
    cpuUsPerCycle: Math.round((serverCores * 1e6) / cyclesPerSecond),
    podWritesPerCycle: round((after.podWrites - before.podWrites) / cycles),
    failures: load.failures,
  };
}

/**
 * Warms up the JIT compiler. The operator runs for weeks, so the benchmark should measure compiled
 * code. A few hundred calls are too few to trigger compilation.
 */
async function warm(load: Load): Promise<void> {
  const untilMs = performance.now() + MAX_WARMING_MS;
  while (load.cycles < WARM_UP_CYCLES && performance.now() < untilMs) await sleep(200);
}

/** Subscribes a framework that receives offers but never reads its stream. */
function deadReader(port: number) {
  const body = JSON.stringify({
    type: 'SUBSCRIBE',
    subscribe: { framework_info: { user: 'root', name: 'dead', failover_timeout: 60 } },
  });
  const socket = connect(port, '127.0.0.1');
  socket.pause();
  socket.on('error', () => {});
  socket.write(
    `POST /api/v1/scheduler HTTP/1.1\r\nHost: bench\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
  );
  return socket;
}

/** Returns the CPU cores that the server spends on idle (suppressed) subscribers. */
async function measureIdle(flags: Flags): Promise<number> {
  if (flags.idle === 0) return 0;
  const server = await startServer(flags.agents);
  const load = new Load(server.port);
  await sleep(3_000);
  const cores = async (): Promise<number> => {
    const before = await server.stats();
    await sleep(flags.seconds * 1_000);
    return ((await server.stats()).cpuMs - before.cpuMs) / 1_000 / flags.seconds;
  };
  const alone = await cores();
  const names = Array.from({ length: flags.idle }, (_, index) => `idle-${index}`);
  for (let at = 0; at < names.length; at += 20)
    await Promise.all(
      names.slice(at, at + 20).map((name) => load.subscribe(name, { suppressed: true })),
    );
  await sleep(3_000);
  const together = await cores();
  load.stop();
  server.stop();
  return round(Math.max(0, together - alone));
}

await runBenchmark({
  name: 'api',
  description: 'Measures the scheduler API under load, over real HTTP.',
  flags: FLAGS,
  measure,
  hasFailed: ({ failures }) => failures > 0,
});
