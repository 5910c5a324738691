import { expect, test } from '@jest/globals';
import { POOLS, type PoolObject, QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { taskOf } from '../queueWorld.ts';
import { shownPools } from './shownPools.ts';

type Shown = Awaited<ReturnType<typeof shownPools>>;

const conditionOf = ({ world }: Shown, type: string) => world.conditionOf(QUOTAS, 'b', type);
const secondTable = (text: string) => text.split('\n\n')[1]?.replaceAll(/ +/g, ' ').split('\n');

test('statuses, commands and metrics show each pool', async () => {
  const shown = await shownPools();
  const { api, mezzo, scrape } = shown;
  expect(secondTable(await mezzo('role', 'tree'))).toEqual([
    'POOL ROLE SHARE RESOURCE ALLOCATED ENTITLED BORROWED GUARANTEE LIMIT',
    'default a 6.3% cpus 2 2 0 - -',
    'default a 6.3% mem 2Gi 2Gi 0 - -',
    'gpu/H100 a 100.0% gpus 8 4 4 - -',
    'gpu/H100 b 0.0% gpus 0 4 0 4 -',
    'gpu/T4 b 25.0% gpus 2 2 0 - 2',
  ]);
  expect(secondTable(await mezzo('quota', 'list'))).toEqual([
    'ROLE POOL RESOURCE CONSUMED LIMIT GUARANTEE',
    'b gpu/H100 gpus 0 - 4',
    'b gpu/T4 gpus 2 2 -',
  ]);
  expect(await mezzo('agent', 'list')).toMatch(/^t4-1 +active +gpu\/T4 /m);
  expect((api.get(POOLS, { name: 'gpu' }) as PoolObject).status).toMatchObject({
    agents: 2,
    capacity: { gpus: '16' },
    allocated: { gpus: '10' },
  });
  expect(conditionOf(shown, 'GuaranteeOccupied')?.message).toMatch(
    /^tasks of role b wait for its guarantee of gpus in pool gpu\/H100; preemptible tasks of role a/,
  );
  expect((await scrape()).match(/^mezzo_pool_role_\w+_tasks.* [1-9]$/gm)).toEqual([
    'mezzo_pool_role_pending_tasks{pool="gpu/H100",role="b"} 6',
    'mezzo_pool_role_owed_tasks{pool="gpu/H100",role="b"} 4',
  ]);
});

test.each([
  ['quota', 'pool', 'nodes'],
  ['quota', 'nodes', 'pool'],
  ['pool', 'quota', 'nodes'],
  ['nodes', 'pool', 'quota'],
] as const)('a Quota takes effect in the order %s, %s, %s', async (...order) => {
  // Wherever the Quota is not last, the jobs already wait when their pool gets its agent.
  const shown = await shownPools([
    'roles',
    ...order.flatMap((step) => (step === 'quota' ? [step, 'jobsOfB' as const] : step)),
  ]);
  expect(conditionOf(shown, 'Ready')).toMatchObject({ status: 'True', reason: 'InEffect' });
  expect(shown.world.starts.filter((job) => job === 'infer')).toHaveLength(2);
});

test('deleting a Pool stops no task, and leaves only the report PoolNotFound', async () => {
  const shown = await shownPools();
  const { world, api, clock, mezzo, scrape } = shown;
  api.delete(POOLS, { name: 'gpu' });
  await clock.advance(60_000);
  expect([world.agentsOf('train').length, world.agentsOf('infer').length]).toEqual([8, 2]);
  expect(conditionOf(shown, 'Stalled')?.reason).toBe('PoolNotFound');
  expect((await mezzo('role', 'tree')) + (await mezzo('agent', 'list'))).not.toContain('POOL');
  expect(await scrape()).not.toContain('mezzo_pool_');
});

test("a cluster guarantee is not owed to tasks that a pool's limit holds back", async () => {
  const shown = await shownPools(['roles', 'nodes', 'pool', 'quota', 'jobsOfB']);
  shown.world.quota('b', { guarantees: { gpus: '12' } });
  await shown.clock.advance(10_000);
  expect(await shown.scrape()).toContain('mezzo_role_owed_tasks{role="b"} 0');
  expect(conditionOf(shown, 'GuaranteeOccupied')).toBeUndefined();
});

test('a cluster guarantee that is met in another pool is not called occupied', async () => {
  const shown = await shownPools(['roles', 'nodes', 'pool', 'jobsOfA']);
  shown.world.quota('b', { guarantees: { gpus: '8' } });
  shown.world.batch('any', 'b', 12, taskOf(0, { gpus: '1' }));
  await shown.clock.advance(20_000);
  expect(shown.world.agentsOf('any', 't4')).toHaveLength(8);
  expect(conditionOf(shown, 'GuaranteeOccupied')).toBeUndefined();
});
