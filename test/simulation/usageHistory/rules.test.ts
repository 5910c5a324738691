import { afterEach, expect, test } from '@jest/globals';
import { CONFIG_MAPS } from '../../../common/schema/kubeKinds.ts';
import { previewOf } from '../preview/previewOf.ts';
import {
  begin,
  events,
  FAIR,
  job,
  make,
  on,
  PLAIN,
  POOLS,
  play,
  role,
  stage,
  usageHistoryOf,
} from './scene.ts';

afterEach(() => expect(stage.close([]).violations).toEqual([]));

test('without a half-life, roles are equal immediately and nothing is saved', async () => {
  await begin(PLAIN, job('a'));
  expect(await play(25, job('b'))).toBe('4:4');
  expect([...stage.api.all(CONFIG_MAPS)]).toEqual([]);
});

test.each([[[]], [POOLS]])(
  'without reclaim, the lighter user gets more of the free room (%#)',
  async (pools) => {
    await begin({ ...FAIR, reclaim: 'Never' }, ...pools, job('old', { role: 'a', ...on('x') }));
    await play(10, job('a', on('x')), job('b', on('x')));
    expect(await play(15, { kind: 'delete', of: 'service', name: 'old' })).toBe('2:6');
  },
);

test.each([
  ['x', '2:6'],
  ['y', '4:4'],
])('use of pool %s leads to %s in pool x', async (pool, split) => {
  await begin(FAIR, ...POOLS, job('old', { role: 'a', ...on(pool) }));
  await play(5, { kind: 'delete', of: 'service', name: 'old' }, job('a', on('x')));
  expect(await play(25, job('b', on('x')))).toBe(split);
});

test('a guarantee holds against past use', async () => {
  await begin(FAIR, make('quota', 'a', { role: 'a', guarantees: { cpus: '3' } }), job('a'));
  expect(await play(25, job('b'))).toBe('3:5');
});

// The shares are 1.7 and 6.3. Under a limit, the odd task goes to the first sub-role.
test.each([
  ['org/a', '2:6'],
  ['org', '1:7'],
])(
  "work in %s pays for its use of a parent's limit, until the half-life is removed",
  async (path, split) => {
    const tree = [role('org', { sharing: FAIR }), role('org/a'), role('org/b')];
    await begin(
      PLAIN,
      ...POOLS,
      ...tree,
      make('quota', 'org', { role: 'org', limits: { cpus: '8' } }),
      job('a', { role: path, ...on('x') }),
    );
    expect(await play(15, job('b', { role: 'org/b' }))).toBe(split);
    expect(
      await play(25, {
        kind: 'edit',
        of: 'role',
        name: 'org',
        spec: { sharing: { halfLifeSeconds: null } },
      }),
    ).toBe('4:4');
    expect(usageHistoryOf('org-b')).toBeUndefined();
  },
);

test.each([
  ['kept', '2:6'],
  ['missing', '4:4'],
  ['damaged', '4:4'],
])('a new leader whose ConfigMap is %s gives %s', async (state, split) => {
  await begin(FAIR, job('a'));
  stage.killOperator();
  for (const { metadata } of Array.from(stage.api.all(CONFIG_MAPS))) {
    if (state === 'missing') stage.api.delete(CONFIG_MAPS, metadata);
    if (state === 'damaged')
      stage.api.patch(CONFIG_MAPS, metadata, 'merge', { data: { levels: '{' } }, {});
  }
  expect(await play(40, job('b'))).toBe(split);
  expect(/mezzo-past-use is (\w+)/.exec(events())?.[1] ?? 'kept').toBe(state);
});

test('a half-life of a day does not count the last minutes as a busy day', async () => {
  await begin(PLAIN, role('org', { sharing: FAIR }), role('org/a'), job('a', { role: 'org/a' }));
  await play(15, {
    kind: 'edit',
    of: 'role',
    name: 'org',
    spec: { sharing: { halfLifeSeconds: 86_400 } },
  });
  expect(usageHistoryOf('org-a')?.[0]?.used).toBe('0.1%');
});

test('three equal roles do not pass the odd task around', async () => {
  await begin(FAIR, role('c'), job('a'), job('b'), job('c'));
  const { changedMs } = stage;
  await stage.clock.advance(900_000);
  expect(stage.changedMs).toBe(changedMs);
});

test('use counts in the pool where a flexible task runs', async () => {
  await begin(FAIR, ...POOLS, job('a'));
  expect(
    usageHistoryOf('a')?.map(({ name, used }) => `${name} ${Number.parseInt(used, 10)}`),
  ).toEqual(['x 48', 'y 48']);
});

test('what-if previews reclaim by the same weights', async () => {
  await begin({ ...FAIR, reclaim: 'Never' }, job('a'));
  await play(10, job('b'));
  expect(await play(1)).toBe('8:0');
  const flags = [`--half-life-seconds=${FAIR.halfLifeSeconds}`, '--reclaim-after-seconds=4'];
  const { victims = [] } = await previewOf(stage.api, { reclaim: { policy: 'FairShare' } }, flags);
  expect(victims.filter(({ afterSeconds }) => afterSeconds < 120)).toHaveLength(6);
});
