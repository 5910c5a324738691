import { expect, test } from '@jest/globals';
import { BatchJob } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const SMALL = { memGi: 1, runSeconds: 8 };
const LARGER = { ...SMALL, memGi: 2 };

const range = (count: number) => Array.from({ length: count }, (_item, at) => at + 10);

/** Queues 14 small Jobs and then a larger one. Returns how many small ones wait when that starts. */
async function jumpedBy(world: GuestWorld): Promise<number> {
  const older = range(14).map((at) => world.run(BatchJob, `web/q${at}`, 1, SMALL));
  await world.pass(3);
  const larger = world.run(BatchJob, 'web/larger', 1, LARGER);
  let hasAccumulated = false;
  await world.until(() => {
    const isAhead = older.filter((job) => job.succeeded + job.running.length === 0).length > 1;
    hasAccumulated ||= isAhead && world.podSets('web').some(({ gathering }) => gathering);
    return larger.running.length === 1;
  }, 150);
  expect(hasAccumulated).toBe(false);
  return older.filter((job) => job.succeeded + job.running.length === 0).length;
}

test.each(['fifo', 'fair'])('a larger Job does not jump a %s queue', async (jobOrder) => {
  const roles = { web: { jobOrder } };
  const world = await GuestWorld.start({ nodes: [4], limits: { web: 2 }, roles });
  expect(await jumpedBy(world)).toBeLessThanOrEqual(1);
});

test('nor does it while another role has turns in between', async () => {
  const world = await GuestWorld.start({ nodes: [5] });
  world.run(BatchJob, 'batch/etl', 6, { ...SMALL, runSeconds: 5 }).completions = 1_000;
  expect(await jumpedBy(world)).toBeLessThanOrEqual(1);
});

test('a large Job gathers capacity once later Jobs pass it, also behind one that fits nowhere', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  world.run(BatchJob, 'web/picky', 1, { ...SMALL, nodeSelector: { disk: 'none' } });
  for (const at of range(4))
    world.run(BatchJob, `web/q${at}`, 1, { ...SMALL, runSeconds: at - 3 }).completions = 1_000;
  await world.pass(3);
  const large = world.run(BatchJob, 'web/large', 1, { cpus: 3 });
  await world.until(() => large.running.length === 1, 55);
});
