import { EventEmitter } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Request, Response } from 'express';
import type { WebSocket } from 'ws';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import type { Cluster, Upgrades } from '../kube/cluster.ts';
import type { Session } from '../session/sessions.ts';
import { answering } from './asPerson.ts';
import type { ApiContext } from './context.ts';
import { execHandler } from './execRoute.ts';

let server: Server;
/** The user's permissions, such as `create pods/exec`. */
let may: Set<string>;
let sockets: EventEmitter[];

const cluster: Cluster & Upgrades = {
  name: 'try',
  address: 'https://api',
  send: (_identity, { body = '' }, reader) => {
    const { spec } = JSON.parse(body) as {
      readonly spec: { readonly resourceAttributes: { readonly [name: string]: string } };
    };
    const { verb, resource, subresource } = spec.resourceAttributes;
    const allowed = may.has(`${verb} ${resource}/${subresource}`);
    reader.onHead(201, {});
    reader.onData(Buffer.from(JSON.stringify({ status: { allowed } })));
    return Promise.resolve();
  },
  upgrade: () => {
    const socket = Object.assign(new EventEmitter(), { resume() {}, terminate() {} });
    sockets.push(socket);
    return Promise.resolve({ kind: 'open', socket: socket as unknown as WebSocket });
  },
};

function serve(allowsActions: boolean): void {
  const context = { cluster, allowsActions, clock: createSystemClock() };
  const handler = execHandler(context as unknown as ApiContext);
  const session = { identity: { kind: 'own' }, signal: new AbortController().signal };
  const listener = answering(silentLog, async (request, response) => {
    await handler({
      session: session as unknown as Session,
      query: new URLSearchParams(),
      request,
      response,
    });
  });
  server = createServer((request, response) => {
    void listener(request as Request, response as Response, () => undefined);
  });
}

beforeEach(() => {
  may = new Set(['get pods/exec', 'create pods/exec']);
  sockets = [];
});
afterEach(() => {
  server.closeAllConnections();
  server.close();
});

async function post(body: object): Promise<Awaited<ReturnType<typeof fetch>>> {
  if (!server.listening)
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return await fetch(url, { method: 'POST', body: JSON.stringify(body) });
}
const LS = { pod: 'shop/web', command: 'ls' };
const finish = (socket: EventEmitter | undefined): void => {
  const result = `\u0003${JSON.stringify({ status: 'Success' })}`;
  socket?.emit('message', Buffer.from(result));
};

test('a user who lacks the permission to create pods/exec gets a 403 that names that permission', async () => {
  serve(true);
  may.delete('create pods/exec');
  const response = await post(LS);
  expect([response.status, await response.json()]).toEqual([
    403,
    { error: 'you may not: create pods/exec "web" in namespace "shop"' },
  ]);
  expect(sockets).toEqual([]);
});

test('a read-only console rejects commands from every user', async () => {
  serve(false);
  expect((await post(LS)).status).toBe(403);
});

test('each user can run only one command at a time', async () => {
  serve(true);
  const first = await post(LS);
  expect((await post(LS)).status).toBe(409);
  finish(sockets[0]);
  expect(await first.text()).toContain('event: end\ndata: {"code":0}');
  const next = await post(LS);
  finish(sockets[1]);
  expect(await next.text()).toContain('{"code":0}');
});

test.each([
  [{ pod: 'web', command: 'ls' }, /^pod: must be NAMESPACE/],
  [{ pod: 'shop/../nodes', command: 'ls' }, /^pod:/],
  [{ pod: 'shop/web', command: '' }, /^command:/],
])('rejects the body %j with 400 and a reason', async (body, said) => {
  serve(true);
  const response = await post(body);
  expect([response.status, await response.json()]).toEqual([
    400,
    { error: expect.stringMatching(said) },
  ]);
});
