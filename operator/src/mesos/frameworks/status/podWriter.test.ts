import { beforeEach, describe, expect, test } from '@jest/globals';
import { TASK_FINALIZER } from '../../../../../common/model/labels.ts';
import { createSeededRng } from '../../../../../common/model/seededRng.ts';
import {
  type DeleteOptions,
  type KubeApi,
  KubeApiError,
} from '../../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { directClient } from '../../../../../test/support/fakeApi/directTransport.ts';
import { FakeApiServer } from '../../../../../test/support/fakeApiServer.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../../test/support/frameworkHarness.ts';
import { Cache } from '../../../runtime/cache.ts';
import { PodWriter } from './podWriter.ts';

const KEY = { name: 'p', namespace: 'tenants' };
const ACKNOWLEDGED = 'mezzo.dev/acknowledged';
const FOREIGN = 'example.com/other';

let clock: FakeClock;
let api: FakeApiServer;
let cache: Cache<Pod>;
let kube: KubeApi;
beforeEach(() => {
  clock = new FakeClock();
  api = new FakeApiServer({ clock });
  kube = directClient(api);
  cache = new Cache<Pod>({ log: silentLog });
  const pod = {
    metadata: { ...KEY, finalizers: [TASK_FINALIZER, FOREIGN] },
    spec: { nodeName: 'n', containers: [{ name: 'task', image: 'x' }] },
  };
  cache.observe(api.create(PODS, pod));
});

const writerOver = (over: Partial<KubeApi> = {}, isBusy?: () => boolean): PodWriter => {
  const merged = new Proxy(kube, {
    get: (target, name: keyof KubeApi) => over[name] ?? target[name].bind(target),
  });
  return new PodWriter({
    kube: merged,
    pods: cache,
    clock,
    rng: createSeededRng('w'),
    log: silentLog,
    isBusy,
  });
};
const cached = (): Pod => cache.get(KEY) as Pod;
const stored = (): Pod => api.get(PODS, KEY) as Pod;

describe('PodWriter', () => {
  test('removes only its own finalizer, even when the cached Pod is stale', async () => {
    const old = cached();
    const second = 'example.com/second';
    api.update(PODS, {
      ...old,
      metadata: { ...old.metadata, finalizers: [TASK_FINALIZER, FOREIGN, second] },
    });
    writerOver().request(old, { acknowledged: { task: 'ended' }, release: true });
    await clock.settle();
    expect(stored().metadata.finalizers).toEqual([FOREIGN, second]);
    expect(stored().metadata.annotations).toEqual({ 'mezzo.dev/acknowledged': 'ended' });
    expect(stored().metadata.deletionTimestamp).toBeDefined();
  });

  test.each<[string, (busyMs: number) => boolean, number]>([
    ['until the last launch is under way', (atMs) => atMs < 5_000, 5_200],
    ['for half a minute at most', () => true, 30_100],
  ])(
    'delays writing an acknowledgement while launches are waiting, %s',
    async (_until, isBusy, writtenMs) => {
      const startMs = clock.monotonicMs();
      const writer = writerOver({}, () => isBusy(clock.monotonicMs() - startMs));
      writer.request(cached(), { acknowledged: { task: 'running' } });
      await clock.advance(writtenMs - 300);
      expect(stored().metadata.annotations).toBeUndefined();
      await clock.advance(300);
      expect(stored().metadata.annotations).toEqual({ [ACKNOWLEDGED]: 'running' });
    },
  );

  test.each([
    ['TASK_STARTING', 0, 'starting', 5_000, { acknowledged: { task: 'starting' } }],
    ['TASK_RUNNING', 24, 'starting', 250, { acknowledged: { task: 'running' } }],
    ['TASK_RUNNING', 24, 'running', 2_000, { acknowledged: { task: 'running' } }],
    ['TASK_RUNNING', 25, 'starting', 30_000, { acknowledged: { task: 'running' } }],
    ['a health result', 25, 'starting', 250, { acknowledgedHealth: { task: 'passing@x' } }],
  ] as const)(
    'stores %s, while %i other Pods are %s, after %i ms',
    async (_what, others, step, afterMs, desired) => {
      const writer = writerOver();
      for (let index = 0; index < others; index += 1) {
        const metadata = { ...KEY, name: `other-${index}` };
        writer.request({ ...cached(), metadata }, { acknowledged: { task: step } });
      }
      writer.request(cached(), desired);
      await clock.advance(afterMs - 1);
      expect(stored().metadata.annotations).toBeUndefined();
      await clock.advance(1);
      expect(stored().metadata.annotations).toBeDefined();
    },
  );

  test('kills a task even while launches are waiting, and writes the acknowledgement at the same time', async () => {
    const writer = writerOver({}, () => true);
    writer.request(cached(), { acknowledged: { task: 'running' } });
    writer.request(cached(), { kill: { graceSeconds: 1 } });
    await clock.settle();
    expect(stored().metadata.annotations?.[ACKNOWLEDGED]).toBe('running');
    expect(stored().metadata.deletionTimestamp).toBeDefined();
  });

  test('never reverts an acknowledgement', async () => {
    const writer = writerOver();
    writer.request(cached(), { acknowledged: { task: 'running' } });
    await clock.advance(250);
    writer.request(cached(), { acknowledged: { task: 'starting' } });
    await clock.advance(5_000);
    expect(stored().metadata.annotations).toEqual({ 'mezzo.dev/acknowledged': 'running' });
  });

  test('stores TASK_STARTING with the write of TASK_RUNNING, 250 ms after that acknowledgement', async () => {
    const versions: (string | undefined)[] = [];
    cache.subscribe(({ object }) => versions.push(object.metadata.annotations?.[ACKNOWLEDGED]));
    api.onCommit(({ change }) => cache.observe(change.object));
    const writer = writerOver();
    writer.request(cached(), { acknowledged: { task: 'starting' } });
    await clock.advance(3_000);
    writer.request(cached(), { acknowledged: { task: 'running' } });
    await clock.advance(249);
    expect(versions).toEqual([undefined]);
    await clock.advance(1);
    expect(versions).toEqual([undefined, 'running']);
    expect(writer.size).toBe(0);
  });

  test('releases a Pod without delay, in one patch with its acknowledgements', async () => {
    let patches = 0;
    const writer = writerOver({
      patch: (...call) => {
        patches += 1;
        return kube.patch(...call);
      },
    });
    writer.request(cached(), { acknowledged: { task: 'running' } });
    writer.request(cached(), { acknowledged: { task: 'ended' } });
    writer.request(cached(), { release: true });
    await clock.settle();
    expect(patches).toBe(1);
    expect(stored().metadata.annotations).toEqual({ [ACKNOWLEDGED]: 'ended' });
    expect(stored().metadata.finalizers).toEqual([FOREIGN]);
    await clock.advance(1_000);
    expect(patches).toBe(1);
  });

  test('records acknowledgements per container', async () => {
    const writer = writerOver();
    writer.request(cached(), { acknowledged: { 'task-0': 'running' } });
    writer.request(cached(), { acknowledged: { 'task-1': 'starting' } });
    writer.request(cached(), { acknowledgedHealth: { 'task-0': 'passing@x' } });
    await clock.advance(250);
    expect(stored().metadata.annotations).toEqual({
      'mezzo.dev/acknowledged.task-0': 'running',
      'mezzo.dev/acknowledged.task-1': 'starting',
      'mezzo.dev/acknowledged-health.task-0': 'passing@x',
    });
  });

  test('records which tasks had not ended before a kill, and never changes that record', async () => {
    const tasks = [
      { id: 'a', name: 'a' },
      { id: 'b', name: 'b' },
    ];
    const annotations = { 'mezzo.dev/task-group': JSON.stringify(tasks) };
    api.update(PODS, { ...stored(), metadata: { ...stored().metadata, annotations } });
    const terminated = { exitCode: 0 };
    const containerStatuses = [{ name: 'task-0', state: { terminated } }];
    api.update(PODS, { ...stored(), status: { phase: 'Running', containerStatuses } } as Pod, {
      subresource: 'status',
    });
    const writer = writerOver();
    writer.request(stored(), { kill: { graceSeconds: 5, reason: 'why' } });
    await clock.settle();
    expect(stored().metadata.annotations).toMatchObject({
      'mezzo.dev/killing': 'task-1',
      'mezzo.dev/kill-reason': 'why',
    });
    writer.request(stored(), { kill: { graceSeconds: 1, reason: 'another' } });
    await clock.settle();
    expect(stored().metadata).toMatchObject({
      annotations: { 'mezzo.dev/killing': 'task-1', 'mezzo.dev/kill-reason': 'why' },
      deletionGracePeriodSeconds: 1,
    });
  });

  test('does not kill a Pod that has ended', async () => {
    const old = cached();
    api.update(PODS, { ...old, status: { phase: 'Succeeded' } } as Pod, { subresource: 'status' });
    writerOver().request(old, { kill: { graceSeconds: 0 } });
    await clock.advance(10_000);
    expect(stored().metadata.deletionTimestamp).toBeUndefined();
    expect(stored().metadata.annotations).toBeUndefined();
  });

  test('retries while the API server is unavailable', async () => {
    let failures = 3;
    const deletions: DeleteOptions[] = [];
    const writer = writerOver({
      delete: async (ref, key, options = {}) => {
        deletions.push(options);
        if (failures > 0) {
          failures -= 1;
          throw new KubeApiError('unavailable', 'away');
        }
        await kube.delete(ref, key, options);
      },
    });
    writer.request(cached(), { kill: { graceSeconds: 7 } });
    await clock.advance(10_000);
    expect(stored().metadata.deletionGracePeriodSeconds).toBe(7);
    expect(deletions).toHaveLength(4);
    expect(new Set(deletions.map((deletion) => deletion.uid))).toEqual(
      new Set([cached().metadata.uid]),
    );
    expect(writer.size).toBe(0);
  });

  test('backs off when the API server accepts patches but does not store them', async () => {
    let patches = 0;
    const writer = writerOver({
      patch: () => {
        patches += 1;
        return Promise.resolve(cached() as never);
      },
    });
    writer.request(cached(), { acknowledged: { task: 'running' } });
    await clock.advance(60_000);
    expect(patches).toBeGreaterThan(6);
    expect(patches).toBeLessThan(100);
    writer.stop();
  });

  test('does not change a Pod that has the same name but a different uid', async () => {
    const former = cached();
    api.update(PODS, { ...former, metadata: { ...former.metadata, finalizers: [] } });
    api.delete(PODS, KEY, { gracePeriodSeconds: 0 });
    cache.observe(api.create(PODS, { metadata: KEY, spec: former.spec } as Pod));
    const writer = writerOver();
    writer.request(former, { kill: { graceSeconds: 0 } });
    await clock.settle();
    expect(stored().metadata.deletionTimestamp).toBeUndefined();
    expect(writer.size).toBe(0);
  });

  test('deletes an ended Pod immediately, without waiting for a kubelet', async () => {
    api.delete(PODS, KEY, { gracePeriodSeconds: 30 });
    api.update(PODS, { ...stored(), status: { phase: 'Failed' } } as Pod, {
      subresource: 'status',
    });
    api.update(PODS, {
      ...stored(),
      metadata: { ...stored().metadata, finalizers: [TASK_FINALIZER] },
    });
    writerOver().request(stored(), { release: true });
    await clock.settle();
    expect(api.peek(PODS, KEY)).toBeUndefined();
  });
});
