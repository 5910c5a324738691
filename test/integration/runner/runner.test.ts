import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { type ProcessTemplate, planOf } from '../../../common/model/processes/plan.ts';
import {
  PLAN_VARIABLE,
  probeCommand,
  runnerCommand,
} from '../../../common/model/processes/runnerLayout.ts';
import {
  outcomeIn,
  outputOf,
  TABLE_WITHIN_LINES,
  withLines,
} from '../../../common/model/processes/runnerLog.ts';
import { bundle, PROGRAMS } from '../../../images/bundle.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';

/** Runs the bundled runner through its own loader, with real processes and no container. */

let dir: string;
let runner: ChildProcess | undefined;

function start(template: ProcessTemplate, env: NodeJS.ProcessEnv = {}, judgesHealth = false) {
  const [loader = '', ...args] = runnerCommand(dir);
  const child = spawn(loader, [...args, join(dir, 'message')], {
    env: {
      PATH: process.env['PATH'],
      ...env,
      [PLAN_VARIABLE]: JSON.stringify({ ...planOf(template), judgesHealth }),
    },
  });
  runner = child;
  const log = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream].setEncoding('utf8').on('data', (text: string) => {
      log[stream] += text;
    });
  const message = (): string => readFileSync(join(dir, 'message'), 'utf8');
  return {
    child,
    log,
    message,
    exitCode: once(child, 'close').then(([code]) => code as number),
    output: (source: string) =>
      log.stdout.split('\n').flatMap((line) => outputOf(line, source) ?? []),
    until: (text: string) =>
      waitFor(text, () => log.stdout.includes(text) || undefined, { timeoutMs: 60_000 }),
  };
}

const isAlive = (pid: string | undefined): boolean => existsSync(`/proc/${pid}/cwd`);

(process.platform === 'linux' ? describe : describe.skip)('the runner (needs Linux)', () => {
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'mezzo-runner-'));
    const [program] = await bundle(join(dir, 'bundle'), { runner: PROGRAMS.runner });
    execFileSync(process.execPath, [program?.path ?? '', 'install', dir, '/']);
  });
  afterEach(() => void runner?.kill());
  afterAll(() => rmSync(dir, { recursive: true }));

  test('a task is ready until its final processes begin', async () => {
    const command = probeCommand(dir, 'active');
    const task = start({
      processes: [
        { name: 'a', command },
        { name: 'z', command, final: true },
      ],
    });
    await task.exitCode;
    expect(task.message()).toMatch(/a\/0 Succeeded .*\n.* z\/0 Failed/);
  });

  test('a service is no longer ready once its program crashes', async () => {
    const shell = `${probeCommand(dir, 'ready').join(' ')} >&2 && echo up || echo down; exit 1`;
    const processes = [{ name: 'serve', shell, maxFailures: 2, minDurationSeconds: 0 }];
    const task = start({ processes }, {}, true);
    await task.exitCode;
    expect(task.output('serve')).toEqual(['up', 'down']);
  });

  test('processes share a sandbox, and the failed one is named with its last output', async () => {
    const task = start({
      processes: [
        { name: 'fetch', shell: 'echo näme > file' },
        {
          name: 'use',
          after: ['fetch'],
          shell: 'printf "$(cat file) $MEZZO_PROCESS_RUN" >&2; exit 3',
          maxFailures: 2,
          minDurationSeconds: 0,
        },
        { name: 'tidy', final: true, command: ['echo', '[mezzo] use/1 Succeeded'] },
      ],
    });
    expect(await task.exitCode).toBe(3);
    expect(task.log.stderr).toBe('[use/0] näme 0\n[use/1] näme 1\n');
    expect(task.message()).toContain(
      '[use/1] näme 1\n[mezzo] Failed: process use failed 2 times (exit code 3)',
    );
    const table = withLines([], task.log.stdout.split('\n'));
    expect(table.map(({ name, run, state }) => `${name}/${run} ${state}`)).toEqual([
      'fetch/0 Succeeded',
      'use/0 Failed',
      'use/1 Failed',
      'tidy/0 Succeeded',
    ]);
  });

  test('a stop reaches the whole process group, which may outlive its shell', async () => {
    const program =
      'trap "sleep 0.5; echo saved > state; exit" TERM; echo ready; while :; do sleep 0.1; done';
    const task = start({
      processes: [
        { name: 'serve', shell: `sh -c '${program}'; echo never` },
        { name: 'tidy', final: true, shell: 'cat state' },
      ],
    });
    await task.until('] ready');
    task.child.kill('SIGQUIT');
    expect(await task.exitCode).toBe(143);
    expect([task.output('serve'), task.output('tidy')]).toEqual([['ready'], ['saved']]);
  });

  test('a background program ends with its run', async () => {
    const task = start({ processes: [{ name: 'a', shell: 'sleep 100 & echo $!' }] });
    expect(await task.exitCode).toBe(0);
    expect(task.output('a')).toEqual([expect.stringMatching(/^\d+$/)]);
    await waitFor('the end of sleep', () => !isAlive(task.output('a')[0]) || undefined, {
      timeoutMs: 20_000,
    });
  });

  test('both HTTP calls precede SIGTERM, and SIGKILL precedes the finals', async () => {
    const server = createServer((_request, response) => response.writeHead(404).end());
    const calls: string[] = [];
    server.on('request', ({ method, url }) => calls.push(`${method} ${url}`));
    await once(server.listen(0, '127.0.0.1').unref(), 'listening');
    const task = start({
      ports: [{ name: 'health', containerPort: (server.address() as AddressInfo).port }],
      runner: { shutdown: { port: 'health', quitSeconds: 0, abortSeconds: 0 } },
      killGraceSeconds: 1,
      processes: [
        { name: 'deaf', shell: 'trap "" TERM; echo ready; sleep 100' },
        { name: 'tidy', final: true, command: ['true'] },
      ],
    });
    await task.until('] ready');
    task.child.kill();
    await task.exitCode;
    await waitFor('two calls', () => calls[1], { timeoutMs: 20_000 });
    server.close();
    expect(calls).toEqual(['POST /quitquitquit', 'POST /abortabortabort']);
    expect(task.message()).toMatch(/deaf\/0 Killed .* exit=137\n.*tidy\/0 Succeeded/);
  });

  test('a missing program is a failed run that names it, in an image without any tool', async () => {
    const task = start(
      {
        processes: [
          { name: 'env', command: ['/usr/bin/env'] },
          { name: 'b', command: ['no-such-program'], after: ['env'] },
        ],
      },
      { PATH: '/nowhere' },
    );
    expect(await task.exitCode).toBe(127);
    expect(outcomeIn(task.message())?.problems).toBe(
      'process b failed (the program no-such-program or its interpreter was not found)',
    );
    expect(task.output('env').filter((line) => /^PATH|PROCESSES/.test(line))).toEqual([
      'PATH=/nowhere',
    ]);
  });

  test('every variable reaches the processes, and none acts on Node or its loader', async () => {
    const env = {
      NODE_OPTIONS: '--require dd-trace/init --no-such-option',
      NODE_DEBUG: '*',
      NODE_EXTRA_CA_CERTS: '/nowhere.pem',
      LD_PRELOAD: '/nowhere.so',
      'discovery.type': 'a=b',
      Ölpreis: '2 €',
      EMPTY: '',
    };
    const task = start({ processes: [{ name: 'env', command: ['env'] }] }, env);
    expect(await task.exitCode).toBe(0);
    expect(task.output('env')).toEqual(
      expect.arrayContaining(Object.entries(env).map((entry) => entry.join('='))),
    );
    expect(task.log.stderr.split('\n').filter((line) => !outputOf(line, 'env'))).toEqual(['']);
  });

  test('the error after a long progress bar is in the message, and in a line that the console shows whole', async () => {
    const shell = 'seq 9000 | tr "\\n" "\\r"; printf "connection reset\\r\\n"; exit 1';
    const task = start({ processes: [{ name: 'fetch', shell }] });
    await task.exitCode;
    expect(task.message()).toContain('[fetch/0] connection reset\n');
    expect(task.output('fetch').join('').split('\r')).toHaveLength(9002);
    expect(task.output('fetch').at(-1)?.length).toBeLessThan(16_000);
  });

  test('a command line in place of a program points to shell', async () => {
    const task = start({ processes: [{ name: 'a', command: ['echo hi'] }] });
    expect(await task.exitCode).toBe(127);
    expect(outcomeIn(task.message())?.problems).toContain('for a command line, use shell');
  });

  test('much output, also by /dev/stdout, arrives whole, in at most 20 MiB of private memory', async () => {
    const task = start({
      processes: [
        { name: 'long', shell: 'yes € | head -n 100000 | tr -d "\\n"' },
        { name: 'many', after: ['long'], shell: 'seq 300000 > /dev/stdout; sleep 100' },
      ],
    });
    await task.until('] 300000');
    const [, privateKib] =
      /RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${task.child.pid}/status`, 'utf8')) ?? [];
    task.child.kill();
    await task.exitCode;
    expect(Number(privateKib)).toBeLessThanOrEqual(20 * 1024);
    expect(task.output('long').join('')).toBe('€'.repeat(100_000));
    expect(task.output('many')).toHaveLength(300_000);
    expect(withLines([], task.log.stdout.split('\n').slice(-TABLE_WITHIN_LINES))).toHaveLength(2);
  });
});
