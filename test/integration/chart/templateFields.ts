import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { type RunningServer, startServer } from '../../../common/http/server.ts';
import type { KubeApiClient } from '../../../common/kube/createKubeApi.ts';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { scheduledRunOf } from '../../../common/schema/cronRun.ts';
import {
  ADHOC_JOBS,
  CRON_JOBS,
  type CronJobObject,
  FRAMEWORKS,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { webhookArgs } from '../../../local-cluster/up/gate.ts';
import { createGateWebhook } from '../../../operator/src/api/gateWebhook.ts';
import { templateOfDeployment } from '../../support/deployment.ts';
import { silentLog as log } from '../../support/frameworkHarness.ts';
import { createCrds } from '../crds/createCrds.ts';

interface Setup {
  readonly cluster: TestCluster;
  readonly admin: KubeApiClient;
  /** Has the permissions of the operator. */
  readonly operator: KubeApiClient;
}

const namespace = 'plain';
const podTemplateWith = (container: object = {}, spec: object = {}) => ({
  spec: { containers: [{ name: 'main', image: 'app:1', ...container }], ...spec },
});
const MISSPELT = podTemplateWith({ comand: ['sleep'] });

const SPECS = new Map<ResourceRef, (podTemplate: object) => object>([
  [SERVICE_JOBS, (podTemplate) => ({ role: 'web', podTemplate })],
  [ADHOC_JOBS, (podTemplate) => ({ role: 'web', podTemplate })],
  [
    CRON_JOBS,
    (podTemplate) => ({
      schedule: '0 * * * *',
      jobTemplate: { spec: { role: 'web', podTemplate } },
    }),
  ],
  [
    FRAMEWORKS,
    (podTemplate) => ({
      principal: 'ann',
      podTemplate: { tolerations: [] },
      templates: [{ name: 'a', podTemplate }],
    }),
  ],
]);

/** Tests the webhook that refuses unknown fields. `install` must register it, and not serve it. */
export function templateFieldTests(install: () => Promise<Setup>): void {
  let all: Setup;
  let server: RunningServer;
  let cron: CronJobObject;
  const create = (ref: ResourceRef, podTemplate: object, name = 'new') => {
    const object = { metadata: { name, namespace }, spec: SPECS.get(ref)?.(podTemplate) };
    return all.admin.create<KubeObject>(ref, object, { dryRun: name === 'new' });
  };
  const change = (ref: ResourceRef, spec: unknown) =>
    all.admin.patch(ref, { name: 'stored', namespace }, 'merge', { spec }, { dryRun: true });

  beforeAll(async () => {
    all = await install();
    await createCrds(all.cluster);
    // While no operator answers, nothing is refused.
    for (const ref of [SERVICE_JOBS, FRAMEWORKS]) await create(ref, MISSPELT, 'stored');
    cron = (await create(CRON_JOBS, MISSPELT, 'stored')) as CronJobObject;
    const [, tlsDir = '', , port] = webhookArgs(all.cluster.dir);
    const app = createGateWebhook(log, { kube: all.operator, namespace: 'mezzo-system' });
    const address = { host: '127.0.0.1', port: Number(port), tlsDir };
    server = await startServer({ app, ...address, clock: createSystemClock(), log });
    const refusal = () =>
      create(SERVICE_JOBS, MISSPELT).then(
        () => undefined,
        () => true,
      );
    await waitFor('the webhook', refusal, { timeoutMs: 20_000, pollMs: 200 });
  }, 120_000);
  afterAll(async () => {
    await server?.close(0);
    await all?.operator.close();
  });

  test.each([
    { ref: SERVICE_JOBS, path: 'spec' },
    { ref: ADHOC_JOBS, path: 'spec' },
    { ref: CRON_JOBS, path: 'spec.jobTemplate.spec' },
    { ref: FRAMEWORKS, path: 'spec.templates[0]' },
  ])('refuses a new $ref.kind only with an unknown field', async ({ ref, path }) => {
    await expect(create(ref, MISSPELT)).rejects.toThrow(
      `request: unknown field "${path}.podTemplate.spec.containers[0].comand"; correct or remove it`,
    );
    await create(ref, podTemplateWith({ command: ['sleep'] }));
  });

  test('names each unknown field, and accepts the template of a Deployment', async () => {
    const template = { ...podTemplateWith({}, { hostnme: 'a' }), metadata: { lables: {} } };
    await expect(create(SERVICE_JOBS, template)).rejects.toThrow(/metadata\.lables.*spec\.hostnme/);
    await create(SERVICE_JOBS, templateOfDeployment('app:1'));
  });

  test.each([SERVICE_JOBS, CRON_JOBS, FRAMEWORKS])(
    'a stored $kind keeps its unknown field in an update, and gets no other',
    async (ref) => {
      const update = (spec: object) =>
        change(ref, SPECS.get(ref)?.(podTemplateWith({ comand: ['a'], image: 'app:2' }, spec)));
      await update({ hostname: 'a' });
      await expect(update({ hostnme: 'a' })).rejects.toThrow(/request: [^,]*spec\.hostnme"; /);
    },
  );

  test('a stored job can be rolled back, and a user can start a run of a stored CronJob', async () => {
    await change(SERVICE_JOBS, { update: { revision: 1 } });
    const run = scheduledRunOf(cron, 0);
    await all.admin.create(ADHOC_JOBS, run, { dryRun: true });
    const podTemplate = podTemplateWith({ comand: ['a'] }, { hostnme: 'a' });
    const forged = { ...run, spec: { ...run.spec, podTemplate } };
    await expect(all.admin.create(ADHOC_JOBS, forged, { dryRun: true })).rejects.toThrow('hostnme');
  });
}
