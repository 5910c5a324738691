import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { isKubeError } from '../../../common/ports/kubeApi.ts';
import { AGENTS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { readAccess } from './apiServerAccess.ts';
import { HttpKubePatch } from './httpKubePatch.ts';

let folder: string;
let kubeconfig: string;
let server: Server;
let asked: IncomingMessage[];
let answer: { readonly status: number; readonly body: object; readonly headers?: object };
let api: HttpKubePatch;
let clock: FakeClock;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mezzo-patch-'));
  kubeconfig = join(folder, 'kubeconfig');
  asked = [];
  answer = { status: 200, body: { metadata: { name: 'n', managedFields: [] }, status: {} } };
  server = createServer((request, response) => {
    asked.push(request);
    request.resume();
    response.writeHead(answer.status, { ...answer.headers }).end(JSON.stringify(answer.body));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  clock = new FakeClock();
  api = new HttpKubePatch({ kubeconfig, clock });
});

afterEach(async () => {
  api.close();
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  await rm(folder, { recursive: true });
});

async function configure(user: object): Promise<void> {
  const config = {
    'current-context': 'here',
    contexts: [{ name: 'here', context: { cluster: 'c', user: 'u' } }],
    clusters: [
      {
        name: 'c',
        cluster: {
          server: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
          'insecure-skip-tls-verify': true,
        },
      },
      { name: 'unused', cluster: { server: '' } },
    ],
    users: [{ name: 'u', user }],
  };
  await writeFile(kubeconfig, JSON.stringify(config));
}

const apply = (): Promise<object> =>
  api.patch(AGENTS, { name: 'n' }, 'apply', {}, { subresource: 'status', fieldManager: 'f' });

test('writes a status with server-side apply and returns the object without managedFields', async () => {
  await configure({ token: 'abc' });
  expect(await apply()).toMatchObject({ kind: 'Agent', metadata: { name: 'n' }, status: {} });
  expect(asked[0]).toMatchObject({
    method: 'PATCH',
    url: '/apis/mezzo.dev/v1alpha1/agents/n/status?fieldManager=f',
    headers: { 'content-type': 'application/apply-patch+yaml', authorization: 'Bearer abc' },
  });
});

test('maps failures to error codes, and passes on the Retry-After delay', async () => {
  await configure({});
  answer = { status: 429, body: { message: 'slow' }, headers: { 'retry-after': '7' } };
  const error = await apply().catch((reason: unknown) => reason);
  expect(isKubeError(error) && error.retryAfterMs).toBe(7000);
  answer = { status: 404, body: { reason: 'NotFound', message: 'no agents "n"' } };
  await expect(apply()).rejects.toMatchObject({ code: 'notFound' });
  server.closeAllConnections();
  server.close();
  await expect(apply()).rejects.toMatchObject({ code: 'unavailable' });
  server = createServer().listen(0, '127.0.0.1');
});

test('rereads a rotated token within a minute, and immediately after a 401', async () => {
  const tokenFile = 'token';
  await writeFile(join(folder, tokenFile), 'first\n');
  await configure({ tokenFile });
  await apply();
  await writeFile(join(folder, tokenFile), 'second\n');
  answer = { status: 401, body: {} };
  await expect(apply()).rejects.toMatchObject({ code: 'unauthorized' });
  await apply().catch(() => undefined);
  expect(asked.map(({ headers }) => headers.authorization)).toEqual([
    'Bearer first',
    'Bearer first',
    'Bearer second',
  ]);
});

test('gets the token from an exec credential plugin', async () => {
  const plugin = join(folder, 'plugin');
  const script = `#!/bin/sh\necho '{"status":{"token":"of '"$WHO"'"}}'\n`;
  await writeFile(plugin, script);
  await chmod(plugin, 0o755);
  await configure({ exec: { command: './plugin', env: [{ name: 'WHO', value: 'me' }] } });
  expect((await readAccess(kubeconfig)).headers).toEqual({ authorization: 'Bearer of me' });
});

test('ignores an empty tokenFile', async () => {
  await configure({ token: 'abc', tokenFile: '' });
  expect((await readAccess(kubeconfig)).headers).toEqual({ authorization: 'Bearer abc' });
});

test('reports a clear error for a kubeconfig that has no cluster', async () => {
  await writeFile(kubeconfig, 'current-context: gone\n');
  await expect(readAccess(kubeconfig)).rejects.toThrow(/context "gone" names no cluster/);
});
