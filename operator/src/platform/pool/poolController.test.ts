import { expect, test } from '@jest/globals';
import { NODES } from '../../../../common/schema/kubeKinds.ts';
import { POOLS, type PoolObject } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { nodeOf, OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { createPoolController } from './poolController.ts';

const H100 = { selector: { model: 'H100' } };
const BY_MODEL = { byLabel: 'model' };

/** Returns the status of the last Pool, with one node for each model and a task on the first. */
async function statusOf(specs: readonly object[], models: readonly string[]) {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  for (const [at, spec] of specs.entries()) all.make(POOLS, `p${at + 1}`, spec);
  for (const [at, model] of models.entries()) {
    const metadata = { name: `node-${at + 1}`, labels: { model } };
    all.api.create(NODES, nodeOf(metadata.name, {}, { metadata }));
  }
  all.pod(taskPod({}));
  const [{ world, kube }, name] = [all, `p${specs.length}`];
  await createPoolController({ world, kube, clock, capacityOf: () => ({ cpus: 4000 }) }).reconcile(
    name,
  );
  return (all.api.get(POOLS, { name }) as PoolObject).status;
}

test('a Pool with byLabel reports each of its pools, and their sum', async () => {
  expect(await statusOf([BY_MODEL], ['T4', 'T4', 'H100'])).toMatchObject({
    agents: 3,
    capacity: { cpus: '8' },
    allocated: { cpus: '1' },
    pools: [
      { name: 'p1/H100', agents: 1, allocated: { cpus: '0' } },
      { name: 'p1/T4', agents: 2, allocated: { cpus: '1' } },
    ],
  });
});

test.each<[string, string, object[], string[], string]>([
  ['NoNodesYet', 'True', [H100], ['T4'], 'no node matches model=H100 yet'],
  ['InEffect', 'True', [H100, BY_MODEL], ['T4', 'H100'], 'Pool p1 takes 1 of the 2 matching nodes'],
  ['NodesTaken', 'False', [H100, H100], ['H100'], 'Pool p1 takes every matching node'],
  [
    'TooManyPools',
    'False',
    [BY_MODEL],
    Array.from({ length: 66 }, (_, at) => `m${at}`),
    'default keeps 2 of',
  ],
])('with the reason %s, Ready is %s', async (reason, status, specs, models, message) => {
  const [ready, progress] = (await statusOf(specs, models))?.conditions ?? [];
  expect(ready).toMatchObject({ reason, status, message: expect.stringContaining(message) });
  expect(progress?.type).toBe(status === 'True' ? undefined : 'Reconciling');
});
