import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { LABEL } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { KubeApi, KubeObject } from '../../../../common/ports/kubeApi.ts';
import { POD_AUTOSCALERS, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  CRON_JOBS,
  type CronJobObject,
  ROLES,
  type RoleObject,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { autoscalerOf } from '../../../../test/support/autoscalerOf.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import {
  OperatorWorld,
  RUNNING,
  type TaskShape,
  taskPod,
} from '../../../../test/support/operatorWorld.ts';
import { REVOCABLE_CPU, REVOCABLE_MEMORY, taskViewOf } from '../../tasks/taskView.ts';
import { SizingBook } from './sizingBook.ts';
import { type SizingStatus, withSizing } from './sizingStatus.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
/** The measuring window is shortened for these tests: one hour represents a day. */
const WINDOW = 7 * HOUR;
const MIB = 2 ** 20;

let clock: FakeClock;
let all: OperatorWorld;
let book: SizingBook;
let changed: string[];

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  all.node('node-1', { cpu: '64', memory: '256Gi' });
  changed = [];
  book = newBook();
});

const newBook = (): SizingBook =>
  new SizingBook({
    world: all.world,
    clock,
    windowMs: WINDOW,
    onChange: (kind, key) => changed.push(`${kind} ${key}`),
  });

interface Job {
  readonly cpus?: string;
  readonly mem?: string;
}

/** A ServiceJob with one instance that has just started. */
function service(ask: Job = {}, shape: TaskShape = {}): Pod {
  serviceJob(ask);
  return instance({ ...ask, ...shape });
}

function serviceJob({ cpus = '1', mem = '1Gi' }: Job = {}): void {
  const template = { image: 'app:1', resources: { cpus, mem } };
  const made = all.make(SERVICE_JOBS, 'shop', { role: 'web', template });
  setStatus(made, { templateHash: 'hash-1' });
}

const setStatus = (object: KubeObject, status: object): void => {
  const { name } = object.metadata;
  const now = all.api.get(SERVICE_JOBS, { name, namespace: 'apps' }) as ServiceJobObject;
  const next = { ...now, status: { ...now.status, ...status } };
  all.api.update(SERVICE_JOBS, next, { subresource: 'status' });
};

const instance = (shape: TaskShape = {}): Pod =>
  all.pod(taskPod({ mem: '1Gi', ...shape, status: startedNow() }));

/** A ServiceJob whose only instance borrows half a CPU, and has these other requests. */
function borrower(others: { readonly [name: string]: string }): Pod {
  serviceJob();
  const pod = taskPod({ tier: 'revocable', status: startedNow() });
  const resources = { requests: { ...others, [REVOCABLE_CPU]: '500' } };
  const containers = [{ name: 'task', image: 'app:1', resources }];
  return all.pod({ ...pod, spec: { ...pod.spec, containers } });
}

const startedNow = (): NonNullable<Pod['status']> => ({
  ...RUNNING,
  containerStatuses: [
    { name: 'task', ready: true, state: { running: { startedAt: isoTime(clock.nowMs()) } } },
  ],
});

interface Use {
  readonly cpus: number;
  readonly mib?: number;
  /** The peak that the kernel has counted. Default: `mib`. */
  readonly peakMib?: number | 'uncounted';
}

/** The agent reports the same use every minute. */
async function uses(
  pod: Pod,
  { cpus, mib = 800, peakMib = mib }: Use,
  forMs: number,
): Promise<void> {
  const peakBytes = peakMib === 'uncounted' ? undefined : peakMib * MIB;
  const uid = pod.metadata.uid ?? '';
  for (let ms = 0; ms < forMs; ms += MINUTE) {
    book.observe('node-1', [{ uid, cpuMillis: cpus, memoryBytes: mib * MIB, peakBytes }]);
    await clock.advance(MINUTE);
  }
}

/** Computes the job's current sizing status and stores it. */
function statusNow(instances = 1): {
  readonly sizing: SizingStatus | undefined;
  readonly oversized: string | undefined;
  readonly message: string | undefined;
} {
  const key = { name: 'shop', namespace: 'apps' };
  const job = all.api.get(SERVICE_JOBS, key) as ServiceJobObject;
  const [pod] = [...all.api.all(PODS)].slice(-1) as Pod[];
  const next = withSizing(job.status ?? {}, book.reported('ServiceJob', job), {
    requested: pod === undefined ? {} : taskViewOf(pod).resources,
    instances,
    generation: 1,
    iso: isoTime(clock.nowMs()),
  });
  setStatus(job, next);
  const condition = next.conditions?.find(({ type }) => type === 'Oversized');
  return {
    sizing: next.sizing,
    oversized: condition && `${condition.status} ${condition.reason}`,
    message: condition?.message,
  };
}

describe('a peak of memory between two samples', () => {
  const SMALL = { cpus: '120m', mem: '400Mi' };

  test('counts for the suggestion, but not for the usual use', async () => {
    await uses(service(SMALL), { cpus: 100, mib: 50, peakMib: 150 }, 9 * HOUR);
    const { sizing } = statusNow();
    expect(sizing).toMatchObject({ confidence: 'High', suggested: { mem: '180Mi' } });
    expect(parseResources(sizing?.usual)['mem']).toBeLessThan(70 * MIB);
  });

  test('is recorded from a report that is no sample', async () => {
    const pod = service(SMALL);
    await uses(pod, { cpus: 100, mib: 2 }, HOUR);
    const used = { uid: pod.metadata.uid ?? '', cpuMillis: 100, memoryBytes: 2 * MIB };
    book.observe('node-1', [{ ...used, peakBytes: 2 * MIB }]);
    book.observe('node-1', [{ ...used, peakBytes: 150 * MIB }]);
    expect(book.of('ServiceJob/apps/shop')?.peak['mem']).toBe(150 * MIB);
  });

  test('is forgotten a window after its instance has gone', async () => {
    await uses(service(SMALL), { cpus: 100, mib: 2 }, HOUR);
    await uses(instance({ ...SMALL, instance: 1 }), { cpus: 100, mib: 2 }, HOUR);
    const [first, second] = [...all.api.all(PODS)] as [Pod, Pod];
    await uses(first, { cpus: 100, mib: 2, peakMib: 150 }, HOUR);
    await uses(second, { cpus: 100, mib: 2 }, 9 * HOUR);
    expect(statusNow().sizing?.suggested).toMatchObject({ mem: '16Mi' });
  });

  test('may be missed where no kernel counts it, so no leader lowers memory there', async () => {
    await uses(service(SMALL), { cpus: 100, mib: 2, peakMib: 'uncounted' }, 9 * HOUR);
    const first = statusNow();
    expect(first.oversized).toBeUndefined();
    expect(first.sizing).toMatchObject({
      confidence: 'Medium',
      suggested: SMALL,
      note: expect.stringContaining('only sampled'),
    });
    book = newBook();
    expect(statusNow()).toEqual(first);
  });

  test('does not matter for the suggested CPU', async () => {
    await uses(service(), { cpus: 100, peakMib: 'uncounted' }, 9 * HOUR);
    const { sizing, oversized } = statusNow();
    expect([sizing?.confidence, oversized]).toEqual(['High', 'True CpuUnused']);
  });

  test('is still known while an older node agent reports for a time', async () => {
    const pod = service(SMALL);
    await uses(pod, { cpus: 100, mib: 2, peakMib: 150 }, 8 * HOUR);
    await uses(pod, { cpus: 100, mib: 2, peakMib: 'uncounted' }, 2 * HOUR);
    expect(statusNow().sizing).toMatchObject({ confidence: 'High', suggested: { mem: '180Mi' } });
  });
});

describe('a job that requests ten times its usage', () => {
  test('reports a smaller request that would suffice, and the resources this would save', async () => {
    await uses(service(), { cpus: 100 }, 9 * HOUR);
    const { sizing, oversized, message } = statusNow(20);
    expect(sizing).toMatchObject({ suggested: { cpus: '120m', mem: '1Gi' } });
    expect(sizing?.saves).toEqual({ cpus: '17600m' });
    expect(oversized).toBe('True CpuUnused');
    expect(message).toBe(
      'an instance asks for cpus 1 and used 100m at most in 7 hours; 120m is enough; memory is checked once the CPU request fits',
    );
  });
  test('has a suggestion of Low confidence in its status after three hours', async () => {
    await uses(service(), { cpus: 100 }, HOUR / 8);
    expect(statusNow().sizing).toMatchObject({ suggested: { cpus: '150m' }, confidence: 'Low' });
    expect(book.savesOf('ServiceJob/apps/shop')).toEqual({});
  });
  test('gets a new suggestion when an autoscaler comes or goes, and no update for its status', async () => {
    await uses(service(), { cpus: 100 }, 9 * HOUR);
    changed = [];
    const { metadata } = all.api.create(POD_AUTOSCALERS, autoscalerOf('ServiceJob/apps/shop', 40));
    all.api.patch(POD_AUTOSCALERS, metadata, 'merge', { status: { currentReplicas: 1 } });
    expect(changed).toEqual(['ServiceJob apps/shop']);
    expect(statusNow().sizing).toMatchObject({
      suggested: { cpus: '250m' },
      note: expect.stringContaining('HorizontalPodAutoscaler shop aims at 40 % of the CPU request'),
    });
    expect(book.savesOf('ServiceJob/apps/shop')).toEqual({ cpus: 750 });
    all.api.delete(POD_AUTOSCALERS, metadata);
    expect(book.savesOf('ServiceJob/apps/shop')).toEqual({ cpus: 880 });
    book = newBook();
    expect(statusNow().sizing).not.toHaveProperty('note');
  });
  test('is reported as oversized only after a whole week of measurements', async () => {
    await uses(service(), { cpus: 100 }, 7 * HOUR - MINUTE);
    expect(statusNow()).toMatchObject({ oversized: undefined });
    expect(statusNow().sizing?.confidence).toBe('Medium');
    expect(statusNow().sizing?.measuredSeconds).toBeGreaterThan(6 * 3_600);
  });
  test('gets a suggestion for one resource at a time: memory only after the CPU request is right-sized', async () => {
    const pod = service();
    await uses(pod, { cpus: 100, mib: 100 }, 9 * HOUR);
    expect(statusNow().sizing?.suggested).toEqual({ cpus: '120m', mem: '1Gi' });
    all.api.delete(PODS, { name: pod.metadata.name, namespace: 'apps' });
    await uses(instance({ cpus: '120m', generation: 1 }), { cpus: 100, mib: 100 }, HOUR);
    expect(statusNow()).toMatchObject({
      oversized: 'True MemoryUnused',
      sizing: { suggested: { cpus: '120m', mem: '120Mi' } },
    });
  });
  test('is no longer reported as oversized once its usage rises', async () => {
    const pod = service();
    await uses(pod, { cpus: 100 }, 9 * HOUR);
    expect(statusNow().oversized).toBe('True CpuUnused');
    changed = [];
    await uses(pod, { cpus: 700, mib: 700 }, MINUTE);
    // Reported immediately, not at the next regular update, because usage exceeded the suggestion.
    expect(changed).toEqual(['ServiceJob apps/shop']);
    expect(statusNow()).toMatchObject({ oversized: 'False Fits' });
  });
});

describe('(describe) the suggested request is never too low', () => {
  test('for a job whose heap fills its memory', async () => {
    await uses(service({ cpus: '100m' }), { cpus: 80, mib: 980 }, 9 * HOUR);
    const { sizing, oversized } = statusNow();
    expect(oversized).toBeUndefined();
    expect(sizing?.suggested).toEqual({ cpus: '100m', mem: '1200Mi' });
  });
  test('for a job that needs most of its CPU at startup', async () => {
    const pod = service({ cpus: '2' });
    await uses(pod, { cpus: 1_900 }, MINUTE);
    await uses(pod, { cpus: 50 }, 9 * HOUR);
    const { sizing, oversized } = statusNow();
    expect(oversized).toBeUndefined();
    expect(sizing?.suggested).toMatchObject({ cpus: '2300m' });
    // Startup does not count as typical usage.
    expect(sizing?.usual?.['cpus']).toBe('51m');
  });
  test('for a job that is OOM-killed during a usage spike that was not measured', async () => {
    const pod = service({ cpus: '100m', mem: '2Gi' });
    await uses(pod, { cpus: 90, mib: 100 }, 9 * HOUR);
    expect(statusNow().oversized).toBe('True MemoryUnused');
    const killed = { exitCode: 137, reason: 'OOMKilled', finishedAt: isoTime(clock.nowMs()) };
    const waiting = { reason: 'CrashLoopBackOff' };
    all.pod(
      taskPod({
        instance: 1,
        cpus: '100m',
        mem: '2Gi',
        status: {
          phase: 'Running',
          containerStatuses: [
            { name: 'task', state: { waiting }, lastState: { terminated: killed } },
          ],
        },
      }),
    );
    changed = [];
    book.observe('node-1', []);
    expect(changed).toEqual(['ServiceJob apps/shop']);
    const { sizing, oversized } = statusNow();
    expect(oversized).toBe('False Fits');
    expect(sizing?.suggested).toMatchObject({ mem: '2500Mi' });
    expect(sizing?.peaks[0]).toEqual({ used: { cpus: '90m', mem: '100Mi' }, killedAt: '2Gi' });
    // Another kill at the same limit does not change the suggestion.
    await uses(pod, { cpus: 90, mib: 100 }, HOUR);
    expect(statusNow().sizing?.suggested).toMatchObject({ mem: '2500Mi' });
  });
  test('for a job that is OOM-killed before any measurement, and the suggestion is made immediately', () => {
    const terminated = { exitCode: 137, reason: 'OOMKilled', finishedAt: isoTime(clock.nowMs()) };
    const dead = service({ cpus: '1', mem: '256Mi' });
    const ends = { phase: 'Failed', containerStatuses: [{ name: 'task', state: { terminated } }] };
    all.report(dead.metadata.name, ends as NonNullable<Pod['status']>);
    book.observe('node-1', []);
    expect(changed).toEqual(['ServiceJob apps/shop']);
    const { sizing, oversized } = statusNow();
    expect(sizing).toMatchObject({ suggested: { cpus: '1', mem: '310Mi' }, saves: {} });
    expect(oversized).toBeUndefined();
    // The change is reported only once.
    book.observe('node-1', []);
    expect(changed).toHaveLength(1);
    // Once the job has more memory, the suggestion depends on the following weeks' measurements.
    all.api.delete(PODS, { name: dead.metadata.name, namespace: 'apps' });
    instance({ cpus: '1', mem: '310Mi', generation: 1 });
    expect(statusNow().sizing).not.toHaveProperty('suggested');
  });
  test('for a job throttled by its own CPU limit', async () => {
    const pod = service({ cpus: '1' });
    const containers = [
      {
        name: 'busy',
        image: 'a',
        resources: { requests: { cpu: '100m' }, limits: { cpu: '100m' } },
      },
      { name: 'idle', image: 'a', resources: { requests: { cpu: '900m' } } },
    ];
    all.api.delete(PODS, { name: pod.metadata.name, namespace: 'apps' });
    const made = taskPod({ generation: 1, status: startedNow() });
    const held = all.pod({ ...made, spec: { ...made.spec, containers } });
    await uses(held, { cpus: 100 }, 9 * HOUR);
    expect(statusNow().oversized).toBeUndefined();
  });
  test('for a job throttled by a fully loaded agent', async () => {
    const pod = service();
    const neighbour = { uid: 'other', cpuMillis: 63_000, memoryBytes: 0 };
    await uses(pod, { cpus: 100 }, 9 * HOUR);
    expect(statusNow().oversized).toBe('True CpuUnused');
    const own = { uid: pod.metadata.uid ?? '', cpuMillis: 250, memoryBytes: 100 * MIB };
    book.observe('node-1', [own, neighbour]);
    expect(statusNow().oversized).toBe('False Fits');
  });
  test('for a job on an agent that is fully loaded by processes outside Pods', async () => {
    const pod = service();
    await uses(pod, { cpus: 100 }, 9 * HOUR);
    expect(statusNow().oversized).toBe('True CpuUnused');
    const own = { uid: pod.metadata.uid ?? '', cpuMillis: 250, memoryBytes: 100 * MIB };
    book.observe('node-1', [own], 63_000);
    expect(statusNow().oversized).toBe('False Fits');
  });
  test.each([
    ['is BestEffort', {}],
    ['borrows memory', { memory: '32Mi', [REVOCABLE_MEMORY]: `${2 ** 30}` }],
  ])('for a borrower that %s', async (_what, requests) => {
    await uses(borrower(requests), { cpus: 10 }, 9 * HOUR);
    expect(statusNow().sizing).toBeUndefined();
  });
});

test('a borrower of CPU gets a suggestion for its memory alone', async () => {
  await uses(borrower({ cpu: '0', memory: '1Gi' }), { cpus: 900, mib: 100 }, 9 * HOUR);
  const { sizing, oversized } = statusNow();
  expect([sizing?.suggested, oversized]).toEqual([{ mem: '120Mi' }, 'True MemoryUnused']);
});

describe('unmeasured usage counts as unknown, not as low', () => {
  test('a week without node agent reports does not count as a week of low usage', async () => {
    const pod = service();
    await uses(pod, { cpus: 900 }, HOUR);
    await uses(pod, { cpus: 100 }, 2 * HOUR);
    await clock.advance(30 * HOUR);
    await uses(pod, { cpus: 100 }, 2 * HOUR);
    expect(statusNow().sizing).toMatchObject({
      confidence: 'Medium',
      suggested: { cpus: '1100m' },
    });
  });
  test("an old version's peak counts until the new version has been measured for a full window", async () => {
    const old = service();
    await clock.advance(MINUTE);
    await uses(old, { cpus: 800 }, 8 * HOUR);
    all.api.delete(PODS, { name: old.metadata.name, namespace: 'apps' });
    const young = instance({ generation: 1 });
    await uses(young, { cpus: 100 }, 6 * HOUR);
    expect(statusNow().oversized).toBeUndefined();
    await uses(young, { cpus: 100 }, 3 * HOUR);
    expect(statusNow().oversized).toBe('True CpuUnused');
  });
  test("the next leader continues the measurement from the job's status", async () => {
    const pod = service();
    await uses(pod, { cpus: 600 }, HOUR);
    await uses(pod, { cpus: 100 }, 5 * HOUR);
    statusNow();
    book = newBook();
    expect(statusNow().sizing?.measuredSeconds).toBeGreaterThan(5 * 3_600);
    await uses(pod, { cpus: 100 }, 2 * HOUR);
    const { sizing, oversized } = statusNow();
    expect(sizing?.suggested).toMatchObject({ cpus: '690m' });
    expect(oversized).toBeUndefined();
  });
  test('a job that raises its request is not reported as oversized for another week', async () => {
    const pod = service({ cpus: '200m', mem: '128Mi' });
    await uses(pod, { cpus: 150, mib: 100 }, 9 * HOUR);
    all.api.delete(PODS, { name: pod.metadata.name, namespace: 'apps' });
    const larger = instance({ cpus: '4', mem: '128Mi', generation: 1 });
    expect(statusNow().oversized).toBeUndefined();
    await uses(larger, { cpus: 150, mib: 100 }, 6 * HOUR);
    expect(statusNow().oversized).toBeUndefined();
    await uses(larger, { cpus: 150, mib: 100 }, 3 * HOUR);
    expect(statusNow().oversized).toBe('True CpuUnused');
  });
});

describe('sizing of a CronJob', () => {
  const template = { image: 'app:1', resources: { cpus: '1', mem: '128Mi' } };
  const jobTemplate = { spec: { role: 'web', template } };
  const now = () => all.api.get(CRON_JOBS, { name: 'tick', namespace: 'apps' }) as CronJobObject;
  const sized = (isIdle = false) =>
    withSizing(now().status ?? {}, book.reported('CronJob', now(), isIdle), {
      requested: { cpus: 1000, mem: 128 * MIB },
      instances: 1,
      generation: 1,
      iso: isoTime(clock.nowMs()),
    });

  /** Simulates one hour that contains a two-minute run. */
  async function hourWithRun(run: number, cpus: number): Promise<void> {
    const job = `tick-${run}`;
    const made = all.make(ADHOC_JOBS, job, jobTemplate.spec);
    const labels = { [LABEL.cronJob]: 'tick' };
    all.api.update(ADHOC_JOBS, { ...made, metadata: { ...made.metadata, labels } });
    const pod = instance({ job, kind: 'AdhocJob', mem: '128Mi' });
    await uses(pod, { cpus, mib: 100 }, 2 * MINUTE);
    const lastSuccessfulTime = isoTime(clock.nowMs());
    const status = { ...sized(true), lastSuccessfulTime };
    all.api.update(CRON_JOBS, { ...now(), status } as KubeObject, { subresource: 'status' });
    all.api.delete(PODS, { name: pod.metadata.name, namespace: 'apps' });
    await clock.advance(HOUR);
  }

  test.each(['the same process measures all', 'another process measures each'])(
    'measures even short runs, and does not measure the time between runs: %s',
    async (which) => {
      all.make(CRON_JOBS, 'tick', { schedule: '@hourly', jobTemplate });
      for (let run = 0; run < 9; run += 1) {
        if (which.startsWith('another')) {
          book = newBook();
          book.observe('node-2', []);
        }
        await hourWithRun(run, run === 3 ? 300 : 100);
        if (run === 6) expect(sized().sizing?.confidence).toBe('Medium');
      }
      expect(sized()).toMatchObject({
        sizing: { suggested: { cpus: '350m' } },
        conditions: [{ type: 'Oversized', status: 'True' }],
      });
    },
  );

  test('counts a run once even if another operator process began measuring it', async () => {
    all.make(CRON_JOBS, 'tick', { schedule: '@hourly', jobTemplate });
    await hourWithRun(0, 100);
    const made = all.make(ADHOC_JOBS, 'tick-1', jobTemplate.spec);
    const labels = { [LABEL.cronJob]: 'tick' };
    all.api.update(ADHOC_JOBS, { ...made, metadata: { ...made.metadata, labels } });
    const pod = instance({ job: 'tick-1', kind: 'AdhocJob', mem: '128Mi' });
    for (let leader = 0; leader < 9; leader += 1) {
      await clock.advance(MINUTE);
      book = newBook();
      await uses(pod, { cpus: 100, mib: 100 }, MINUTE);
    }
    expect(sized(true).sizing?.peaks).toHaveLength(1);
  });
});

describe('memory that may be lent', () => {
  test("a job's peak usage is known once a whole day has been measured", async () => {
    const pod = service();
    await uses(pod, { cpus: 100, mib: 900 }, HOUR - MINUTE);
    expect(book.memoryPeakOf('ServiceJob/apps/shop')).toBeUndefined();
    await uses(pod, { cpus: 100, mib: 300 }, 2 * HOUR);
    expect(book.memoryPeakOf('ServiceJob/apps/shop')).toBe(900 * MIB);
  });
  test.each([
    [{ revocableMemory: true }, true],
    [{}, false],
    [{ enabled: false, revocableMemory: true }, false],
  ])(
    'checks whether a node agent is sent memory shares under the overcommit policy %j (expected: %s)',
    (overcommit, hears) => {
      all.make(AGENTS, 'node-1', { overcommit });
      const operator = new ControllersByHand(all, clock);
      expect(operator.set.sizing.reportAnswerFor('node-1')?.memory !== undefined).toBe(hears);
    },
  );
});

describe('between two samples', () => {
  const KEY = 'ServiceJob/apps/shop';
  const report = (pod: Pod, { cpus, mib = 100 }: Use, nodeMillis = 0): void => {
    const used = { uid: pod.metadata.uid ?? '', cpuMillis: cpus, memoryBytes: mib * MIB };
    book.observe('node-1', [used], nodeMillis);
  };
  /** A job past its startup. The clock stands still afterwards, so no further sample is due. */
  async function sampled(): Promise<Pod> {
    const pod = service();
    await clock.advance(MINUTE);
    report(pod, { cpus: 100 });
    return pod;
  }

  test.each([
    ['a CPU spike', { cpus: 700 }, 0, { cpus: 700, mem: 100 * MIB }],
    ['a memory spike', { cpus: 100, mib: 900 }, 0, { cpus: 100, mem: 900 * MIB }],
    ['a fully loaded node', { cpus: 100 }, 63_000, { cpus: 200, mem: 100 * MIB }],
    ['a CPU spike on a fully loaded node', { cpus: 600 }, 63_000, { cpus: 1000, mem: 100 * MIB }],
  ])('%s raises the peak but not the typical usage', async (_name, use, nodeMillis, peak) => {
    const pod = await sampled();
    const usual = book.of(KEY)?.usual;
    report(pod, use, nodeMillis);
    expect(book.of(KEY)).toMatchObject({ peak, usual });
  });
  test('usage below the peak raises it while the agent stays fully loaded', async () => {
    const pod = await sampled();
    for (const cpus of [100, 150]) report(pod, { cpus }, 63_000);
    expect(book.of(KEY)?.peak['cpus']).toBe(300);
  });
  test('an OOM kill is reported with the next report', async () => {
    const pod = await sampled();
    const lastState = {
      terminated: { reason: 'OOMKilled', exitCode: 137, finishedAt: isoTime(clock.nowMs()) },
    };
    const containerStatuses = [{ name: 'task', ready: false, lastState }];
    all.report(pod.metadata.name, { ...RUNNING, containerStatuses });
    await clock.advance(0);
    changed = [];
    report(pod, { cpus: 100 });
    expect(changed).toEqual(['ServiceJob apps/shop']);
  });
  test('a new Pod is read once, and its neighbours are not', async () => {
    const used = [await sampled(), instance({ instance: 1 })].map(({ metadata: { uid = '' } }) => {
      return { uid, cpuMillis: 90, memoryBytes: MIB };
    });
    await clock.advance(0);
    const reads = jest.spyOn(all.world.serviceJobs, 'get');
    book.observe('node-1', used);
    book.observe('node-1', used);
    expect(reads).toHaveBeenCalledTimes(1);
  });
  test('a report below the peaks reads no Pods', async () => {
    const pod = await sampled();
    const reads = jest.spyOn(all.world.pods, 'byIndex');
    report(pod, { cpus: 90 });
    expect(reads).not.toHaveBeenCalled();
  });
});

test("a job's sizing status is updated four times a day, and more often only in its first hours", async () => {
  const pods = Array.from({ length: 20 }, (_, index) => {
    all.make(SERVICE_JOBS, `j${index}`, {
      role: 'web',
      template: { image: 'a', resources: { cpus: '1', mem: '1Gi' } },
    });
    return instance({ job: `j${index}` }).metadata.uid ?? '';
  });
  for (let minute = 0; minute < 24 * 60; minute += 1) {
    const wave = 100 + 50 * Math.sin(minute);
    book.observe(
      'node-1',
      pods.map((uid) => ({ uid, cpuMillis: wave, memoryBytes: wave * MIB })),
    );
    await clock.advance(MINUTE);
  }
  // 24 simulated days, with four updates each, and up to four early ones.
  expect(changed.length).toBeLessThanOrEqual(20 * (24 * 4 + 4));
});

test("the controller writes sizing data to the job's status, and the Role's status shows the sum", async () => {
  const operator = new ControllersByHand(all, clock, { config: { sizingWindowMs: 7 * MINUTE } });
  all.make(ROLES, 'web', { path: 'web' });
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 2, template });
  await operator.reconcile('serviceJob', 'apps/shop');
  await clock.advance(100);
  const pods = [...all.api.all(PODS)].map(({ metadata }) => metadata);
  expect(pods).toHaveLength(2);
  for (const { name } of pods) all.report(name, startedNow());
  const { keys } = operator.watch();
  keys.length = 0;
  for (let second = 0; second < 9 * 60; second += 5) {
    const used = pods.map(({ uid = '' }) => ({ uid, cpuMillis: 100, memoryBytes: 50 * MIB }));
    operator.set.sizing.observe('node-1', used);
    await clock.advance(5_000);
  }
  expect(keys).toContain('jobInstances apps/shop/ServiceJob');
  await operator.reconcile('serviceJob', 'apps/shop');
  const job = all.api.get(SERVICE_JOBS, { name: 'shop', namespace: 'apps' }) as ServiceJobObject;
  expect(job.status?.sizing?.saves).toEqual({ cpus: '1760m' });
  expect(job.status?.conditions?.map(({ type, status: is }) => `${type} ${is}`)).toEqual([
    'Oversized True',
    'Ready True',
  ]);
  await operator.reconcile('role', 'web');
  const role = all.api.get(ROLES, { name: 'web' }) as RoleObject;
  expect(role.status?.saves).toEqual({ cpus: '1760m' });
});

test("a job's sizing includes the requests that LimitRange defaults add to its Pods", async () => {
  const resources = { requests: { cpu: '1', memory: '64Mi' } };
  const create: KubeApi['create'] = async (ref, object, options) => {
    if (ref !== PODS) return await all.kube.create(ref, object, options);
    const { spec, ...pod } = object as unknown as Pod;
    const containers = spec.containers.map((container) => ({ ...container, resources }));
    const given: unknown = { ...pod, spec: { ...spec, containers } };
    return await all.kube.create(ref, given as typeof object, options);
  };
  const kube = new Proxy(all.kube, {
    get: (target, name: keyof KubeApi) => (name === 'create' ? create : target[name].bind(target)),
  });
  const config = { sizingWindowMs: 7 * MINUTE };
  const operator = new ControllersByHand(all, clock, { kube, config });
  all.make(ROLES, 'web', { path: 'web' });
  const podTemplate = { spec: { containers: [{ name: 'task', image: 'app:1' }] } };
  all.make(SERVICE_JOBS, 'shop', { role: 'web', podTemplate });
  await operator.reconcile('serviceJob', 'apps/shop');
  await clock.advance(100);
  const [pod] = all.api.all(PODS);
  const { name = '', uid = '' } = pod?.metadata ?? {};
  all.report(name, startedNow());
  for (let second = 0; second < 9 * 60; second += 5) {
    operator.set.sizing.observe('node-1', [{ uid, cpuMillis: 100, memoryBytes: 50 * MIB }]);
    await clock.advance(5_000);
  }
  await operator.reconcile('serviceJob', 'apps/shop');
  const job = all.api.get(SERVICE_JOBS, { name: 'shop', namespace: 'apps' }) as ServiceJobObject;
  expect(job.status?.sizing?.suggested).toMatchObject({ cpus: '120m' });
  expect(job.status?.conditions?.map(({ type }) => type)).toContain('Oversized');
});

test("a CronJob's sizing includes the requests that LimitRange defaults add to its Pods, even between runs", async () => {
  const operator = new ControllersByHand(all, clock);
  all.make(ROLES, 'web', { path: 'web' });
  const podTemplate = { spec: { containers: [{ name: 'task', image: 'app:1' }] } };
  const jobTemplate = { spec: { role: 'web', podTemplate } };
  const cron = all.make(CRON_JOBS, 'tick', { schedule: '@hourly', jobTemplate });
  const peaks = Array.from({ length: 8 }, () => ({ used: { cpus: '100m', mem: '50Mi' } }));
  const sizing = { measuredSeconds: 9 * 86_400, peaks, requested: { cpus: '1', mem: '64Mi' } };
  const measured = { ...cron, status: { sizing } } as KubeObject;
  all.api.update(CRON_JOBS, measured, { subresource: 'status' });
  await operator.reconcile('cronJob', 'apps/tick');
  const { status } = all.api.get(CRON_JOBS, { name: 'tick', namespace: 'apps' }) as CronJobObject;
  expect(status?.conditions).toContainEqual(
    expect.objectContaining({ type: 'Oversized', status: 'True' }),
  );
});
