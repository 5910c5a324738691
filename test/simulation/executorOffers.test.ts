import { expect, test } from '@jest/globals';
import { sleep } from '../../common/ports/clock.ts';
import { taskViewOf } from '../../operator/src/tasks/taskView.ts';
import { EXECUTOR } from '../support/executorHarness.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { launchOf, taskInfo } from '../support/frameworkHarness.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { plainWorld } from './exampleWorld.ts';

/** The offers of an agent while tasks join a custom executor there, and the API server is slow. */

const DELAY_MS = 3_000;

async function start(reservedCpus = 0) {
  const world = plainWorld();
  world.role('web');
  world.addNode('node-1', { cpu: '4', 'ephemeral-storage': '1Gi' });
  if (reservedCpus > 0)
    world.reserve('web', {
      role: 'web',
      agent: 'node-1',
      resources: { cpus: String(reservedCpus) },
    });
  const kube = directClient(world.api, 'operator');
  const patch = kube.patch.bind(kube);
  // The watch shows each write to a Pod before its response arrives.
  kube.patch = async (ref, ...others) => {
    const written = await patch(ref, ...others);
    if (ref.kind === 'Pod') await sleep(world.clock, DELAY_MS);
    return written as never;
  };
  const config = { frameworks: { recoveryGraceMs: 0 } };
  const operator = await world.startLeader({ kube, config });
  const hello = { node: 'node-1', endpoint: '192.0.2.1:5051', executors: [] };
  operator.hub()?.openExecutorLink(hello, { send() {}, end() {} });
  const framework = new PretendFramework(world.clock, 'web');
  framework.isSilent = true;
  await framework.subscribe(operator);
  await world.clock.advance(2_000);

  const offers = () =>
    framework.events.flatMap((event) => (event.type === 'OFFERS' ? event.offers.offers : []));
  /** Accepts the offers, and forgets the events so far. */
  const launch = (ids: readonly string[], amounts: Record<string, number>): void => {
    const resources = Object.entries(amounts).map(([name, value]) => ({
      name,
      type: 'SCALAR',
      scalar: { value },
    }));
    const tasks = ids.map((id) =>
      taskInfo(id, { command: undefined, executor: EXECUTOR, resources }),
    );
    const offerIds = offers().map(({ id }) => id.value);
    const accept = { ...launchOf(offerIds, tasks), filters: { refuse_seconds: 0 } };
    framework.events.length = 0;
    framework.call({ type: 'ACCEPT', accept });
  };
  launch(['first'], { cpus: 0.9, mem: 32 });
  await world.clock.advance(2_000);
  return { world, framework, offers, launch };
}

test.each([
  ['one task joins', ['a'], { cpus: 1.5, mem: 32 }],
  ['three tasks join', ['a', 'b', 'c'], { cpus: 0.5, mem: 32 }],
  ['a task with disk joins', ['a'], { cpus: 1.5, mem: 32, disk: 100 }],
])('the rest of an agent stays offered while %s an executor', async (_, ids, amounts) => {
  const { world, framework, offers, launch } = await start();
  launch(ids, amounts);
  await world.clock.advance(5 * DELAY_MS);
  expect(world.pods[0]?.spec.containers[0]?.resources?.requests).toMatchObject({ cpu: '2500m' });
  expect(framework.types()).not.toContain('RESCIND');
  const cpus = offers().flatMap(({ resources }) => resources.filter(({ name }) => name === 'cpus'));
  expect(cpus).toMatchObject([{ scalar: { value: 1.5 } }]);
});

test.each([2, 3])(
  'no offer is rescinded if a task joins an executor on %d reserved CPUs',
  async (cpus) => {
    const { world, framework, launch } = await start(cpus);
    launch(['a'], { cpus: 1.5, mem: 32 });
    await world.clock.advance(5 * DELAY_MS);
    expect(world.pods.map(taskViewOf)).toMatchObject([
      { reserved: { cpus: Math.min(2_500, cpus * 1_000) } },
    ]);
    expect(framework.types().filter((type) => type !== 'HEARTBEAT')).toEqual(['OFFERS']);
  },
);
