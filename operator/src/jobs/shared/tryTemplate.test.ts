import { expect, test } from '@jest/globals';
import {
  MAINTENANCE_WINDOWS,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { PodTrials } from '../../workloads/podTrials.ts';
import { tryTemplate } from './tryTemplate.ts';

test('dry-runs a podTemplate while instances are missing or about to leave a draining agent', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const trials = new PodTrials({ kube: all.kube, clock });
  const podTemplate = { spec: { containers: [{ name: 'web', image: 'app:1' }] } };
  const job = all.make(SERVICE_JOBS, 'shop', {
    role: 'web',
    instances: 2,
    podTemplate,
  }) as ServiceJobObject;
  const { uid: jobUid = '' } = job.metadata;
  const trial = async (observedGeneration = 1): Promise<string | undefined> => {
    const options = { kind: 'ServiceJob', world: all.world, trials } as const;
    const stored = { ...job, status: { observedGeneration } };
    return (await tryTemplate(options, stored, { hash: 'hash-1', spec: job.spec }))?.kind;
  };
  const run = (instance: number): void => {
    all.pod(taskPod({ jobUid, instance, agent: `node-${instance}`, status: RUNNING }));
  };
  run(0);
  expect(await trial()).toBe('admitted');
  run(1);
  expect(await trial()).toBeUndefined();
  // The spec has changed, and may have a misspelt field.
  expect(await trial(0)).toBe('admitted');

  const window = { agents: ['node-1'], start: '2026-01-01T00:00:00Z', durationSeconds: 60 };
  all.make(MAINTENANCE_WINDOWS, 'w', window);
  const agents = [{ name: 'node-1', state: 'Draining', tasksLeft: 1 }];
  const status = { phase: 'Active', agents };
  all.api.patch(MAINTENANCE_WINDOWS, { name: 'w' }, 'merge', { status }, { subresource: 'status' });
  expect(await trial()).toBe('admitted');
});
