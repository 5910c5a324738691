import { expect, test } from '@jest/globals';
import { type KubeApi, KubeApiError } from '../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import {
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';

const HOUR_MS = 3_600_000;

test.each<[string, KubeApiError]>([
  ['an admission webhook is down', new KubeApiError('undecided', 'failed calling webhook "a"')],
  [
    'the API server returns errors',
    new KubeApiError('unknownOutcome', 'request timed out', { status: 500 }),
  ],
])(
  'while %s, Pod creation is retried about once a minute and the task holds no resources',
  async (_what, fault) => {
    const clock = new FakeClock();
    const all = new OperatorWorld(clock);
    let creates = 0;
    let isDown = true;
    const create: KubeApi['create'] = async (ref, object, options) => {
      // The outage begins after the template's dry run. webhookOutage.test.ts has an earlier one.
      if (ref !== PODS || options?.dryRun === true)
        return await all.kube.create(ref, object, options);
      creates += 1;
      if (isDown) throw fault;
      return await all.kube.create(ref, object, options);
    };
    const kube = new Proxy(all.kube, {
      get: (target, name: keyof KubeApi) =>
        name === 'create' ? create : target[name].bind(target),
    });
    const operator = new ControllersByHand(all, clock, { kube });
    all.make(ROLES, 'web', { path: 'web' });
    all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
    const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
    all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 1, template });
    await operator.reconcile('serviceJob', 'apps/shop');
    await clock.advance(HOUR_MS);
    expect(creates).toBeLessThanOrEqual(60);
    expect(creates).toBeGreaterThan(40);
    await operator.reconcile('serviceJob', 'apps/shop');
    const job = all.api.get(SERVICE_JOBS, { name: 'shop', namespace: 'apps' }) as ServiceJobObject;
    expect(job.status?.pending?.summary).toContain(fault.message);
    isDown = false;
    // Wait for the maximum back-off, plus the 15 s during which the Pod of a failed create may
    // still appear.
    await clock.advance(66_000 + 15_000 + 1_000);
    expect([...all.api.all(PODS)]).toHaveLength(1);
  },
);
