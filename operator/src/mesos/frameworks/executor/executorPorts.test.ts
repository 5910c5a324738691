import { afterEach, beforeEach, expect, test } from '@jest/globals';
import {
  EXECUTOR,
  ExecutorHarness,
  inExecutor,
  statusOf,
} from '../../../../../test/support/executorHarness.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import { dockerImage } from '../../../../../test/support/taskPods.ts';

/** Tests the ports of tasks that share an executor, on an agent with ten ports. */

let all: ExecutorHarness;
beforeEach(async () => {
  const agentPorts = { begin: 31_000, end: 31_009 };
  all = await ExecutorHarness.start(new FakeClock(), { agentPorts });
  all.world.authorizer.granted.add('alice use host-network tenants');
});
afterEach(() => all.world.stop());

const IN_HOST_NETWORK = { ...EXECUTOR, ...dockerImage('x', { network: 'HOST' }) };
const portResource = (port: number): object => ({
  name: 'ports',
  type: 'RANGES',
  ranges: { range: [{ begin: port, end: port }] },
});
const taking = (task: string, port: number, executor: object = IN_HOST_NETWORK): object =>
  inExecutor(task, { resources: [...EXECUTOR.resources, portResource(port)], executor });
const free = (): string => {
  const ports = all.offered('ports') as { ranges: { range: { begin: number; end: number }[] } };
  return ports.ranges.range.map(({ begin, end }) => `${begin}-${end}`).join(' ');
};

test('on the host network, each task holds its ports until it ends', async () => {
  const executor = {
    ...IN_HOST_NETWORK,
    resources: [...EXECUTOR.resources, portResource(31_000)],
  };
  await all.launch(taking('one', 31_001, executor), taking('two', 31_002, executor));
  expect(all.world.pods()).toHaveLength(1);
  const { hostNetwork, containers } = all.pod().spec;
  expect(hostNetwork).toBe(true);
  expect(containers[0]?.ports?.map((port) => port.containerPort)).toEqual([31_000]);
  expect(free()).toBe('31003-31009');
  await all.restart();
  expect(free()).toBe('31003-31009');
  all.run();
  // The Pod has its node's address, so only the token identifies the caller.
  const env = containers[0]?.env?.find((variable) =>
    variable.name.endsWith('AUTHENTICATION_TOKEN'),
  );
  const caller = { token: env?.value ?? '' };
  await all.call({ type: 'SUBSCRIBE', subscribe: {} }, caller);
  await all.call({ type: 'UPDATE', update: statusOf('one', 'TASK_FINISHED', 1) }, caller);
  expect(free()).toBe('31001-31001 31003-31009');
  all.exit(0);
  expect(free()).toBe('31000-31009');
});

test('two tasks of one call cannot have the same port', async () => {
  await all.launch(taking('one', 31_001), taking('two', 31_001));
  expect(all.statesOf('two')).toEqual(['TASK_ERROR REASON_TASK_INVALID']);
  expect(all.who.sink.updates('two')[0]?.message).toContain('port 31001 is not among the ports');
});

test('on a Pod network, only the first task can have ports, and later tasks with ports are rejected with a hint', async () => {
  await all.launch(taking('one', 31_001, EXECUTOR));
  expect(all.pod().spec.containers[0]?.ports).toEqual([
    { containerPort: 31_001, hostPort: 31_001, protocol: 'TCP' },
  ]);
  await all.launch(taking('two', 31_002, EXECUTOR), inExecutor('three'));
  expect(all.statesOf('two')).toEqual(['TASK_ERROR REASON_TASK_INVALID']);
  expect(all.who.sink.updates('two')[0]?.message).toContain('executor.container.docker.network');
  expect(all.statesOf('three')).toEqual([]);
  expect(free()).toBe('31000-31000 31002-31009');
});

test('the host network requires the framework to have the host-network privilege', async () => {
  all.world.authorizer.granted.clear();
  await all.launch(taking('one', 31_001));
  expect(all.who.sink.updates('one')[0]?.message).toContain(
    'lacks the RBAC verb "use" on taskprivileges.mezzo.dev "host-network"',
  );
});
