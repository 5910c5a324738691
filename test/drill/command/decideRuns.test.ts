import { expect, test } from '@jest/globals';
import { DRILLS, MAX_RELEASE_MINUTES } from '../drills.ts';
import { decideCommitToRecord, decideRequest, describeDrills, type Run } from './decideRuns.ts';

const TABLE = {
  quick: { claim: 'It starts', minutes: 1, isInRelease: true },
  long: { claim: 'It lasts', minutes: 60, isInRelease: false, defaultArgs: ['--minutes', '60'] },
};

test.each([
  ['--all', ['inSet: quick', 'inSet: long --minutes 60']],
  ['--release', ['inSet: quick']],
  ['long', ['byName: long --minutes 60']],
  ['long --minutes 60', ['byName: long --minutes 60']],
  ['long --minutes 4', ['withOtherArgs: long --minutes 60 --minutes 4']],
  ['quick scene', ['withOtherArgs: quick scene']],
  ['--all quick', 'mistake'],
  ['constructor', 'mistake'],
  ['--help', 'list'],
])('the command line "%s" asks for %j', (line, expected) => {
  const request = decideRequest(TABLE, line.split(' '));
  const describe = ({ asked, name, args }: Run) => `${asked}: ${[name, ...args].join(' ')}`;
  expect(request.kind === 'run' ? request.runs.map(describe) : request.kind).toEqual(expected);
});

test.each<[string, Run['asked'], string | undefined, string | undefined, string | undefined]>([
  ['in a set is recorded', 'inSet', 'a', 'a', 'a'],
  ['by name is recorded', 'byName', 'a', 'a', 'a'],
  ['with other arguments is not recorded', 'withOtherArgs', 'a', 'a', undefined],
  ['that began with changes is not recorded', 'inSet', undefined, 'a', undefined],
  ['that ended with changes is not recorded', 'inSet', 'a', undefined, undefined],
  ['that ended on another commit is not recorded', 'inSet', 'a', 'b', undefined],
])('a pass %s', (_name, asked, before, after, commit) => {
  expect(decideCommitToRecord({ name: 'quick', args: [], asked }, before, after)).toBe(commit);
});

test('the list has the time of each set, and the last pass of each drill', () => {
  const text = describeDrills(TABLE, { quick: '0123456789abcdef' });
  expect(text).toMatch(/--all +2 drills, 61 minutes$/m);
  expect(text).toMatch(/^quick +1 +yes +012345678 +It starts$/m);
});

test("a release's drills keep to their time", () => {
  const rows = Object.values(DRILLS).filter(({ isInRelease }) => isInRelease);
  const total = rows.reduce((sum, { minutes }) => sum + minutes, 0);
  expect(total).toBeLessThanOrEqual(MAX_RELEASE_MINUTES);
});
