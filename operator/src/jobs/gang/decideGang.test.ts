import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { factsOf, NOW_MS } from '../../../../test/support/jobFacts.ts';
import { ended, RUNNING, type TaskShape } from '../../../../test/support/operatorWorld.ts';
import { type AdhocJobFacts, decideAdhocJob } from '../adhoc/decideAdhocJob.ts';
import { decideGang } from './decideGang.ts';
import { decideGangBlocked } from './decideGangBlocked.ts';
import { gangOf } from './gangOf.ts';

type Status = AdhocJobFacts['status'];

const spec = {
  role: 'web',
  instances: 3,
  gang: { minCount: 2 },
  template: { image: 'app:1', resources: { cpus: '1' } },
};
const facts = (tasks: readonly TaskShape[], gang?: Status['gang']): AdhocJobFacts =>
  factsOf<AdhocJobFacts['spec'], Status>(
    spec,
    { finished: '', observedGeneration: 1, gang },
    tasks,
    { kind: 'AdhocJob', generation: 1 },
  );
const at = (seconds: number): string => isoTime(NOW_MS + seconds * 1000);
const runs = (instance: number): TaskShape => ({ instance, status: RUNNING });
const exited = (instance: number, code: number): TaskShape => ({
  instance,
  status: ended(code, at(-5)),
});
const preempted = { ...runs(2), annotations: { [ANNOTATION.intent]: 'preempt' } };

test.each<[string, AdhocJobFacts, string | undefined]>([
  ['waits for the time-out', facts([runs(0)], { incompleteSince: at(-299) }), undefined],
  ['times out', facts([runs(0)], { incompleteSince: at(-300) }), 'TimedOut'],
  [
    'counts finished instances',
    facts([runs(0), exited(1, 0)], { incompleteSince: at(-300) }),
    undefined,
  ],
  ['survives a preemption above minCount', facts([runs(0), runs(1), preempted]), undefined],
  ['stops after a preemption below minCount', facts([runs(0), preempted]), 'Preempted'],
  ['completes a recorded stop', facts([runs(0), runs(1)], { stopping: 'TimedOut' }), 'TimedOut'],
])('a gang %s', (_sentence, input, stopping) => {
  expect(decideGang(input).status?.stopping).toBe(stopping);
});

test('an AdhocJob takes back the interrupted move of a member', () => {
  const annotations = { [ANNOTATION.intent]: 'drain', [ANNOTATION.killedAt]: at(-6) };
  const plan = decideAdhocJob(facts([runs(0), { ...runs(1), annotations }]));
  expect([plan.kills, plan.spared?.map(({ instance }) => instance)]).toEqual([[], [1]]);
});

test.each([
  ['has not begun while a drained member stops', 10, undefined],
  ['begins when a drained member is stuck', -60, at(0)],
])('the time-out %s', (_sentence, graceEnd, since) => {
  const annotations = { [ANNOTATION.intent]: 'drain' };
  const drained = { ...runs(1), annotations, metadata: { deletionTimestamp: at(graceEnd) } };
  expect(decideGang(facts([runs(0), drained])).status?.incompleteSince).toBe(since);
});

test('the back-off doubles, and an edit ends it', () => {
  const { status } = decideGang(facts([], { stopping: 'TimedOut', timeouts: 3, message: 'why' }));
  expect(status?.retryAt).toBe(at(120));
  expect(decideGang(facts([], status)).fault?.reason).toBe('GangBackOff');
  expect(decideGang({ ...facts([], status), generation: 2 }).fault).toBeUndefined();
});

test('finished instances lower the count that must start together', () => {
  expect(gangOf({ spec, status: { finished: '1' } })).toEqual({ minCount: 1 });
  expect(gangOf({ spec, status: { finished: '0-1' } })).toBeUndefined();
});

test('an AdhocJob fails when minCount is out of reach', () => {
  expect(decideAdhocJob(facts([runs(0), exited(1, 2)])).status.result).toBeUndefined();
  const { status, kills } = decideAdhocJob(facts([runs(0), exited(1, 2), exited(2, 2)]));
  expect(status.result).toBe('Failed');
  expect(kills.map(({ why }) => why)).toEqual([
    'the gang can no longer reach spec.gang.minCount (2)',
  ]);
});

test('a gang with too few startable instances has no demand, and reports why', () => {
  const input = facts([]);
  const { demand, condition } = decideAdhocJob({
    ...input,
    group: { ...input.group, gang: spec.gang },
    starts: 1,
  });
  expect(demand).toEqual([]);
  expect(condition.message).toContain('its claims let only 1 start');
  expect(decideGangBlocked(2, { pending: 3, retried: 1, startable: 1 })).toContain(
    '2 of its 3 are not retried',
  );
});
