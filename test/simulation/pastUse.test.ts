import { afterEach, expect, test } from '@jest/globals';
import { CONFIG_MAPS, EVENTS } from '../../common/schema/kubeKinds.ts';
import { ROLES, type RoleObject, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import type { Policy } from './sharing/scene.ts';
import { Stage } from './stage.ts';
import { configFor } from './swarm/stageFor.ts';
import type { Change } from './untidy/changes.ts';
import { readCluster } from './untidy/cluster.ts';

const PLAIN: Policy = { reclaim: 'FairShare', afterSeconds: 4, minRunSeconds: 0 };
const FAIR = { ...PLAIN, halfLifeSeconds: 120 };

const make = (of: 'role' | 'pool' | 'quota', name: string, spec: object): Change => ({
  kind: 'create',
  of,
  name,
  spec,
});
const role = (path: string, spec = {}) => make('role', path.replace('/', '-'), { path, ...spec });
const job = (name: string, plan = {}): Change => ({
  kind: 'job',
  name,
  role: name,
  instances: 8,
  cpus: 1,
  ...plan,
});
const node = (name: string, cpus = 8): Change => ({
  kind: 'node',
  name,
  cpus,
  labels: { model: name },
});
const on = (model: string) => ({ nodeSelector: { model } });
const POOLS = [
  node('y'),
  ...['x', 'y'].map((model) => make('pool', model, { selector: { model } })),
];

let stage: Stage;
afterEach(() => expect(stage.close([]).violations).toEqual([]));

/** Returns the running tasks of the jobs a and b after some time. */
async function play(seconds: number, ...changes: Change[]): Promise<string> {
  stage.apply(changes);
  await stage.clock.advance(1000 * seconds);
  const running = readCluster(stage.api).pods.filter(({ state }) => state === 'running');
  return ['a', 'b']
    .map((name) => running.filter(({ task }) => task?.job === name).length)
    .join(':');
}

/** Plays five half-lives on 8 CPUs. A role that had them all is then entitled to about 1.7. */
function begin(policy: Policy, ...changes: Change[]): Promise<string> {
  stage = new Stage({ seed: 'past use', hasGuests: true }, configFor(policy));
  return play(600, node('x'), role('a'), role('b'), ...changes);
}

const pastUseOf = (name: string) => (stage.api.get(ROLES, { name }) as RoleObject).status?.pastUse;
const events = (): string => JSON.stringify([...stage.api.all(EVENTS)]);

test('a heavy past user gets less, is told why, and is equal again later', async () => {
  expect(await begin(FAIR, job('a'))).toBe('8:0');
  expect(pastUseOf('a')).toEqual([
    { name: 'default', used: expect.stringMatching(/^96/), due: '100.0%', factor: '1.00' },
  ]);
  expect(await play(25, job('b'))).toBe('2:6');
  expect(JSON.stringify([...stage.api.all(SERVICE_JOBS)])).toMatch(
    /past use multiplies the weight of role a by 0\.[23]\d \([89]\d% used, 50% due\)/,
  );
  expect(await play(480)).toBe('4:4');
  expect(JSON.stringify([...stage.api.all(SERVICE_JOBS)])).not.toContain('past use');
  expect(events()).not.toContain('PastUse');
});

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
    expect(pastUseOf('org-b')).toBeUndefined();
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
  expect(pastUseOf('org-a')?.[0]?.used).toBe('0.1%');
});

test('three equal roles do not pass the odd task around', async () => {
  await begin(FAIR, role('c'), job('a'), job('b'), job('c'));
  const { changedMs } = stage;
  await stage.clock.advance(900_000);
  expect(stage.changedMs).toBe(changedMs);
});

test('use counts in the pool where a flexible task runs', async () => {
  await begin(FAIR, ...POOLS, job('a'));
  expect(pastUseOf('a')?.map(({ name, used }) => `${name} ${Number.parseInt(used, 10)}`)).toEqual([
    'x 48',
    'y 48',
  ]);
});

test('what-if previews reclaim by the same weights', async () => {
  await begin({ ...FAIR, reclaim: 'Never' }, job('a'));
  await play(10, job('b'));
  const preview = stage.operator?.whatIfReclaim({ reclaim: 'FairShare' });
  expect(await play(1)).toBe('8:0');
  expect((await preview)?.victims).toHaveLength(6);
});
