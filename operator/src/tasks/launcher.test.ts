import { beforeEach, describe, expect, test } from '@jest/globals';
import { taskId } from '../../../common/model/ids.ts';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import { add } from '../../../common/model/resources.ts';
import { type KubeApi, KubeApiError, type KubeErrorCode } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { OperatorError } from '../../../common/system/errors.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { OperatorWorld, type TaskShape, taskPod } from '../../../test/support/operatorWorld.ts';
import { createLauncher, type LaunchQueue, type LaunchResult } from './launcher.ts';
import { taskViewOf } from './taskView.ts';

let clock: FakeClock;
let all: OperatorWorld;
let stopping: AbortController;
let launcher: LaunchQueue;
let observed: Pod[];
let creates: number;
let cached: Pod | undefined;
/** Awaited before each create request is answered. */
let held: () => Promise<void>;
/** Results of the next create requests; `lost` creates the Pod but drops the response. */
let faults: (KubeErrorCode | KubeApiError | 'lost' | 'notLeader')[];

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  stopping = new AbortController();
  observed = [];
  creates = 0;
  cached = undefined;
  faults = [];
  held = () => Promise.resolve();
  const create: KubeApi['create'] = async (ref, object, options) => {
    if (options?.dryRun !== true) creates += 1;
    const fault = faults.shift();
    await held();
    if (fault === 'notLeader') throw new OperatorError('notLeader', 'not the leader');
    if (fault instanceof KubeApiError) throw fault;
    if (fault !== undefined && fault !== 'lost')
      throw new KubeApiError(fault, `the server says ${fault}`);
    const made = await all.kube.create(ref, object, options);
    if (fault === 'lost') throw new KubeApiError('unknownOutcome', 'connection reset');
    return made;
  };
  const kube = new Proxy(all.kube, {
    get: (target, name: keyof KubeApi) => (name === 'create' ? create : target[name].bind(target)),
  });
  launcher = createLauncher({
    kube,
    clock,
    log: silentLog,
    epoch: () => 7,
    signal: stopping.signal,
    observe: (pod) => observed.push(pod),
    whyOverLimit: () => undefined,
    cached: () => cached,
    retentionMs: 120_000,
  });
});

interface Launched {
  result: LaunchResult | undefined;
}

function launch(shape: TaskShape = {}): Launched {
  const launched: Launched = { result: undefined };
  launcher.launch({ task: taskId('t'), pod: taskPod(shape) }, (result) => {
    launched.result = result;
  });
  return launched;
}

const pods = (): readonly Pod[] => [...all.api.all(PODS)] as Pod[];
const assumed = (): string[] => launcher.assumed().map((pod) => pod.metadata.name);

describe('a launch', () => {
  test('creates the Pod with the epoch annotation, and counts its resources as used in the meantime', async () => {
    const launched = launch();
    expect(assumed()).toEqual(['shop-0-0']);
    await clock.settle();
    expect(launched.result?.kind).toBe('created');
    expect(assumed()).toEqual([]);
    expect(pods()[0]?.metadata.annotations?.[ANNOTATION.epoch]).toBe('7');
  });

  test("counts the resources that webhooks will add to its Pod, but leaves them out of the Pod's requests", async () => {
    const pod = taskPod();
    const { resources } = taskViewOf(pod);
    launcher.launch({ task: taskId('t'), pod, added: { cpus: 300 } }, () => undefined);
    expect(launcher.assumed().map((assumedPod) => taskViewOf(assumedPod).resources)).toEqual([
      add(resources, { cpus: 300 }),
    ]);
    await clock.settle();
    expect(pods().map((createdPod) => taskViewOf(createdPod).resources)).toEqual([resources]);
  });

  test('finds its Pod after a lost response, creates no duplicate, and caches the Pod', async () => {
    faults = ['lost'];
    const launched = launch();
    await clock.advance(1_000);
    expect(launched.result).toMatchObject({
      kind: 'created',
      pod: { metadata: { name: 'shop-0-0' } },
    });
    expect(creates).toBe(2);
    expect(pods()).toHaveLength(1);
    expect(observed).toHaveLength(1);
    expect(assumed()).toEqual([]);
  });

  test('assumes that the Pod may still appear for two minutes after a lost response', async () => {
    const coming = (): string[] => launcher.coming().map((pod) => pod.metadata.name);
    faults = ['lost'];
    const { name } = taskPod().metadata;
    launch();
    await clock.advance(1000);
    expect(assumed()).toEqual([]);
    expect(coming()).toEqual([name]);
    await clock.advance(120_000);
    expect(coming()).toEqual([]);
  });

  test('finds its Pod after a lost response even if the retry is rejected', async () => {
    faults = ['lost', 'forbidden'];
    const launched = launch();
    await clock.advance(1_000);
    expect(launched.result).toMatchObject({
      kind: 'created',
      pod: { metadata: { name: 'shop-0-0' } },
    });
  });

  test('reports when a policy rejects the Pod for setting nodeName, and leaves no Pod', async () => {
    faults = ['forbidden'];
    const launched = launch();
    await clock.settle();
    expect(launched.result).toMatchObject({ failure: { reason: 'Forbidden', isForNode: true } });
    expect(pods()).toEqual([]);
    faults = ['forbidden', 'forbidden'];
    const other = launch();
    await clock.settle();
    expect(other.result).not.toHaveProperty('failure.isForNode');
  });

  test('fails if the first request never reached the API server and the retry is rejected', async () => {
    faults = ['unknownOutcome', 'forbidden'];
    const launched = launch();
    await clock.advance(1_000);
    expect(launched.result).toMatchObject({ kind: 'failed', failure: { reason: 'Forbidden' } });
  });

  test('is retried until its outcome is known, and its Pod is assumed to exist in the meantime', async () => {
    faults = Array.from({ length: 20 }, () => 'unknownOutcome' as const);
    const launched = launch();
    await clock.advance(60_000);
    expect(launched.result).toBeUndefined();
    expect(assumed()).toEqual(['shop-0-0']);
    await clock.advance(60_000);
    expect(launched.result?.kind).toBe('created');
  });

  describe('after an internal API server error', () => {
    const fault = (): KubeApiError =>
      new KubeApiError('unknownOutcome', 'etcdserver: request timed out', { status: 500 });

    test('looks up its Pod instead of creating it again, and fails if there is none', async () => {
      faults = [fault()];
      const launched = launch();
      await clock.advance(14_000);
      expect([launched.result, assumed()]).toEqual([undefined, ['shop-0-0']]);
      await clock.advance(10_000);
      expect(launched.result).toEqual({
        kind: 'failed',
        failure: { reason: 'Unavailable', message: 'etcdserver: request timed out' },
      });
      expect([creates, assumed()]).toEqual([1, []]);
    });
    test('finds its Pod if it was created despite the error', async () => {
      faults = [fault()];
      const launched = launch();
      await clock.advance(1_000);
      all.pod(taskPod());
      await clock.advance(5_000);
      expect(launched.result).toMatchObject({ kind: 'created' });
      expect([creates, observed.length]).toEqual([1, 1]);
    });
  });

  test('adopts the Pod that a previous leader created', async () => {
    all.pod(taskPod({ agent: 'node-9' }));
    const launched = launch({ agent: 'node-1' });
    await clock.settle();
    expect(launched.result).toMatchObject({
      kind: 'created',
      pod: { spec: { nodeName: 'node-9' } },
    });
    expect(observed.map((pod) => pod.spec.nodeName)).toEqual(['node-9']);
  });

  test.each<[string, TaskShape]>([
    ['another job', { jobUid: 'uid-other' }],
    ['another generation', { metadata: { name: 'shop-0-0', namespace: 'apps', labels: {} } }],
  ])('fails when a Pod of %s has the same name, and reports the remedy', async (_whose, shape) => {
    all.pod(taskPod(shape));
    const launched = launch();
    await clock.settle();
    expect(launched.result).toEqual({
      kind: 'failed',
      failure: {
        reason: 'AlreadyExists',
        message:
          'a Pod named shop-0-0 exists in namespace apps and does not belong to this task; delete or rename it',
      },
    });
    expect(observed).toEqual([]);
  });

  describe('for a task that reuses the id of an earlier launch', () => {
    const ofLaunch = (name: string): TaskShape => ({
      annotations: { [ANNOTATION.frameworkId]: 'fw-1', [ANNOTATION.launch]: name },
    });

    test('waits until the earlier Pod is gone, then creates its own', async () => {
      cached = all.pod(taskPod(ofLaunch('offer-1#0')));
      const again = launch(ofLaunch('offer-2#0'));
      await clock.advance(1_000);
      expect(again.result).toBeUndefined();
      const where = { name: 'shop-0-0', namespace: 'apps' };
      all.api.patch(PODS, where, 'merge', { metadata: { finalizers: [] } });
      all.api.delete(PODS, where, { gracePeriodSeconds: 0 });
      await clock.advance(2_000);
      const { launch: name } = ANNOTATION;
      expect(again.result).toMatchObject({
        kind: 'created',
        pod: { metadata: { annotations: { [name]: 'offer-2#0' } } },
      });
    });

    test('fails after 30 seconds, and reports the Pod it waited for', async () => {
      all.pod(taskPod(ofLaunch('offer-1#0')));
      const again = launch(ofLaunch('offer-2#0'));
      await clock.advance(40_000);
      const message = 'the Pod shop-0-0 of an earlier launch is still there';
      expect(again.result).toEqual({
        kind: 'failed',
        failure: { reason: 'Unavailable', message },
      });
    });
  });

  test('fails when the API server is unavailable for 30 seconds, and frees its resources', async () => {
    faults = Array.from({ length: 100 }, () => 'unavailable' as const);
    const launched = launch();
    await clock.advance(29_000);
    expect(launched.result).toBeUndefined();
    await clock.advance(10_000);
    expect(launched.result).toMatchObject({
      kind: 'failed',
      failure: { reason: 'Unavailable', message: 'the server says unavailable' },
    });
    expect(assumed()).toEqual([]);
  });

  test("waits for the API server's Retry-After delay before retrying", async () => {
    faults = [new KubeApiError('tooManyRequests', 'slow down', { retryAfterMs: 9_000 })];
    const launched = launch();
    await clock.advance(8_900);
    expect(creates).toBe(1);
    await clock.advance(200);
    expect(launched.result?.kind).toBe('created');
  });

  test('is retried after a transient error', async () => {
    faults = ['tooManyRequests', 'unavailable', 'unauthorized'];
    const launched = launch();
    await clock.advance(5_000);
    expect(launched.result?.kind).toBe('created');
  });

  test.each<[KubeErrorCode, string]>([
    ['forbidden', 'Forbidden'],
    ['invalid', 'Invalid'],
    ['badRequest', 'Invalid'],
    ['notFound', 'Invalid'],
    ['quotaExceeded', 'QuotaExceeded'],
    ['undecided', 'Unavailable'],
  ])("is not retried after %s, and fails as %s with the server's message", async (code, reason) => {
    faults = [code, code];
    const launched = launch();
    await clock.settle();
    expect(launched.result).toEqual({
      kind: 'failed',
      failure: { reason, message: `the server says ${code}` },
    });
    expect(creates).toBe(1);
  });

  test('stops when the process loses leadership, and its Pod is still assumed to exist', async () => {
    faults = ['notLeader'];
    const launched = launch();
    await clock.settle();
    expect(launched.result).toEqual({ kind: 'stopped' });
    expect(assumed()).toEqual(['shop-0-0']);
  });

  test.each(['notLeader', 'lost'] as const)(
    'lists the coming Pods of one job (%s)',
    async (fault) => {
      faults = [fault];
      launch({ metadata: { name: 'mine', namespace: 'apps', labels: { [LABEL.jobUid]: 'a' } } });
      await clock.advance(1000);
      expect([launcher.coming('a').length, launcher.coming('b').length]).toEqual([1, 0]);
    },
  );

  test('runs at most 24 create requests concurrently, and does not count queue time against the deadline', async () => {
    const answers: (() => void)[] = [];
    held = (): Promise<void> => new Promise((resolve) => answers.push(resolve));
    const many = Array.from({ length: 40 }, (_, index) =>
      launch({ metadata: { name: `shop-${index}-0`, namespace: 'apps' } }),
    );
    await clock.settle();
    expect([creates, launcher.waiting(), assumed().length]).toEqual([24, 16, 40]);
    await clock.advance(60_000);
    for (let round = 0; round < 40; round += 1) {
      answers.shift()?.();
      await clock.settle();
    }
    expect(many.filter((launched) => launched.result?.kind === 'created')).toHaveLength(40);
    expect([creates, launcher.waiting(), assumed().length]).toEqual([40, 0, 0]);
  });

  test('goes to the back of the launch queue when it is retried after a transient error', async () => {
    faults = Array.from({ length: 24 }, () => 'unavailable' as const);
    const many = Array.from({ length: 30 }, (_, index) =>
      launch({ metadata: { name: `shop-${index}-0`, namespace: 'apps' } }),
    );
    await clock.settle();
    const ends = many.map((launched) => launched.result?.kind ?? 'open');
    expect(ends.slice(23, 26)).toEqual(['open', 'created', 'created']);
  });

  test('stops waiting for its retry when the process stops', async () => {
    faults = ['unavailable', 'unavailable'];
    const launched = launch();
    await clock.settle();
    stopping.abort(new Error('stopped'));
    await clock.advance(60_000);
    expect(launched.result).toEqual({ kind: 'stopped' });
    expect(pods()).toEqual([]);
  });
});
