import { describe, expect, test } from '@jest/globals';
import { quantileOf } from '../../../common/model/histogram.ts';
import type { PodUsage, UsageSample } from '../usage/usageSample.ts';
import { estimateRevocable } from './estimateRevocable.ts';
import {
  DEFAULT_ESTIMATOR_CONFIG,
  EMPTY_ESTIMATOR_STATE,
  type Estimate,
  type EstimatorConfig,
  type EstimatorState,
} from './types.ts';

/** Settings with no growth delay, so that a test sees the target directly. */
const DIRECT: EstimatorConfig = {
  ...DEFAULT_ESTIMATOR_CONFIG,
  warmupSamples: 3,
  marginPercent: 0,
  roomPercent: 0,
  sigmas: 0,
  reservePercent: 0,
  maxPercent: 100,
  growPercent: 100,
  calmSamples: 1,
};

const pod = (uid: string, fields: Partial<PodUsage> = {}): PodUsage => ({
  uid,
  qos: 'burstable',
  requestMillis: 1000,
  cpuMillis: 100,
  memoryBytes: 0,
  cpuPressurePermille: undefined,
  ...fields,
});

interface Moment {
  readonly pods?: readonly PodUsage[];
  /** CPU usage of the machine. Defaults to the sum of its Pods. */
  readonly nodeMillis?: number;
  /** Defaults to one CPU, which one Pod of these tests requests whole. */
  readonly capacityMillis?: number;
  readonly podsMillis?: number;
  readonly stolenMillis?: number;
}

function sampleAt(
  monotonicMs: number,
  { pods = [], nodeMillis, capacityMillis = 1000, podsMillis, stolenMillis }: Moment,
): UsageSample {
  const ofPods = pods.reduce((sum, usage) => sum + (usage.cpuMillis ?? 0), 0);
  return {
    atMs: 1_700_000_000_000 + monotonicMs,
    monotonicMs,
    node: {
      capacityMillis: capacityMillis,
      cpuMillis: nodeMillis ?? ofPods,
      podsMillis,
      stolenMillis,
      memoryBytes: 0,
      cpuPressurePermille: undefined,
      memoryPressurePermille: undefined,
    },
    pods: { kind: 'read', pods, leftOut: 0 },
  };
}

/** Feeds samples to the estimator, 5 s apart. */
class Run {
  state: EstimatorState = EMPTY_ESTIMATOR_STATE;
  nowMs = 0;
  readonly config: EstimatorConfig;

  constructor(config: Partial<EstimatorConfig> = {}) {
    this.config = { ...DIRECT, ...config };
  }

  step(sample: UsageSample | undefined): Estimate {
    const step = estimateRevocable(this.state, sample, this.nowMs, this.config);
    this.state = step.state;
    return step.estimate;
  }

  sees(moment: Moment, times = 1): Estimate {
    let estimate = this.step(sampleAt(this.nowMs, moment));
    for (let again = 1; again < times; again += 1) {
      this.nowMs += 5000;
      estimate = this.step(sampleAt(this.nowMs, moment));
    }
    this.nowMs += 5000;
    return estimate;
  }
}

describe('the amount of lendable CPU', () => {
  test('is the machine minus the usage of its Pods, whatever they request', () => {
    const pods = [pod('a'), pod('b', { cpuMillis: 400 })];
    expect(new Run().sees({ pods, capacityMillis: 4000 }, 3)).toEqual({
      revocableMillis: 3500,
      limitedBy: 'machine',
      requestedMillis: 2000,
      peakMillis: 500,
    });
  });

  test.each([
    { usedMillis: 200, lentMillis: 3400 },
    { usedMillis: 900, lentMillis: 2100 },
  ])('leaves an owner without a request twice its $usedMillis, up to a CPU', (row) => {
    const pods = [pod('a', { requestMillis: 0, cpuMillis: row.usedMillis })];
    expect(new Run().sees({ pods, capacityMillis: 4000 }, 3).revocableMillis).toBe(row.lentMillis);
  });

  test('is all of an empty node', () => {
    expect(new Run().sees({ capacityMillis: 4000 }, 3).revocableMillis).toBe(4000);
  });

  test('excludes a minimum headroom for owners, set as a percentage of the machine', () => {
    const run = new Run({ roomPercent: 20 });
    expect(run.sees({ pods: [pod('a')] }, 3).revocableMillis).toBe(700);
  });

  test("excludes headroom for the owners' observed usage spikes, plus a margin", () => {
    const calm = { pods: [pod('a')] };
    const lent = [0, 100].map((marginPercent) => {
      const run = new Run({ marginPercent });
      for (let round = 0; round < 20; round += 1) {
        run.sees(calm, 3);
        run.sees({ pods: [pod('a', { cpuMillis: 300 })] });
      }
      return run.sees(calm, 5).revocableMillis;
    });
    // Of 900 idle millicores, the headroom takes 200 plus up to 10 %. With a margin of 100 % it
    // takes twice that.
    expect(lent[0]).toBeGreaterThan(670);
    expect(lent[0]).toBeLessThanOrEqual(700);
    expect(lent[1]).toBeLessThanOrEqual(500);
  });

  test.each(['besteffort', 'burstable'] as const)(
    'is reduced by a %s Pod without a request, unless it is a borrower',
    (qos) => {
      const lentBeside = (fields: Partial<PodUsage>): number => {
        const other = pod('other', { qos, requestMillis: 0, cpuMillis: 800, ...fields });
        return new Run().sees({ pods: [pod('a'), other], capacityMillis: 4000 }, 3).revocableMillis;
      };
      expect([lentBeside({}), lentBeside({ borrowedMillis: 100 })]).toEqual([2100, 3900]);
    },
  );

  test('is reduced by CPU usage outside Pods, and by what the hypervisor takes', () => {
    const moment = { pods: [pod('a')], nodeMillis: 500, stolenMillis: 150 };
    expect(new Run().sees(moment, 3)).toMatchObject({ revocableMillis: 350, limitedBy: 'machine' });
  });

  test.each([
    { nodeMillis: 200, limitedBy: 'newPods', later: 800 },
    { nodeMillis: 1000, limitedBy: 'machine', later: 0 },
  ])('blames a new Pod only if more is lent once it is measured: $limitedBy', (row) => {
    const [run, { nodeMillis, limitedBy, later }] = [new Run(), row];
    run.sees({ pods: [pod('a')], nodeMillis }, 3);
    const moment = { pods: [pod('a'), pod('new')], nodeMillis };
    expect(run.sees(moment)).toMatchObject({ revocableMillis: 0, limitedBy });
    expect(run.sees(moment, 3)).toMatchObject({ revocableMillis: later, limitedBy: 'machine' });
  });

  test('is not reduced by the first and last seconds of borrowers', () => {
    const run = new Run({ sigmas: 3 });
    const unnamed = pod('b', { requestMillis: 0, cpuMillis: undefined, startMillis: 500 });
    const named = pod('b', { requestMillis: 0, cpuMillis: 800, borrowedMillis: 100 });
    run.sees({ pods: [pod('a')] }, 3);
    const lent = Array.from({ length: 20 }, () => [
      run.sees({ pods: [pod('a'), unnamed], nodeMillis: 600, podsMillis: 600 }),
      run.sees({ pods: [pod('a'), named], podsMillis: 900 }),
      run.sees({ pods: [pod('a')], nodeMillis: 700, podsMillis: 700 }),
    ]);
    expect(new Set(lent.flat().map(({ revocableMillis }) => revocableMillis))).toEqual(
      new Set([900]),
    );
  });

  test("excludes the machine's reserve", () => {
    const run = new Run({ reservePercent: 10 });
    expect(run.sees({ pods: [pod('a')], nodeMillis: 800 }, 3).revocableMillis).toBe(100);
  });

  test('is capped by maxPercent, and maxPercent 0 disables lending', () => {
    const moment = { pods: [pod('a')] };
    expect(new Run({ maxPercent: 50 }).sees(moment, 3)).toMatchObject({
      revocableMillis: 500,
      limitedBy: 'ceiling',
    });
    expect(new Run({ maxPercent: 0 }).sees(moment, 9).revocableMillis).toBe(0);
  });

  test('excludes what Pods use beyond their requests', () => {
    const moment = { pods: [pod('a', { cpuMillis: 1700 })], capacityMillis: 2000 };
    expect(new Run().sees(moment, 3).revocableMillis).toBe(300);
  });

  test('includes Guaranteed Pods unless lendGuaranteed is false', () => {
    const moment = { pods: [pod('a', { qos: 'guaranteed' })] };
    expect(new Run().sees(moment, 3).revocableMillis).toBe(900);
    expect(new Run({ lendGuaranteed: false }).sees(moment, 3).revocableMillis).toBe(0);
  });

  test('excludes CPUs that the kubelet pinned, because no other Pod can run on them', () => {
    const pinned = { qos: 'guaranteed', requestMillis: 2000, pinnedMillis: 2000 } as const;
    const moment = {
      pods: [pod('a', { requestMillis: 3000 }), pod('b', pinned)],
      capacityMillis: 4000,
    };
    expect(new Run().sees(moment, 3)).toMatchObject({
      revocableMillis: 4000 - 2000 - 100,
      limitedBy: 'machine',
      requestedMillis: 3000,
    });
  });

  test('counts an idle hyperthread as half a CPU if an owner uses the sibling thread', () => {
    const lentBeside = (cpuMillis: number): number =>
      new Run({ threadsPerCore: 2 }).sees(
        { pods: [pod('a', { requestMillis: 9000, cpuMillis })], capacityMillis: 4000 },
        3,
      ).revocableMillis;
    expect([0, 1000, 2000, 3000].map(lentBeside)).toEqual([4000, 2500, 1000, 500]);
  });
});

describe('warm-up', () => {
  test('lends nothing until the node has enough samples', () => {
    const run = new Run();
    expect(run.sees({ pods: [pod('a')] }, 2)).toMatchObject({
      revocableMillis: 0,
      limitedBy: 'warmingUp',
    });
    expect(run.sees({ pods: [pod('a')] }).revocableMillis).toBe(900);
  });

  test('a new Pod lends nothing until it has enough samples', () => {
    const run = new Run();
    run.sees({ pods: [pod('a')], capacityMillis: 2000 }, 5);
    const both = { pods: [pod('a'), pod('new', { cpuMillis: 0 })], capacityMillis: 2000 };
    expect(run.sees(both).revocableMillis).toBe(900);
    expect(run.sees(both, 2).revocableMillis).toBe(1900);
  });
});

describe('the estimate', () => {
  test('shrinks immediately when a Pod starts to use its requested CPU', () => {
    const run = new Run();
    run.sees({ pods: [pod('a')] }, 40);
    expect(run.sees({ pods: [pod('a', { cpuMillis: 950 })] }).revocableMillis).toBeLessThan(51);
  });

  test("shrinks immediately when a Pod's usage becomes unreadable", () => {
    const run = new Run();
    run.sees({ pods: [pod('a'), pod('b')], capacityMillis: 2000 }, 5);
    const blind = [pod('a'), pod('b', { cpuMillis: undefined })];
    expect(run.sees({ pods: blind, capacityMillis: 2000 }).revocableMillis).toBe(900);
  });
});

describe('growth of the estimate', () => {
  const SLOW = { growPercent: 20, calmSamples: 3, warmupSamples: 1 };

  test('adds growPercent of the machine after every calmSamples samples', () => {
    const run = new Run(SLOW);
    const seen = Array.from({ length: 10 }, () => run.sees({ pods: [pod('a')] }).revocableMillis);
    expect(seen).toEqual([0, 0, 200, 200, 200, 400, 400, 400, 600, 600]);
  });

  test('stops at the target', () => {
    const run = new Run(SLOW);
    expect(run.sees({ pods: [pod('a')] }, 30)).toMatchObject({
      revocableMillis: 900,
      limitedBy: 'machine',
    });
  });

  test('restarts its count of calm samples after the estimate shrinks', () => {
    const run = new Run(SLOW);
    run.sees({ pods: [pod('a')] }, 5);
    run.sees({ pods: [pod('a', { cpuMillis: 990 })] });
    const run2 = new Run(SLOW);
    run2.sees({ pods: [pod('a')] }, 5);
    expect(run.state.calmSamples).toBe(0);
    expect(run2.state.calmSamples).toBe(2);
  });

  test('pauses while an owner waits for CPU', () => {
    const run = new Run(SLOW);
    run.sees({ pods: [pod('a')] }, 3);
    const waiting = { pods: [pod('a', { cpuPressurePermille: 600 })] };
    expect(run.sees(waiting, 9)).toMatchObject({ revocableMillis: 200, limitedBy: 'pressure' });
  });

  test('continues while a borrower waits for CPU', () => {
    const run = new Run(SLOW);
    const hungry = pod('b', { requestMillis: 0, borrowedMillis: 100, cpuPressurePermille: 999 });
    expect(run.sees({ pods: [pod('a'), hungry] }, 6).revocableMillis).toBe(400);
  });
});

describe('missing data', () => {
  const lending = (): Run => {
    const run = new Run();
    run.sees({ pods: [pod('a')] }, 5);
    return run;
  };

  test('lends nothing before the first sample', () => {
    expect(new Run().step(undefined)).toEqual({
      revocableMillis: 0,
      limitedBy: 'noData',
      requestedMillis: 0,
      peakMillis: 0,
    });
  });

  test('keeps the estimate after one missed sample', () => {
    expect(lending().step(undefined)).toMatchObject({
      revocableMillis: 900,
      limitedBy: 'missedSample',
    });
  });

  test.each([
    { name: 'no sample', change: () => undefined },
    {
      name: 'no cgroups of Pods',
      change: (sample: UsageSample): UsageSample => ({
        ...sample,
        pods: { kind: 'absent', reason: 'gone' },
      }),
    },
    {
      name: 'usage of the node unknown',
      change: (sample: UsageSample): UsageSample => ({
        ...sample,
        node: { ...sample.node, cpuMillis: undefined },
      }),
    },
  ])(
    'with $name for longer than staleAfterMs, lends nothing and restarts the warm-up',
    ({ change }) => {
      const run = lending();
      run.nowMs += 26_000;
      const estimate = run.step(change(sampleAt(run.nowMs, { pods: [pod('a')] })));
      expect(estimate).toMatchObject({ revocableMillis: 0, limitedBy: 'staleData' });
      expect(run.state).toEqual({ ...EMPTY_ESTIMATOR_STATE, rises: run.state.rises });
    },
  );

  test('treats a stale sample as missing', () => {
    const run = lending();
    const old = sampleAt(run.nowMs, { pods: [pod('a')] });
    run.nowMs += 40_000;
    expect(run.step(old)).toMatchObject({ revocableMillis: 0, limitedBy: 'staleData' });
  });

  test('restarts the warm-up after a gap longer than staleAfterMs', () => {
    const run = lending();
    run.nowMs += 60_000;
    expect(run.sees({ pods: [pod('a')] }, 2)).toMatchObject({
      revocableMillis: 0,
      limitedBy: 'warmingUp',
    });
    expect(run.sees({ pods: [pod('a')] }).revocableMillis).toBe(900);
  });
});

test('drops the state of removed Pods but keeps the history of usage increases', () => {
  const run = new Run();
  run.sees({ pods: [pod('a')] }, 5);
  run.sees({ pods: [pod('b', { cpuMillis: 900 })] });
  expect([...run.state.podSamples.keys()]).toEqual(['b']);
  run.nowMs += 60_000;
  run.step(undefined);
  expect(run.state.podSamples.size).toBe(0);
  expect(quantileOf(run.state.rises, 1000)).toBeGreaterThanOrEqual(800);
});
