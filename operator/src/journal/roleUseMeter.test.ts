import { expect, test } from '@jest/globals';
import type { Clock } from '../../../common/ports/clock.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { ended, taskPod } from '../../../test/support/operatorWorld.ts';
import type { CacheEvent } from '../runtime/cache.ts';
import { RoleUseMeter, type RoleUseOptions } from './roleUseMeter.ts';

function startMeter(clock: Clock, roles: RoleUseOptions['roles'] = () => []) {
  const hours: JournalEntry['details'][] = [];
  let notify: ((event: CacheEvent<Pod>) => void) | undefined;
  const meter = new RoleUseMeter({
    clock,
    roles,
    scheduler: 'operator-1',
    record: ({ role, details }) => hours.push({ role, ...details }),
    pods: {
      subscribe: (handler) => {
        notify = handler;
        return () => undefined;
      },
    },
  });
  meter.start();
  return { meter, hours, notify: (event: CacheEvent<Pod>) => notify?.(event) };
}

test("records each role's allocation and usage every hour, and the partial hour when it stops", async () => {
  const clock = new FakeClock();
  const allocated = { cpus: 2_000, mem: 2 ** 32 };
  const { meter, hours, notify } = startMeter(clock, () => [
    { role: 'web', allocated, used: { cpus: 500, mem: 2 ** 30 }, unmeasured: { cpus: 1_000 } },
    { role: 'idle', allocated: {}, used: undefined },
  ]);
  notify({ kind: 'added', object: taskPod({ cpus: '2', mem: '4Gi' }) });
  await clock.advance(3_600_000);
  const pod = taskPod({ instance: 1 });
  const requests = { cpu: '2', 'nvidia.com/gpu': '2' };
  const containers = [{ name: 'task', image: 'app:1', resources: { requests } }];
  notify({ kind: 'added', object: { ...pod, spec: { ...pod.spec, containers } } });
  await clock.advance(1_800_000);
  meter.stop();
  await clock.advance(7_200_000);
  expect(hours).toMatchObject([
    {
      role: 'web',
      heldCpuHours: 2,
      heldMemoryGibHours: 4,
      usedCpuHours: 0.5,
      usedMemoryGibHours: 1,
      unmeasuredCpuHours: 1,
    },
    { role: 'web', heldCpuHours: 2, heldMemoryGibHours: 2, heldGpuHours: 1, usedCpuHours: 0.25 },
  ]);
});

test.each(['modified', 'deleted'] as const)(
  'records a task between two samples as held and not measured, until its Pod is %s',
  async (kind) => {
    const clock = new FakeClock();
    const { meter, hours, notify } = startMeter(clock);
    const previous = taskPod({ cpus: '900m' });
    await clock.advance(70_000);
    notify({ kind: 'added', object: previous });
    await clock.advance(18_000);
    notify(
      kind === 'deleted'
        ? { kind, object: previous, learntFrom: 'watch' }
        : { kind, previous, object: { ...previous, status: ended(0) } },
    );
    await clock.advance(600_000);
    meter.stop();
    expect(hours).toMatchObject([{ heldCpuHours: 0.0045, unmeasuredCpuHours: 0.0045 }]);
  },
);

test('does not record the time during which the process was paused, so that the next leader can record it', async () => {
  const world = new FakeClock();
  const clock = world.forProcess();
  const { meter, hours, notify } = startMeter(clock);
  notify({ kind: 'added', object: taskPod({ cpus: '60' }) });
  clock.pause();
  await world.advance(7_200_000);
  clock.resume();
  meter.stop();
  expect(hours).toMatchObject([{ heldCpuHours: 2 }]);
});
