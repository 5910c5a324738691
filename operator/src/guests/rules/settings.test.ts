import { expect, test } from '@jest/globals';
import { ADMITTED_LABEL, type OwnerReading } from '../../../../common/model/guest.ts';
import { KUEUE_SETTING } from '../../../../common/model/queues.ts';
import { MAX_GANG_SIZE } from '../../../../common/schema/crd/gang.ts';
import { partOf } from '../../../../test/support/guestGang.ts';
import { guestPod } from '../../../../test/support/guestPod.ts';
import { readSettings, type Settings } from './settings.ts';

type Keys = Readonly<Record<string, string>>;
const OWNER = { kind: 'JobSet', name: 's' };

/** A key without a prefix is one of Mezzo's. */
function settingsOf(keys: Keys, terms: Partial<OwnerReading> = {}, owner = 'Job/a'): Settings {
  const entries = Object.entries(keys).map(([key, value]) => [
    key.includes('/') ? key : `mezzo.dev/${key}`,
    value,
  ]);
  const spec = { schedulingGroup: { podGroupName: 'pg' } };
  return readSettings(
    guestPod('a', 'gated', { owner, labels: Object.fromEntries(entries), spec }),
    { of: OWNER, ...terms },
  );
}

const group = (size: number) =>
  ({ group: { kind: 'read', minCount: size, size, mayBind: true } }) as const;
const PARTS = [partOf('head', 1), partOf('worker', 2)];
const member = (parts = PARTS) => ({
  member: {
    owner: OWNER,
    name: 'run',
    parts,
    part: 'head',
    hasNoRetries: false,
    settings: { 'mezzo.dev/priority': '4', 'mezzo.dev/role': 'ml' },
  },
});
const KUEUE_GROUP = { [KUEUE_SETTING.group]: 'k', [KUEUE_SETTING.groupSize]: '5' };

// biome-ignore format: a table
test.each<[Keys, Partial<Settings>, Partial<OwnerReading>?]>([
  [{ role: 'web', tier: 'revocable', priority: '0', movable: 'false' }, { role: 'web', tier: 'revocable', priority: 0, movable: false }],
  [{ pools: 'spot, gpu/Tesla-T4,spot' }, { pools: ['spot', 'gpu/Tesla-T4'] }],
  [{ 'gang-size': '1', 'gang-timeout-seconds': '90', 'topology-key': 'a.io/zone' }, { gang: { size: 1, timeoutMs: 90_000, topologyKey: 'a.io/zone' }, sizedBy: 'mezzo.dev/gang-size' }],
  [{ 'gang-size': String(MAX_GANG_SIZE), gang: 'g', ...KUEUE_GROUP }, { gangName: 'g', gang: { size: MAX_GANG_SIZE }, sizedBy: 'mezzo.dev/gang-size' }],
  [{ ...KUEUE_GROUP, [KUEUE_SETTING.requiredTopology]: 'zone', [KUEUE_SETTING.preferredTopology]: 'rack' }, { gangName: 'k', gang: { size: 5, topologyKey: 'zone', preferredTopologyKey: 'rack' }, sizedBy: KUEUE_SETTING.groupSize }],
  [{ [KUEUE_SETTING.requiredTopology]: '!', [KUEUE_SETTING.preferredTopology]: '!' }, {}],
  [{ children: '2' }, { gangName: 'a', gang: { size: 3, childResources: { cpus: 1000 } }, sizedBy: 'mezzo.dev/children' }],
  [{ children: '2', gang: 'g', 'child-requests': 'cpu = 2, a.io/fpga=1' }, { gangName: 'g', gang: { size: 3, childResources: { cpus: 2000, 'a.io/fpga': 1000 } }, sizedBy: 'mezzo.dev/children' }],
  [{}, { gang: { size: MAX_GANG_SIZE } }, { gangSize: MAX_GANG_SIZE }],
  [{ priority: '9' }, { role: 'ml', priority: 9, gangName: 'run', gang: { size: 3, parts: PARTS, part: 'head' } }, member()],
  [{ 'gang-size': '2' }, { gangName: 'PodGroup/pg', gang: { size: 3 }, sizedBy: 'PodGroup pg' }, group(3)],
  [{ 'gang-size': '3' }, { gang: { size: 3 }, sizedBy: 'mezzo.dev/gang-size' }, group(3)],
  [{ tier: 'revocable' }, { tier: 'revocable' }, group(3)],
  [{}, {}, group(1)],
  [{ 'gang-sise': '2', [ADMITTED_LABEL]: 'true' }, {}],
  [{ 'something-else': '2', 'mezzo.io/tier': 'x' }, {}],
])('%j means %j', (...[keys, settings, reading]) => {
  expect(settingsOf(keys, reading)).toEqual(settings);
});

const requests = (text: string) => ({ children: '1', 'child-requests': text });
const many = (count: number) => Array.from({ length: count }, (_, at) => `a.io/r${at}=1`).join();

// biome-ignore format: a table
test.each<[Keys, string, Partial<OwnerReading>?]>([
  [{ tier: 'gold' }, 'mezzo.dev/tier is `gold`, but must be one of production, preemptible, revocable'],
  [{ tier: 'x'.repeat(99) }, `\`${'x'.repeat(80)}\``],
  [{ priority: '1.5' }, 'must be a whole number from 0 to'],
  [{ 'gang-size': '0' }, `from 1 to ${MAX_GANG_SIZE}`],
  [{ children: String(MAX_GANG_SIZE) }, `from 1 to ${MAX_GANG_SIZE - 1}`],
  [{ movable: 'yes' }, 'must be true or false'],
  [{ pools: '!' }, 'names of pools'],
  [{ 'topology-key': 'a b' }, 'the key of a node label'],
  ...['cpu', 'cpu=0', 'cpu=x', 'cpu=1=2', 'cpu=1,xcpu=1', 'cpux=1', many(33)].map((text): [Keys, string] => [requests(text), 'must be requests such as']),
  [{ 'child-requests': many(32) }, 'has no effect without mezzo.dev/children'],
  [{ children: '1', 'gang-size': '2' }, 'cannot be combined'],
  [{ 'gang-sise': '2' }, 'mezzo.dev/gang-sise is no setting, but mezzo.dev/gang-size is'],
  [{ 'revocable-cpu': '2' }, 'is a resource'],
  [{}, `its Job needs ${MAX_GANG_SIZE + 1} Pods together`, { gangSize: MAX_GANG_SIZE + 1 }],
  [{}, `JobSet s needs ${MAX_GANG_SIZE + 1} Pods together`, member([partOf('head', MAX_GANG_SIZE + 1)])],
])('%j is refused: %s', (...[keys, error, reading]) => {
  expect(settingsOf(keys, reading).error).toContain(error);
});

test('of the settings of a system Pod, only the role counts', () => {
  expect(settingsOf({ role: 'ops', tier: 'gold', priority: '1' }, {}, 'DaemonSet/a')).toEqual({
    role: 'ops',
  });
});
