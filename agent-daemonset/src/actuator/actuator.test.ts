import { describe, expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { RecordingLogger } from '../../../test/support/agent/recordingLogger.ts';
import {
  FakeCgroupfs,
  type FakeCgroupfsOptions,
  type FakePod,
} from '../../../test/support/fakeCgroupfs.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { Actuator } from './actuator.ts';
import { liftLimits } from './liftLimits.ts';
import {
  type ActuatorConfig,
  type Borrowers,
  DEFAULT_ACTUATOR_CONFIG,
  type EvictionRequest,
} from './types.ts';

const TICK_MS = 250;
const PATHS = { proc: '/proc', sys: '/sys' };
const OWNER = '22222222-aaaa-4bbb-8ccc-000000000001';
const R1 = '33333333-aaaa-4bbb-8ccc-000000000001';
const R2 = '33333333-aaaa-4bbb-8ccc-000000000002';
const FOREIGN = '33333333-aaaa-4bbb-8ccc-000000000003';

const BORROWERS: Borrowers = new Map([R1, R2].map((uid) => [uid, { terminating: false }]));
/** Requests so little that its weight alone would leave a fifth of the machine to borrowers. */
const IDLE_OWNER = { uid: OWNER, qos: 'burstable', requestMillis: 100, demandMillis: 0 } as const;

/** Four CPUs, an idle owner, and two revocable Pods that spin on every CPU. */
class Node {
  readonly clock = new FakeClock();
  readonly log = new RecordingLogger();
  readonly evictions: EvictionRequest[] = [];
  readonly files: FakeCgroupfs;
  readonly owner: FakePod;
  agents: Actuator[];
  hasOperator = true;
  listed = BORROWERS;
  readonly config: ActuatorConfig;

  constructor(
    options: FakeCgroupfsOptions,
    owner: Partial<FakePod> = {},
    config = DEFAULT_ACTUATOR_CONFIG,
  ) {
    this.config = config;
    this.files = new FakeCgroupfs(options);
    this.owner = this.files.add({ ...IDLE_OWNER, ...owner });
    for (const uid of [R1, R2]) {
      this.files.add({ uid, qos: 'besteffort', requestMillis: 0, demandMillis: 4000 });
    }
    this.agents = [this.start()];
  }

  start(): Actuator {
    return new Actuator({
      files: this.files,
      clock: this.clock,
      log: this.log,
      paths: PATHS,
      cgroupRoot: '/',
      config: this.config,
    });
  }

  /** Returns why nothing may be lent at the end. */
  async pass(ms: number): Promise<string | undefined> {
    let reason: string | undefined;
    for (let passed = 0; passed < ms; passed += TICK_MS) {
      this.files.run(TICK_MS);
      await this.clock.advance(TICK_MS);
      for (const agent of this.agents) {
        if (this.hasOperator) agent.learn(this.listed);
        const { eviction, notLending } = agent.tick();
        if (eviction !== undefined) this.evictions.push(eviction);
        reason = notLending;
      }
    }
    return reason;
  }

  /** Use over a time, in thousandths of a CPU. */
  async useOf(uid: string, ms: number): Promise<number> {
    const before = this.files.usageUsec(uid);
    await this.pass(ms);
    return (this.files.usageUsec(uid) - before) / ms;
  }

  limits(): readonly (number | undefined)[] {
    return [R1, R2].map((uid) => this.files.quotaMillis(uid));
  }
}

const NODES: readonly FakeCgroupfsOptions[] = [
  { version: 2, driver: 'systemd' },
  { version: 2, driver: 'cgroupfs' },
  { version: 2, psi: false },
  { version: 2, psi: false, cpuWaits: false },
  { version: 2, kernel: '5.4' },
  { version: 1, driver: 'cgroupfs' },
  { version: 1, driver: 'systemd' },
];

describe.each(NODES)('on cgroups %j', (options) => {
  test('an owner has its CPU two seconds after it needs it', async () => {
    const node = new Node(options);
    await node.pass(5000);
    node.owner.demandMillis = 4000;
    await node.pass(2000);
    expect(await node.useOf(OWNER, 10_000)).toBeGreaterThanOrEqual(3800);
  });

  test('limits grow and end when the owner is calm again', async () => {
    const node = new Node(options);
    node.owner.demandMillis = 4000;
    await node.pass(30_000);
    expect(node.limits()).not.toContain(undefined);
    node.owner.demandMillis = 0;
    await node.pass(30_000);
    expect(await node.useOf(R1, 4000)).toBeGreaterThan(1500);
  });

  test('a new process continues with the limits of a killed one, without the operator', async () => {
    const node = new Node(options);
    node.owner.demandMillis = 4000;
    await node.pass(5000);
    expect(node.limits()).not.toContain(undefined);
    node.hasOperator = false;
    node.agents = [node.start()];
    expect(await node.useOf(OWNER, 5000)).toBeGreaterThanOrEqual(3800);
    node.owner.demandMillis = 0;
    await node.pass(30_000);
    expect(await node.useOf(R1, 4000)).toBeGreaterThan(1500);
  });

  test('a process that ends lifts its limits and no others', async () => {
    const node = new Node(options);
    const limited = { uid: FOREIGN, qos: 'besteffort', requestMillis: 0 } as const;
    node.files.add({ ...limited, demandMillis: 10, limitMillis: 500 });
    node.owner.demandMillis = 4000;
    await node.pass(5000);
    expect(liftLimits(node.files, PATHS, '/')).toEqual({ lifted: 2, kept: [] });
    expect(node.limits()).toEqual([undefined, undefined]);
    expect(node.files.quotaMillis(FOREIGN)).toBe(500);
  });

  test('writes nothing but the quota of revocable Pods', async () => {
    const node = new Node(options);
    node.files.add({ uid: FOREIGN, qos: 'besteffort', requestMillis: 0, demandMillis: 100 });
    node.owner.demandMillis = 4000;
    await node.pass(60_000);
    const names = [R1, R2].flatMap((uid) => [uid, uid.replaceAll('-', '_')]);
    const strange = node.files.writes.filter(
      ({ path }) =>
        !names.some((name) => path.includes(`pod${name}`)) ||
        !/\/cpu\.(max|cfs_quota_us|cfs_period_us)$/.test(path),
    );
    expect(strange).toEqual([]);
    expect(node.files.writes.length).toBeGreaterThan(0);
  });
});

test.each<FakeCgroupfsOptions>([{ version: 2 }, { version: 2, psi: false }])(
  'reads little of owners that do not wait: %j',
  async (options) => {
    const node = new Node(options);
    for (let index = 100; index < 200; index += 1) {
      const uid = `22222222-aaaa-4bbb-8ccc-000000000${index}`;
      node.files.add({ uid, qos: 'burstable', requestMillis: 10, demandMillis: 0 });
    }
    let reads = 0;
    const readText = node.files.readText.bind(node.files);
    node.files.readText = (path) => {
      reads += 1;
      return readText(path);
    };
    const readsInASecond = async (): Promise<number> => {
      reads = 0;
      await node.pass(1000);
      return reads;
    };
    for (const uid of [R1, R2]) node.files.demand(uid, 1000);
    await node.pass(5000);
    expect(await readsInASecond()).toBeLessThan(100);
    node.owner.demandMillis = 8000;
    await node.pass(5000);
    // One file of each, four times.
    expect(await readsInASecond()).toBeLessThan(600);
  },
);

test('an unchanged limit is written once, since each write refills it', async () => {
  const node = new Node({ version: 2 });
  node.owner.demandMillis = 8000;
  await node.pass(5000);
  const before = node.files.writes.length;
  await node.pass(20_000);
  expect(node.files.writes.length - before).toBe(0);
});

test('limits that systemd lifts are back at the next reading, and are counted', async () => {
  const node = new Node({ version: 2 });
  node.owner.demandMillis = 8000;
  await node.pass(5000);
  const limits = node.limits();
  node.files.resetQuotas();
  await node.pass(TICK_MS);
  expect(node.limits()).toEqual(limits);
  expect(node.agents[0]?.takeFigures()).toEqual({
    limitedPods: 2,
    lostLimits: 2,
    longestGapMs: TICK_MS,
  });
});

test('an owner at its own limit is not held up by others', async () => {
  const node = new Node({ version: 2 }, { limitMillis: 500 });
  node.owner.demandMillis = 2000;
  await node.pass(60_000);
  expect(node.limits()).toEqual([undefined, undefined]);
  expect(node.evictions).toEqual([]);
});

test.each([1, 2] as const)(
  'an owner that waits on CPUs of its own is not held up by others (cgroup v%i)',
  async (version) => {
    const pinned = { qos: 'guaranteed', requestMillis: 2000, pinnedCpus: 2 } as const;
    const node = new Node({ version }, pinned);
    node.owner.demandMillis = 4000;
    await node.pass(60_000);
    expect(node.files.writes).toEqual([]);
    expect(node.evictions).toEqual([]);
  },
);

test('an owner whose own limit leaves it all CPUs is seen to wait for others', async () => {
  const node = new Node({ version: 2 }, { limitMillis: 4000 });
  node.owner.demandMillis = 4000;
  await node.pass(2000);
  expect(await node.useOf(OWNER, 10_000)).toBeGreaterThanOrEqual(3800);
});

test('Pods that come and go leave the limits of others as they are', async () => {
  const node = new Node({ version: 2 });
  node.owner.demandMillis = 8000;
  await node.pass(5000);
  const limits = node.limits();
  const before = node.files.writes.length;
  node.files.add({ uid: FOREIGN, qos: 'besteffort', requestMillis: 0, demandMillis: 100 });
  await node.pass(5000);
  node.files.remove(FOREIGN);
  const uses: number[] = [];
  for (let second = 0; second < 70; second += 1) uses.push(await node.useOf(R1, 1000));
  expect(Math.max(...uses)).toBeLessThanOrEqual((limits[0] ?? 0) * 1.1);
  expect(node.limits()).toEqual(limits);
  expect(node.files.writes.length).toBe(before);
});

test('owners keep their CPU though systemd lifts the limits at any time', async () => {
  const node = new Node({ version: 2 });
  const rng = createSeededRng('systemd');
  node.owner.demandMillis = 4000;
  await node.pass(5000);
  const before = node.files.usageUsec(OWNER);
  let resets = 0;
  for (let tick = 0; tick < 1200; tick += 1) {
    if (rng.next() < 0.05) {
      node.files.resetQuotas();
      resets += 1;
    }
    await node.pass(TICK_MS);
  }
  expect(resets).toBeGreaterThan(30);
  const usedMillis = (node.files.usageUsec(OWNER) - before) / (1200 * TICK_MS);
  expect(usedMillis).toBeGreaterThanOrEqual(3800);
  expect(node.agents[0]?.takeFigures().lostLimits).toBeGreaterThanOrEqual(resets);
});

test('a large machine is lent again half a minute after its owners are calm', async () => {
  const node = new Node({ version: 2, cpus: 96 });
  for (const uid of [R1, R2]) {
    node.files.remove(uid);
    node.files.add({ uid, qos: 'besteffort', requestMillis: 0, demandMillis: 96_000 });
  }
  node.owner.demandMillis = 96_000;
  await node.pass(20_000);
  expect(node.limits().every((limit) => (limit ?? Infinity) < 101)).toBe(true);
  node.owner.demandMillis = 0;
  await node.pass(30_000);
  expect(node.limits()).toEqual([undefined, undefined]);
});

test.each([
  ['back by an hour', -3_600_000],
  ['on by a year', 365 * 86_400_000],
])('a clock that is set %s moves no limit and stops nobody', async (_how, byMs) => {
  const node = new Node({ version: 2 });
  node.owner.demandMillis = 8000;
  await node.pass(5000);
  const limits = node.limits();
  node.clock.stepWall(byMs);
  await node.pass(10_000);
  expect(node.limits()).toEqual(limits);
  expect(node.evictions).toEqual([]);
});

test('an owner that needs its CPU for moments only is seen to wait', async () => {
  const node = new Node({ version: 2 });
  node.files.remove(R2);
  node.files.add({ uid: R1, qos: 'besteffort', requestMillis: 0, demandMillis: 2000 });
  await node.pass(5000);
  for (const demandMillis of [4000, 0, 4000, 0]) {
    node.owner.demandMillis = demandMillis;
    await node.pass(TICK_MS);
  }
  expect(node.files.quotaMillis(R1)).toBeDefined();
});

test('a cgroup that vanishes during the write does not keep others from their limit', async () => {
  const node = new Node({ version: 2 });
  node.files.vanishing.add(R1);
  node.owner.demandMillis = 4000;
  await node.pass(2000);
  expect(node.files.quotaMillis(R2)).toBeLessThan(200);
  expect(node.log.lines).toEqual([]);
});

test('a second agent on the node is noticed; both throttle, and lift their limits in the end', async () => {
  const node = new Node({ version: 2 });
  node.agents.push(node.start());
  node.owner.demandMillis = 4000;
  expect(await node.pass(2000)).toBe('secondAgent');
  expect(await node.useOf(OWNER, 20_000)).toBeGreaterThanOrEqual(3800);
  node.owner.demandMillis = 0;
  await node.pass(60_000);
  expect(node.limits()).toEqual([undefined, undefined]);
});

test('ten minutes without the operator throttling continues and nothing is lent', async () => {
  const node = new Node({ version: 2 });
  expect(await node.pass(1000)).toBeUndefined();
  node.hasOperator = false;
  expect(await node.pass(600_000)).toBe('noOperator');
  node.owner.demandMillis = 4000;
  await node.pass(2000);
  expect(await node.useOf(OWNER, 5000)).toBeGreaterThanOrEqual(3800);
});

test('if the kernel does not report who waits, nothing is lent and no limit is changed', async () => {
  const node = new Node({ version: 1, threadWaits: false });
  node.owner.demandMillis = 4000;
  expect(await node.pass(20_000)).toBe('noSignal');
  expect(node.files.writes).toEqual([]);
});

test.each([1, 2] as const)(
  'where limits cannot be written nothing is lent from the start, and the log says so once (cgroup v%i)',
  async (version) => {
    const node = new Node({ version });
    node.files.isReadOnly = true;
    expect(await node.pass(TICK_MS)).toBe('cannotLimit');
    await node.clock.advance(700_000);
    expect(await node.pass(2000)).toBe('cannotLimit');
    expect(node.files.writes).toEqual([]);
    expect(node.log.lines).toHaveLength(1);
  },
);

test('a kernel that refuses the limit itself is believed for ten minutes', async () => {
  const node = new Node({ version: 2 });
  node.files.write = () => 'EINVAL';
  node.owner.demandMillis = 4000;
  await node.pass(5000);
  node.owner.demandMillis = 0;
  expect(await node.pass(30_000)).toBe('cannotLimit');
  expect(node.log.lines).toHaveLength(1);
});

test('nothing is lent while a revocable Pod is where the actuator does not look', async () => {
  const node = new Node({ version: 2 });
  node.listed = new Map([...BORROWERS, [FOREIGN, { terminating: false }]]);
  expect(await node.pass(59_000)).toBeUndefined();
  expect(await node.pass(2000)).toBe('noCgroups');
  node.files.add({ uid: FOREIGN, qos: 'besteffort', requestMillis: 0, demandMillis: 0 });
  expect(await node.pass(TICK_MS)).toBeUndefined();
});

test('nothing is lent beside a revocable Pod that competes with the owners, and none of its files is written', async () => {
  const node = new Node({ version: 2 });
  node.files.add({ uid: FOREIGN, qos: 'burstable', requestMillis: 100, demandMillis: 4000 });
  node.listed = new Map([...BORROWERS, [FOREIGN, { terminating: false }]]);
  expect(await node.pass(TICK_MS)).toBe('notBestEffort');
  node.owner.demandMillis = 4000;
  await node.pass(5000);
  expect(node.files.quotaMillis(FOREIGN)).toBeUndefined();
});

test('an actuator that starts while the operator is away protects owners by the former list', async () => {
  const node = new Node({ version: 2 });
  node.hasOperator = false;
  node.agents = [node.start()];
  node.agents[0]?.recall(BORROWERS);
  expect(await node.pass(5000)).toBe('noOperator');
  node.owner.demandMillis = 4000;
  await node.pass(2000);
  expect(await node.useOf(OWNER, 10_000)).toBeGreaterThanOrEqual(3800);
});

test('a borrower that was limited to little for too long is evicted, whichever owner needs the CPU', async () => {
  const node = new Node({ version: 2 }, {}, { ...DEFAULT_ACTUATOR_CONFIG, longestMs: 20_000 });
  node.owner.demandMillis = 4000;
  await node.pass(19_000);
  expect(node.evictions).toEqual([]);
  await node.pass(8000);
  expect(node.evictions).toMatchObject([{ kind: 'cpu', ownerUid: OWNER, wantedMillis: 0 }]);
});

test('while borrowers are held back nothing more is lent', async () => {
  const node = new Node({ version: 2 });
  expect(await node.pass(1000)).toBeUndefined();
  node.owner.demandMillis = 4000;
  expect(await node.pass(2000)).toBe('ownersNeedCpu');
  node.owner.demandMillis = 0;
  expect(await node.pass(30_000)).toBeUndefined();
});

test('memory that runs out asks for an eviction, and for the next when that one had time to end', async () => {
  const node = new Node({ version: 2 });
  await node.pass(1000);
  expect(node.evictions).toEqual([]);
  node.files.availableBytes = 300 * 2 ** 20;
  await node.pass(3000);
  expect(node.evictions).toEqual([{ kind: 'memory', availableBytes: 300 * 2 ** 20 }]);
  await node.pass(2000);
  expect(node.evictions).toHaveLength(2);
});

test('nothing is lent while memory is short, and for a minute after it', async () => {
  const node = new Node({ version: 2 });
  expect(await node.pass(1000)).toBeUndefined();
  node.files.availableBytes = 300 * 2 ** 20;
  expect(await node.pass(250)).toBe('memoryShort');
  node.files.availableBytes = 6 * 2 ** 30;
  expect(await node.pass(59_000)).toBe('memoryShort');
  expect(await node.pass(2000)).toBeUndefined();
});
