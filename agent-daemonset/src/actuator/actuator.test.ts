import { describe, expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import {
  ActuatedNode,
  BORROWERS,
  FOREIGN,
  OWNER,
  R1,
  R2,
  RUNNING,
  TICK_MS,
} from '../../../test/support/agent/actuatedNode.ts';
import type { FakeCgroupfsOptions } from '../../../test/support/fakeCgroupfs.ts';
import { DEFAULT_ACTUATOR_CONFIG } from './types.ts';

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
  test('an owner gets its CPU back within two seconds of needing it', async () => {
    const node = new ActuatedNode(options);
    await node.pass(5000);
    node.owner.demandMillis = 4000;
    await node.pass(2000);
    expect(await node.useOf(OWNER, 10_000)).toBeGreaterThanOrEqual(3800);
  });

  test('raises and then lifts the limits when the owner is idle again', async () => {
    const node = new ActuatedNode(options);
    node.owner.demandMillis = 4000;
    await node.pass(30_000);
    expect(node.limits()).not.toContain(undefined);
    node.owner.demandMillis = 0;
    await node.pass(30_000);
    expect(await node.useOf(R1, 4000)).toBeGreaterThan(1500);
  });

  test('a restarted actuator takes over the CPU limits that a killed actuator left, even without the operator', async () => {
    const node = new ActuatedNode(options);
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

  test('on exit, lifts only the limits that the actuator itself set', async () => {
    const node = new ActuatedNode(options);
    const limited = { uid: FOREIGN, qos: 'besteffort', requestMillis: 0 } as const;
    node.files.add({ ...limited, demandMillis: 10, limitMillis: 500 });
    node.owner.demandMillis = 4000;
    await node.pass(5000);
    expect(node.lift()).toEqual({ lifted: 2, kept: [] });
    expect(node.limits()).toEqual([undefined, undefined]);
    expect(node.files.quotaMillis(FOREIGN)).toBe(500);
  });

  test('writes only the CPU quota files of revocable Pods', async () => {
    const node = new ActuatedNode(options);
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
  'reads few files for owners that are not waiting for CPU: %j',
  async (options) => {
    const node = new ActuatedNode(options);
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
    // One file per Pod, four times a second.
    expect(await readsInASecond()).toBeLessThan(600);
  },
);

test("does not rewrite an unchanged CPU limit, because each write refills the cgroup's CPU quota", async () => {
  const node = new ActuatedNode({ version: 2 });
  node.owner.demandMillis = 8000;
  await node.pass(5000);
  const before = node.files.writes.length;
  await node.pass(20_000);
  expect(node.files.writes.length - before).toBe(0);
});

test('counts the limits that systemd has lifted, and restores them at the next reading', async () => {
  const node = new ActuatedNode({ version: 2 });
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
    limitsBorrowers: true,
  });
});

test('does not limit borrowers when an owner is throttled by its own CPU limit', async () => {
  const node = new ActuatedNode({ version: 2 }, { limitMillis: 500 });
  node.owner.demandMillis = 2000;
  await node.pass(60_000);
  expect(node.limits()).toEqual([undefined, undefined]);
  expect(node.evictions).toEqual([]);
});

test.each([1, 2] as const)(
  'does not limit borrowers when an owner waits on its own pinned CPUs (cgroup v%i)',
  async (version) => {
    const pinned = { qos: 'guaranteed', requestMillis: 2000, pinnedCpus: 2 } as const;
    const node = new ActuatedNode({ version }, pinned);
    node.owner.demandMillis = 4000;
    await node.pass(60_000);
    expect(node.files.writes).toEqual([]);
    expect(node.evictions).toEqual([]);
  },
);

test("limits borrowers when an owner waits for CPU and the owner's own CPU limit covers the whole machine", async () => {
  const node = new ActuatedNode({ version: 2 }, { limitMillis: 4000 });
  node.owner.demandMillis = 4000;
  await node.pass(2000);
  expect(await node.useOf(OWNER, 10_000)).toBeGreaterThanOrEqual(3800);
});

test('adding and removing a Pod does not change the limits of other Pods', async () => {
  const node = new ActuatedNode({ version: 2 });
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

test('owners keep their CPU even if systemd lifts the limits at random times', async () => {
  const node = new ActuatedNode({ version: 2 });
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

test('resumes lending on a large machine within 30 seconds after the owners become idle', async () => {
  const node = new ActuatedNode({ version: 2, cpus: 96 });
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
])('setting the wall clock %s changes no limit and evicts no Pod', async (_how, byMs) => {
  const node = new ActuatedNode({ version: 2 });
  node.owner.demandMillis = 8000;
  await node.pass(5000);
  const limits = node.limits();
  node.clock.stepWall(byMs);
  await node.pass(10_000);
  expect(node.limits()).toEqual(limits);
  expect(node.evictions).toEqual([]);
});

test('limits borrowers for an owner that needs its CPU only in short bursts', async () => {
  const node = new ActuatedNode({ version: 2 });
  node.files.remove(R2);
  node.files.add({ uid: R1, qos: 'besteffort', requestMillis: 0, demandMillis: 2000 });
  await node.pass(5000);
  for (const demandMillis of [4000, 0, 4000, 0]) {
    node.owner.demandMillis = demandMillis;
    await node.pass(TICK_MS);
  }
  expect(node.files.quotaMillis(R1)).toBeDefined();
});

test('still limits the other Pods when one cgroup disappears during a write', async () => {
  const node = new ActuatedNode({ version: 2 });
  node.files.vanishing.add(R1);
  node.owner.demandMillis = 4000;
  await node.pass(2000);
  expect(node.files.quotaMillis(R2)).toBeLessThan(200);
  expect(node.log.lines).toEqual([]);
});

test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'only one of several actuators acts, and another protects the owner once it hangs (seed %i)',
  async (seed) => {
    const rng = createSeededRng(`actuators ${seed}`);
    const node = new ActuatedNode({ version: seed % 2 === 0 ? 2 : 1 });
    const wander = async (): Promise<void> => {
      for (let phase = 0; phase < 6; phase += 1) {
        node.owner.demandMillis = phase % 2 === 0 ? 0 : 4000;
        node.files.availableBytes = rng.next() < 0.2 ? 2 ** 20 : 6 * 2 ** 30;
        if (rng.next() < 0.5) node.agents.reverse();
        await node.pass(3000 + rng.next() * 6000);
      }
    };
    await node.pass(rng.next() * 2000);
    node.agents.push(node.start(), node.start());
    await wander();
    expect(node.actors.size).toBe(1);

    node.owner.demandMillis = 0;
    await node.pass(rng.next() * 20_000);
    const all = node.agents;
    node.agents = all.filter((agent) => !node.actors.has(agent));
    node.actors.clear();
    node.owner.demandMillis = 4000;
    await node.pass(2000);
    expect(await node.useOf(OWNER, 1000)).toBeGreaterThanOrEqual(3800);
    node.agents = all;
    await wander();
    expect(node.actors.size).toBe(1);
  },
);

test('an actuator that reaches the operator takes over from one that does not', async () => {
  const node = new ActuatedNode({ version: 2 });
  node.hasOperator = false;
  await node.pass(1000);
  const informed = node.start();
  informed.learn(BORROWERS);
  node.agents.unshift(informed);
  node.owner.demandMillis = 4000;
  expect(await node.pass(2000)).toBe('secondAgent');
  expect(await node.useOf(OWNER, 5000)).toBeGreaterThanOrEqual(3800);
  expect([...node.actors]).toHaveLength(1);
});

test.each([1, 2] as const)(
  'sixty borrowers keep 2 %% of the node, and their limits can be lifted (cgroup v%i)',
  async (version) => {
    const node = new ActuatedNode({ version });
    const uids = Array.from({ length: 58 }, (_, index) => `${R1.slice(0, -3)}${100 + index}`);
    for (const uid of uids)
      node.files.add({ uid, qos: 'besteffort', requestMillis: 0, demandMillis: 100 });
    node.listed = new Map([R1, R2, ...uids].map((uid) => [uid, RUNNING]));
    node.owner.demandMillis = 8000;
    await node.pass(2000);
    expect(node.files.quotaMillis(R1)).toBeCloseTo(1);
    expect(await node.useOf(OWNER, 1000)).toBeGreaterThanOrEqual(3920);
    expect(node.lift()).toEqual({ lifted: 60, kept: [] });
  },
);

test.each([
  { version: 1, requestMillis: 400, demandMillis: 4000, evictions: 1 },
  { version: 2, requestMillis: 3900, demandMillis: 4000, evictions: 1 },
  { version: 1, requestMillis: 400, demandMillis: 8, evictions: 0 },
  { version: 2, requestMillis: 3900, demandMillis: 8, evictions: 0 },
] as const)(
  'a borrower below its limit is evicted only if it starves: %j',
  async ({ version, requestMillis, demandMillis, evictions }) => {
    const config = { ...DEFAULT_ACTUATOR_CONFIG, longestMs: 15_000 };
    const node = new ActuatedNode({ version }, { requestMillis, demandMillis: 8000 }, config);
    for (const uid of [R1, R2]) node.files.demand(uid, demandMillis);
    expect(await node.useOf(R1, 17_000)).toBeLessThan(20);
    expect(node.evictions).toHaveLength(evictions);
  },
);

test('two actuators without the lease detect each other, throttle borrowers and eventually lift their limits', async () => {
  const node = new ActuatedNode({ version: 2 });
  node.files.allowsTouch = false;
  node.agents.push(node.start());
  node.owner.demandMillis = 4000;
  expect(await node.pass(2000)).toBe('secondAgent');
  expect(await node.useOf(OWNER, 20_000)).toBeGreaterThanOrEqual(3800);
  node.owner.demandMillis = 0;
  await node.pass(60_000);
  expect(node.limits()).toEqual([undefined, undefined]);
});

test('keeps throttling but stops lending after ten minutes without the operator', async () => {
  const node = new ActuatedNode({ version: 2 });
  expect(await node.pass(1000)).toBeUndefined();
  node.hasOperator = false;
  expect(await node.pass(600_000)).toBe('noOperator');
  node.owner.demandMillis = 4000;
  await node.pass(2000);
  expect(await node.useOf(OWNER, 5000)).toBeGreaterThanOrEqual(3800);
});

test('lends nothing and changes no limit if the kernel does not report CPU waits', async () => {
  const node = new ActuatedNode({ version: 1, threadWaits: false });
  node.owner.demandMillis = 4000;
  expect(await node.pass(20_000)).toBe('noSignal');
  expect(node.files.writes).toEqual([]);
});

test.each([1, 2] as const)(
  'lends nothing and logs one warning if limits cannot be written (cgroup v%i)',
  async (version) => {
    const node = new ActuatedNode({ version });
    node.files.isReadOnly = true;
    expect(await node.pass(TICK_MS)).toBe('cannotLimit');
    await node.clock.advance(700_000);
    expect(await node.pass(2000)).toBe('cannotLimit');
    expect(node.files.writes).toEqual([]);
    expect(node.log.lines).toHaveLength(1);
  },
);

test('keeps lending disabled after the kernel rejects a limit, and logs one warning', async () => {
  const node = new ActuatedNode({ version: 2 });
  node.files.write = () => 'EINVAL';
  node.owner.demandMillis = 4000;
  await node.pass(5000);
  node.owner.demandMillis = 0;
  expect(await node.pass(30_000)).toBe('cannotLimit');
  expect(node.log.lines).toHaveLength(1);
});

test('stops lending while the cgroup of a revocable Pod cannot be found', async () => {
  const node = new ActuatedNode({ version: 2 });
  node.listed = new Map([...BORROWERS, [FOREIGN, RUNNING]]);
  expect(await node.pass(59_000)).toBeUndefined();
  expect(await node.pass(2000)).toBe('noCgroups');
  node.files.add({ uid: FOREIGN, qos: 'besteffort', requestMillis: 0, demandMillis: 0 });
  expect(await node.pass(TICK_MS)).toBeUndefined();
});

test('uses the saved borrower list to protect owners if the operator is unavailable at startup', async () => {
  const node = new ActuatedNode({ version: 2 });
  node.hasOperator = false;
  node.agents = [node.start()];
  node.agents[0]?.recall(BORROWERS);
  expect(await node.pass(5000)).toBe('noOperator');
  node.owner.demandMillis = 4000;
  await node.pass(2000);
  expect(await node.useOf(OWNER, 10_000)).toBeGreaterThanOrEqual(3800);
});

test('evicts a borrower that has had a low CPU limit for too long, even if the owner gets its full request', async () => {
  const node = new ActuatedNode(
    { version: 2 },
    {},
    { ...DEFAULT_ACTUATOR_CONFIG, longestMs: 20_000 },
  );
  node.owner.demandMillis = 4000;
  await node.pass(19_000);
  expect(node.evictions).toEqual([]);
  await node.pass(8000);
  expect(node.evictions).toMatchObject([{ kind: 'cpu', ownerUid: OWNER, wantedMillis: 0 }]);
});

test('stops lending while borrowers are throttled', async () => {
  const node = new ActuatedNode({ version: 2 });
  expect(await node.pass(1000)).toBeUndefined();
  node.owner.demandMillis = 4000;
  expect(await node.pass(2000)).toBe('ownersNeedCpu');
  node.owner.demandMillis = 0;
  expect(await node.pass(30_000)).toBeUndefined();
});

test('requests an eviction when memory is low, and another after the first Pod has had time to stop', async () => {
  const node = new ActuatedNode({ version: 2 });
  await node.pass(1000);
  expect(node.evictions).toEqual([]);
  node.files.availableBytes = 300 * 2 ** 20;
  await node.pass(3000);
  expect(node.evictions).toEqual([{ kind: 'memory', availableBytes: 300 * 2 ** 20 }]);
  await node.pass(2000);
  expect(node.evictions).toHaveLength(2);
});

test('stops lending while memory is low, and for one minute afterwards', async () => {
  const node = new ActuatedNode({ version: 2 });
  expect(await node.pass(1000)).toBeUndefined();
  node.files.availableBytes = 300 * 2 ** 20;
  expect(await node.pass(250)).toBe('memoryShort');
  node.files.availableBytes = 6 * 2 ** 30;
  expect(await node.pass(59_000)).toBe('memoryShort');
  expect(await node.pass(2000)).toBeUndefined();
});

describe.each([1, 2] as const)('at the memory limit of all Pods (cgroup v%i)', (version) => {
  const MIB = 2 ** 20;
  const limitBytes = 6000 * MIB;

  test('requests an eviction before a slow rise reaches it, although the machine has memory left', async () => {
    const node = new ActuatedNode({ version });
    let heldBytes = 4000 * MIB;
    while (node.evictions.length === 0 && heldBytes < limitBytes) {
      heldBytes += 20 * MIB;
      node.files.podsMemory = { limitBytes, heldBytes, cacheBytes: 0 };
      await node.pass(1000);
    }
    expect(node.evictions).toEqual([{ kind: 'memory', availableBytes: 380 * MIB }]);
  });

  test('evicts nobody and goes on lending if page cache fills it', async () => {
    const node = new ActuatedNode({ version });
    for (let cacheMib = 0; cacheMib <= 4000; cacheMib += 500) {
      node.files.podsMemory = { limitBytes, heldBytes: 2000 * MIB, cacheBytes: cacheMib * MIB };
      expect(await node.pass(1000)).toBeUndefined();
    }
    expect(node.evictions).toEqual([]);
  });
});
