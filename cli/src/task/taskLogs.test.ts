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

/** Returns a line of script that lists Pods of instance 0, each with its second of creation. */
function listing(phase: string, seconds: Record<string, number>): string {
  const items = Object.entries(seconds).map(([name, second]) => ({
    metadata: {
      name,
      labels: { 'mezzo.dev/instance': '0' },
      creationTimestamp: `2026-01-01T00:00:0${second}Z`,
    },
    status: { phase, containerStatuses: [{ name: 'task', restartCount: 0 }] },
  }));
  return `[ $1 = get ] && echo '${JSON.stringify({ items })}' && exit\n`;
}

test.each(['--tail=5', '--follow'])(
  '%s prints the oldest attempt first, and names each',
  async (option) => {
    const pods = listing('Failed', { 'load-a-0-10': 2, 'load-a-0-9': 2, 'load-b-0-8': 1 });
    const names = ['load-b-0-8', 'load-a-0-9', 'load-a-0-10'];
    expect(await logs(`${pods}echo "[pod/$4/task] $4"; echo "[pod/$4/task] end"`, option)).toEqual({
      code: 0,
      stdout: names.map((name) => `load/0 ${name}\nload/0 end\n`).join(''),
      stderr: names.map((name) => `==> instance 0, Pod ${name} <==\n`).join(''),
    });
  },
);

test('does not report an ended Pod as waiting to start', async () => {
  const script = `${listing('Failed', { 'load-0-0': 1 })}echo '[pod/load-0-0/mezzo-fetch] 404'
echo 'error: container "task" in pod "load-0-0" is waiting to start: PodInitializing'`;
  expect(await logs(script)).toEqual({
    code: 0,
    stdout: 'load/0 mezzo-fetch 404\n',
    stderr: 'Pod load-0-0 ended before all its containers had started\n',
  });
});

test('points to the history and the log store if no Pod is left', async () => {
  expect(await logs(listing('Failed', {}))).toEqual({
    code: 0,
    stdout: '',
    stderr: expect.stringContaining('mezzo task history load and mezzo task links load'),
  });
});

test.each([
  ['cannot reach the cluster', 'echo "error: no route" >&2; exit 1', 1],
  ['finds one that has not begun', 'echo "error: container a in pod b is waiting to start: x"', 0],
])('sets the exit code when kubectl %s', async (_what, kubectl, code) => {
  expect(await logs(listing('Pending', { 'load-0-0': 1 }) + kubectl)).toMatchObject({ code });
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
