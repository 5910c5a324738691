import { afterEach, describe, expect, test } from '@jest/globals';
import { createSeededRng } from '../../common/model/seededRng.ts';
import type { AgentReport } from '../../common/schema/http/agentReport.ts';
import { AGENTS, type AgentObject } from '../../common/schema/mezzoKinds.ts';
import {
  BESTEFFORT_UID,
  BURSTABLE_UID,
  GUARANTEED_UID,
  hostOf,
  type PodFixture,
  procFiles,
  somePods,
  v2Files,
} from '../../test/support/agent/cgroupTrees.ts';
import type { MemoryHostFiles } from '../../test/support/agent/memoryHostFiles.ts';
import { RecordingLogger } from '../../test/support/agent/recordingLogger.ts';
import { directClient } from '../../test/support/fakeApi/directTransport.ts';
import { MEZZO_KINDS } from '../../test/support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../test/support/fakeApiServer.ts';
import { FakeClock } from '../../test/support/fakeClock.ts';
import { DEFAULT_MEMORY_CONFIG } from './estimator/estimateMemory.ts';
import { LendingStatusReader } from './estimator/lendingStatusReader.ts';
import { MemoryLender } from './estimator/memoryLender.ts';
import { DEFAULT_ESTIMATOR_CONFIG } from './estimator/types.ts';
import { startAgentServer } from './http/agentServer.ts';
import type { Listener } from './http/listen.ts';
import { NodeAgent } from './nodeAgent.ts';
import { Backoff } from './report/backoff.ts';
import { StatusPublisher } from './report/statusPublisher.ts';
import { UsageReporter } from './report/usageReporter.ts';
import { AgentMetrics } from './telemetry/metrics.ts';
import { UsageSampler } from './usage/usageSampler.ts';

const PATHS = { proc: '/proc', sys: '/sys' };
const INTERVAL_MS = 5000;
const GIB = 2 ** 30;

/**
 * Test harness: the whole agent with in-memory host files, an in-memory API server and a fake
 * clock.
 */
class Scene {
  readonly clock = new FakeClock();
  readonly files: MemoryHostFiles = hostOf(v2Files(somePods(), 'systemd'), procFiles(4, 1000));
  readonly api = new FakeApiServer({ clock: this.clock, kinds: MEZZO_KINDS });
  readonly log = new RecordingLogger();
  readonly metrics = new AgentMetrics();
  readonly reports: AgentReport[] = [];
  readonly stop = new AbortController();
  readonly agent: NodeAgent;
  /** The operator's response to each report. */
  answer = '';
  #pods: readonly PodFixture[] = somePods().map((pod) => ({ ...pod, peakBytes: GIB / 8 }));
  #ticks = 1000;

  constructor(lendingFile?: string) {
    const { clock, files, log, metrics } = this;
    const rng = createSeededRng('scene');
    const backoff = () => new Backoff(clock, rng);
    const sender = {
      send: async (report: AgentReport) => {
        this.reports.push(report);
        return { kind: 'accepted', answer: this.answer } as const;
      },
    };
    const kube = directClient(this.api);
    const node = 'node-1';
    const memory = new MemoryLender({
      files,
      clock,
      paths: PATHS,
      cgroupRoot: '/',
      config: { ...DEFAULT_MEMORY_CONFIG, calmSamples: 1, growPercent: 100 },
    });
    this.agent = new NodeAgent({
      node,
      paths: PATHS,
      intervalMs: INTERVAL_MS,
      estimator: { ...DEFAULT_ESTIMATOR_CONFIG, warmupSamples: 2, calmSamples: 1 },
      files,
      clock,
      log,
      metrics,
      sampler: new UsageSampler(files, clock, {
        paths: PATHS,
        cgroupRoot: '/',
        nodeUsage: 'machine',
      }),
      publisher: new StatusPublisher({
        kube,
        clock,
        log,
        node,
        backoff: backoff(),
        onOutcome: (outcome) => metrics.statusWrite(outcome),
        learned: {
          cpuRises: {
            restore: (text) => this.agent.restore(text),
            save: () => this.agent.save(),
          },
          memoryRises: memory,
        },
      }),
      reporter: new UsageReporter({
        node,
        sender,
        log,
        backoff: backoff(),
        onOutcome: (outcome) => metrics.report(outcome),
        onAnswer: (answer) => this.agent.learn(answer),
      }),
      lendingStatus:
        lendingFile === undefined ? undefined : new LendingStatusReader(files, clock, lendingFile),
      memory,
    });
    this.api.create(AGENTS, { metadata: { name: node } });
  }

  get status(): NonNullable<AgentObject['status']> {
    return (this.api.get(AGENTS, { name: 'node-1' }) as AgentObject).status ?? {};
  }

  /** Advances time by some intervals, during which each Pod uses `cpuMillis`. */
  async live(intervals: number, cpuMillis: number): Promise<void> {
    for (let index = 0; index < intervals; index += 1) {
      const usec = cpuMillis * INTERVAL_MS;
      this.#pods = this.#pods.map((pod: PodFixture) => ({
        ...pod,
        usageUsec: pod.usageUsec + usec,
      }));
      this.#ticks += (usec * this.#pods.length) / 10_000;
      this.files.write({
        ...v2Files(this.#pods, 'systemd'),
        ...procFiles(4, this.#ticks),
      });
      await this.clock.advance(INTERVAL_MS);
    }
  }
}

const naming = (cpuMillis: number): string =>
  JSON.stringify({ borrowers: [{ uid: BESTEFFORT_UID, terminating: false, cpuMillis }] });

describe('NodeAgent', () => {
  test.each([
    { name: 'once while a Pod has borrowed the CPU', borrowedMillis: 2000, violations: '1' },
    { name: 'not if the borrower still fits', borrowedMillis: 500, violations: '0' },
    { name: 'not if the CPU was only offered', borrowedMillis: undefined, violations: '0' },
  ])(
    'a burst of the owners counts as a violation $name',
    async ({ borrowedMillis, violations }) => {
      const scene = new Scene();
      if (borrowedMillis !== undefined) scene.answer = naming(borrowedMillis);
      void scene.agent.run(scene.stop.signal);
      await scene.live(12, 100);
      await scene.live(4, 900);
      expect(await scene.agent.metrics()).toContain(
        `\nmezzo_agent_estimate_violations_total ${violations}\n`,
      );
      scene.stop.abort();
    },
  );

  test('a Pod that the operator has named stays a borrower until its cgroup is gone', async () => {
    const scene = new Scene();
    void scene.agent.run(scene.stop.signal);
    const lentAfter = async (answer: string): Promise<number | undefined> => {
      scene.answer = answer;
      await scene.live(12, 500);
      return scene.status.revocable?.cpuMillis;
    };
    // Four Pods use half a CPU each. Two have no request, so a whole CPU stays idle.
    expect(await lentAfter('')).toBe(1000);
    expect(await lentAfter(naming(100))).toBe(1500);
    expect(await lentAfter('')).toBe(1500);
    scene.stop.abort();
  });

  test.each([
    { name: 'without an actuator', status: undefined, reports: 3, why: 'full' },
    {
      name: 'with an actuator that has stopped',
      status: 'ok 0 0 0 250 1',
      reports: 3,
      why: 'noActuator',
    },
    { name: 'with a working actuator', status: 'ok COUNT 0 0 250 1', reports: 0, why: 'machine' },
  ])('a node $name reports $reports times that it is full', async ({ status, reports, why }) => {
    const scene = new Scene(status && '/run/lending');
    scene.answer = naming(1000).replace(BESTEFFORT_UID, BURSTABLE_UID);
    void scene.agent.run(scene.stop.signal);
    for (let count = 0; count < 20; count += 1) {
      scene.files.write({ '/run/lending': status?.replace('COUNT', String(count)) ?? '' });
      await scene.live(1, count < 5 ? 100 : 1000);
    }
    expect(scene.reports.filter(({ isFull }) => isFull)).toHaveLength(reports);
    expect(scene.status.revocable?.limitedBy).toBe(why);
    scene.stop.abort();
  });

  test('says that it limits borrowers only while its actuator does', async () => {
    const scene = new Scene('/run/lending');
    void scene.agent.run(scene.stop.signal);
    await scene.live(2, 100);
    scene.files.write({ '/run/lending': 'ok 1 0 0 250 1' });
    await scene.live(2, 100);
    expect(scene.status.revocable?.limitsBorrowers).toBe(true);
    await scene.live(3, 100);
    expect(scene.status.revocable?.limitsBorrowers).toBeUndefined();
    scene.stop.abort();
  });

  test('lends nothing while the actuator reports that lending is unsafe', async () => {
    const scene = new Scene('/run/lending');
    void scene.agent.run(scene.stop.signal);
    const lent = async (status: string): Promise<number | undefined> => {
      for (let count = 0; count < 12; count += 1) {
        scene.files.write({ '/run/lending': `${status} ${count}` });
        await scene.live(1, 100);
      }
      return scene.status.revocable?.cpuMillis;
    };
    expect(await lent('ok')).toBeGreaterThan(1000);
    expect(await lent('noOperator')).toBe(0);
    expect(scene.status.revocable?.limitedBy).toBe('noOperator');
    expect(await lent('ok')).toBeGreaterThan(1000);
  });

  test('lends memory while the operator reports which Pods own memory, and stops when memory is low', async () => {
    const scene = new Scene('/run/lending');
    void scene.agent.run(scene.stop.signal);
    let count = 0;
    const lent = async (intervals: number, status = 'ok'): Promise<number | undefined> => {
      for (let index = 0; index < intervals; index += 1) {
        count += 1;
        scene.files.write({ '/run/lending': `${status} ${count}` });
        await scene.live(1, 100);
      }
      return scene.status.revocable?.memoryBytes;
    };
    const owners = [{ uid: GUARANTEED_UID, ownsBytes: 4 * GIB, keepsBytes: 0 }];
    const answer = JSON.stringify({ memory: { freeBytes: 0, owners, borrowers: [] } });
    expect(await lent(4)).toBe(0);
    scene.answer = answer;
    expect(await lent(4)).toBeGreaterThan(3 * GIB);
    expect(await lent(1, 'memoryShort')).toBe(0);
    expect(await lent(2)).toBeGreaterThan(3 * GIB);
    scene.files.write({ '/proc/pressure/memory': 'some avg10=20.00 avg60=0.00 total=1\n' });
    expect(await lent(1)).toBe(0);
    scene.files.remove('/proc/pressure/memory');
    expect(await lent(2)).toBeGreaterThan(3 * GIB);
    scene.answer = '';
    expect(await lent(2)).toBe(0);
    scene.stop.abort();
  });

  test('lends the CPU that Pods do not use, and reports their usage', async () => {
    const scene = new Scene();
    void scene.agent.run(scene.stop.signal);
    await scene.live(12, 100);
    // Of four CPUs, four Pods use 100m each, and 400m are kept for a rise.
    const { revocable, hardware, agentHeartbeat } = scene.status;
    expect(revocable?.cpuMillis).toBe(3200);
    expect(revocable?.memoryBytes).toBe(0);
    expect(hardware?.kernel).toBeUndefined();
    expect(hardware?.memory?.totalBytes).toBe(8 * 2 ** 30);
    expect(Date.parse(agentHeartbeat ?? '')).toBeGreaterThan(scene.clock.nowMs() - 35_000);
    const report = scene.reports.at(-1);
    expect(report?.nodeUsage).toEqual({ cpuMillis: 400, memoryBytes: 2 * 2 ** 30 });
    expect(report?.pods.find(({ uid }) => uid === GUARANTEED_UID)).toEqual({
      uid: GUARANTEED_UID,
      cpuMillis: 100,
      memoryBytes: 70 * 2 ** 20,
      peakBytes: 97 * 2 ** 20,
    });
    scene.stop.abort();
  });

  test('withdraws lent CPU within one interval once the Pods use it', async () => {
    const scene = new Scene();
    void scene.agent.run(scene.stop.signal);
    await scene.live(12, 100);
    await scene.live(1, 900);
    expect(scene.status.revocable?.cpuMillis).toBe(0);
    scene.stop.abort();
  });

  test('withdraws all revocable CPU and logs one warning when the cgroups are missing for too long', async () => {
    const scene = new Scene();
    void scene.agent.run(scene.stop.signal);
    await scene.live(12, 100);
    scene.files.remove('/sys/fs/cgroup/kubepods.slice');
    await scene.clock.advance(40_000);
    expect(scene.status.revocable?.cpuMillis).toBe(0);
    expect(scene.log.messages('warn')).toEqual(['no idle CPU is offered']);
    const sent = scene.reports.length;
    await scene.clock.advance(20_000);
    expect(scene.reports).toHaveLength(sent);
    await scene.live(1, 100);
    expect(scene.log.messages('info')).toContain('idle CPU may be offered');
    scene.stop.abort();
  });

  describe.each([
    { when: 'from the start', healthyIntervals: 0 },
    { when: 'later', healthyIntervals: 12 },
  ])('if it cannot measure $when', ({ healthyIntervals }) => {
    test.each([
      { hidden: /^\/sys\/fs\/cgroup/, cause: 'noPodCgroups' },
      { hidden: /kubepods/, cause: 'noPodCgroups' },
      { hidden: /^\/proc\/stat/, cause: 'procUnreadable' },
      { hidden: /^\/proc\/meminfo/, cause: 'procUnreadable' },
      { hidden: /memory\.current/, cause: 'cgroupsUnreadable' },
      { hidden: /cpu\.stat/, cause: 'cgroupsUnreadable' },
    ])('says $cause within 70 s without $hidden, and recovers', async ({ hidden, cause }) => {
      const scene = new Scene();
      const { files } = scene;
      const [readText, exists] = [files.readText.bind(files), files.exists.bind(files)];
      let isBroken = healthyIntervals === 0;
      files.readText = (path) => (isBroken && hidden.test(path) ? undefined : readText(path));
      files.exists = (path) => !(isBroken && hidden.test(path)) && exists(path);
      void scene.agent.run(scene.stop.signal);
      await scene.live(healthyIntervals, 100);
      isBroken = true;
      await scene.live(14, 100);
      expect(scene.status.revocable).toMatchObject({ cpuMillis: 0, limitedBy: cause });
      expect(scene.agent.usage()).toMatchObject({ estimate: { limitedBy: 'staleData' } });
      isBroken = false;
      await scene.live(12, 100);
      expect(scene.status.revocable?.cpuMillis).toBeGreaterThan(0);
      scene.stop.abort();
    });
  });

  test('goes on lending if a file is missing for one sample', async () => {
    const scene = new Scene();
    void scene.agent.run(scene.stop.signal);
    await scene.live(12, 100);
    scene.files.remove('/proc/meminfo');
    await scene.clock.advance(INTERVAL_MS);
    expect(scene.status.revocable?.cpuMillis).toBeGreaterThan(0);
    expect(scene.log.messages('warn')).toEqual([]);
    scene.stop.abort();
  });

  test.each([
    ['back by an hour', -3_600_000],
    ['on by a year', 365 * 86_400_000],
  ])('setting the wall clock %s does not withdraw lent CPU', async (_how, byMs) => {
    const scene = new Scene();
    void scene.agent.run(scene.stop.signal);
    await scene.live(12, 100);
    const lent = scene.status.revocable?.cpuMillis ?? 0;
    scene.clock.stepWall(byMs);
    await scene.live(12, 100);
    expect(scene.status.revocable?.cpuMillis).toBeGreaterThanOrEqual(lent);
    expect(scene.status.revocable?.cpuMillis).toBeLessThanOrEqual(3200);
    expect(Date.parse(scene.status.agentHeartbeat ?? '')).toBeGreaterThan(
      scene.clock.nowMs() - 35_000,
    );
    scene.stop.abort();
  });

  test.each([
    ['back by an hour', -3_600_000],
    ['on by a year', 365 * 86_400_000],
  ])(
    'setting the wall clock %s does not erase the history of usage increases',
    async (_how, byMs) => {
      const scene = new Scene();
      void scene.agent.run(scene.stop.signal);
      for (let rise = 0; rise < 4; rise += 1) {
        await scene.live(3, 100);
        await scene.live(1, 500);
      }
      await scene.live(12, 100);
      const lent = scene.status.revocable?.cpuMillis ?? 0;
      // The Pods use 400m, and have risen by 1,600m.
      expect(lent).toBeLessThan(2000);
      scene.clock.stepWall(byMs);
      await scene.live(24, 100);
      expect(scene.status.revocable?.cpuMillis).toBeLessThanOrEqual(lent);
      scene.stop.abort();
    },
  );

  test("lends nothing until it has restored the previous process's estimator state", async () => {
    const scene = new Scene();
    scene.api.delete(AGENTS, { name: 'node-1' });
    void scene.agent.run(scene.stop.signal);
    await scene.live(30, 100);
    const written: (number | undefined)[] = [];
    scene.api.create(AGENTS, { metadata: { name: 'node-1' } });
    scene.api.onCommit(() => written.push(scene.status.revocable?.cpuMillis));
    await scene.live(30, 100);
    expect(written[0]).toBe(0);
    expect(written.at(-1)).toBeGreaterThan(1000);
    scene.stop.abort();
  });

  test("restores the previous process's estimator state, and ignores invalid state", async () => {
    const first = new Scene();
    void first.agent.run(first.stop.signal);
    await first.live(6, 100);
    await first.live(1, 900);
    await first.live(6, 100);
    first.stop.abort();
    const learned = first.agent.save();
    const next = new Scene();
    expect(next.agent.save()).not.toBe(learned);
    for (const text of [learned, learned.slice(0, 20), undefined]) {
      next.agent.restore(text);
      expect(next.agent.save()).toBe(learned);
    }
  });

  test('notices changed hardware within two minutes', async () => {
    const scene = new Scene();
    void scene.agent.run(scene.stop.signal);
    await scene.live(1, 100);
    const before = scene.status.hardware?.hash;
    scene.files.write({
      '/sys/block/nvme0n1/size': '1000',
      '/sys/block/nvme0n1/device/model': 'new',
    });
    await scene.clock.advance(120_000);
    expect(scene.status.hardware?.disks).toHaveLength(1);
    expect(scene.status.hardware?.hash).not.toBe(before);
    scene.stop.abort();
  });

  test('survives a sampler that throws, and fails its health check', async () => {
    const scene = new Scene();
    void scene.agent.run(scene.stop.signal);
    await scene.live(12, 100);
    expect(scene.agent.health()).toEqual({ healthy: true, message: 'ok' });
    const lastSampleMs = scene.clock.nowMs();
    scene.files.readText = () => {
      throw new Error('broken disk');
    };
    await scene.clock.advance(60_000);
    expect(scene.log.messages('error')).toContain('sampling failed');
    expect(scene.agent.health().healthy).toBe(false);
    expect(await scene.agent.metrics()).toContain('mezzo_agent_revocable_cpu_cores 0');
    expect(scene.status.revocable?.cpuMillis).toBe(0);
    expect(Date.parse(scene.status.agentHeartbeat ?? '')).toBeLessThanOrEqual(lastSampleMs);
    scene.stop.abort();
  });

  test('stops sampling and returns when its signal aborts', async () => {
    const scene = new Scene();
    const run = scene.agent.run(scene.stop.signal);
    await scene.live(3, 100);
    scene.stop.abort();
    await run;
    const sent = scene.reports.length;
    await scene.clock.advance(60_000);
    expect(scene.reports).toHaveLength(sent);
  });
});

describe('HTTP', () => {
  let server: Listener | undefined;
  afterEach(async () => {
    await server?.close();
    server = undefined;
  });

  const get = async (path: string, init: RequestInit = {}) => {
    const reply = await fetch(`http://127.0.0.1:${server?.port ?? 0}${path}`, init);
    return { status: reply.status, text: await reply.text() };
  };

  test('/metrics reflects only the newest sample', async () => {
    const scene = new Scene();
    server = await startAgentServer(scene.agent, 0, 'thisMachine');
    void scene.agent.run(scene.stop.signal);
    await scene.live(4, 100);
    const first = await get('/metrics');
    expect(first.status).toBe(200);
    expect(first.text).toContain(`mezzo_agent_pod_cpu_cores{uid="${BURSTABLE_UID}"} 0.1`);
    expect(first.text).toContain(`mezzo_agent_pod_memory_bytes{uid="${BURSTABLE_UID}"} 73400320`);
    expect(first.text).toContain('mezzo_agent_node_cpu_cores 0.4');
    expect(first.text).toContain('mezzo_agent_node_cpu_pressure_ratio 0.123');
    expect(first.text).toContain('mezzo_agent_status_writes_total{outcome="hardwareWritten"} 1');
    expect(first.text).toContain('mezzo_agent_reports_total{outcome="accepted"}');
    scene.files.remove('/sys/fs/cgroup/kubepods.slice/kubepods-burstable.slice');
    scene.files.remove('/proc');
    await scene.clock.advance(INTERVAL_MS);
    const second = await get('/metrics');
    expect(second.text).not.toContain(BURSTABLE_UID);
    expect(second.text).toContain(GUARANTEED_UID);
    expect(second.text).not.toMatch(/^mezzo_agent_node_cpu_cores /m);
    scene.stop.abort();
  });

  test('/usage returns the newest sample with its estimate', async () => {
    const scene = new Scene();
    server = await startAgentServer(scene.agent, 0, 'thisMachine');
    expect(await get('/usage')).toMatchObject({ status: 503 });
    void scene.agent.run(scene.stop.signal);
    await scene.live(2, 100);
    const { status, text } = await get('/usage');
    expect(status).toBe(200);
    expect(JSON.parse(text)).toMatchObject({
      nodeName: 'node-1',
      node: { capacityMillis: 4000, cpuMillis: 400 },
      pods: { kind: 'read', leftOut: 0 },
      estimate: { limitedBy: 'growth' },
    });
    scene.stop.abort();
  });

  test('/healthz fails when samples stop arriving', async () => {
    const scene = new Scene();
    server = await startAgentServer(scene.agent, 0, 'thisMachine');
    expect(await get('/healthz')).toEqual({ status: 200, text: 'ok\n' });
    await scene.clock.advance(4 * INTERVAL_MS + 1);
    const { status, text } = await get('/healthz');
    expect(status).toBe(503);
    expect(text).toContain('no usage sample for 20001 ms');
  });

  test.each([
    { path: '/', method: 'GET', status: 404 },
    { path: '/usage/../etc', method: 'GET', status: 404 },
    { path: '/metrics', method: 'POST', status: 405 },
  ])('$method $path returns $status', async ({ path, method, status }) => {
    server = await startAgentServer(new Scene().agent, 0, 'thisMachine');
    expect((await get(path, { method })).status).toBe(status);
  });

  test('fails with an error that names the flag when the port is in use', async () => {
    server = await startAgentServer(new Scene().agent, 0, 'thisMachine');
    await expect(startAgentServer(new Scene().agent, server.port, 'thisMachine')).rejects.toThrow(
      `cannot listen on port ${server.port} (--http-port)`,
    );
  });
});
