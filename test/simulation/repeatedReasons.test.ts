import { expect, test } from '@jest/globals';
import { explainJob } from '../../cli/src/job/show.ts';
import type { JobObject } from '../../cli/src/objects.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { plainWorld } from './exampleWorld.ts';

const ONE_PER_NODE = [{ attribute: 'hostname', operator: 'MaxPerValue', limit: 1 }];

/** Explains a production service of three instances, on two nodes that also run preemptible tasks. */
async function whyOf(cpus: string, spec: object): Promise<string> {
  const world = plainWorld([2, 2]);
  world.role('eng');
  world.quota('eng', { guarantees: { cpus: '1', mem: '1Gi' } });
  const template = { image: 'good:1', resources: { cpus: '100m', mem: '32Mi' } };
  world.make(SERVICE_JOBS, 'batch', { role: 'eng', instances: 2, template });
  const { metadata } = world.make(SERVICE_JOBS, 'hello', {
    role: 'eng',
    tier: 'production',
    instances: 3,
    template: { ...template, resources: { ...template.resources, cpus } },
    ...spec,
  });
  await world.startLeader();
  await world.clock.advance(30_000);
  const job = [...world.api.all(SERVICE_JOBS)].find((one) => one.metadata.uid === metadata.uid);
  return explainJob(job as JobObject);
}

test('a reason does not repeat an obstacle that preemption leaves as it is', async () => {
  expect((await whyOf('100m', { constraints: ONE_PER_NODE })).split('\n')).toEqual([
    '2 of 3 instances run, 1 wait: none of 2 nodes fits; 2 nodes break the constraint on hostname',
    'the job is number 1 in the queue of its role',
  ]);
});

test('a reason still says that preemption would free too little', async () => {
  expect(await whyOf('1500m', {})).toMatch(/preemption would not help: .* too little cpus free/);
});
