import { expect, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { OperatorWorld } from '../support/operatorWorld.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { createTestOperator } from '../support/testOperator.ts';

const jobOf = ({ metadata }: Pod) => metadata.labels?.['mezzo.dev/job'];

test('a new leader does not start a task in held room while its role is at its limit', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const liveJobs = () =>
    ([...all.api.all(PODS)] as Pod[])
      .filter(({ status }) => status?.phase !== 'Succeeded' && status?.phase !== 'Failed')
      .map(jobOf);
  const makeJob = (name: string, role: string, tier: string, node: string) =>
    all.make(SERVICE_JOBS, name, {
      role,
      tier,
      constraints: [{ attribute: 'hostname', operator: 'In', values: [node] }],
      template: { image: 'a:1', resources: { cpus: '2', mem: '64Mi' }, killGraceSeconds: 100 },
    });
  const startOperator = (identity: string) => {
    const own = clock.forProcess();
    const kube = directClient(all.api, identity, () =>
      own.state === 'killed' ? 'killed' : undefined,
    );
    void createTestOperator({ kube, clock: own, config: { identity } }).start();
    return own;
  };
  pretendKubelet({ api: all.api, stopMsOf: (pod) => (jobOf(pod) === 'old' ? 90_000 : 500) });
  for (const node of ['node-1', 'node-2']) all.node(node, { cpu: '2', memory: '8Gi', pods: '110' });
  for (const path of ['eng', 'ops']) all.make(ROLES, path, { path });
  all.make(QUOTAS, 'eng', { role: 'eng', limits: { cpus: '2' } });
  makeJob('batch', 'ops', 'preemptible', 'node-1');
  makeJob('old', 'eng', 'production', 'node-2');
  const leader = startOperator('one');
  await clock.advance(20_000);

  // The job `new` preempts `batch`, and then waits for the quota of `old`, which stops slowly.
  const keyOf = (name: string) => ({ name, namespace: 'apps' });
  all.api.patch(SERVICE_JOBS, keyOf('old'), 'merge', { spec: { instances: 0 } });
  makeJob('new', 'eng', 'production', 'node-1');
  await clock.advance(20_000);
  const { status } = all.api.get(SERVICE_JOBS, keyOf('new')) as ServiceJobObject;
  expect(status?.preemptions).toMatchObject([{ phase: 'Held' }]);

  leader.kill();
  startOperator('two');
  await clock.advance(60_000);
  expect(liveJobs()).toEqual(['old']);
  await clock.advance(20_000);
  expect(liveJobs()).toEqual(['new']);
});
