import { expect, test } from '@jest/globals';
import { frameworkId } from '../../../../common/model/ids.ts';
import { parseCall } from '../../../../common/schema/mesos/call.ts';
import type { ActingCall, ActingFramework, FrameworkAction } from '../../mesos/frameworks/types.ts';
import { decideActionEntry } from './decideActionEntry.ts';

const framework: ActingFramework = {
  place: { id: frameworkId('f-1'), namespace: 'tenants', objectName: 'spark', objectUid: 'u-1' },
  profile: { principal: 'alice' },
};
const entryOf = (action: FrameworkAction) =>
  decideActionEntry({ framework, action, nowMs: 5, scheduler: 'one' });

function callOf(type: string, body: object = {}): ActingCall {
  const call = parseCall({ type, framework_id: { value: 'f-1' }, ...body });
  if (!call.ok) throw new Error('not a call');
  return call.value as ActingCall;
}

test.each<[ActingCall, string, string]>([
  [callOf('KILL', { kill: { task_id: { value: 't1' } } }), 't1', 'alice killed the task'],
  [callOf('TEARDOWN'), 'spark', 'alice removed the framework and its tasks'],
])('records a call with its caller: %#', (call, subject, message) => {
  expect(entryOf({ kind: 'call', call })).toMatchObject({
    kind: 'framework',
    namespace: 'tenants',
    subject,
    status: call.kind,
    message,
    details: { framework: 'f-1', principal: 'alice' },
  });
});

test('truncates an overlong task id in a call', () => {
  const call = callOf('KILL', { kill: { task_id: { value: 't'.repeat(100_000) } } });
  expect(JSON.stringify(entryOf({ kind: 'call', call })).length).toBeLessThan(1_000);
});

test('records an operation with its amounts, and the reason if it failed', () => {
  const operation = {
    kind: 'reserve',
    operation: 'offer#0',
    resources: { cpus: 2_000 },
    stack: [{ role: 'eng' }],
  } as const;
  const done = entryOf({ kind: 'operation', agent: 'node-1', operation });
  expect(done).toMatchObject({
    id: 'operation/f-1/offer#0',
    role: 'eng',
    status: 'RESERVE',
    message: 'reserve cpus 2',
    details: { agent: 'node-1', outcome: 'done' },
  });
  const failed = entryOf({ kind: 'operation', agent: 'node-1', operation, fault: 'no capacity' });
  expect(failed).toMatchObject({
    message: 'reserve cpus 2: no capacity',
    details: { outcome: 'failed' },
  });
});
