import { expect, test } from '@jest/globals';
import { BATCH_JOBS } from '../../../common/schema/kubeKinds.ts';
import type { OwnerObject } from '../../../operator/src/tasks/ownerKinds.ts';
import { BatchJob, Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const deadlineOf = ({ api }: GuestWorld): number =>
  (api.peek(BATCH_JOBS, { namespace: 'batch', name: 'sum' }) as OwnerObject).spec
    ?.activeDeadlineSeconds ?? 0;

test("a Job that hangs at its role's limit ends at its deadline", async () => {
  const world = await GuestWorld.start({ nodes: [10], limits: { batch: 5 } });
  const sum = world.run(BatchJob, 'batch/sum', 10);
  sum.activeDeadlineSeconds = 60;
  await world.pass(55);
  expect([sum.running.length, sum.gated.length]).toEqual([5, 5]);
  await world.until(() => sum.running.length === 0, 15);
});

test.each([false, true])(
  'the wait counts from the end of the last running Pod (new leader: %s)',
  async (hasNewLeader) => {
    const world = await GuestWorld.start({ nodes: [1] });
    const sum = world.run(BatchJob, 'batch/sum', 2, { runSeconds: 200 });
    sum.activeDeadlineSeconds = 240;
    await world.pass(10);
    const next = world.run(Deployment, 'batch/next', 1, {
      priority: 5,
      podSpec: { preemptionPolicy: 'Never' },
    });
    await world.until(() => next.running.length === 1, 200);
    if (hasNewLeader) world.replaceLeader();
    await world.pass(100);
    expect(sum.gated).toHaveLength(1);
    // It has waited 100 seconds with no Pod running, and at most 120 are credited in advance.
    expect(deadlineOf(world)).toBeGreaterThanOrEqual(240 + 100);
    expect(deadlineOf(world)).toBeLessThanOrEqual(240 + 100 + 125);
  },
);

test('work that a preemption destroys is credited although another Pod runs, but not for ever', async () => {
  const world = await GuestWorld.start({ nodes: [2] });
  const sum = world.run(BatchJob, 'batch/sum', 2, { stopSeconds: 2 });
  sum.activeDeadlineSeconds = 60;
  const preempt = async (round: number): Promise<void> => {
    await world.pass(30);
    const urgent = world.run(Deployment, `web/urgent-${round}`, 1, { tier: 'production' });
    await world.until(() => urgent.running.length === 1, 20);
    urgent.remove();
    await world.pass(10);
  };
  for (const round of [1, 2]) await preempt(round);
  expect(sum.running).toHaveLength(2);
  for (const round of [3, 4, 5, 6]) await preempt(round);
  expect(sum.running).toHaveLength(0);
});
