import { describe, expect, test } from '@jest/globals';
import { taskOf } from '../queueWorld.ts';
import { guaranteeIn, limitIn, startTwoPools } from './quotaFixtures.ts';

const IN_FAST = { pools: [guaranteeIn('fast', '4')] };
const FOUR = { cpus: '4' };

async function twoPools(quotas: Record<string, object>, parent = {}) {
  const world = await startTwoPools('4', { p: parent, 'p/a': {}, 'p/b': {}, 'p/c': {} }, quotas);
  /** Creates a job of 4 tasks, and returns how many of them run after a while. */
  const run = async (name: string, pool: string, more = {}) => {
    world.batch(`${name}-${pool}`, `p/${name}`, 4, { ...taskOf(), pools: [pool], ...more });
    await world.clock.advance(15_000);
    return world.agentsOf(`${name}-${pool}`, pool).length;
  };
  return { world, run };
}

describe("the room that a pool's guarantee keeps", () => {
  test.each(['a', 'c'])("backs no other role's guarantee when role %s asks", async (name) => {
    const { world, run } = await twoPools({
      p: { guarantees: { cpus: '3' }, ...IN_FAST },
      'p/b': { guarantees: { cpus: '3' } },
      'p/c': IN_FAST,
    });
    expect(await run(name, 'slow')).toBe(1);
    expect(world.pendingOf(`${name}-slow`)?.summary).toContain('guaranteed to role p/b');
    expect([await run('b', 'slow'), await run('c', 'fast')]).toEqual([3, 4]);
  });

  test.each([{}, { guarantees: FOUR }])("stays below a parent's limit (%j)", async (more) => {
    const p = { limits: { cpus: '5' }, ...IN_FAST, ...more };
    const { run } = await twoPools({ p, 'p/c': IN_FAST });
    expect([await run('a', 'slow'), await run('c', 'fast')]).toEqual([1, 4]);
  });

  test.each(['preemptible', 'production'])(
    'is lent below a limit, and a %s task reclaims it',
    async (tier) => {
      const quotas = { p: { limits: FOUR, ...IN_FAST }, 'p/c': IN_FAST };
      const { run } = await twoPools(quotas, {
        sharing: { reclaim: 'Guarantee', afterSeconds: 2, minRunSeconds: 0 },
      });
      expect([await run('a', 'slow'), await run('c', 'fast', { tier })]).toEqual([4, 4]);
    },
  );
});

test("a task at its role's limit in a pool is not told that other roles borrow its room", async () => {
  const { world, run } = await twoPools({ 'p/b': { pools: [limitIn('fast', '1')] } });
  world.batch('small', 'p/b', 2, { ...taskOf(0, { cpus: '500m' }), pools: ['fast'] });
  await world.clock.advance(3_000);
  expect([await run('a', 'fast'), await run('b', 'fast'), await run('c', 'fast')]).toEqual([
    3, 0, 0,
  ]);
  expect(world.pendingOf('c-fast')?.summary).toContain('borrow');
  expect(world.pendingOf('b-fast')?.summary).toMatch(
    /^(?!.*borrow)role p\/b is at its limit in pool/,
  );
});
