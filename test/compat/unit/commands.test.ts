import { expect, test } from '@jest/globals';
import { parseNameFlag } from '../../../local-cluster/up/nameFlag.ts';
import { parseUpOptions } from '../../../local-cluster/up/options.ts';
import { commandLines } from '../commandLines.ts';
import { isSince, RELEASES, releasedCommandLines } from '../release.ts';

test.each(RELEASES.filter((release) => isSince(release, 'd61e1363')))(
  'mezzo accepts every command, argument and flag of %s',
  async (release) => {
    const released = await releasedCommandLines(release);
    expect(released).toContain('mezzo job rollback --to VALUE');
    const today = new Set(commandLines());
    expect(released.filter((line) => !today.has(line))).toEqual([]);
  },
);

// `up`, `status` and `down` parse their own flags.

test.each<[string, { readonly [field: string]: unknown }]>([
  ['--detach', { detach: true }],
  ['--nodes real:3', { nodes: { kind: 'real', count: 3 } }],
  ['--nodes fake:5000', { nodes: { kind: 'fake', count: 5_000 } }],
  ['--cluster current', { useCurrent: true }],
  ['--only cluster', { only: 'cluster' }],
  ['--only mezzo', { only: 'mezzo' }],
  ['--assets-from download', { assetsFrom: ['download'] }],
  ['--assets-from build', { assetsFrom: ['build'] }],
  ['--assets-from package,build', { assetsFrom: ['package', 'build'] }],
  ['--kubernetes 1.31.4', { kubernetes: '1.31.4' }],
  ['--cgroup-driver systemd', { cgroupDriver: 'systemd' }],
  ['--cgroup-driver cgroupfs', { cgroupDriver: 'cgroupfs' }],
  ['--name second', { name: 'second' }],
])('mezzo up %s', (flags, meaning) => {
  expect(parseUpOptions(flags.split(' '))).toMatchObject(meaning);
});

test('mezzo status and mezzo down take --name', () => {
  expect([parseNameFlag([]), parseNameFlag(['--name', 'second'])]).toEqual(['mezzo', 'second']);
});
