import { expect, test } from '@jest/globals';
import type { ExecResult } from '../../../local-cluster/support/exec.ts';
import { mezzoWith } from '../../../test/support/fakeKubectl.ts';
import { livesOf } from './taskLogs.ts';

/**
 * Runs `mezzo task logs load` with a fake kubectl script. In that script, `$n` counts how often
 * Pods have been listed so far.
 */
function logs(kubectl: string, ...options: readonly string[]): Promise<ExecResult> {
  const job = JSON.stringify({ kind: 'AdhocJob', metadata: { name: 'load' }, spec: {} });
  const script = `n=$(cat lists 2>/dev/null || echo 0)
case "$1 $2" in
  'get pods') echo $((n + 1)) > lists ;;
  get*) echo '${job}'; exit ;;
esac
${kubectl}`;
  return mezzoWith(script, { args: ['task', 'logs', 'load', ...options] });
}

test("resumes following a container's log after the container restarts", async () => {
  const pod = (restartCount: number, phase: string): string => {
    const containerStatuses = [{ name: 'task', restartCount }];
    const status = { phase, containerStatuses };
    return JSON.stringify({ items: [{ metadata: { name: 'load-0-0' }, status }] });
  };
  const { stdout } = await logs(
    `case "$1 $n" in
  'get 0') echo '${pod(0, 'Running')}' ;;
  get*) echo '${pod(1, 'Succeeded')}' ;;
  *) echo "[pod/load-0-0/task] $*" ;;
esac`,
    '--follow',
    '--tail=3',
  );
  const call = 'logs --prefix --ignore-errors load-0-0 --container=task --follow';
  expect(stdout).toBe(`load/0 ${call} --tail=3\nload/0 ${call}\n`);
});

test('does not follow the log of a container that has not started', () => {
  const waiting = { waiting: {} };
  const containerStatuses = [
    { name: 'waits', restartCount: 0, state: waiting },
    { name: 'crashed', restartCount: 1, state: waiting },
  ];
  const initContainerStatuses = [{ name: 'runs', restartCount: 0, state: {} }];
  const status = { initContainerStatuses, containerStatuses };
  const lives = livesOf({ kind: 'Pod', metadata: { name: 'a' }, spec: {}, status });
  expect(lives.map(({ container }) => container)).toEqual(['runs', 'crashed']);
});

test.each([
  ['cannot reach the cluster', 'echo "error: no route" >&2; exit 1', 1],
  ['finds one that has not begun', 'echo "error: container a in pod b is waiting to start: x"', 0],
])('sets the exit code when kubectl %s', async (_what, kubectl, code) => {
  expect(await logs(kubectl)).toMatchObject({ code });
});

const WITH_PROCESSES = `case "$1" in
  get) echo '{"items":[{"metadata":{"annotations":{"mezzo.dev/processes":"a,ab"}}}]}' ;;
  *) printf '[pod/load-0-0/task] %s\\n' '[a/0] one' '[a/1] two' '[ab/0] three' '[mezzo] a/1 Failed' ;;
esac`;

test.each([
  [['--process=a'], 'load/0 [a/0] one\nload/0 [a/1] two\n'],
  [['--process=a/0'], 'load/0 [a/0] one\n'],
  [['--process=a', '--tail=1'], 'load/0 [a/1] two\n'],
])('%j prints only the lines of that process', async (options, stdout) => {
  expect(await logs(WITH_PROCESSES, ...options)).toMatchObject({ stdout });
});

test('lists the processes if the named one does not exist', async () => {
  expect((await logs(WITH_PROCESSES, '--process=b')).stderr).toContain('choose one of a, ab');
});
