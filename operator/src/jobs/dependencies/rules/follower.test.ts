import { expect, test } from '@jest/globals';
import type { AdhocJobObject, CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { decideFollower } from './follower.ts';
import type { RoundParent } from './rounds.ts';

const run = {
  metadata: {},
  status: { result: 'Succeeded', finishedAt: '1970-01-01T00:00:00Z' },
} as AdhocJobObject;
const ENDED: RoundParent = { entry: { job: 'a' }, presence: 'exists', run };
const COMING: RoundParent = { entry: { job: 'b' }, presence: 'coming', run: undefined };

/** Returns what becomes of the rounds that get a run, five minutes after the parent ended. */
function created(spec: object, count: number, parents: readonly RoundParent[]): readonly string[] {
  const cron = { metadata: { name: 'c' }, spec } as CronJobObject;
  const rounds = Array.from({ length: count }, (_, atMs) => ({
    round: { kind: 'scheduled' as const, atMs },
    parents,
  }));
  return decideFollower({ cron, rounds, runs: [], nowMs: 300_000 }).create.map(({ skip }) =>
    skip === undefined ? 'run' : 'skip',
  );
}

test.each([
  [{}, ['skip', 'skip', 'run']],
  [{ catchUp: 'Skip' }, ['skip', 'skip', 'skip']],
  [{ catchUp: 'All' }, ['run']],
  [{ catchUp: 'All', maxCatchUpRuns: 2 }, ['skip', 'run']],
  [{ collisionPolicy: 'Allow' }, ['run', 'run', 'run']],
])('with %j, three late rounds give %j', (spec, expected) => {
  expect(created(spec, 3, [ENDED])).toEqual(expected);
});

test('at most 100 scheduled rounds wait for a parent', () => {
  expect(created({}, 102, [ENDED, COMING])).toEqual(['skip', 'skip']);
});

test.each([
  ['Suspended', { suspend: true }, 1, undefined],
  ['WaitedTooLong', {}, 1, 60],
  ['WaitedTooLong', {}, 101, undefined],
])('a skip has the code %s, with %j and %i rounds', (code, spec, count, timeoutSeconds) => {
  const cron = { metadata: { name: 'c' }, spec } as CronJobObject;
  const metadata = { name: 'a-1', creationTimestamp: '1970-01-01T00:00:00Z' };
  const ended = { ...ENDED, run: { ...run, metadata } };
  const parents =
    'suspend' in spec ? [ended] : [ended, { ...COMING, entry: { job: 'b', timeoutSeconds } }];
  const rounds = Array.from({ length: count }, (_, atMs) => ({
    round: { kind: 'scheduled' as const, atMs },
    parents,
  }));
  const { create } = decideFollower({ cron, rounds, runs: [], nowMs: 300_000 });
  expect(create.map(({ skip }) => skip?.code)).toEqual([code]);
});
