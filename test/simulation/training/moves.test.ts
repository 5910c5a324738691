import { describe, expect, test } from '@jest/globals';
import { describeAnswer } from '../../../common/model/whatIfText.ts';
import { POOLS, SERVICE_JOBS, type ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { onHost } from '../guests/guestPlan.ts';
import type { GuestWorld } from '../guests/guestWorld.ts';
import { NAMESPACE } from '../jobs.ts';
import { type Change, cordon, editService, type JobPlan } from '../model/changes.ts';
import {
  ALLOWS_EXTRA,
  breakNewPods,
  heldRoom,
  livePods,
  recordsOf,
  startWithMoves,
  uidsOf,
  untilRuns,
  watchFewest,
} from './moveFixtures.ts';

const jobOf = ({ api }: GuestWorld, name: string) =>
  api.get(SERVICE_JOBS, { namespace: NAMESPACE, name }) as ServiceJobObject;

/** Three instances of `web` are spread over the nodes. */
async function fragmented(plan: Partial<JobPlan> = {}, move = true, nodes = [4, 4, 4]) {
  const world = await startWithMoves(nodes, move);
  await world.serve('web', 'web', 3, { ...plan, spec: { ...ALLOWS_EXTRA, ...plan.spec } });
  await world.pass(15);
  const submit = (more: Partial<JobPlan> = {}) =>
    world.service('big', 'batch', 1, { cpus: 4, ...more });
  const untilExtra = () => world.until(() => livePods(world.api, 'web').length > 3, 30);
  return {
    world,
    submit,
    untilExtra,
    before: uidsOf(world.api, 'web'),
    fewest: watchFewest(world.api, 'web'),
  };
}

test.each(['production', 'preemptible'] as const)(
  'a %s service moves one instance and stays complete',
  async (tier) => {
    const { world, submit, untilExtra, before, fewest } = await fragmented({
      tier,
      minAvailable: 3,
    });
    submit();
    await untilExtra();
    await world.pass(6);
    expect(world.why('big')).toContain('1 task is being moved to free capacity on node-1');
    expect(JSON.stringify(world.serviceStatus('web').conditions)).toContain('1 extra for a move');
    await untilRuns(world, 'big');
    await world.pass(5);
    const kept = uidsOf(world.api, 'web').map((uid) => before.includes(uid));
    expect([fewest(), kept.length, kept.filter(Boolean).length]).toEqual([3, 3, 2]);
    // A release without moves would evict the victims of the record.
    expect(world.serviceStatus('big').preemptions).toMatchObject([
      { rule: 'Move', phase: 'Completed', victims: [] },
    ]);
    const { moves, preempted, recentFailures } = world.serviceStatus('web');
    expect([moves, preempted, recentFailures]).toMatchObject([
      [{ from: 'node-1' }],
      undefined,
      undefined,
    ]);
    expect(world.events(jobOf(world, 'big'))).toMatch(/MoveStarted.*MoveCompleted/s);
    expect(world.events(jobOf(world, 'web'))).toMatch(/TaskMoving.*TaskMoved/s);
    expect(heldRoom(world)).toEqual([]);
  },
);

test('a gang gets two nodes by two moves', async () => {
  const { world, submit, fewest } = await fragmented();
  world.apply({ kind: 'node', name: 'node-4', cpus: 2 });
  submit({ instances: 2, spec: { gang: { minCount: 2 } } });
  await untilRuns(world, 'big', 2);
  expect([fewest(), world.serviceStatus('web').moves?.length]).toEqual([3, 2]);
});

type Act = (world: GuestWorld) => unknown;
const limit = (role: string) => (world: GuestWorld) => world.quota(role, { limits: { cpus: 3 } });
const protect: Act = (world) => world.budget('web', { maxUnavailable: 0 });
const split: Act = (world) => world.make(POOLS, 'host', { byLabel: 'kubernetes.io/hostname' });

test.each<{
  name: string;
  web?: Partial<JobPlan>;
  big?: Partial<JobPlan>;
  change?: Act;
  move?: boolean;
  nodes?: number[];
  why: RegExp;
}>([
  { name: 'moves are off', move: false, why: /^(?!.*moving)/ },
  { name: 'the service would be left on one node', nodes: [4, 4], why: /on a single node/ },
  {
    name: 'two moves together would leave it on one node',
    big: { instances: 2, spec: { gang: { minCount: 2 } } },
    why: /on a single node/,
  },
  { name: 'no other node has capacity', web: { cpus: 3 }, why: /no other node/ },
  { name: 'the instances need the same port', web: { hostPort: 80 }, why: /no other node/ },
  {
    name: 'the extra instance has no quota',
    change: limit('web'),
    why: /web-\S+ has capacity only beyond the cpus limit of role web/,
  },
  { name: 'the other nodes are in other pools', change: split, why: /no other node/ },
  { name: 'the waiting job has no quota', change: limit('batch'), why: /^(?!.*moving)/ },
  { name: 'a budget forbids it', change: protect, why: /blocked by PodDisruptionBudget \w+\/web/ },
  {
    name: 'the service is not movable',
    web: { spec: { movable: false } },
    why: /web-\S+ may not move.*spec.movable/,
  },
  {
    name: 'the service allows no extra instance',
    web: { spec: { strictNumbers: true, movable: true } },
    why: /may not move/,
  },
  {
    name: 'a stop would break sla.minAvailable',
    web: { minAvailable: 3, spec: { gang: { minCount: 3 }, movable: true } },
    why: /may not move/,
  },
  {
    name: 'only a part of a gang would get capacity',
    big: { instances: 3, spec: { gang: { minCount: 3 } } },
    why: /the gang waits/,
  },
])('nothing moves if $name', async ({ web, big, change, move, nodes, why }) => {
  const { world, submit, before } = await fragmented(web, move, nodes);
  change?.(world);
  submit(big);
  await world.pass(25);
  expect([uidsOf(world.api, 'web'), recordsOf(world)]).toEqual([before, []]);
  expect(world.why('big')).toMatch(why);
});

test('a service that does not spread may end up on one node', async () => {
  const { world, submit } = await fragmented({}, true, [4, 4]);
  world.editService('web', { spread: false });
  submit();
  await untilRuns(world, 'big');
});

test('a service that shrinks during a move keeps two nodes', async () => {
  const { world, submit, untilExtra } = await fragmented();
  submit(onHost('node-1'));
  await untilExtra();
  world.editService('web', { instances: 2 });
  await world.pass(50);
  expect(new Set(livePods(world.api, 'web').map(({ spec }) => spec.nodeName)).size).toBe(2);
});

test('the extra instance satisfies a budget that needs all instances', async () => {
  const { world, submit, fewest } = await fragmented();
  world.budget('web', { minAvailable: 3 });
  submit();
  await untilRuns(world, 'big');
  expect(fewest()).toBe(3);
});

test('a new leader stops the extra instance of a service that may no longer move', async () => {
  const { world, submit, untilExtra, before } = await fragmented();
  submit();
  await untilExtra();
  await world.pass(4);
  world.leader.clock.kill();
  world.editService('web', { movable: false });
  world.startOperator();
  await world.until(() => recordsOf(world).includes('Move Abandoned'), 60);
  await world.pass(10);
  expect(uidsOf(world.api, 'web')).toEqual(before);
});

test('a member of a movable gang stops first, and the others stay', async () => {
  const { world, submit, fewest } = await fragmented({
    spec: { gang: { minCount: 3 }, movable: true },
  });
  submit();
  await untilRuns(world, 'big');
  await untilRuns(world, 'web', 3);
  expect([fewest(), world.serviceStatus('web').numbers]).toEqual([2, '0-2']);
});

test('a batch task moves once it is movable, and not again within an hour', async () => {
  const world = await startWithMoves([4]);
  await world.serve('work', 'web', 1, { isAdhoc: true, spec: { maxRetries: 0 } });
  world.apply({ kind: 'node', name: 'node-2', cpus: 2 });
  world.service('big', 'batch', 1, { cpus: 4 });
  await world.pass(20);
  expect(world.why('big')).toContain('may not move');
  world.apply({ kind: 'edit', of: 'adhoc', name: 'work', spec: { movable: true } });
  await untilRuns(world, 'big');
  await untilRuns(world, 'work');
  world.apply({ kind: 'node', name: 'node-3', cpus: 1 });
  await world.pass(3_500);
  world.service('next', 'batch', 1, { cpus: 2 });
  await world.pass(20);
  expect(world.why('next')).toMatch(/may not move again before \d{4}-/);
  await untilRuns(world, 'next', 1, 400);
});

describe('a production task', () => {
  test('moves a task instead of preempting it', async () => {
    const { world, submit, fewest } = await fragmented();
    submit({ tier: 'production' });
    await untilRuns(world, 'big');
    await world.pass(2);
    expect([fewest(), recordsOf(world)]).toEqual([3, ['Move Completed']]);
  });

  test('preempts after two minutes if the extra instance is not ready', async () => {
    const { world, submit } = await fragmented();
    breakNewPods(world, 'web');
    submit({ tier: 'production' });
    await untilRuns(world, 'big', 1, 170);
    await world.pass(2);
    expect(recordsOf(world)).toEqual(['Move Abandoned', 'TierAboveVictims Completed']);
  });

  test('tries a second move if it finds nothing to preempt', async () => {
    const { world, submit, untilExtra } = await fragmented({ tier: 'production' });
    world.apply({ kind: 'node', name: 'node-4', cpus: 1 });
    await world.serve('small', 'web', 1, onHost('node-4'));
    submit({ tier: 'production' });
    await untilExtra();
    world.editService('web', { movable: false });
    await world.until(() => recordsOf(world).includes('Move Abandoned'));
    world.editService('web', { movable: true });
    await untilRuns(world, 'big', 1, 170);
  });

  test('takes the room that a move holds for a lower tier', async () => {
    const { world, submit, untilExtra } = await fragmented();
    breakNewPods(world, 'web');
    submit();
    await untilExtra();
    world.service('urgent', 'batch', 1, { tier: 'production', cpus: 3, ...onHost('node-1') });
    await untilRuns(world, 'urgent', 1, 10);
    expect(recordsOf(world)).toEqual(['Move Abandoned']);
  });
});

test('a task gets a second move if the node of its replacement is drained', async () => {
  const { world, submit, untilExtra } = await fragmented({ stopSeconds: 5 });
  world.apply({ kind: 'node', name: 'node-4', cpus: 4 });
  submit(onHost('node-1'));
  await untilExtra();
  await world.pass(4);
  world.drain(world.serviceStatus('web').moves?.map(({ to }) => to) ?? []);
  await world.pass(150);
  expect(recordsOf(world)).toEqual(['Move Abandoned', 'Move Completed']);
});

test('tasks move for a role whose whole limit is reserved', async () => {
  const world = await startWithMoves();
  for (const agent of ['node-1', 'node-2', 'node-3']) {
    world.reserve(agent, { role: 'web', agent, resources: { cpus: 4 } });
  }
  world.quota('web', { limits: { cpus: 12 } });
  await world.pass(3);
  await world.deploy('web/web', 3);
  world.service('big', 'web', 1, { cpus: 4 });
  await world.pass(40);
  expect(recordsOf(world)).toEqual(['Move Completed']);
});

test('a move is abandoned if the extra instance never becomes ready', async () => {
  const { world, submit, before } = await fragmented();
  breakNewPods(world, 'web');
  submit();
  await world.pass(750);
  expect(world.serviceStatus('big').preemptions).toMatchObject([{ reason: 'ReplacementFailed' }]);
  expect([uidsOf(world.api, 'web'), heldRoom(world)]).toEqual([before, []]);
});

test.each<{ name: string; change: Change; instances?: number; keepsAll?: true }>([
  {
    name: 'the waiting job is deleted',
    change: { kind: 'delete', of: 'service', name: 'big' },
    keepsAll: true,
  },
  { name: 'a node joins', change: { kind: 'node', name: 'node-4', cpus: 4 }, keepsAll: true },
  { name: 'the node is cordoned', change: cordon('node-1') },
  { name: 'the service is restarted', change: { kind: 'restart', name: 'web' } },
  { name: 'the service grows', change: editService('web', { instances: 5 }), instances: 5 },
  { name: 'the service shrinks', change: editService('web', { instances: 1 }), instances: 1 },
])(
  'no extra instance or hold remains if $name during a move',
  async ({ change, instances = 3, keepsAll }) => {
    const { world, submit, untilExtra, before, fewest } = await fragmented();
    submit();
    await untilExtra();
    await world.pass(4);
    world.apply(change);
    await world.pass(150);
    const after = uidsOf(world.api, 'web');
    expect(after.length).toEqual(instances);
    expect(fewest()).toEqual(Math.min(3, instances));
    expect(heldRoom(world)).toEqual([]);
    if (!keepsAll) return;
    expect(after).toEqual(before);
    expect(world.events(jobOf(world, 'web'))).toMatch(/MoveAbandoned.*stays on node-1/);
  },
);

test.each([
  '"phase":"Intended"',
  '"numbers":"0-3"',
  '"phase":"Evicting"',
  '"mezzo.dev/intent":"drain"',
])('a new leader finishes a move after the write of %s', async (text) => {
  const { world, submit, fewest } = await fragmented();
  const { clock } = world.leader;
  world.api.onCommit(({ change }) => {
    if (JSON.stringify(change.object).includes(text)) clock.kill();
  });
  submit();
  await world.until(() => clock.state === 'killed', 90);
  world.startOperator();
  await world.pass(90);
  expect(recordsOf(world)).toEqual(['Move Completed']);
  expect(livePods(world.api, 'web').length).toEqual(3);
  expect(fewest()).toEqual(3);
  expect(heldRoom(world)).toEqual([]);
});

test('what-if predicts the move that the job then causes', async () => {
  const { world, submit } = await fragmented();
  submit({ instances: 0 });
  const stored = jobOf(world, 'big');
  const job = { ...stored, spec: { ...stored.spec, instances: 1 } };
  const [answer] = await Promise.all([
    world.leader.operator.whatIf({ kind: 'ServiceJob', job, mayReadClaims: true }),
    world.pass(1),
  ]);
  world.editService('big', { instances: 1 });
  await untilRuns(world, 'big');
  const { pod, from, to } = world.serviceStatus('web').moves?.[0] ?? {};
  expect(describeAnswer('big', answer)).toContain(
    `would start after moving Pods\n  to fit 1 instance, after a wait of 5 s, Mezzo would move ${pod} from ${from} to ${to}`,
  );
});
