import { describe, expect, test } from '@jest/globals';
import { createSeededRng } from '../../common/model/seededRng.ts';
import { POLICIES } from './policies.ts';
import { type PodUse, readTrace, type Trace } from './readTrace.ts';
import { replay, stepOf } from './replay.ts';

const CPUS = 4;

function read(lines: readonly string[]): Trace {
  const trace = readTrace(lines.join('\n'), CPUS);
  if (!trace.ok) throw new Error(trace.refusal);
  return trace.value;
}

/** CPU usage of two Pods at two points in time, in millicores. */
const EXPECTED = [
  { a: 250, b: 1500 },
  { a: 300, b: 10 },
];
const usesOf = ({ intervals }: Trace): readonly object[] =>
  intervals.map(({ pods }) =>
    Object.fromEntries(pods.map(({ pod, cpuMillis }) => [pod, Math.round(cpuMillis)])),
  );

describe('readTrace', () => {
  test.each([
    {
      name: 'one row per Pod and time, in millicores',
      lines: [
        'time,pod,request_millicores,usage_millicores',
        '2026-01-05T00:00:00.000Z,a,500,250',
        '2026-01-05T00:00:00.000Z,b,2000,1500',
        '2026-01-05T00:00:10.000Z,a,500,300',
        '2026-01-05T00:00:10.000Z,b,2000,10',
      ],
    },
    {
      name: 'whole cores, Unix timestamps, unsorted rows and Windows line endings',
      lines: [
        '\uFEFFtimestamp,namespace,pod,cpu_usage_cores\r',
        '1767571210,shop,a,0.3\r',
        '1767571210,shop,b,1e-2\r',
        '1767571200,shop,a,0.25\r',
        '1767571200,shop,b,1.5\r',
        '\r',
      ],
    },
    {
      name: 'semicolons, decimal commas and dates without a zone',
      lines: [
        'Date;Container;CPU usage',
        '2026-01-05 00:00:00;a;0,25',
        '2026-01-05 00:00:00;b;1,5',
        '2026-01-05 00:00:10;a;0,3',
        '2026-01-05 00:00:10;b;0,01',
      ],
    },
    {
      name: 'units, as kubectl writes them',
      lines: ['time,name,cpu', '0,a,250m', '0,b,1500m', '10,a,300m', '10,b,10000u'],
    },
    {
      name: 'dates and thousands separators in spreadsheet format',
      lines: [
        'Time,Pod,CPU (m)',
        '1/5/2026 0:00:00,a,250',
        '1/5/2026 0:00:00,b,"1,500"',
        '1/5/2026 0:00:10,a,300',
        '1/5/2026 0:00:10,b,10',
      ],
    },
    {
      name: 'day-first dates, and usage in nanocores',
      lines: [
        'Datum/Zeit;timestamp;pod;usage',
        'x;5.1.2026 00:00:00;a;250000000',
        'x;5.1.2026 00:00:00;b;1500000000',
        'x;5.1.2026 00:00:10;a;300000000',
        'x;5.1.2026 00:00:10;b;10000000',
      ],
    },
    {
      name: 'a time series database export with a time zone',
      lines: [
        '#group,false,false,true',
        ',result,table,_time,_value,_field,pod',
        ',,0,2026-01-05T01:00:00+01:00,0.25,cpu,a',
        ',,1,2026-01-05 00:00:00.000 +0000 UTC,1.5,cpu,b',
        ',,0,2026-01-05T01:00:10+01:00,0.3,cpu,a',
        ',,1,2026-01-05 00:00:10 UTC,0.01,cpu,b',
      ],
    },
    {
      name: 'a column named rate(...) as a rate, not as a counter',
      lines: ['Time,"rate(container_cpu_usage_seconds_total{pod=""a""}[1m])"', '0,0.25', '10,0.3'],
      expected: [
        { 'rate(container_cpu_usage_seconds_total{pod="a"}[1m])': 250 },
        { 'rate(container_cpu_usage_seconds_total{pod="a"}[1m])': 300 },
      ],
    },
    {
      name: 'one column per Pod',
      lines: ['"Time","a","b"', '1767571200000,0.25,1.5', '1767571210000,0.3,0.01'],
    },
  ])('$name', ({ lines, expected = EXPECTED }) => {
    const trace = read(lines);
    expect(usesOf(trace)).toEqual(expected);
    expect(stepOf(trace)).toBe(10_000);
    expect(trace.leftOut).toBe(0);
  });

  test('reads container counters, handles a counter reset, and skips the exported totals', () => {
    const trace = read([
      'time,__name__,namespace,pod,container,memory,value',
      ...[
        [0, 100, 7],
        [10, 102.5, 8],
        [20, 1, 9],
      ].flatMap(([at = 0, seconds = 0, memory]) => [
        `${at},container_cpu_usage_seconds_total,shop,a,main,${memory},${seconds}`,
        `${at},container_cpu_usage_seconds_total,shop,a,side,1,${50 + at * 0.2}`,
        `${at},container_cpu_usage_seconds_total,shop,a,,9,${seconds + 50}`,
        `${at},container_cpu_usage_seconds_total,,,,9,${seconds + 5000}`,
      ]),
    ]);
    const sums = trace.intervals.map(({ pods }) =>
      Math.round(pods.reduce((sum, { cpuMillis }) => sum + cpuMillis, 0)),
    );
    expect(sums).toEqual([250 + 200, 100 + 200]);
    expect(trace.leftOut).toBe(0);
  });

  test('treats an empty cell as an absent Pod, and skips values that are not numbers', () => {
    const trace = read(['Time,a,b', '0,0.25,', '10,0.3,NaN', '20,1,1']);
    expect(usesOf(trace)).toEqual([{ a: 250 }, { a: 300 }, { a: 1000, b: 1000 }]);
    expect(trace.leftOut).toBe(1);
  });

  test.each([
    { text: '', refusal: /no time column/ },
    { text: 'pod,usage\na,1\n', refusal: /no time column/ },
    { text: 'time,pod,usage\n1,a,1\n', refusal: /at least two timestamps/ },
    { text: 'time,pod,CPU %\n1,a,1\n2,a,1\n', refusal: /percent/ },
  ])('rejects the invalid input $text with a reason', ({ text, refusal }) => {
    expect(readTrace(text, CPUS)).toMatchObject({ refusal: expect.stringMatching(refusal) });
  });
});

describe('replay', () => {
  const trace = read(['time,a,b', ...[1, 1, 3, 1].map((use, index) => `${index * 10},${use},0`)]);
  const options = { capacityMillis: 4000, stepMs: 10_000 };

  test('compares the lent CPU with the usage in the next interval', () => {
    // In the four intervals, 3, 3, 1 and 3 CPUs are idle. From the second interval on, 2 CPUs are
    // lent, which is too much in one interval.
    expect(replay(trace, options, () => 2000)).toEqual({
      intervals: 4,
      reclaimedPercent: 50,
      violations: 1,
      violationPercent: 25,
      worstMillis: 1000,
    });
  });

  test('lends nothing across a gap in the trace', () => {
    const gap = read(['time,a,b', '0,1,0', '10,1,0', '20,1,0', '3600,4,0']);
    expect(replay(gap, options, () => 2000).violations).toBe(0);
  });

  test('every policy lends part of an idle node without causing a violation', () => {
    const lines = Array.from({ length: 100 }, (_, index) => `${index * 10},0.2,0.3`);
    for (const policy of Object.values(POLICIES)) {
      const outcome = replay(read(['time,a,b', ...lines]), options, policy(options));
      expect(outcome.reclaimedPercent).toBeGreaterThan(50);
      expect(outcome.violations).toBe(0);
    }
  });
});

/**
 * Generates one day of usage for a node: services with a daily cycle and spikes, and batch work
 * that starts and ends.
 */
function busyDay(seed: string): Trace {
  const rng = createSeededRng(seed);
  const pods = Array.from({ length: 16 }, (_, index) => ({
    pod: `pod-${index}`,
    isBatch: index % 4 === 0,
    level: 100 + 300 * rng.next(),
    factor: 1,
    untilMs: 0,
  }));
  const useOf = (workload: (typeof pods)[number], atMs: number): PodUse => {
    if (atMs >= workload.untilMs) {
      workload.untilMs = atMs + 60_000 + 600_000 * rng.next();
      const isHigh = rng.next() < (workload.isBatch ? 0.35 : 0.03);
      workload.factor = isHigh ? 3 : workload.isBatch ? 0.05 : 1;
    }
    const day = workload.isBatch ? 1 : 0.6 + 0.4 * Math.sin((atMs / 86_400_000) * 2 * Math.PI);
    const cpuMillis = workload.level * workload.factor * day * (0.9 + 0.2 * rng.next());
    return { pod: workload.pod, requestMillis: 1000, cpuMillis };
  };
  const intervals = Array.from({ length: 8640 }, (_, index) => {
    const atMs = index * 10_000;
    return { atMs, pods: pods.map((workload) => useOf(workload, atMs)) };
  });
  return { intervals, leftOut: 0 };
}

test('the default policy lends more than the window policy, with fewer violations', () => {
  const options = { capacityMillis: 16_000, stepMs: 10_000 };
  const sums = {
    default: { reclaimed: 0, violations: 0 },
    window: { reclaimed: 0, violations: 0 },
  };
  for (const seed of ['a', 'b']) {
    const trace = busyDay(seed);
    for (const name of ['default', 'window'] as const) {
      const outcome = replay(trace, options, POLICIES[name](options));
      sums[name].reclaimed += outcome.reclaimedPercent;
      sums[name].violations += outcome.violations;
    }
  }
  expect(sums.default.reclaimed).toBeGreaterThan(sums.window.reclaimed);
  expect(sums.default.violations).toBeLessThan(sums.window.violations);
});
