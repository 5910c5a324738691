import { expect, test } from '@jest/globals';
import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  API_VERSION,
  QUOTAS,
  type QuotaObject,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
} from '../../common/schema/mezzoKinds.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { startOperatorIn } from '../support/testOperator.ts';

const GPU = { cpus: 1, 'nvidia.com/gpu': 1 };
const SIZE = { cpu: '4', memory: '8Gi', pods: '110', 'nvidia.com/gpu': '4' };

// No kubelet runs here, so the Pod of the dead node never ends.
test('a task and a reservation on a dead node leave the limit to the replacement', async () => {
  const clock = new FakeClock();
  const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  const make = (ref: ResourceRef, spec: object, namespace?: string): void => {
    const metadata = { name: 'ml', ...(namespace === undefined ? {} : { namespace }) };
    api.create(ref, { apiVersion: API_VERSION, kind: ref.kind, metadata, spec } as KubeObject);
  };
  const nodesOfPods = () => [...(api.all(PODS) as Iterable<Pod>)].map(({ spec }) => spec.nodeName);
  api.create(NODES, nodeOf('node-1', SIZE));
  const operator = await startOperatorIn(api, clock);
  make(ROLES, { path: 'ml' });
  make(QUOTAS, { role: 'ml', limits: { 'nvidia.com/gpu': 1 } });
  make(RESERVATIONS, { role: 'ml', agent: 'node-1', resources: GPU });
  await clock.advance(2_000);
  make(SERVICE_JOBS, { role: 'ml', instances: 2, template: { image: 'a', resources: GPU } }, 'lab');
  await clock.advance(2_000);
  expect(nodesOfPods()).toEqual(['node-1']);

  const lastTransitionTime = new Date(clock.nowMs() - 600_000).toISOString();
  const conditions = [{ type: 'Ready', status: 'Unknown', lastTransitionTime }];
  api.patch(
    NODES,
    { name: 'node-1' },
    'merge',
    { status: { conditions } },
    { subresource: 'status' },
  );
  api.create(NODES, nodeOf('node-2', SIZE));
  await clock.advance(40_000);
  expect(nodesOfPods()).toEqual(['node-1', 'node-2']);
  expect((api.get(QUOTAS, { name: 'ml' }) as QuotaObject).status?.consumed?.['gpus']).toBe('1');
  await Promise.all([operator.stop(), clock.advance(1_000)]);
});
