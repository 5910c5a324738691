import { expect, test } from '@jest/globals';
import { sleep } from '../../common/ports/clock.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { plainWorld } from './exampleWorld.ts';

const templateOf = (cpus: string) => ({ image: 'shop:1', resources: { cpus, mem: '64Mi' } });

/** One node of 2 CPUs runs `batch/old`. The Pod of `batch/slow` is created only after `finish`. */
async function withSlowLaunch() {
  const world = plainWorld();
  const created = Promise.withResolvers<void>();
  const hooks = { onDryRun: () => Promise.resolve() };
  const kube = directClient(world.api, 'operator');
  const create = kube.create.bind(kube);
  kube.create = async (ref, object, options) => {
    const { namespace, name } = object.metadata;
    if (ref.plural === PODS.plural && options?.dryRun === true) {
      if (namespace === 'web') await hooks.onDryRun();
    } else if (ref.plural === PODS.plural && name.startsWith('slow-')) await created.promise;
    return await create(ref, object, options);
  };
  for (const path of ['batch', 'web']) world.role(path);
  world.addNode('node-1', { cpu: '2' });
  await world.startLeader({ kube });
  for (const name of ['batch/old', 'batch/slow']) {
    world.make(SERVICE_JOBS, name, { role: 'batch', template: templateOf('1') });
    await world.clock.advance(3_000);
  }
  const addWeb = (spec: object) =>
    world.make(SERVICE_JOBS, 'web/web', { role: 'web', tier: 'production', ...spec });
  const attempts = () =>
    (world.serviceStatus('web/web').preemptions ?? []).map(({ phase, victims }) => ({
      phase,
      victims: victims.filter(({ uid }) => uid !== '').length,
    }));
  return { world, hooks, addWeb, attempts, finish: () => created.resolve() };
}

const PREEMPTORS = [
  { what: 'a task', spec: { template: templateOf('2') }, victims: [2] },
  {
    what: 'a gang',
    spec: { template: templateOf('1'), instances: 2, gang: { minCount: 2 } },
    victims: [1, 1],
  },
];

const completed = (counts: readonly number[]) =>
  counts.map((victims) => ({ phase: 'Completed', victims }));

test.each(PREEMPTORS)('$what stops nothing until all its victims exist', async (row) => {
  const { world, addWeb, attempts, finish } = await withSlowLaunch();
  addWeb(row.spec);
  await world.clock.advance(10_000);
  expect([attempts(), world.serviceStatus('batch/old').preempted ?? []]).toEqual([[], []]);
  finish();
  await world.clock.advance(45_000);
  expect(attempts()).toEqual(completed(row.victims));
});

test.each(PREEMPTORS)('$what keeps a victim that is created during the dry runs', async (row) => {
  const { world, hooks, addWeb, attempts, finish } = await withSlowLaunch();
  addWeb(row.spec);
  await world.clock.advance(500);
  let storedAtOnce = 0;
  hooks.onDryRun = async () => {
    hooks.onDryRun = () => Promise.resolve();
    finish();
    await sleep(world.clock, 100);
    world.clock.setTimer(50, () => {
      storedAtOnce = attempts().length;
    });
  };
  await world.clock.advance(45_000);
  expect([storedAtOnce, attempts()]).toEqual([row.victims.length, completed(row.victims)]);
});
