import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';

// `mezzo doctor` and the real kubectl, against a server that answers by these rules.

type Answer = readonly [code: number, reason: string] | 'never' | undefined;

let folder: string;
let server: Server;
let answer: (path: string) => Answer;
let users: Set<unknown>;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'proxy-'));
  users = new Set();
  server = createServer(({ url = '', headers }, response) => {
    users.add(headers['impersonate-user']);
    const given = answer(url);
    if (given === 'never') return;
    const [code, reason] = given ?? (url.includes('?') ? [200] : [404, 'NotFound']);
    const status = { apiVersion: 'v1', kind: 'Status', status: 'Failure', code, reason };
    response.writeHead(code, {
      'content-type': 'application/json',
      ...(code === 429 && { 'retry-after': '1' }),
    });
    response.end(
      JSON.stringify(reason ? { ...status, message: `it is ${reason}` } : { items: [] }),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
});

afterEach(async () => {
  server.close().closeAllConnections();
  await rm(folder, { recursive: true });
});

/** Starts the command with a kubectl that notes its process and verb, and then runs `before`. */
async function startDoctor(before = '') {
  const { kubectl } = await ensureAssets(['kubectl']);
  const script = `#!/bin/sh\necho $$ $1 >> '${folder}/calls'\n${before}\nexec '${kubectl}' "$@"\n`;
  await writeFile(join(folder, 'kubectl'), script, { mode: 0o755 });
  const cluster = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const config = {
    clusters: [{ name: 'own', cluster }],
    contexts: [{ name: 'own', context: { cluster: 'own' } }],
    'current-context': 'own',
  };
  const KUBECONFIG = join(folder, 'config');
  await writeFile(KUBECONFIG, JSON.stringify(config));
  const PATH = `${folder}${delimiter}${process.env['PATH']}`;
  const args = [join(REPOSITORY, 'cli/mezzo.mjs'), 'doctor', '--as=ann', '--output=json'];
  return spawn(process.execPath, args, {
    env: { ...process.env, PATH, KUBECONFIG, TMPDIR: folder },
  });
}

const reportOf = async (before?: string) => await text((await startDoctor(before)).stdout);
const calls = async () =>
  (await readFile(join(folder, 'calls'), 'utf8'))
    .trim()
    .split('\n')
    .map((line) => line.split(' '));
const socketFolders = async () =>
  (await readdir(folder)).filter((name) => name.startsWith('mezzo-'));

async function expectNothingLeft(): Promise<void> {
  const [pid] = (await calls()).find(([, verb]) => verb === 'proxy') ?? [];
  const hasEnded = async () => {
    expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH');
    expect(await socketFolders()).toEqual([]);
    return true;
  };
  await waitFor('the proxy to end', hasEnded, { timeoutMs: 60_000 });
}

test('doctor reads everything as the user, through two starts of kubectl', async () => {
  answer = () => undefined;
  expect(await reportOf()).toContain('NotInstalled');
  expect((await calls()).map(([, verb = '']) => verb).sort()).toEqual(['get', 'proxy']);
  expect([...users]).toStrictEqual(['ann']);
  await expectNothingLeft();
});

test('its report says why a read has failed', async () => {
  const failures: Record<string, Answer> = {
    customresourcedefinitions: [403, 'Forbidden'],
    poddisruptionbudgets: [403, 'Forbidden'],
    quotas: [503, 'ServiceUnavailable'],
    pods: [410, 'Expired'],
    nodepools: [404, 'NotFound'],
  };
  answer = (path) =>
    Object.entries(failures).find(
      ([name]) => path.includes(`/${name}?`) || path.includes(`/${name}/`),
    )?.[1];
  const report = await reportOf();
  expect(report).toContain('could not read the CRDs: it is Forbidden');
  expect(report).toContain('could not read quotas.mezzo.dev: it is ServiceUnavailable');
  expect(report).toContain('the list expired twice');
  expect((await calls()).map(([, verb = '']) => verb).sort()).toEqual(['get', 'proxy']);
});

test('it repeats a read that the server is too busy for', async () => {
  const refused = new Set<string>();
  answer = (path) => {
    if (!path.includes('/clusterrolebindings?') || refused.has(path)) return undefined;
    refused.add(path);
    return [429, 'TooManyRequests'];
  };
  const report = await reportOf();
  expect(refused.size).toBeGreaterThan(0);
  expect(report).toContain('NotInstalled');
  expect(report).not.toContain('TooManyRequests');
});

test('it fails with the words of a proxy that does not start', async () => {
  answer = () => undefined;
  const report = await reportOf('[ $1 = proxy ] && echo "error: no socket" >&2 && exit 1');
  expect(JSON.parse(report)).toMatchObject({
    ok: false,
    findings: [],
    unchecked: [{ why: 'kubectl proxy failed: no socket' }],
  });
  await expectNothingLeft();
});

test.each(['SIGTERM', 'SIGKILL'] as const)(
  'only the user can reach the proxy, and %s ends it with the command',
  async (signal) => {
    const asked = Promise.withResolvers<void>();
    answer = (path) => {
      if (!path.includes('/leases')) return undefined;
      asked.resolve();
      return 'never';
    };
    const doctor = await startDoctor();
    await asked.promise;
    const [own = ''] = await socketFolders();
    const { mode } = await stat(join(folder, own));
    const inside = await readdir(join(folder, own));
    doctor.kill(signal);
    expect(await once(doctor, 'exit')).toEqual([null, signal]);
    expect([mode & 0o777, inside]).toEqual([0o700, ['api']]);
    await expectNothingLeft();
  },
);
