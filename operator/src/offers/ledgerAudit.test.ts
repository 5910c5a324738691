import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { UNOWNED } from '../../../common/model/guest.ts';
import { rolePath } from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { ended, OperatorWorld, taskPod } from '../../../test/support/operatorWorld.ts';
import { type Ledger, ledgerOf } from '../capacity/ledger.ts';
import { REVOCABLE_CPU } from '../tasks/taskView.ts';
import { driftOfAgents, driftOfAmounts } from './decideLedgerDrift.ts';
import { LedgerAudit } from './ledgerAudit.ts';

const foreign = (name: string, spec: Partial<Pod['spec']>): Pod => ({
  metadata: { name, namespace: 'kube-system' },
  spec: { nodeName: 'node-1', containers: [], ...spec },
});
const container = (cpu: string, more: object = {}) => ({
  name: 'c',
  image: 'x',
  resources: { requests: { cpu, memory: '64Mi' } },
  ...more,
});

function guest(tier: Tier, annotations: Record<string, string> = {}): Pod {
  const { metadata, spec } = foreign('guest', {});
  const terms = { role: rolePath('web'), tier, priority: 0, owner: UNOWNED, set: 's', instance: 0 };
  const state = { isWaiting: false, hasOwnNode: false, isEvictable: true, isLost: false };
  return { metadata: { ...metadata, annotations }, spec, guest: { ...terms, ...state } };
}

describe('the ledger and the independent recount agree', () => {
  test.each<[string, Pod]>([
    ['for a task', taskPod({ cpus: '1500m', mem: '1Gi' })],
    ['for a task that has ended', taskPod({ status: ended(0) })],
    ['for a Pod without a node', { ...taskPod(), spec: { containers: [container('1')] } }],
    [
      'for a guest with a device claim',
      guest('preemptible', { [ANNOTATION.resources]: '{"gpus":"1"}' }),
    ],
    ['for a revocable guest that names no amount', guest('revocable')],
    ['for a non-Mezzo Pod', foreign('a', { containers: [container('100m'), container('2')] })],
    [
      'for a Pod with sidecars, init containers and overhead',
      foreign('b', {
        containers: [container('100m')],
        initContainers: [
          container('50m', { restartPolicy: 'Always' }),
          container('900m'),
          container('70m', { restartPolicy: 'Always' }),
        ],
        overhead: { cpu: '10m', memory: '1Mi' },
      }),
    ],
    [
      'for a Pod with Pod-level requests',
      foreign('d', {
        containers: [container('100m')],
        overhead: { cpu: '10m' },
        resources: { requests: { cpu: '4' } },
      }),
    ],
    [
      'for a Pod with a pending downsize',
      {
        ...foreign('e', { containers: [container('100m')] }),
        status: {
          containerStatuses: [
            {
              name: 'c',
              allocatedResources: { cpu: '100m', memory: '64Mi' },
              resources: { requests: { cpu: '2', memory: '64Mi' } },
            },
          ],
        },
      },
    ],
    [
      'for a Pod with only limits, and with devices',
      foreign('c', {
        containers: [
          { name: 'c', image: 'x', resources: { limits: { cpu: '1', 'nvidia.com/gpu': '2' } } },
        ],
      }),
    ],
    [
      'for a revocable task',
      {
        ...taskPod({ annotations: { [ANNOTATION.resources]: '{"mem":"128Mi"}' } }),
        spec: {
          nodeName: 'node-1',
          containers: [
            {
              name: 'c',
              image: 'x',
              resources: {
                requests: { [REVOCABLE_CPU]: '750' },
                limits: { [REVOCABLE_CPU]: '750' },
              },
            },
          ],
        },
      },
    ],
  ])('%s', (_what, pod) => {
    expect(driftOfAmounts([pod], ledgerOf([pod], []))).toEqual([]);
  });
});

test('reports both amounts when the ledger omits a task or counts a task twice', () => {
  const pods = [taskPod({ job: 'a', cpus: '1' }), taskPod({ job: 'b', cpus: '2' })];
  const right = ledgerOf(pods, []);
  const forgot: Ledger = { ...right, tasks: right.tasks.slice(1) };
  expect(driftOfAmounts(pods, forgot)).toEqual([
    {
      kind: 'amounts',
      agent: 'node-1',
      message: 'cpus is 2, its Pods ask for 3; mem is 64Mi, its Pods ask for 128Mi',
    },
  ]);
  const twice: Ledger = { ...right, tasks: [...right.tasks, ...right.tasks.slice(0, 1)] };
  expect(driftOfAmounts(pods, twice)).toMatchObject([
    { message: expect.stringContaining('cpus is 4, its Pods ask for 3') },
  ]);
});

test('recounts one agent per step, and reports the differences of all', () => {
  const pods = ['n1', 'n2', 'n1'].map((agent, instance) => taskPod({ agent, instance }));
  const log: (number | 'pause')[] = [];
  const steps = driftOfAgents(pods, (here) => {
    log.push(here.length);
    return ledgerOf([], []);
  });
  let step = steps.next();
  for (; step.done !== true; step = steps.next()) log.push('pause');
  expect(log.slice(-4)).toEqual([2, 'pause', 1, 'pause']);
  expect(step.value).toMatchObject([{ agent: 'n1' }, { agent: 'n2' }]);
});

describe('the ledger audit', () => {
  let clock: FakeClock;
  let all: OperatorWorld;
  let cached: () => readonly Pod[];
  let drifts: number;
  let relists: number;
  let audit: LedgerAudit;
  let missed: readonly string[];
  beforeEach(() => {
    missed = [];
    clock = new FakeClock();
    all = new OperatorWorld(clock);
    cached = () => all.world.pods.list();
    drifts = 0;
    relists = 0;
    audit = new LedgerAudit({
      kube: all.kube,
      clock,
      log: silentLog,
      metrics: { ledgerDrift: () => (drifts += 1) },
      pods: () => cached(),
      followPods: (follower) => all.world.pods.subscribeToChanges(({ object }) => follower(object)),
      ledgerOf: (pods) => ledgerOf(pods, []),
      allocator: () => Promise.resolve(missed),
      relist: () => {
        relists += 1;
        cached = () => all.world.pods.list();
        return Promise.resolve();
      },
    });
    for (let index = 0; index < 3; index++) all.pod(taskPod({ instance: index }));
  });
  const run = async () => {
    const running = audit.run();
    await clock.advance(20_000);
    return await running;
  };

  test('finds no drift while the cache is correct', async () => {
    expect(await run()).toEqual([]);
    expect([drifts, relists]).toEqual([0, 0]);
  });
  test("counts errors in the allocator's ledger", async () => {
    missed = ['node a: what is taken, cpus: 3, not 5'];
    expect(audit.found).toEqual({ count: 0 });
    expect(await run()).toEqual([{ kind: 'ledger', message: missed[0] }]);
    expect([drifts, relists]).toEqual([1, 0]);
    expect(audit.found).toEqual({ count: 1, lastAtMs: expect.any(Number) });
  });
  test('counts and repairs Pods that are missing, phantom or outdated in the cache', async () => {
    const held = cached();
    const renewed = all.pod(taskPod({ instance: 7 }));
    all.api.update(PODS, { ...renewed, metadata: { ...renewed.metadata, labels: { a: 'b' } } });
    all.api.delete(PODS, { name: 'shop-0-0', namespace: 'apps' }, { gracePeriodSeconds: 0 });
    all.api.patch(PODS, { name: 'shop-0-0', namespace: 'apps' }, 'merge', {
      metadata: { finalizers: null },
    });
    all.api.patch(PODS, { name: 'shop-1-0', namespace: 'apps' }, 'merge', {
      metadata: { labels: { c: 'd' } },
    });
    cached = () => held;
    const found = await run();
    expect(found.map((drift) => drift.kind).toSorted()).toEqual(['missing', 'outdated', 'phantom']);
    expect([drifts, relists]).toEqual([3, 1]);
    expect(await run()).toEqual([]);
  });
  test('does not report late watch events as drift', async () => {
    const late = cached();
    all.pod(taskPod({ instance: 8 }));
    cached = () => late;
    const running = audit.run();
    await clock.advance(5_000);
    // These watch events have arrived; others have not yet.
    const later = all.world.pods.list();
    all.pod(taskPod({ instance: 9 }));
    cached = () => later;
    await clock.advance(10_000);
    expect(await running).toEqual([]);
    expect(relists).toBe(0);
  });
  test('lists only once if the cache has since heard of the Pods that differed', async () => {
    const list = jest.spyOn(all.kube, 'list');
    cached = () => all.world.pods.list().filter(({ metadata }) => metadata.name !== 'shop-1-0');
    const running = audit.run();
    await clock.advance(5_000);
    all.api.patch(PODS, { name: 'shop-1-0', namespace: 'apps' }, 'merge', {
      metadata: { labels: { c: 'd' } },
    });
    await clock.advance(10_000);
    expect(await running).toEqual([]);
    expect(list).toHaveBeenCalledTimes(1);
  });
  test('repeats until it is stopped, even when a list call fails', async () => {
    const held = cached();
    cached = () => held.slice(1);
    audit.start();
    await clock.advance(75_000);
    expect([drifts, relists]).toEqual([1, 1]);
    cached = () => {
      throw new Error('broken');
    };
    audit.stop();
    await clock.advance(200_000);
    expect(relists).toBe(1);
  });
});
