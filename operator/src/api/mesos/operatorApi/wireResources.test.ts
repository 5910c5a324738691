import { expect, test } from '@jest/globals';
import { frameworkId } from '../../../../../common/model/ids.ts';
import { RESERVATIONS } from '../../../../../common/schema/mezzoKinds.ts';
import { clusterOf } from '../../../../../test/support/clusterOf.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import {
  FrameworkHarness,
  launchOf,
  taskInfo,
} from '../../../../../test/support/frameworkHarness.ts';
import type { ViewedAgent } from '../../../mesosAdmin/state/types.ts';
import { legacyState } from './legacyState.ts';
import type { MasterFacts } from './masterFacts.ts';
import { agentResources } from './wireResources.ts';

const FACTS: MasterFacts = {
  id: 'mezzo-1',
  pid: 'master@10.0.0.9:5050',
  hostname: 'master.test',
  ip: '10.0.0.9',
  port: 5050,
  startMs: 0,
  electedMs: 0,
  buildUser: 'mezzo',
  capabilities: [],
};

test("agents, offers and tasks include their ports, and a container's id matches the id reported to its framework", async () => {
  const clock = new FakeClock();
  const agentPorts = { begin: 31000, end: 31009 };
  const world = new FrameworkHarness(clock, { agentPorts });
  const who = await world.subscribe();
  const offered = { resources: { cpus: 4000, mem: 2 ** 30 } };
  const { id } = world.scheduling.offer(frameworkId(who.id), offered);
  const ports = {
    name: 'ports',
    type: 'RANGES',
    ranges: { range: [{ begin: 31003, end: 31003 }] },
  };
  const info = taskInfo('a') as { resources: object[] };
  const task = { ...info, resources: [...info.resources, ports] };
  world.call(who, 'ACCEPT', launchOf([id], [task]));
  await clock.settle();
  const state = { running: { startedAt: '2026-01-01T00:00:00Z' } };
  const containerStatuses = [{ name: 'task', state, containerID: 'containerd://c0ffee' }];
  world.report('a', 'Running', state, { containerStatuses });
  await clock.settle();
  for (const status of who.sink.updates()) world.acknowledge(who, status);
  world.scheduling.offer(frameworkId(who.id), offered);
  const view = clusterOf(world, agentPorts);
  const { slaves, frameworks } = JSON.parse(
    JSON.stringify(legacyState(view, FACTS, undefined)),
  ) as {
    slaves: { [field: string]: { ports?: string } }[];
    frameworks: { tasks: object[]; offers: object[] }[];
  };
  world.stop();
  expect(slaves[0]).toMatchObject({
    resources: { ports: '[31000-31009]' },
    used_resources: { ports: '[31003-31003]' },
    offered_resources: { ports: '[31000-31002, 31004-31009]' },
  });
  const containerId = who.sink.updates('a').at(-1)?.container_status?.container_id;
  expect(containerId).toEqual({ value: 'c0ffee' });
  expect(frameworks[0]).toMatchObject({
    tasks: [
      {
        resources: { ports: '[31003-31003]' },
        statuses: [{ container_status: { container_id: containerId } }],
      },
    ],
    offers: [{ resources: { ports: '[31000-31002, 31004-31009]' } }],
  });
});

test('a persistent volume is listed separately from the rest of its reservation', () => {
  const world = new FrameworkHarness(new FakeClock());
  const plain = { role: 'eng', agent: 'node-1', resources: { disk: '32Mi' } };
  const volume = { id: 'data', containerPath: 'data', from: [{ reservation: 'r', disk: '12Mi' }] };
  for (const [name, spec] of Object.entries({
    r: plain,
    v: { ...plain, resources: { disk: '12Mi' }, parent: 'r', volume },
  })) {
    const object = { apiVersion: 'mezzo.dev/v1alpha1', kind: 'Reservation', metadata: { name } };
    world.api.create(RESERVATIONS, { ...object, spec } as never);
  }
  const [agent] = clusterOf(world).agents;
  world.stop();
  const { reserved } = agentResources(agent as ViewedAgent);
  expect(reserved.map(({ resource }) => [resource.scalar?.value, resource.disk])).toEqual([
    [20, undefined],
    [12, { persistence: { id: 'data' } }],
  ]);
});
