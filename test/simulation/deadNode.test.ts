import { expect, test } from '@jest/globals';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { QUOTAS, type QuotaObject, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { ExampleWorld } from './exampleWorld.ts';

const GPU = { cpus: 1, 'nvidia.com/gpu': 1 };
const SIZE = { cpu: '4', memory: '8Gi', pods: '110', 'nvidia.com/gpu': '4' };

// No kubelet runs here, so the Pod of the dead node never ends.
test('a task and a reservation on a dead node leave the limit to the replacement', async () => {
  const world = new ExampleWorld();
  const nodesOfPods = () => world.pods.map(({ spec }) => spec.nodeName);
  world.addNode('node-1', SIZE);
  await world.startLeader();
  world.role('ml');
  world.quota('ml', { limits: { 'nvidia.com/gpu': 1 } });
  world.reserve('ml', { role: 'ml', agent: 'node-1', resources: GPU });
  await world.clock.advance(2_000);
  world.make(SERVICE_JOBS, 'ml', {
    role: 'ml',
    instances: 2,
    template: { image: 'a', resources: GPU },
  });
  await world.clock.advance(2_000);
  expect(nodesOfPods()).toEqual(['node-1']);

  const lastTransitionTime = new Date(world.clock.nowMs() - 600_000).toISOString();
  const conditions = [{ type: 'Ready', status: 'Unknown', lastTransitionTime }];
  world.setStatus(NODES, { name: 'node-1' }, { conditions });
  world.addNode('node-2', SIZE);
  await world.clock.advance(40_000);
  expect(nodesOfPods()).toEqual(['node-1', 'node-2']);
  expect((world.get(QUOTAS, 'ml') as QuotaObject).status?.consumed?.['gpus']).toBe('1');
});
