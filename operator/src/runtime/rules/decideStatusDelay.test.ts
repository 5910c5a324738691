import { expect, test } from '@jest/globals';
import type { WaitCause } from '../../../../common/model/causes/waitCause.ts';
import { anyCause, pendingFor, roleLimit } from '../../../../test/support/waits.ts';
import { decideStatusDelay, decideWaitDelay } from './decideStatusDelay.ts';

const UPDATE = { state: 'ROLLING_FORWARD', updatedInstances: 1, replaced: '1' };
const SINCE = '2026-01-01T00:00:00Z';
const WAITS = { pending: { since: SINCE, summary: 'no capacity' } };
const running = (count: number, desired = 2) => ({ counts: { desired, running: count } });
const updating = (change = {}) => ({ update: { ...UPDATE, ...change } });
const READY = { conditions: [{ type: 'Ready', status: 'True', reason: 'AllInstancesRunning' }] };
const unready = (reason: string, type = 'Reconciling') => ({
  conditions: [
    { type: 'Ready', status: 'False', reason },
    { type, status: 'True', reason },
  ],
});

function kindOf(before: object, status: object, mergesStart = false) {
  const isQueued = false;
  return decideStatusDelay({ status: before, isQueued }, { status, isQueued }, mergesStart)?.kind;
}

test.each<[string, string | undefined, object, object]>([
  ['no change', undefined, READY, {}],
  ['a new generation', 'record', {}, { observedGeneration: 4 }],
  ['the desired count', 'record', running(2), running(2, 3)],
  ['becoming ready', 'record', unready('InstancesFailing'), READY],
  ['becoming stalled', 'record', unready('Updating'), unready('Updating', 'Stalled')],
  ['a rollback', 'record', updating(), updating({ state: 'ROLLING_BACK' })],
  ['a failed instance of an update', 'record', updating(), updating({ failed: '1' })],
  ['a failed instance', 'record', {}, { failed: '0' }],
  ['the end of a wait for capacity', 'record', WAITS, {}],
  ['a finished instance', 'news', {}, { finished: '0' }],
  ['the last task of a failed job', 'news', { result: 'Failed', ...running(1) }, running(0)],
  ['a warning', 'news', READY, unready('InstancesFailing')],
  ['the end of a warning', 'news', unready('InstancesFailing'), unready('InstancesStarting')],
  ['the start of a wait for capacity', 'state', {}, WAITS],
  ['ceasing to be ready', 'state', READY, unready('InstancesStarting')],
  ['a start after a stop', 'state', unready('InstancesStopping'), unready('InstancesStarting')],
  ['the running count', 'state', running(0), running(1)],
  ['the next stop of an update', 'progress', updating(), updating({ replaced: '2' })],
  ['a failure whose successor runs', 'progress', READY, { recentFailures: [{ pod: 'a' }] }],
])('%s is a change of the kind "%s"', (_what, kind, before, change) => {
  expect(kindOf(before, { ...before, pending: undefined, ...change })).toBe(kind);
});

const NEW = { observedGeneration: -1 };
const run = (reason: string, more: object = {}) => ({
  observedGeneration: 1,
  conditions: [{ type: 'Succeeded', status: 'Unknown', reason }],
  ...running(0, 1),
  finished: '',
  failed: '',
  failures: 0,
  settledFailures: 0,
  ...more,
});
const STARTED = run('Running', { placedAt: SINCE, startedAt: SINCE });

test.each<[string, string, object, object]>([
  ['the first report', 'state', NEW, run('InstancesPending', WAITS)],
  ['the start', 'state', NEW, STARTED],
  ['the end of a wait', 'state', run('InstancesPending', WAITS), STARTED],
  ['a first report with a warning', 'news', NEW, run('RoleNotFound')],
  ['the result', 'record', NEW, { ...STARTED, result: 'Succeeded' }],
  ['a failure', 'record', NEW, { ...STARTED, failures: 1 }],
  ['an edit', 'record', STARTED, { ...STARTED, observedGeneration: 2 }],
])('if the start is merged, %s is of the kind "%s" and else a record', (_what, kind, from, to) => {
  expect([kindOf(from, to, true), kindOf(from, to)]).toEqual([kind, 'record']);
});

function report(
  causes: readonly WaitCause[],
  { check = 'Insufficient:cpus', agents = 1, position = 1 } = {},
) {
  const why = pendingFor(...causes);
  const message = `1 waits: ${why.summary}`;
  return {
    conditions: [
      {
        type: 'Ready',
        status: 'False' as const,
        reason: 'Pending',
        message,
        lastTransitionTime: SINCE,
      },
    ],
    pending: { instances: 1, since: SINCE, ...why, position, heldBack: [{ check, agents }] },
  };
}

const LIMIT = [roleLimit('team-1')];
const full = (node: string): readonly WaitCause[] => [
  { code: 'NoNodeFits', count: 3 },
  {
    code: 'NodesRefuse',
    count: 3,
    veto: { code: 'Insufficient', detail: 'cpus' },
    nearest: { node, lacks: { cpus: 1000 } },
  },
];
const FULL = full('a');

test.each<[string, string, readonly WaitCause[], ReturnType<typeof report>]>([
  ['the consumed quota', 'figures', LIMIT, report([roleLimit('team-1', { consumed: 7500 })])],
  ['the position', 'figures', LIMIT, report(LIMIT, { position: 2 })],
  ['the nearest node', 'figures', FULL, report(full('b'), { agents: 2 })],
  ['the time of a count', 'figures', FULL, report([...FULL, { code: 'NodesCountedAt', atMs: 0 }])],
  ['a further remark', 'remarks', LIMIT, report([...LIMIT, { code: 'ReclaimPaced' }])],
  ['the failed check behind a limit', 'remarks', LIMIT, report(LIMIT, { check: 'Taint' })],
  ['the role with the limit', 'state', LIMIT, report([roleLimit('team-2')])],
  ['the failed check', 'state', FULL, report(FULL, { check: 'Insufficient:mem' })],
  ['the cause', 'state', FULL, report(LIMIT)],
])('in a reason, %s is of the kind "%s", for jobs and PodSets', (_what, kind, causes, next) => {
  const stored = report(causes);
  expect([kindOf(stored, next), decideWaitDelay(stored, next)?.kind]).toEqual([kind, kind]);
});

test('a failure waits no longer because a remark changes too', () => {
  const next = { ...report([...LIMIT, anyCause('a remark')]), recentFailures: [{ pod: 'a' }] };
  expect(kindOf(report(LIMIT), next)).toBe('progress');
});

test('the numbers in the message of a fault are no figures', () => {
  const fault = (message: string) => ({
    pending: { since: SINCE, ...pendingFor({ code: 'Fault', message }) },
  });
  expect(kindOf(fault('the limit is 8'), fault('the limit is 9'))).toBe('state');
});
