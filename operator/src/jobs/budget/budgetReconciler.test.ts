import { beforeEach, expect, test } from '@jest/globals';
import { ANNOTATION, LABEL } from '../../../../common/model/labels.ts';
import { type KubeApi, KubeApiError, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS } from '../../../../common/schema/kubeKinds.ts';
import type { DisruptionBudget, Pod } from '../../../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { BudgetReconciler } from './budgetReconciler.ts';

const NAME = 'shop-mezzo-sla';
const SPEC = {
  role: 'web',
  instances: 3,
  sla: { minAvailable: 2 },
  template: { image: 'app:1', labels: { app: 'shop' }, resources: { cpus: '1' } },
};
const PODS = [taskPod({ hash: 'old' }), taskPod({ instance: 1, hash: 'new' })];

let clock: FakeClock;
let all: OperatorWorld;
let reconciler: BudgetReconciler;
let create: KubeApi['create'];
beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  create = (...call) => all.kube.create(...call);
  const kube = new Proxy(all.kube, {
    get: (target, name: keyof KubeApi) => (name === 'create' ? create : target[name].bind(target)),
  });
  reconciler = new BudgetReconciler({ world: all.world, kube, clock });
});

async function reconcile(spec: object = {}, pods: readonly Pod[] = PODS, more: object = {}) {
  const metadata = { namespace: 'apps', name: 'shop', uid: 'uid-shop', ...more };
  const job = { metadata, spec: { ...SPEC, ...spec } } as ServiceJobObject;
  const live = pods.map(taskViewOf);
  return (await reconciler.reconcile('apps/shop', { job, live, template: job.spec })).condition;
}
const stored = (): readonly DisruptionBudget[] => [...all.api.all(DISRUPTION_BUDGETS)];
const names = (): readonly string[] => stored().map(({ metadata }) => metadata.name);
function add(name: string, matchLabels: object, more: object = {}): void {
  const metadata = { namespace: 'apps', name, ...more };
  all.api.create(DISRUPTION_BUDGETS, {
    metadata,
    spec: { selector: { matchLabels } },
  } as KubeObject);
}

test("the budget selects the job's Pods, releases unready ones, and belongs to the job", async () => {
  await reconcile();
  expect(stored()).toMatchObject([
    {
      metadata: { name: NAME, ownerReferences: [{ uid: 'uid-shop' }] },
      spec: {
        selector: { matchLabels: { [LABEL.jobUid]: 'uid-shop' } },
        minAvailable: 2,
        unhealthyPodEvictionPolicy: 'AlwaysAllow',
      },
    },
  ]);
});

test.each([
  ['scaling to 0', { instances: 0 }],
  ['a minimum of 0', { sla: { minAvailable: 0 } }],
  ['removing spec.sla', { sla: undefined }],
])('%s removes the budget and its condition', async (_what, spec) => {
  await reconcile();
  expect(await reconcile(spec)).toBeUndefined();
  expect(names()).toEqual([]);
});

test('the minimum of a job with perAgent is limited by its agents, not by spec.instances', async () => {
  const metadata = { namespace: 'apps', name: 'shop', uid: 'uid-shop' };
  const spec = { ...SPEC, perAgent: true, instances: 1, sla: { minAvailable: 4 } };
  const job = { metadata, spec, status: { counts: { desired: 3 } } } as ServiceJobObject;
  await reconciler.reconcile('apps/shop', { job, live: [], template: job.spec });
  expect(stored()[0]?.spec?.minAvailable).toBe(3);
});

test('a job that is being deleted gets no budget', async () => {
  await reconcile({}, PODS, { deletionTimestamp: '2026-01-01T00:00:00Z' });
  expect(names()).toEqual([]);
});

test("the budget gives way to a user's for as long as that selects Pods of one revision", async () => {
  await reconcile();
  add('mine', { [LABEL.templateHash]: 'old' });
  expect((await reconcile())?.message).toContain('mine selects some Pods of this job');
  expect(names()).toEqual(['mine']);
  await reconcile({}, PODS.slice(1));
  expect(names()).toEqual(['mine', NAME]);
});

test("a job without Pods gets no budget if a user's selects its template", async () => {
  add('mine', { app: 'shop', [LABEL.job]: 'shop' });
  expect((await reconcile({}, []))?.reason).toBe('OtherBudget');
});

test("a user's budget in another namespace does not count", async () => {
  add('mine', {}, { namespace: 'other' });
  expect((await reconcile())?.reason).toBe('BudgetKept');
});

test("a user's budget with the same name is never changed", async () => {
  add(NAME, { app: 'other' });
  const before = stored();
  expect((await reconcile())?.reason).toBe('NameTaken');
  await reconcile({ instances: 0 });
  expect(stored()).toEqual(before);
});

test('a budget that was restored without its owner is taken over, and keeps its labels', async () => {
  const labels = { [LABEL.job]: 'shop', team: 'blue' };
  add(NAME, { [LABEL.jobUid]: 'uid-earlier' }, { labels });
  await reconcile();
  expect(stored()).toMatchObject([
    {
      metadata: { labels, ownerReferences: [{ uid: 'uid-shop' }] },
      spec: { selector: { matchLabels: { [LABEL.jobUid]: 'uid-shop' } } },
    },
  ]);
});

test('the budget is written when a Pod leaves its selector, so that Kubernetes counts again', async () => {
  await reconcile();
  const annotations = { [ANNOTATION.killedAt]: '2026-01-01T00:00:00Z' };
  await reconcile({}, [taskPod({ annotations, metadata: { labels: {} } })]);
  expect(stored()[0]?.metadata.annotations?.[ANNOTATION.leftPods]).toBeDefined();
});

test('a failed write is repeated after 100 ms, and the pause then doubles', async () => {
  const triesMs: number[] = [];
  const startMs = clock.nowMs();
  create = () => {
    triesMs.push(clock.nowMs() - startMs);
    return Promise.reject(new KubeApiError('unavailable', 'no answer'));
  };
  for (let step = 0; step < 10; step++) {
    await reconcile();
    await clock.advance(100);
  }
  expect(triesMs).toEqual([0, 100, 300, 700]);
});

test('a refusal by a quota is reported, and the budget is created after 15 seconds', async () => {
  const allowed = create;
  create = () => Promise.reject(new KubeApiError('quotaExceeded', 'exceeded quota: few'));
  expect((await reconcile())?.message).toMatch(/exceeded quota: few; raise the quota/);
  create = allowed;
  expect((await reconcile())?.reason).toBe('BudgetRefused');
  await clock.advance(15_000);
  expect((await reconcile())?.reason).toBe('BudgetKept');
});

test('a budget that a webhook changes is reported', async () => {
  create = (ref, budget) => all.kube.create(ref, { ...budget, spec: { maxUnavailable: 1 } });
  expect((await reconcile())?.reason).toBe('BudgetChanged');
});
