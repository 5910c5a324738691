import { expect, test } from '@jest/globals';
import type { ExecResult } from '../../../local-cluster/support/exec.ts';
import { mezzoWith } from '../../../test/support/fakeKubectl.ts';
import type { PodObject } from '../objects.ts';
import { inputFlags, takesCommands } from './taskExec.ts';

/** Builds a task with two containers. `running` names the containers that are running. */
const pod = (name: string, running: readonly string[], metadata = {}): PodObject => ({
  kind: 'Pod',
  metadata: { name, ...metadata },
  spec: {},
  status: {
    containerStatuses: ['proxy', 'task'].map((container) => ({
      name: container,
      restartCount: 0,
      state: running.includes(container) ? { running: {} } : { waiting: {} },
    })),
  },
});

test.each<[string, PodObject, string | undefined, boolean]>([
  ['runs', pod('a', ['task']), undefined, true],
  ['has not begun', pod('a', []), undefined, false],
  ['is being stopped', pod('a', ['task'], { deletionTimestamp: 'now' }), undefined, false],
  ['runs the container that is named', pod('a', ['proxy']), 'proxy', true],
  ['runs another container', pod('a', ['task']), 'proxy', false],
])('decides whether a command can run in a task that %s', (_what, task, container, expected) => {
  expect(takesCommands(task, container)).toBe(expected);
});

test.each([
  ['a terminal', [0, 1], ['--stdin', '--tty']],
  ['input from a pipe', [1], ['--stdin']],
  ['output into a file', [0], ['--stdin']],
])('chooses the kubectl exec flags for %s', (_what, terminals, flags) => {
  expect(inputFlags((descriptor) => terminals.includes(descriptor))).toEqual(flags);
});

const both = ['proxy', 'task'];
const PODS = [pod('load-10-0', both), pod('load-2-0', both), pod('load-0-0', [])];

/**
 * Runs `mezzo task exec load` with a fake kubectl. The fake prints the arguments of `exec` and
 * exits with code 3.
 */
function exec(...args: readonly string[]): Promise<ExecResult> {
  const job = JSON.stringify({ kind: 'AdhocJob', metadata: { name: 'load' }, spec: {} });
  const kubectl = `case "$*" in
  'get pods '*mezzo.dev/instance=10*) echo '${JSON.stringify({ items: PODS.slice(0, 1) })}' ;;
  'get pods '*mezzo.dev/instance=*) echo '{"items":[]}' ;;
  'get pods '*) echo '${JSON.stringify({ items: PODS })}' ;;
  'get '*) echo '${job}' ;;
  'exec '*) printf '<%s>' "$@"; exit 3 ;;
esac`;
  return mezzoWith(kubectl, { args: ['task', 'exec', 'load', ...args] });
}

test.each([
  ['the lowest instance that runs', ['--', 'ls', '-l'], '<load-2-0><--stdin><--><ls><-l>'],
  ['a shell when no command is given', [], '<load-2-0><--stdin><--><sh>'],
  ['one instance', ['--instance', '10', '--', 'ls'], '<load-10-0><--stdin><--><ls>'],
  ['a command alone, in every format', ['-o', 'json', '--', 'ls'], '<load-2-0><--stdin><--><ls>'],
  [
    'options before the command, and none after it',
    ['-c', 'proxy', '-n', 'shop', '--', 'npm', '-n', '--', '--instance'],
    '<load-2-0><--container=proxy><--stdin><--namespace=shop><--><npm><-n><--><--instance>',
  ],
])('passes on the exit code of the command: %s', async (_what, args, words) => {
  expect(await exec(...args)).toEqual({ code: 3, stdout: `<exec>${words}`, stderr: '' });
});

test.each([
  ['4', 1, 'no task of instance 4 of load runs now; mezzo task status load shows its tasks'],
  ['last', 2, '--instance last is not the number of an instance'],
])('rejects --instance %s with advice', async (instance, code, said) => {
  const refused = { code, stdout: '', stderr: `mezzo: ${said}\n` };
  expect(await exec('--instance', instance, '--', 'ls')).toEqual(refused);
});
