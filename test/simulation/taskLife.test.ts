import { describe, expect, test } from '@jest/globals';
import { ANNOTATION, LABEL } from '../../common/model/labels.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import {
  CONTROLLER_REVISIONS,
  DISRUPTION_BUDGETS,
  EVENTS,
  PODS,
  SERVICES,
} from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  CRON_JOBS,
  type CronJobObject,
  ROLES,
  SERVICE_JOBS,
} from '../../common/schema/mezzoKinds.ts';
import { podTemplateOf } from './jobs.ts';
import { KEY, Shop } from './shop.ts';

/** Tests of tasks with sidecars, probes and mistaken templates, and of tasks without a job. */

const namesOf = (pods: readonly Pod[]): string[] => pods.map(({ metadata }) => metadata.name);

/** Changes the spec of each new Pod, as admission does. */
function admitAs(shop: Shop, change: (spec: Pod['spec']) => Pod['spec']): void {
  shop.admitPods((pod) => ({ ...pod, spec: change(pod.spec) }));
}

describe('beside an injected sidecar', () => {
  const inject = (spec: Pod['spec']): Pod['spec'] => ({
    ...spec,
    containers: [...spec.containers, { name: 'proxy', image: 'proxy:1' }],
  });

  test('a service whose program failed is replaced once the sidecar has stopped', async () => {
    const shop = new Shop({ instances: 1, image: 'lingers:1' });
    admitAs(shop, inject);
    shop.stopMs.set('lingers:1', 33_000);
    await shop.clock.advance(52_000);
    expect(shop.report).toMatch(/other containers of the ended task .* Error: exited with 3/);
    expect(shop.pods).toHaveLength(1);
    await shop.clock.advance(3_000);
    expect(namesOf(shop.live)).toEqual([expect.stringMatching(/-0-1$/)]);
    expect(shop.job.status?.recentFailures).toMatchObject([{ message: 'exited with 3' }]);
  });

  test('an AdhocJob whose program finished succeeds, and its Pod is stopped', async () => {
    const shop = new Shop({ instances: 0 });
    admitAs(shop, inject);
    shop.make(ADHOC_JOBS, KEY.name, { role: 'eng', podTemplate: podTemplateOf('finishes:1') });
    await shop.clock.advance(30_000);
    const { status } = shop.api.get(ADHOC_JOBS, KEY) as AdhocJobObject;
    expect(status).toMatchObject({ result: 'Succeeded', failures: 0 });
    expect([shop.pods.length, shop.live.length]).toEqual([1, 0]);
  });
});

test('an update that never gets ready names the probe and its last result', async () => {
  const update = { progressDeadlineSeconds: 20, watchSeconds: 1 };
  const shop = await Shop.running({ instances: 1, podTemplate: podTemplateOf('good:1'), update });
  const readinessProbe = { httpGet: { path: '/healthz', port: 8080 } };
  shop.change({ podTemplate: podTemplateOf('hangs:2', { readinessProbe }) });
  await shop.until('started', () => shop.live.length === 2);
  shop.api.create(EVENTS, {
    metadata: { ...KEY, name: 'probe' },
    reason: 'Unhealthy',
    regarding: { uid: shop.live[1]?.metadata.uid, fieldPath: 'spec.containers{web}' },
    note: 'Readiness probe failed: HTTP probe failed with statuscode: 404',
  } as KubeObject);
  await shop.untilState('ROLLED_BACK');
  expect(shop.job.status?.update?.message).toMatch(
    /readinessProbe of container web \(GET \/healthz on port 8080\).*statuscode: 404/,
  );
});

describe('a mistaken podTemplate', () => {
  const cronOf = async (shop: Shop, template: object): Promise<string> => {
    const jobTemplate = { spec: { role: 'eng', podTemplate: template } };
    shop.make(CRON_JOBS, KEY.name, { schedule: '0 0 29 2 *', jobTemplate });
    await shop.clock.advance(5_000);
    return JSON.stringify((shop.api.get(CRON_JOBS, KEY) as CronJobObject).status?.conditions);
  };

  test('runs without a misspelt field, which a ServiceJob and a CronJob name', async () => {
    const template = podTemplateOf('good:1', {}, { hostnme: 'web' });
    const shop = new Shop({ instances: 1, podTemplate: template });
    admitAs(shop, (spec) => ({ ...spec, hostnme: undefined }));
    expect(await cronOf(shop, template)).toContain('jobTemplate.spec.podTemplate.spec.hostnme');
    expect(shop.report).toMatch(/^AllInstancesRunning: 1 of 1 .* spec.podTemplate.spec.hostnme/);
  });

  test('is reported with the field of the wrong type, and runs once corrected', async () => {
    const template = podTemplateOf('good:1', {}, { tolerations: { key: 'gpu' } });
    const shop = new Shop({ instances: 1, podTemplate: template });
    expect(await cronOf(shop, template)).toMatch(/PodInvalid.*spec.tolerations must be a list/);
    expect(shop.report).toMatch(/^PodInvalid: .*spec.podTemplate.spec.tolerations must be a list/);
    expect(shop.pods).toEqual([]);
    shop.change({ podTemplate: podTemplateOf('good:1', {}, { tolerations: null }) });
    await shop.untilRolledOut('good:1');
  });
});

describe('after a deletion with --cascade=orphan', () => {
  async function orphaned(more = {}): Promise<{ shop: Shop; spec: object; names: string[] }> {
    const shop = await Shop.running({ instances: 2, update: { watchSeconds: 1 }, ...more });
    const { spec } = shop.job;
    const names = namesOf(shop.live);
    shop.api.patch(SERVICE_JOBS, KEY, 'merge', { metadata: { finalizers: ['orphan'] } });
    shop.api.delete(SERVICE_JOBS, KEY);
    await shop.clock.advance(2_000);
    // The garbage collector cannot orphan revisions.
    expect([...shop.api.all(CONTROLLER_REVISIONS)]).toEqual([]);
    for (const ref of [PODS, SERVICES, DISRUPTION_BUDGETS])
      for (const { metadata } of shop.api.all(ref))
        shop.api.patch(ref, metadata, 'merge', { metadata: { ownerReferences: null } });
    shop.api.patch(SERVICE_JOBS, KEY, 'merge', { metadata: { finalizers: null } });
    await shop.clock.advance(2_000);
    return { shop, spec, names };
  }

  test('the Pods outlast a new operator, count for their role, and can be deleted', async () => {
    const { shop, names } = await orphaned();
    shop.replaceOperator('two');
    await shop.clock.advance(60_000);
    expect(namesOf(shop.ready())).toEqual(names);
    expect(shop.live.flatMap(({ metadata }) => metadata.finalizers ?? [])).toEqual([]);
    expect(shop.get(ROLES, 'eng')).toMatchObject({
      status: { allocated: { cpus: '2' } },
    });
  });

  test('no budget of the job is left to block a drain', async () => {
    const { shop } = await orphaned({ sla: { minAvailable: 2 } });
    expect([...shop.api.all(DISRUPTION_BUDGETS)]).toEqual([]);
  });

  test('a ServiceJob of the same name adopts the Pods and the Service', async () => {
    const { shop, spec, names } = await orphaned({ discovery: { enabled: true } });
    const { uid } = shop.make(SERVICE_JOBS, KEY.name, spec).metadata;
    await shop.untilRolledOut('good:1');
    expect(namesOf(shop.pods)).toEqual(names);
    expect(shop.get(SERVICES, 'shop-instances')).toMatchObject({
      metadata: { ownerReferences: [{ uid }] },
      spec: { selector: { [LABEL.jobUid]: uid } },
    });
    for (const { metadata } of shop.live)
      expect(metadata).toMatchObject({
        ownerReferences: [{ uid }],
        labels: { [LABEL.jobUid]: uid },
      });
  });

  test('a ServiceJob of another role replaces the Pods one by one', async () => {
    const { shop, spec } = await orphaned();
    shop.make(SERVICE_JOBS, KEY.name, { ...spec, role: '*' });
    await shop.clock.advance(30_000);
    const roles = shop.ready().map(({ metadata }) => metadata.annotations?.[ANNOTATION.rolePath]);
    expect([roles, shop.fewestReady]).toEqual([['*', '*'], 1]);
  });
});

test.each([
  ['under one operator', false],
  ['across a restart', true],
])('a deleted Pod that another finalizer holds is replaced once, %s', async (_when, restarts) => {
  const shop = await Shop.running({ instances: 1 });
  const { api } = shop;
  const name = shop.live[0]?.metadata.name ?? '';
  const key = { name, namespace: 'apps' };
  const names = (): string[] => [...api.all(PODS)].map(({ metadata }) => metadata.name);
  api.patch(PODS, key, 'json', [{ op: 'add', path: '/metadata/finalizers/-', value: 'x.io/y' }]);
  api.delete(PODS, key);
  if (restarts) shop.replaceOperator('two');
  await shop.clock.advance(restarts ? 180_000 : 10_000);
  const successor = name.replace(/0$/, '1');
  expect(names()).toEqual([name, successor]);
  expect(shop.report).toBe('AllInstancesRunning: 1 of 1 instances run');
  expect(api.get(PODS, key)?.metadata.finalizers).toEqual(['x.io/y']);
  api.patch(PODS, key, 'merge', { metadata: { finalizers: null } });
  await shop.clock.advance(10_000);
  expect(names()).toEqual([successor]);
});
