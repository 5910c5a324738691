import { type ChildProcess, fork } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FlagValues } from '../../common/system/commandLine.ts';
import { writeBundles } from '../../images/bundler.mjs';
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
const TURNS = ['operator', 'bare', 'operator', 'pods'] as const;
/** The operator must not be suspended for so long that it loses its lease. */
const MAX_TURN_SECONDS = 2.5;

interface Server {
  readonly port: number;
  stats(): Promise<ServerStats>;
  signal(name: 'SIGSTOP' | 'SIGCONT'): void;
  stop(): void;
}

/** Bundles the servers as the image bundles the operator, and returns their paths. */
async function bundleServers() {
  const dir = mkdtempSync(join(tmpdir(), 'bench-api-'));
  process.once('exit', () => rmSync(dir, { recursive: true, force: true }));
  // The operator reads its version from this file.
  copyFileSync(join(import.meta.dirname, '../../package.json'), join(dir, 'package.json'));
  await writeBundles(dir, {
    operator: 'bench/api/server.ts',
    bare: 'bench/api/bareServer.ts',
    pods: 'bench/api/podServer.ts',
  });
  return {
    operator: join(dir, 'operator.mjs'),
    bare: join(dir, 'bare.mjs'),
    pods: join(dir, 'pods.mjs'),
  };
}

async function startServer(program: string, agents: number): Promise<Server> {
  const child: ChildProcess = fork(program, [String(agents)], {
    execArgv: ['--no-warnings', CONTAINER_HEAP, ...NODE_FLAGS],
  });
  // A suspended server would not notice that this process has ended.
  process.once('exit', () => child.kill('SIGCONT'));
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
    signal: (name) => child.kill(name),
    stop: () => child.disconnect(),
  };
}

async function measure(flags: Flags) {
  process.once('SIGINT', () => process.exit(130));
  process.once('SIGTERM', () => process.exit(143));
  const programs = await bundleServers();
  report(`${flags.frameworks} frameworks, ${flags.agents} agents`);
  const bare = await warmLeg(programs.bare, flags);
  const pods = await warmLeg(programs.pods, flags);
  const operator = await warmLeg(programs.operator, flags);
  const peak = await measurePeak({ operator, bare, pods }, flags);
  stopLeg(bare);
  stopLeg(pods);
  const latency = await measureLatency(operator, flags.rate || peak.cyclesPerSecond / 2, flags);
  stopLeg(operator);
  return {
    ...peak,
    ...latency,
    failures: operator.load.failures + bare.load.failures + pods.load.failures,
    idleSubscribersCores: await measureIdle(programs.operator, flags),
  };
}

interface Leg {
  readonly server: Server;
  readonly load: Load;
}

async function warmLeg(program: string, { agents, frameworks }: Flags): Promise<Leg> {
  const server = await startServer(program, agents);
  const load = new Load(server.port);
  for (let index = 0; index < frameworks; index += 1) await load.subscribe(`framework-${index}`);
  load.start(Number.POSITIVE_INFINITY, maxInFlightFor(frameworks));
  await warm(load);
  await load.drain();
  load.reset();
  return { server, load };
}

function stopLeg({ server, load }: Leg): void {
  load.stop();
  server.stop();
  if (load.firstFailure !== '') report(`first failure: ${load.firstFailure}`);
}

const maxInFlightFor = (frameworks: number): number => Math.max(400, 5 * frameworks);

/**
 * Measures the highest rates in turns. A turn lasts until its last task has ended. The operator is
 * suspended during the turns of the others, so that its deferred work slows only itself.
 */
async function measurePeak(
  legs: Record<(typeof TURNS)[number], Leg>,
  { frameworks, seconds }: Flags,
) {
  const { operator, bare } = legs;
  const [before, bareBefore] = await Promise.all([operator.server.stats(), bare.server.stats()]);
  const spentMs = { operator: 0, bare: 0, pods: 0 };
  const turnsEach = Math.max(2, Math.ceil(seconds / MAX_TURN_SECONDS));
  for (let turn = 0; turn < TURNS.length * turnsEach; turn += 1) {
    const name = TURNS[turn % TURNS.length] ?? 'operator';
    operator.server.signal(name === 'operator' ? 'SIGCONT' : 'SIGSTOP');
    const startedMs = performance.now();
    legs[name].load.start(Number.POSITIVE_INFINITY, maxInFlightFor(frameworks));
    await sleep((seconds * 1_000) / turnsEach);
    await legs[name].load.drain();
    spentMs[name] += performance.now() - startedMs;
  }
  operator.server.signal('SIGCONT');
  const [after, bareAfter] = await Promise.all([operator.server.stats(), bare.server.stats()]);
  const { cycles } = operator.load;
  if (cycles === 0) throw new Error(`no cycle was completed in ${seconds} s`);
  const cyclesPerSecond = (cycles * 1_000) / spentMs.operator;
  const bareCyclesPerSecond = (bare.load.cycles * 1_000) / spentMs.bare;
  return {
    cyclesPerSecond: round(cyclesPerSecond),
    bareCyclesPerSecond: round(bareCyclesPerSecond),
    ratioBare: round(cyclesPerSecond / bareCyclesPerSecond),
    limit: round((legs.pods.load.cycles * 1_000) / spentMs.pods / bareCyclesPerSecond),
    serverCores: round((after.cpuMs - before.cpuMs) / spentMs.operator),
    cpuUsPerCycle: Math.round(((after.cpuMs - before.cpuMs) * 1_000) / cycles),
    bareCpuUsPerCycle: Math.round(
      ((bareAfter.cpuMs - bareBefore.cpuMs) * 1_000) / bare.load.cycles,
    ),
    podWritesPerCycle: round((after.podWrites - before.podWrites) / cycles),
  };
}

/** Measures latency at `rate` twice: the second time with an extra subscriber that never reads. */
async function measureLatency({ server, load }: Leg, rate: number, flags: Flags) {
  const latencyAt = async (): Promise<{ p99Ms: number; cyclesPerSecond: number }> => {
    await load.drain();
    load.start(rate, maxInFlightFor(flags.frameworks));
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
  return {
    p99Ms: round(alive.p99Ms),
    rssMb: Math.round(rssMb),
    deadReaderP99Ratio: round(withDead.p99Ms / alive.p99Ms),
    atCyclesPerSecond: round(alive.cyclesPerSecond),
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
async function measureIdle(program: string, flags: Flags): Promise<number> {
  if (flags.idle === 0) return 0;
  const server = await startServer(program, flags.agents);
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
