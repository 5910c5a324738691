import { beforeEach, expect, test } from '@jest/globals';
import { ADMISSION_GATE, GUEST_SETTING } from '../../../common/model/guest.ts';
import { rolePath } from '../../../common/model/ids.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import { POD_SETS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../test/support/controllers.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { namespaceIn, ownedPod } from '../../../test/support/ownedPod.ts';
import { clusterHealth } from './gatherHealth.ts';
import { jobViews, roleViews, taskRows } from './gatherViews.ts';

const GATED = { gates: [ADMISSION_GATE] };
const MISNAMED = { ...GATED, labels: { [GUEST_SETTING.role]: 'wbe' } };

let clock: FakeClock;
let all: OperatorWorld;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  for (const path of ['web', 'ci']) all.make(ROLES, path, { path, namespaces: ['apps'] });
  all.node('node-1', { cpu: '8', memory: '8Gi' });
  all.api.create(NAMESPACES, namespaceIn('web'));
});

const viewInput = () => new ControllersByHand(all, clock).set.viewInput();

test('an owner has one row for each role, whatever the sizes of its Pods', () => {
  all.pod(ownedPod('web-a'));
  all.pod(ownedPod('web-b', { requests: { cpu: '2' } }));
  all.pod(ownedPod('web-c', { labels: { [GUEST_SETTING.role]: 'ci' } }));
  const input = viewInput();
  expect(jobViews(input)).toMatchObject([
    { kind: 'Deployment', job: 'web', role: 'ci', tasks: 1 },
    { kind: 'Deployment', job: 'web', role: 'web', tasks: 2, allocated: { cpus: 3000 } },
  ]);
  expect(taskRows(input)[0]?.job).toBe('Deployment/apps/web');
});

test('an owner whose Pods are all gated has a row with the reason', () => {
  all.pod(ownedPod('web-a', MISNAMED));
  expect(jobViews(viewInput())).toMatchObject([
    { tasks: 0, gated: { pods: 1, why: expect.stringContaining('`wbe`') } },
  ]);
});

test('gated Pods count as pending and owed only if resources would let them start', async () => {
  all.pod(ownedPod('web-a', GATED));
  all.pod(ownedPod('web-b', { gates: [ADMISSION_GATE, 'example.com/other'] }));
  all.pod(ownedPod('web-c', MISNAMED));
  await clock.advance(30_000);
  const roles = [
    { path: rolePath('web'), weightMilli: 1000, guarantees: { cpus: 8000 }, limits: {} },
  ];
  expect(clusterHealth(all.world, { roles, consumed: new Map() }, clock.nowMs())).toMatchObject({
    waiting: [{ role: 'web', tier: 'preemptible', tasks: 1, oldestSeconds: 30 }],
    refusedPods: [{ namespace: 'apps', reason: 'RoleNotFound', pods: 1 }],
    owedTasks: new Map([['web', 1]]),
  });
});

test('the savings of a role include its guests, and are computed without a write', async () => {
  const { uid = '' } = all.pod(ownedPod('web-a')).metadata;
  const { set } = new ControllersByHand(all, clock, { config: { sizingWindowMs: 70_000 } });
  const writes: unknown[] = [];
  all.api.onCommit((commit) => writes.push(commit));
  for (let report = 0; report < 10; report += 1) {
    set.sizing.observe('node-1', [{ uid, cpuMillis: 200, memoryBytes: 0 }]);
    await clock.advance(10_000);
  }
  expect(roleViews(set.viewInput()).find(({ role }) => role === 'web')?.saves).toEqual({
    cpus: 770,
  });
  expect(writes).toEqual([]);
});

test.each([
  ['Pending', GATED, []],
  ['PodForbidden', GATED, [2]],
  ['RoleNotFound', MISNAMED, [1]],
])('the reason %s of a PodSet counts for the Pods that it refuses', (reason, shape, refused) => {
  all.pod(ownedPod('web-a', GATED));
  all.pod(ownedPod('web-b', shape));
  const { set = '', owner } = all.world.pods.list()[0]?.guest ?? {};
  const made = all.make(POD_SETS, set, { owner, role: 'web', tier: 'preemptible', priority: 0 });
  const conditions = [
    {
      type: 'Ready',
      status: 'False',
      reason,
      message: '',
      lastTransitionTime: '2026-01-01T00:00:00Z',
    },
  ];
  all.api.patch(
    POD_SETS,
    keyOf(made),
    'merge',
    { status: { conditions } },
    { subresource: 'status' },
  );
  const { refusedPods } = clusterHealth(all.world, { roles: [], consumed: new Map() }, 0);
  expect(refusedPods.map(({ pods }) => pods)).toEqual(refused);
});
