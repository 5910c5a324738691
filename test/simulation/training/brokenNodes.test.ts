import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import {
  BROKEN,
  BROKEN_NODE_ROWS,
  breaks,
  REPAIR,
  setUpGpus,
  WITH_GUESTS,
} from '../../../bench/fairness/brokenNodeRows.ts';
import { PODS, PRIORITY_CLASSES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isPlaceholder } from '../../../operator/src/scheduler/placeholders/rules/placeholderPod.ts';
import { job, nodes, PRODUCTION, quota, Trial } from '../../support/trial.ts';
import { StoryFramework } from '../everything/framework.ts';
import { onHost } from '../guests/guestPlan.ts';
import { NAMESPACE } from '../jobs.ts';
import { REJECTED_WITH } from '../kubelet.ts';
import { JobSet } from './gangOwners.ts';

let trial: Trial;
beforeEach(() => {
  trial = new Trial({ ...WITH_GUESTS.config, frameworks: { defaultNamespace: NAMESPACE } }, true);
});
afterEach(() => void trial.close([]));

const range = (length: number) => Array.from({ length }, (_item, at) => at);
const nodesOf = (pods: readonly Pod[]) => pods.map(({ spec }) => spec.nodeName ?? '').toSorted();
const isFailed = ({ status }: Pod) => status?.phase === 'Failed';

test.each([...BROKEN_NODE_ROWS])('$situation', async ({ measure }) => {
  const { seen, isRight } = await measure(trial);
  expect({ seen, isRight }).toEqual({ seen, isRight: true });
});

describe('a retry', () => {
  /** After one member has failed, the others crash, and the JobSet creates all Jobs again. */
  async function restartOnFailures(set: JobSet): Promise<void> {
    for (const _ of range(40)) {
      await trial.play([], 3);
      if (!set.pods.some(isFailed)) continue;
      for (const { metadata } of set.running)
        trial.kubelets.end(metadata.uid ?? '', { exitCode: 1 });
      set.restart();
    }
  }

  test.each([24, 32])(
    'of a JobSet leaves the node that failed first, with a limit of %i GPUs',
    async (gpus) => {
      const { owner, tries } = await setUpGpus(trial, 4);
      await trial.play([breaks('failsPrograms'), quota('a', { limits: { gpus } })]);
      const set = new JobSet(owner('train', 3, { gpus: 8 }));
      await restartOnFailures(set);
      expect([tries(), set.running.length]).toEqual([1, 3]);
    },
  );

  test('of a JobSet that fills its zone goes to another zone', async () => {
    const { owner, tries } = await setUpGpus(trial, 2);
    await trial.play([breaks('failsPrograms'), ...nodes(2, { name: 'west', zone: 'b', gpus: 8 })]);
    const annotations = { 'mezzo.dev/topology-key': 'topology.kubernetes.io/zone' };
    const set = new JobSet(owner('train', 2, { gpus: 8, annotations }));
    await restartOnFailures(set);
    expect([tries(), nodesOf(set.running)]).toEqual([2, ['west-1', 'west-2']]);
  });

  test.each([
    ['ImagePullBackOff', 1],
    ['ContainerCreating', 2],
  ])('after a stop in %s makes %i tries on that node', async (reason, count) => {
    const { owner, tries } = await setUpGpus(trial, 3);
    const set = new JobSet(owner('train', 2, { gpus: 8 }));
    await trial.play([]);
    const { metadata } = set.pods.find(({ spec }) => spec.nodeName === BROKEN) as Pod;
    const status = { containerStatuses: [{ name: 'main', state: { waiting: { reason } } }] };
    trial.api.patch(PODS, metadata, 'merge', { status }, { subresource: 'status' });
    set.restart();
    await trial.play([], 60);
    expect([tries(), set.running.length]).toEqual([count, 2]);
  });

  test("of an AdhocJob's gang leaves the node", async () => {
    const { tries } = await setUpGpus(trial, 3);
    const spec = { maxRetries: 6, gang: { minCount: 2 } };
    await trial.play([breaks('failsPrograms'), job('a', 2, { gpus: 8, isAdhoc: true, spec })], 120);
    expect([tries(), trial.running('a')]).toEqual([1, 2]);
  });

  test('of a service gives up its spread only after a second failure', async () => {
    const { tries } = await setUpGpus(trial, 2);
    await trial.play([breaks('failsPrograms'), job('a', 2)], 180);
    expect([tries(), trial.running('a')]).toEqual([2, 2]);
  });

  test('avoids the node under a new leader', async () => {
    const { batch, tries } = await setUpGpus(trial, 2);
    const guest = Object.assign(batch('guest', {}, 6), { backOffMs: 30_000 });
    await trial.play([breaks('failsPrograms')], 15);
    trial.killOperator();
    await trial.play([], 90);
    expect([tries(), guest.running.length]).toEqual([1, 1]);
  });
});

describe('a node that rejects Pods', () => {
  /** Pauses the broken node while a task of role b has half of its GPUs. */
  async function pause(count: number) {
    const cluster = await setUpGpus(trial, count);
    const podSpec = onHost(BROKEN);
    await trial.play([job('old', 1, { role: 'b', gpus: 4 })]);
    for (const at of range(3)) cluster.batch(`first${at}`, { podSpec });
    await trial.play([breaks('rejectsPods')]);
    expect(cluster.devices()).toBe('DevicesPaused');
    return cluster;
  }

  test('gets one trial after 5, 10 and 20 minutes, also under a new leader', async () => {
    const { batch, tries } = await pause(1);
    for (const at of range(6)) batch(`next${at}`);
    const seen = [];
    for (const seconds of [280, 20, 580, 20, 1180, 30]) {
      if (seconds > 30) trial.killOperator();
      await trial.play([], seconds);
      seen.push(tries('next'));
    }
    expect(seen).toEqual([0, 1, 1, 2, 2, 3]);
  });

  test('takes a whole gang as its trial', async () => {
    const { owner, devices } = await pause(1);
    await trial.play([REPAIR], 300);
    expect(devices()).toBe('DevicesOnTrial');
    const set = new JobSet(owner('train', 4));
    await trial.play([]);
    expect([set.running.length, devices()]).toEqual([4, 'no pause']);
  });

  test('loses no task to production work, which learns why it waits', async () => {
    await pause(1);
    await trial.play([job('a', 1, { gpus: 4, ...PRODUCTION })], 90);
    expect([trial.victims.size, trial.started('a')]).toEqual([0, 0]);
    expect(trial.why('a')).toContain('1 node has rejected several Pods with such devices');
  });

  test('adds only its used GPUs to the shares', async () => {
    trial = new Trial({ sharing: { reclaim: 'FairShare', afterMs: 1000, minRunMs: 1000 } }, true);
    await pause(2);
    await trial.play([job('a', 8, { gpus: 1 })]);
    await trial.play([job('b', 8, { gpus: 1 })], 120);
    expect(trial.split('a', 'b', 'old')).toBe('6:2:1');
  });

  test('gets placeholders for its idle GPUs, so that one more needs a new node', async () => {
    trial = new Trial(
      { placeholders: { priorityClass: 'low', image: 'pause', maxPods: 10 } },
      true,
    );
    trial.api.create(PRIORITY_CLASSES, { metadata: { name: 'low' } });
    await pause(1);
    await trial.play([job('a', 1, { gpus: 2 })], 20);
    expect(([...trial.api.all(PODS)] as Pod[]).filter(isPlaceholder)).toHaveLength(3);
  });

  test('is not offered to a framework whose amount of GPUs no node has accepted yet', async () => {
    const { tries, devices } = await setUpGpus(trial, 1);
    const plan = { name: 'grower', role: 'a', instances: 1, cpus: 1, gpus: 3, framework: {} };
    const framework = new StoryFramework(trial.api, plan, NAMESPACE);
    trial.apply([breaks('rejectsPods')]);
    for (const _ of range(60)) {
      framework.poll(trial.operator);
      await trial.play([], 1);
    }
    expect([tries(), devices()]).toEqual([3, 'no pause']);
  });

  test('offers its GPUs to a framework only after the pause', async () => {
    const { podsOf } = await pause(1);
    const plan = { name: 'grower', role: 'a', instances: 1, cpus: 1, gpus: 1, framework: {} };
    const framework = new StoryFramework(trial.api, plan, NAMESPACE);
    const [before, seen] = [podsOf('').length, [] as number[]];
    trial.apply([REPAIR]);
    for (const seconds of [250, 70]) {
      for (const _ of range(seconds)) {
        framework.poll(
          trial.operator,
          trial.replicas.map(({ operator }) => operator),
        );
        await trial.play([], 1);
      }
      seen.push(podsOf('').length - before);
    }
    expect(seen).toEqual([0, 1]);
  });
});

describe('a healthy node stays in use', () => {
  const RACE =
    'requested number of devices unavailable for nvidia.com/gpu. Requested: 1, Available: 0';

  test.each([
    { name: 'name it themselves', message: 'rpc error', plan: { podSpec: { nodeName: BROKEN } } },
    { name: 'lose a race for its GPUs', message: RACE, plan: {} },
    { name: 'find no exclusive CPUs', message: 'not enough cpus available', plan: {} },
    {
      name: 'ask for an amount that no such node accepts',
      message: 'rpc error',
      plan: { gpus: 3 },
    },
    { name: 'have no devices', message: 'rpc error', plan: { gpus: 0 } },
  ])('after Pods that $name', async ({ message, plan }) => {
    const { batch, devices, podsOf } = await setUpGpus(trial, 1);
    for (const at of range(6))
      batch(`odd${at}`, { ...plan, annotations: { [REJECTED_WITH]: message } });
    await trial.play([]);
    expect(podsOf('odd').filter(isFailed).length).toBeGreaterThanOrEqual(3);
    expect(devices()).toBe('no pause');
    await trial.play([job('b', 8, { gpus: 1 })]);
    expect(trial.running('b')).toBe(8);
  });

  test('after its restarted kubelet has rejected the running Pods', async () => {
    const { batch, devices } = await setUpGpus(trial, 1);
    const guest = batch('guest', {}, 0, 4);
    await trial.play([]);
    const status = { phase: 'Failed', reason: 'UnexpectedAdmissionError' };
    for (const { metadata } of guest.pods)
      trial.api.patch(PODS, metadata, 'merge', { status }, { subresource: 'status' });
    await trial.play([]);
    expect(devices()).toBe('no pause');
  });
});
