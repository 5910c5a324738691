import { expect, test } from '@jest/globals';
import * as fc from '../../../test/support/fastCheck.ts';
import type { PodUsage, UsageSample } from '../usage/usageSample.ts';
import { decideFullness, type Fullness, HAS_IDLE_CPU } from './decideFullness.ts';
import { estimateRevocable } from './estimateRevocable.ts';
import { DEFAULT_ESTIMATOR_CONFIG, EMPTY_ESTIMATOR_STATE } from './types.ts';

const owner = (cpuMillis: number, requestMillis = 1000): PodUsage => ({
  uid: `owner-${requestMillis}`,
  qos: requestMillis === 0 ? 'besteffort' : 'burstable',
  requestMillis,
  cpuMillis,
  memoryBytes: 0,
  cpuPressurePermille: undefined,
});

const borrower = (cpuMillis: number, qos: PodUsage['qos'] = 'burstable'): PodUsage => ({
  ...owner(cpuMillis, 0),
  uid: `borrower-${qos}`,
  qos,
  borrowedMillis: cpuMillis,
});

interface Load {
  readonly cpus: number;
  readonly pods: readonly PodUsage[];
  readonly systemMillis?: number;
  readonly stolenMillis?: number;
}

const sampleOf = (
  { cpus, pods, systemMillis = 0, stolenMillis }: Load,
  at: number,
): UsageSample => ({
  atMs: at * 5000,
  monotonicMs: at * 5000,
  node: {
    capacityMillis: cpus * 1000,
    cpuMillis: pods.reduce((sum, { cpuMillis = 0 }) => sum + cpuMillis, systemMillis),
    stolenMillis,
    memoryBytes: 0,
    cpuPressurePermille: undefined,
    memoryPressurePermille: undefined,
  },
  pods: { kind: 'read', pods, leftOut: 0 },
});

/** The state after these samples, which are 5 seconds apart. */
const after = (loads: readonly (Load | undefined)[], roomPercent = 10): Fullness['kind'] =>
  loads.reduce<Fullness>(
    (before, load, at) => decideFullness(before, load && sampleOf(load, at), { roomPercent }),
    HAS_IDLE_CPU,
  ).kind;

const times = (count: number, load: Load): Load[] => Array.from({ length: count }, () => load);

// biome-ignore format: a table
test.each<Load & { node: string; isFull: boolean }>([
  { node: '2 CPUs with 99m idle', cpus: 2, pods: [owner(901), borrower(1000)], isFull: true },
  { node: '2 CPUs with 100m idle', cpus: 2, pods: [owner(900), borrower(1000)], isFull: false },
  { node: '16 CPUs with 799m idle', cpus: 16, pods: [owner(6201), borrower(9000)], isFull: true },
  { node: '16 CPUs with 800m idle', cpus: 16, pods: [owner(6200), borrower(9000)], isFull: false },
  { node: '128 CPUs with 6 idle', cpus: 128, pods: [owner(46_000), borrower(76_000)], isFull: true },
  { node: '128 CPUs with 7 idle', cpus: 128, pods: [owner(45_000), borrower(76_000)], isFull: false },
  { node: '128 CPUs with 3 idle beside nearly idle owners', cpus: 128, pods: [owner(5000), borrower(120_000)], isFull: false },
  { node: 'the system takes the rest', cpus: 2, pods: [owner(500), borrower(1000)], systemMillis: 450, isFull: true },
  { node: 'the hypervisor takes the rest', cpus: 2, pods: [owner(500), borrower(1000)], stolenMillis: 450, isFull: true },
  { node: 'an owner without a request has 499m to spare', cpus: 2, pods: [owner(700, 0), borrower(801)], isFull: true },
  { node: 'an owner without a request has 500m to spare', cpus: 2, pods: [owner(700, 0), borrower(800)], isFull: false },
  { node: 'a quiet owner without a request', cpus: 2, pods: [owner(20, 0), owner(700), borrower(1100)], isFull: false },
  { node: 'a new Pod requests the whole node', cpus: 2, pods: [owner(10, 2000), borrower(1200)], isFull: false },
  { node: 'owners alone fill it', cpus: 2, pods: [owner(2000)], isFull: false },
  { node: 'owners starve a borrower', cpus: 2, pods: [owner(1995), borrower(5)], isFull: true },
  { node: 'its only borrower is BestEffort', cpus: 2, pods: [owner(1995), borrower(5, 'besteffort')], isFull: false },
  { node: 'a BestEffort borrower takes the rest', cpus: 2, pods: [owner(500), borrower(500), borrower(1000, 'besteffort')], isFull: false },
])('after a minute, $node: full is $isFull', ({ isFull, ...load }) => {
  expect(after(times(13, load))).toBe(isFull ? 'full' : 'idle');
});

const BUSY = { cpus: 2, pods: [owner(990), borrower(1000)] };

test('a node is not full before the minute has passed', () => {
  expect(after(times(12, BUSY))).toBe('filling');
});

test.each([
  ['shows idle CPU', { ...BUSY, pods: [owner(100), borrower(1000)] }],
  ['is missing', undefined],
])('a sample that %s starts the minute anew', (_what, between) => {
  expect(after([...times(20, BUSY), between, ...times(12, BUSY)])).toBe('filling');
});

test('a node that keeps no headroom can still be full', () => {
  expect(after(times(13, BUSY), 0)).toBe('full');
});

test('a node whose borrowers use all that it lends is not full, and a full node lends no more', () => {
  const config = {
    ...DEFAULT_ESTIMATOR_CONFIG,
    warmupSamples: 1,
    calmSamples: 1,
    growPercent: 100,
  };
  const [percent, cpuCounts] = [fc.integer({ min: 0, max: 100 }), fc.constantFrom(1, 2, 16, 128)];
  const property = fc.property(cpuCounts, percent, percent, percent, (cpus, a, b, c) => {
    const owners = [owner(4 * a * cpus), owner(3 * b * cpus, 0)];
    const beside = (millis: number): Load => ({ cpus, pods: [...owners, borrower(millis)] });
    const { estimate } = estimateRevocable(
      EMPTY_ESTIMATOR_STATE,
      sampleOf(beside(0), 0),
      0,
      config,
    );
    const borrowed = 10 * c * cpus;
    return (
      borrowed === 0 || borrowed > estimate.revocableMillis || after([beside(borrowed)]) === 'idle'
    );
  });
  expect(fc.check(property, { seed: 1, numRuns: 2000 }).counterexample).toBeNull();
});
