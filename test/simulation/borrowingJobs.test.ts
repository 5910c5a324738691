import { describe, expect, test } from '@jest/globals';
import { ANNOTATION } from '../../common/model/labels.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { asBorrower, withLentCpuAsLimit } from '../../operator/src/tasks/borrowerShape.ts';
import { kubeError } from '../../sandbox/fakeApi/errors.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { GuestWorld } from './guests/guestWorld.ts';

const LENT = 'mezzo.dev/revocable-cpu';
const BORROWS = { tier: 'revocable', cpus: 0.5, memGi: 1 } as const;
const ORDINARY = { cpu: '0', memory: '1Gi', [LENT]: '500' };
const LIMITED = { ...ORDINARY, cpu: '500m' };

async function lending(limitsBorrowers: boolean) {
  const world = await GuestWorld.start({ nodes: [4] });
  await world.lend('node-1', 2000, { limitsBorrowers });
  return world;
}

const shapeOf = ({ metadata, spec }: Pod) => ({
  ...spec.containers[0]?.resources,
  annotated: metadata.annotations?.[ANNOTATION.resources],
});

const MESHED = ['500m', '300m'];
const cpuLimitsOf = ({ spec }: Pod) => spec.containers.map((it) => it.resources?.limits?.['cpu']);

/** Adds a sidecar to each new Pod, and then does what the chart does without the actuator. */
function injectSidecars({ api }: GuestWorld): void {
  const sidecar = { name: 'mesh', image: 'mesh', resources: { requests: { cpu: '300m' } } };
  api.admissions.add((object, { ref, old }) => {
    if (ref.plural !== PODS.plural || old !== undefined) return object;
    const { spec } = object as Pod;
    const meshed = { ...spec, containers: [...spec.containers, sidecar] };
    return { ...object, spec: withLentCpuAsLimit(asBorrower(meshed)) };
  });
}

describe('the task of a revocable template', () => {
  test.each([
    ['with', true, { requests: ORDINARY, limits: ORDINARY, annotated: undefined }],
    ['without', false, { requests: ORDINARY, limits: LIMITED, annotated: undefined }],
  ])(
    'has its memory limit, and the CPU limit for a node %s an actuator',
    async (_what, limitsBorrowers, shape) => {
      const world = await lending(limitsBorrowers);
      await world.serve('scan', 'batch', 1, BORROWS);
      expect(world.runningTasks('scan').map(shapeOf)).toEqual([shape]);
    },
  );

  test('goes on when the actuator comes, and counts as much as one that may burst', async () => {
    const world = await lending(false);
    world.quota('batch', { limits: { mem: '2Gi' } });
    await world.serve('scan', 'batch', 1, BORROWS);
    const [old] = world.runningTasks('scan');
    await world.lend('node-1', 2000, { limitsBorrowers: true });
    world.edit(SERVICE_JOBS, 'scan', { instances: 3 });
    await world.pass(20);
    const tasks = world.runningTasks('scan');
    expect(tasks.map((pod) => shapeOf(pod).limits)).toEqual([LIMITED, ORDINARY]);
    expect(tasks[0]?.metadata.uid).toBe(old?.metadata.uid);
  });

  test.each([
    ['a ResourceQuota', 'quotaExceeded', 'exceeded quota: q, requested: requests.memory=1Gi'],
    ['a LimitRange', 'forbidden', 'maximum memory usage per Container is 512Mi, but limit is 1Gi'],
  ] as const)('does not start if %s refuses its memory', async (_what, code, message) => {
    const world = await lending(true);
    world.api.admissions.add((object, { ref }) => {
      if (ref.plural === PODS.plural && shapeOf(object as Pod).limits?.['memory'] === '1Gi')
        throw kubeError(code, message);
      return object;
    });
    world.service('scan', 'batch', 2, BORROWS);
    await world.pass(10);
    expect(world.live).toEqual([]);
    expect(world.conditionOf(SERVICE_JOBS, 'scan')?.message).toContain(message.slice(-12));
  });

  test('borrows for the sidecar of a mesh too, and no more than the node lends', async () => {
    const world = await lending(false);
    injectSidecars(world);
    world.service('scan', 'batch', 4, BORROWS);
    await world.pass(20);
    expect(world.live.map(cpuLimitsOf)).toEqual([MESHED, MESHED]);
  });
});

class Borrower extends PretendFramework {
  protected override isRevocable = true;
  protected override readonly capabilities = ['MULTI_ROLE', 'REVOCABLE_RESOURCES'];
  protected override otherResources = { mem: 1024 };
}

test.each([
  ['with', true, ORDINARY],
  ['without', false, LIMITED],
])(
  "a framework's tasks get the same shape %s an actuator, and each is charged once",
  async (_what, limitsBorrowers, limits) => {
    const world = await lending(limitsBorrowers);
    world.quota('batch', { limits: { mem: '2Gi' } });
    const framework = Object.assign(new Borrower(world.clock, 'batch'), { cpus: 0.5, wanted: 1 });
    await framework.subscribe(world.leader.operator);
    await world.until(() => world.live.length === 1);
    framework.wanted = 2;
    await world.pass(20);
    const shape = { requests: ORDINARY, limits, annotated: undefined };
    expect(world.live.map(shapeOf)).toEqual([shape, shape]);
  },
);

test("a framework's tasks borrow for the sidecar of a mesh too, and no more than the node lends", async () => {
  const world = await lending(false);
  injectSidecars(world);
  const framework = Object.assign(new Borrower(world.clock, 'batch'), { cpus: 0.5, wanted: 4 });
  await framework.subscribe(world.leader.operator);
  await world.pass(30);
  expect(world.live.map(cpuLimitsOf)).toEqual([MESHED, MESHED]);
});

describe('a revocable podTemplate', () => {
  const run = (world: GuestWorld, resources: object, instances = 1) => {
    const containers = [{ name: 'main', image: 'app:1', resources }];
    const podTemplate = { metadata: { labels: { app: 'scan' } }, spec: { containers } };
    world.make(SERVICE_JOBS, 'scan', { role: 'batch', tier: 'revocable', instances, podTemplate });
  };

  test('borrows its CPU request, and is limited to it without an actuator', async () => {
    const world = await lending(false);
    await world.deploy('web/shop', 4);
    run(world, { requests: { cpu: '500m', memory: '1Gi' } }, 5);
    await world.pass(10);
    const shape = {
      requests: ORDINARY,
      limits: { cpu: '500m', [LENT]: '500' },
      annotated: undefined,
    };
    expect(world.runningTasks('scan').map(shapeOf)).toEqual([shape, shape, shape, shape]);
  });

  test('without requests borrows 100m on any node', async () => {
    const world = await lending(false);
    run(world, {});
    await world.until(() => world.runningTasks('scan').length === 1);
    expect(world.runningTasks('scan').map(shapeOf)).toMatchObject([
      { limits: { cpu: '100m', [LENT]: '100' } },
    ]);
  });

  test('with a device is refused', async () => {
    const world = await lending(true);
    run(world, { limits: { cpu: '1', 'nvidia.com/gpu': '1' } });
    await world.pass(3);
    expect(world.conditionOf(SERVICE_JOBS, 'scan')).toMatchObject({
      reason: 'PodInvalid',
      message: expect.stringContaining('a Pod with devices cannot be revocable'),
    });
  });
});
