import { expect, test } from '@jest/globals';
import type { Resources } from '../../../common/model/resources.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { RoleUseMeter } from './roleUseMeter.ts';

test("records each role's allocation and usage every hour, and the partial hour when it stops", async () => {
  const clock = new FakeClock();
  const entries: JournalEntry[] = [];
  let allocated: Resources = { cpus: 2_000, mem: 2 ** 32 };
  const meter = new RoleUseMeter({
    clock,
    scheduler: 'operator-1',
    record: (entry) => entries.push(entry),
    roles: () => [
      { role: 'eng', allocated, used: { cpus: 500, mem: 2 ** 30 }, unmeasured: { cpus: 1_000 } },
      { role: 'idle', allocated: {}, used: undefined },
    ],
  });
  meter.start();
  await clock.advance(3_600_000);
  allocated = { cpus: 4_000, mem: 2 ** 32, gpus: 2_000 };
  await clock.advance(1_800_000);
  meter.stop();
  await clock.advance(7_200_000);
  expect(entries.map(({ role }) => role)).toEqual(['eng', 'eng']);
  expect(entries.map(({ details }) => details)).toMatchObject([
    {
      heldCpuHours: 2,
      heldMemoryGibHours: 4,
      usedCpuHours: 0.5,
      usedMemoryGibHours: 1,
      unmeasuredCpuHours: 1,
    },
    { heldCpuHours: 2, heldMemoryGibHours: 2, heldGpuHours: 1, usedCpuHours: 0.25 },
  ]);
});

test('does not record the time during which the process was paused, so that the next leader can record it', async () => {
  const world = new FakeClock();
  const clock = world.forProcess();
  const hours: number[] = [];
  const meter = new RoleUseMeter({
    clock,
    scheduler: 'operator-1',
    record: ({ details }) => hours.push(Number(details['heldCpuHours'])),
    roles: () => [{ role: 'eng', allocated: { cpus: 60_000 }, used: undefined }],
  });
  meter.start();
  clock.pause();
  await world.advance(7_200_000);
  clock.resume();
  meter.stop();
  expect(hours).toEqual([2]);
});
