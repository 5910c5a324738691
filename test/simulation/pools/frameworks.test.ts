import { beforeEach, expect, test } from '@jest/globals';
import { POOL_ATTRIBUTE } from '../../../common/model/pools.ts';
import { FRAMEWORKS, POOLS, QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../../operator/src/manager/operator.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import type { ConfigChanges } from '../../support/testOperator.ts';
import { offersOnly } from '../jobs.ts';
import { roleOf } from '../podFacts.ts';
import { QueueWorld, taskOf } from '../queueWorld.ts';

/** The pool `slow` has 8 CPUs, and comes before `fast`. Each test adds the fast nodes, of one CPU. */

let world: QueueWorld;
let operator: Operator;

beforeEach(() => {
  world = new QueueWorld({ a: {}, b: {} });
  world.make(POOLS, 'slow', { selector: { speed: 'slow' }, order: 1 });
  world.make(POOLS, 'fast', { selector: { speed: 'fast' }, order: 2 });
  addNodes('slow', 2, '4');
});

function addNodes(speed: string, count: number, cpu = '1'): void {
  world.nodes(speed, count, { cpu });
  for (let number = 1; number <= count; number++) world.labelNode(`${speed}-${number}`, { speed });
}

async function start(config: ConfigChanges = {}): Promise<void> {
  operator = await world.startLeader({ config });
  await world.clock.advance(2_000);
}

/** A framework that wants no task answers no offer. */
async function subscribe(role: string, wanted: number, pool?: string): Promise<PretendFramework> {
  const framework = new PretendFramework(world.clock, role);
  [framework.wanted, framework.isSilent] = [wanted, wanted === 0];
  await framework.subscribe(operator, pool ? offersOnly(role, POOL_ATTRIBUTE, pool) : {});
  await world.clock.advance(2_000);
  return framework;
}

const tasksOf = (role: string, prefix: string): number =>
  world.pods.filter((pod) => roleOf(pod) === role && pod.spec.nodeName?.startsWith(prefix)).length;

const quotaInFast = (role: string, quota: object) =>
  world.quota(role, { pools: [{ name: 'fast', ...quota }] });

/** Returns the pool that each outstanding offer of CPU names. */
function offeredPools({ events }: PretendFramework) {
  const rescinded = events.flatMap((event) =>
    event.type === 'RESCIND' ? event.rescind.offer_id.value : [],
  );
  return events
    .flatMap((event) => (event.type === 'OFFERS' ? (event.offers.offers ?? []) : []))
    .filter(({ id }) => !rescinded.includes(id.value))
    .filter(({ resources }) => resources.some(({ name }) => name === 'cpus'))
    .map(({ attributes }) => attributes?.find(({ name }) => name === POOL_ATTRIBUTE)?.text.value)
    .join(' ');
}

test.each([
  ['two frameworks', ['a', 'b'], []],
  ['a framework and a job', ['a'], ['b']],
  ['a job and a framework', ['b'], ['a']],
])(
  '%s share a scarce pool equally, although the first fills another',
  async (_, withFramework, withJob) => {
    world.batch('bulk', 'a', 8, { ...taskOf(), pools: ['slow'] });
    await start();
    for (const role of withJob) world.batch('rival', role, 4, { ...taskOf(), pools: ['fast'] });
    for (const role of withFramework) await subscribe(role, 4, 'fast');
    addNodes('fast', 4);
    await world.clock.advance(5_000);
    expect([tasksOf('a', 'slow'), tasksOf('a', 'fast'), tasksOf('b', 'fast')]).toEqual([8, 2, 2]);
  },
);

test('roles alternate on the only place of a pool, whatever they have used elsewhere', async () => {
  world.batch('bulk', 'a', 8, { ...taskOf(), pools: ['slow'] });
  for (const role of ['a', 'b']) world.batch(role, role, 6, { ...taskOf(2), pools: ['fast'] });
  await start();
  addNodes('fast', 1);
  await world.untilStarts(8 + 6, 60_000);
  expect(world.starts.filter((job) => job === 'a')).toHaveLength(3);
});

test.each([
  ['limit', 'a', { limits: { cpus: '1' } }],
  ['guarantee', 'b', { guarantees: { cpus: '3' } }],
])("a pool's %s holds for a framework, until it is removed", async (_, role, quota) => {
  addNodes('fast', 4);
  quotaInFast(role, quota);
  world.batch('bulk', 'b', 3, { ...taskOf(), pools: ['slow'] });
  await start();
  await subscribe('a', 20);
  expect([tasksOf('a', 'slow'), tasksOf('a', 'fast')]).toEqual([5, 1]);
  world.api.delete(QUOTAS, { name: role });
  await world.clock.advance(2_000);
  expect(tasksOf('a', 'fast')).toBe(4);
});

test('a framework fills the first pool first', async () => {
  addNodes('fast', 4);
  await start();
  await subscribe('a', 9);
  expect([tasksOf('a', 'slow'), tasksOf('a', 'fast')]).toEqual([8, 1]);
});

test.each<[string, () => unknown, string]>([
  ['a limit', () => quotaInFast('a', { limits: { cpus: '1' } }), 'slow slow fast'],
  ['a guarantee', () => quotaInFast('b', { guarantees: { cpus: '1' } }), 'slow slow fast fast'],
  [
    "a node's new pool",
    () => world.labelNode('slow-1', { speed: 'fast' }),
    'slow fast fast fast fast',
  ],
])('%s rescinds only the offers that conflict with it', async (_, change, left) => {
  addNodes('fast', 3);
  await start();
  const framework = await subscribe('a', 0);
  expect(offeredPools(framework)).toBe('slow slow fast fast fast');
  change();
  await world.clock.advance(2_000);
  expect(offeredPools(framework)).toBe(left);
});

test('a framework reclaims its guarantee in a pool from a job that has borrowed it', async () => {
  addNodes('fast', 4);
  quotaInFast('a', { guarantees: { cpus: '2' } });
  world.service('borrower', 'b', 4, { ...taskOf(), pools: ['fast'] });
  world.batch('bulk', 'a', 8, { ...taskOf(), pools: ['slow'] });
  await start({ sharing: { reclaim: 'Guarantee', afterMs: 2_000, minRunMs: 0 } });
  expect(tasksOf('b', 'fast')).toBe(4);
  await subscribe('a', 4);
  for (const { metadata } of world.api.all(FRAMEWORKS))
    world.api.patch(FRAMEWORKS, metadata, 'merge', {
      spec: { taskSize: { cpus: 1, mem: '64Mi' } },
    });
  await world.clock.advance(40_000);
  expect([tasksOf('a', 'fast'), tasksOf('b', 'fast')]).toEqual([2, 2]);
});
