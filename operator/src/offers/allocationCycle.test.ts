import { expect, jest, test } from '@jest/globals';
import { agentId, frameworkId, offerId, rolePath, taskId } from '../../../common/model/ids.ts';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import { QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { HandLauncher, Member } from '../../../test/support/loopFakes.ts';
import { OperatorWorld, taskPod } from '../../../test/support/operatorWorld.ts';
import { testLoop } from '../../../test/support/testLoop.ts';
import { USABLE_HOLD } from '../../../test/support/usableHold.ts';
import type { Hold } from '../capacity/hold.ts';
import type { AllocationLoop } from './allocationLoop.ts';
import { LedgerUpdater } from './ledgerUpdater.ts';

const FRAMEWORK = {
  id: frameworkId('f'),
  roles: [rolePath('web')],
  suppressedRoles: [],
  capabilities: { revocable: false, gpu: false },
};
const LAUNCH = {
  task: taskId('a'),
  resources: { cpus: 3000, mem: 2 ** 30 },
  revocable: {},
  pod: taskPod({ job: 'a', cpus: '3', mem: '1Gi' }),
};

/** Its cycles pause after every step. */
function pausingLoop(
  all: OperatorWorld,
  clock: FakeClock,
  holds: readonly Hold[] = [],
  launcher = new HandLauncher(),
): AllocationLoop {
  return testLoop(all, clock, {
    launcher,
    holds: () => [...holds],
    sliceMs: 0,
    allocate: { minAllocatable: [], mode: 'mezzo', fairnessExclude: [] },
  });
}

test.each([0, 1, 2, 3])(
  'a cycle does not offer what was accepted in its pause %d',
  async (pause) => {
    const [clock, member] = [new FakeClock(), new Member()];
    const all = new OperatorWorld(clock);
    all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
    const loop = pausingLoop(all, clock);
    loop.start();
    loop.scheduling.register(FRAMEWORK, member);
    await clock.advance(100);
    for (const name of ['node-2', 'node-3']) all.node(name, { cpu: '1' });
    all.api.patch(NODES, { name: 'node-1' }, 'merge', { metadata: { annotations: { a: 'b' } } });
    loop.trigger();
    const accept = () =>
      loop.scheduling.perform(
        FRAMEWORK.id,
        [offerId('1-1')],
        [{ kind: 'launch', launch: LAUNCH }],
        0,
      );
    const acceptAfter = (left: number) => (): unknown =>
      left > 0 ? clock.setTimer(0, acceptAfter(left - 1)) : accept();
    clock.setTimer(1, acceptAfter(pause));
    await clock.advance(100);
    const offers = member.offers.filter(({ agent }) => agent === 'node-1');
    expect(offers.map(({ resources }) => resources['cpus'])).toEqual([4000, 1000]);
  },
);

test('a cycle does not offer held room if the hold has ended in a pause', async () => {
  const [clock, member] = [new FakeClock(), new Member()];
  const all = new OperatorWorld(clock);
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
  const owner = { framework: FRAMEWORK.id, role: rolePath('web'), jobKey: 'f', instance: 0 };
  const holds = [{ ...USABLE_HOLD, ...owner, agent: agentId('node-1'), resources: { cpus: 1000 } }];
  const loop = pausingLoop(all, clock, holds);
  loop.start();
  loop.scheduling.register(FRAMEWORK, member);
  clock.setTimer(1, () => holds.pop());
  await clock.advance(6_000);
  expect(member.offers.map(({ resources, fromHold }) => [resources['cpus'], fromHold])).toEqual([
    [4000, {}],
  ]);
});

test('an offer cannot be accepted once a hold on another agent has taken its quota', async () => {
  const [clock, member] = [new FakeClock(), new Member()];
  const all = new OperatorWorld(clock);
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
  all.node('node-2', { cpu: '1', pods: '10' });
  all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '5' } });
  const holds: Hold[] = [];
  const loop = pausingLoop(all, clock, holds);
  loop.start();
  loop.scheduling.register(FRAMEWORK, member);
  await clock.advance(100);
  const offer = member.offers.find(({ agent }) => agent === 'node-1');
  const owner = { role: rolePath('web'), jobKey: 'j', instance: 0, agent: agentId('node-3') };
  all.node('node-3', { cpu: '4', pods: '10' });
  holds.push({ ...USABLE_HOLD, ...owner, resources: { cpus: 3000 } });
  const launch = [{ kind: 'launch', launch: LAUNCH }] as const;
  const outcome = loop.scheduling.perform(FRAMEWORK.id, offer ? [offer.id] : [], launch, 0);
  expect([offer?.resources['cpus'], outcome.kind]).toEqual([4000, 'invalidOffers']);
});

test.each([
  ['is held for a job', {}, 'refused'],
  ['is held for a job that may not start yet', { state: 'waiting' as const }, 'refused'],
  ['is held for the framework', { framework: FRAMEWORK.id }, 'launching'],
  ['a job will get from its old task', { podSlots: 0 as const }, 'launching'],
])('a launch beside a last Pod slot that %s', async (_, more, kind) => {
  const [clock, member] = [new FakeClock(), new Member()];
  const all = new OperatorWorld(clock);
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '1' });
  const owner = {
    ...USABLE_HOLD,
    role: rolePath('web'),
    jobKey: 'ServiceJob/apps/shop',
    instance: 0,
    ...more,
  };
  const loop = pausingLoop(all, clock, [
    { ...owner, agent: agentId('node-1'), resources: { cpus: 1000 } },
  ]);
  loop.start();
  loop.scheduling.register(FRAMEWORK, member);
  await clock.advance(100);
  const ids = member.offers.map(({ id }) => id);
  expect(
    loop.scheduling.perform(FRAMEWORK.id, ids, [{ kind: 'launch', launch: LAUNCH }], 0),
  ).toMatchObject({ verdicts: [{ kind }] });
});

test('room whose planned offer was not sent goes to another framework in the next cycle', async () => {
  const [clock, first, second] = [new FakeClock(), new Member(), new Member()];
  const all = new OperatorWorld(clock);
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
  const loop = pausingLoop(all, clock);
  loop.start();
  loop.scheduling.register(FRAMEWORK, first);
  const begin = jest.spyOn(LedgerUpdater.prototype, 'begin');
  await clock.runUntil(() => begin.mock.calls.length > 0, 100);
  begin.mockRestore();
  loop.scheduling.suppress(FRAMEWORK.id, FRAMEWORK.roles);
  loop.scheduling.register({ ...FRAMEWORK, id: frameworkId('g') }, second);
  await clock.advance(20);
  expect(first.offers).toEqual([]);
  expect(second.offers).toMatchObject([{ resources: { cpus: 4000 } }]);
});
