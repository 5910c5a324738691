import { describe, expect, test } from '@jest/globals';
import {
  DEFAULT_MEMORY_CONFIG,
  EMPTY_MEMORY_STATE,
  estimateMemory,
  type MemoryConfig,
  type MemoryEstimate,
  type MemoryInput,
} from './estimateMemory.ts';

const GIB = 2 ** 30;
const MINUTE_MS = 60_000;

/** Settings with no growth delay and no headroom, so that a test sees the bounds directly. */
const DIRECT: MemoryConfig = {
  ...DEFAULT_MEMORY_CONFIG,
  marginPercent: 0,
  reservePercent: 0,
  roomPercent: 0,
  growPercent: 100,
  calmSamples: 1,
};

/** A Pod's memory, in GiB. */
interface PodShape {
  readonly owns?: number;
  /** Peak usage known from earlier Pods of the same job. */
  readonly keeps?: number;
  readonly borrows?: number;
  readonly holds?: number;
  /** Undefined if the kernel does not track the peak. */
  readonly peak?: number | undefined;
}

/**
 * An owner on a 16 GiB node. It requested 8 GiB, peaked at 2 GiB including page cache, and
 * currently uses 1 GiB.
 */
const OWNER: PodShape = { owns: 8, holds: 1, peak: 2 };

interface Moment {
  readonly pods?: readonly PodShape[];
  readonly available?: number;
  readonly free?: number;
}

function inputOf({ pods = [OWNER], available = 15, free = 0 }: Moment): MemoryInput {
  const all = pods.map((pod, index) => ({ ...pod, uid: `pod-${index}` }));
  return {
    atMs: 0,
    monotonicMs: 0,
    refusal: undefined,
    reading: {
      totalBytes: 16 * GIB,
      availableBytes: available * GIB,
      pods: new Map(
        all.map(({ uid, holds = 0, peak }) => [
          uid,
          {
            heldBytes: holds * GIB,
            peakBytes: peak === undefined ? undefined : peak * GIB,
          },
        ]),
      ),
    },
    shares: {
      freeBytes: free * GIB,
      owners: all.flatMap(({ uid, owns = 0, keeps = 0 }) =>
        owns === 0 ? [] : [{ uid, ownsBytes: owns * GIB, keepsBytes: keeps * GIB }],
      ),
      borrowers: all.flatMap(({ uid, borrows = 0 }) =>
        borrows === 0 ? [] : [{ uid, borrowsBytes: borrows * GIB }],
      ),
    },
  };
}

/** Feeds a sequence of node states to the estimator. */
class Run {
  state = EMPTY_MEMORY_STATE;
  nowMs = 0;
  readonly config: MemoryConfig;

  constructor(config: Partial<MemoryConfig> = {}) {
    this.config = { ...DIRECT, ...config };
  }

  sees(moment: Moment = {}, more: Partial<MemoryInput> = {}): MemoryEstimate {
    const at = { atMs: Date.UTC(2026, 0, 5) + this.nowMs, monotonicMs: this.nowMs };
    const step = estimateMemory(this.state, { ...inputOf(moment), ...at, ...more }, this.config);
    this.state = step.state;
    this.nowMs += 5000;
    return step.estimate;
  }

  /** Returns the lent memory in GiB. */
  lends(moment: Moment = {}, more: Partial<MemoryInput> = {}): number {
    return this.sees(moment, more).bytes / GIB;
  }
}

describe('the amount of lendable memory', () => {
  test.each<[string, Moment, number, 'slack' | 'machine']>([
    ['is requests minus the peak usage of owners, not their current usage', {}, 6, 'slack'],
    ['excludes the page cache of an owner', { pods: [{ ...OWNER, peak: 7 }] }, 1, 'slack'],
    [
      'excludes memory that earlier Pods of the same job needed',
      { pods: [{ ...OWNER, keeps: 5 }] },
      3,
      'slack',
    ],
    ['is zero for a new Pod', { pods: [{ ...OWNER, keeps: 8 }] }, 0, 'slack'],
    ['is zero if the peak usage is unknown', { pods: [{ ...OWNER, peak: undefined }] }, 0, 'slack'],
    ['is zero for a Pod that exceeded its request', { pods: [{ ...OWNER, peak: 9 }] }, 0, 'slack'],
    ['is capped by the available memory of the machine', { available: 4 }, 3, 'machine'],
    ['leaves unrequested memory free for future Pods', { free: 10 }, 4, 'machine'],
    [
      'what is borrowed already is part of the loan',
      { pods: [OWNER, { borrows: 4, holds: 4 }], available: 3 },
      6,
      'slack',
    ],
    [
      'what a borrower has beyond its loan is lost to others',
      { pods: [OWNER, { borrows: 4, holds: 13 }], available: 1 },
      4,
      'machine',
    ],
  ])('%s', (_sentence, moment, gib, limitedBy) => {
    const { bytes, ...estimate } = new Run().sees(moment);
    expect({ ...estimate, gib: bytes / GIB }).toEqual({ gib, limitedBy, wasTooMuch: false });
  });

  test.each<[string, Partial<MemoryConfig>, number]>([
    ['a margin above the highest use', { marginPercent: 50 }, 5],
    ['capacity for new heights', { roomPercent: 25 }, 2],
  ])('memory reserved for owners includes %s', (_what, config, gib) => {
    expect(new Run(config).lends()).toBe(gib);
  });

  test('leaves a reserve of free memory even if all lent memory is in use', () => {
    expect(new Run({ reservePercent: 25 }).lends({ available: 8 })).toBe(3);
  });
});

describe('when owners exceed their known peak memory', () => {
  const risen = { pods: [{ ...OWNER, peak: 3 }] };

  /** Returns the lent memory after one increase of 1 GiB followed by `hours` of stable usage. */
  const lendsAfter = (hours: number): number => {
    const run = new Run();
    for (let minute = 0; minute < 3; minute += 1) {
      run.sees();
      run.nowMs += MINUTE_MS;
    }
    for (let minute = 0; minute < hours * 60; minute += 1) {
      run.sees(risen);
      run.nowMs += MINUTE_MS;
    }
    return run.lends(risen);
  };

  test('keeps headroom for a second increase of that size, for several days', () => {
    for (const hours of [1, 24]) {
      expect(lendsAfter(hours)).toBeLessThanOrEqual(4);
      expect(lendsAfter(hours)).toBeGreaterThan(3.8);
    }
    expect(lendsAfter(24 * 8)).toBe(5);
  });

  test('adds no headroom while Pods only grow up to the known peak of their job', () => {
    const run = new Run();
    run.sees({ pods: [{ ...OWNER, peak: 1, keeps: 3 }] });
    run.nowMs += MINUTE_MS;
    expect(run.lends({ pods: [{ ...OWNER, peak: 3, keeps: 3 }] })).toBe(5);
  });

  test('ignores an increase that spans a gap in the samples', () => {
    const run = new Run();
    run.sees();
    run.nowMs += 10 * MINUTE_MS;
    expect(run.lends(risen)).toBe(5);
  });
});

describe('lent memory', () => {
  test.each<[string, Partial<MemoryInput>, string]>([
    ['without a reply from the operator', { shares: undefined }, 'noOperator'],
    ['while the node cannot be read', { reading: undefined }, 'noData'],
    ['when the actuator forbids lending', { refusal: 'actuator' }, 'actuator'],
    ['under memory pressure', { refusal: 'pressure' }, 'pressure'],
  ])('drops to zero immediately %s, and then grows again from zero', (_when, more, limitedBy) => {
    const run = new Run({ growPercent: 25 });
    expect(run.lends()).toBe(4);
    expect(run.lends()).toBe(6);
    expect(run.sees({}, more)).toMatchObject({ bytes: 0, limitedBy });
    expect(run.lends()).toBe(4);
  });

  test('drops to zero immediately when owners need it, and the overestimate is reported once', () => {
    const run = new Run();
    run.sees();
    const pods = [
      { ...OWNER, holds: 8, peak: 8 },
      { borrows: 6, holds: 4 },
    ];
    expect(run.sees({ pods, available: 1 })).toMatchObject({ bytes: 0, wasTooMuch: true });
    expect(run.sees({ pods, available: 1 })).toMatchObject({ bytes: 0, wasTooMuch: false });
  });

  test('is no overestimate while no Pod borrows memory', () => {
    const run = new Run();
    run.sees();
    const pods = [{ ...OWNER, holds: 8, peak: 8 }];
    expect(run.sees({ pods, available: 1 })).toMatchObject({ bytes: 0, wasTooMuch: false });
  });
});

test('lent memory grows by one step after `calmSamples` samples with spare memory', () => {
  const run = new Run({ growPercent: 25, calmSamples: 3 });
  expect(Array.from({ length: 6 }, () => run.lends())).toEqual([0, 0, 4, 4, 4, 6]);
});
