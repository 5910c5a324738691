import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { tryExec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { until } from '../e2e/until.ts';
import { ForeignProgram } from '../support/foreignProgram.ts';

const SANDBOX = [join(REPOSITORY, 'cli/mezzo.mjs'), 'sandbox'];
const timeoutMs = 120_000;
const run = (...args: readonly string[]) =>
  tryExec(process.execPath, [...SANDBOX, ...args], { timeoutMs });

test('it prints its URL when it is ready, keeps its port, and removes its kubeconfig on SIGTERM', async () => {
  const program = new ForeignProgram(process.execPath, [...SANDBOX, '--port', '0', '--nodes', '1']);
  try {
    await until('two lines', () => program.lines.length >= 2, timeoutMs);
    const [url = ''] = program.matches(/^(http:.*)/);
    const [kubeconfig = ''] = program.matches(/KUBECONFIG=(.*)/);
    expect(await (await fetch(`${url}/state`)).json()).toMatchObject({
      slaves: [{ hostname: 'node-1' }],
    });
    const second = await run('--port', new URL(url).port);
    expect([second.code, second.stderr]).toEqual([
      1,
      expect.stringContaining('choose another port with --port'),
    ]);
    // Before 1.34, `kubectl get --raw` replaces the path of the server's URL in this way.
    const { server } = JSON.parse(readFileSync(kubeconfig, 'utf8')).clusters[0].cluster;
    expect((await fetch(new URL('/api/v1/nodes', server))).status).toBe(200);
    program.signal('SIGTERM');
    expect(await program.exited).toBe(0);
    expect(existsSync(kubeconfig)).toBe(false);
  } finally {
    await program.stop();
  }
});

test('with --run it exits with the code of the command, and stops what the command left behind', async () => {
  const { code, stdout } = await run('--run', '(sleep 20; echo late) & echo $MEZZO_URL; exit 7');
  expect(stdout).toMatch(/^http:\/\/127\.0\.0\.1:\d+\n$/);
  expect(code).toBe(7);
});
