import { expect, test } from '@jest/globals';
import { KubeApiError } from '../../../common/ports/kubeApi.ts';
import { errorFields, OperatorError } from '../../../common/system/errors.ts';
import { FakeClock } from '../fakeClock.ts';
import { allowErrors, judgedLog } from './judgedLog.ts';
import { throwAnyFailure } from './runFailure.ts';

const bug = new TypeError('x is undefined');
const outage = new KubeApiError('unavailable', '503');

test.each([
  ['an error', 'error', 'other', {}],
  ['an unforeseen exception in a warning', 'warn', 'other', { error: new Error('odd') }],
  ['a TypeError under an allowed message', 'debug', 'allowed', { error: bug }],
  ['a TypeError that is logged as text', 'info', 'allowed', errorFields(bug)],
  ['a TypeError as a cause', 'warn', 'allowed', { error: new Error('outer', { cause: bug }) }],
  ['a broken invariant', 'warn', 'allowed', { error: new Error('invariant broken: sum') }],
  ['the code "bug"', 'error', 'allowed', { code: 'bug', error: 'odd' }],
] as const)(
  '%s fails the run, even after the process is killed',
  async (_name, level, message, fields) => {
    const world = new FakeClock();
    const clock = world.forProcess();
    allowErrors(world, 'allowed');
    judgedLog(clock).child({})[level](message, fields);
    clock.kill();
    await expect(world.advance(1)).rejects.toThrow(`${level} "${message}"`);
  },
);

test.each([
  ['an allowed error', 'error', 'allowed', { error: new Error('injected') }],
  ['a warning about an API fault', 'warn', 'other', { error: outage }],
  ['an API fault that is logged as text', 'warn', 'other', errorFields(outage)],
  ['a write without the lease', 'warn', 'other', { error: new OperatorError('notLeader', '') }],
] as const)('%s passes', async (_name, level, message, fields) => {
  const world = new FakeClock();
  allowErrors(world, 'allowed');
  judgedLog(world.forProcess())[level](message, fields);
  await expect(world.advance(1)).resolves.toBeUndefined();
});

test('runs share neither failures nor allowed errors', async () => {
  const [lenient, strict] = [new FakeClock(), new FakeClock()];
  allowErrors(lenient, 'allowed');
  judgedLog(strict).error('allowed');
  await lenient.advance(1);
  await expect(strict.settle()).rejects.toThrow('allowed');
});

test('an error after the last step remains for the end of the test', () => {
  judgedLog(new FakeClock()).error('late');
  expect(throwAnyFailure).toThrow('late');
});
