import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { frameworkId } from '../../../../../common/model/ids.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import {
  FrameworkHarness,
  launchOf,
  type Subscription,
  taskInfo,
} from '../../../../../test/support/frameworkHarness.ts';
import { dockerImage, parsedTask, withPorts } from '../../../../../test/support/taskPods.ts';
import { principalNamed, privilegesAsked } from './askedPrivileges.ts';

let clock: FakeClock;
let all: FrameworkHarness;
beforeEach(() => {
  clock = new FakeClock();
  all = new FrameworkHarness(clock);
});
afterEach(() => all.stop());

const RESOURCES = { cpus: 4000, mem: 2 ** 30 };
const PRIVILEGED = dockerImage('x', { privileged: true });
function accept(who: Subscription, ...tasks: readonly object[]): void {
  const { id } = all.scheduling.offer(frameworkId(who.id), { resources: RESOURCES });
  all.call(who, 'ACCEPT', launchOf([id], tasks));
}

test('a privileged task without permission gets an error that names the permission, and another task in the call still runs', async () => {
  const who = await all.subscribe();
  accept(who, taskInfo('bad', PRIVILEGED), taskInfo('good'));
  await clock.settle();
  expect(who.sink.updates('bad')).toMatchObject([
    {
      state: 'TASK_ERROR',
      reason: 'REASON_TASK_INVALID',
      message: expect.stringContaining('verb "use" on taskprivileges.mezzo.dev "privileged"'),
    },
  ]);
  expect(all.podOf('good').metadata.name).toBeDefined();
  expect(all.pods()).toHaveLength(1);
});

test('a privileged task is created if its principal has the permission', async () => {
  all.authorizer.granted.add('alice use privileged tenants');
  const who = await all.subscribe();
  accept(who, taskInfo('p', PRIVILEGED));
  await clock.settle();
  expect(all.podOf('p').spec.containers[0]?.securityContext).toMatchObject({ privileged: true });
});

test('a permission that cannot be checked counts as denied', async () => {
  all.authorizer.granted.add('alice use privileged tenants');
  const who = await all.subscribe();
  all.authorizer.unavailable = true;
  accept(who, taskInfo('p', PRIVILEGED));
  await clock.settle();
  expect(who.sink.updates('p')).toMatchObject([{ state: 'TASK_ERROR' }]);
});

test('a framework torn down during the permission check launches nothing', async () => {
  all.authorizer.granted.add('alice use privileged tenants');
  const who = await all.subscribe();
  accept(who, taskInfo('p', PRIVILEGED));
  all.call(who, 'TEARDOWN');
  await clock.settle();
  expect(all.pods()).toHaveLength(0);
});

test("a service account's permission check includes its groups", () => {
  expect(principalNamed('system:serviceaccount:team:runner').groups).toEqual([
    'system:authenticated',
    'system:serviceaccounts',
    'system:serviceaccounts:team',
  ]);
  expect(principalNamed('alice').groups).toEqual(['system:authenticated']);
});

test('privileges are detected even for a task that uses offered ports and volumes', () => {
  const { resources } = withPorts([31_000, 31_000]) as { resources: object[] };
  const volume = { container_path: 'data', mode: 'RW' };
  const disk = { persistence: { id: 'data' }, volume };
  const scalar = { value: 1 };
  const mounted = { host_path: '/srv', container_path: '/srv', mode: 'RO' };
  const info = parsedTask('t', {
    resources: [...resources, { name: 'disk', type: 'SCALAR', scalar, role: 'eng', disk }],
    container: { type: 'MESOS', volumes: [mounted] },
  });
  expect([...privilegesAsked([info])]).toEqual(['host-path']);
});
