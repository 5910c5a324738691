import { hash } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { KubeConfig } from '../../../common/kube/kubeConfig.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import type { RunEvents } from '../../wire.ts';
import { createClusterClient } from '../kube/clusterClient.ts';
import { runCommand } from './runCommand.ts';

// A minimal fake API server that supports only exec.

type Answer = (socket: Duplex, query: URLSearchParams) => void;

/** Source: RFC 6455, section 1.3. */
const WEBSOCKET_GUID = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';

let server: Server;
let cluster: ReturnType<typeof createClusterClient>;
let answer: Answer;
let heads: string[];

/** Encodes a server message as frames of at most `most` bytes. */
function sent(channel: number, text: string | Buffer, most = 60_000): Buffer {
  const content = Buffer.concat([Buffer.from([channel]), Buffer.from(text)]);
  const frames: Buffer[] = [];
  for (let at = 0; at < content.length; at += most) {
    const bytes = content.subarray(at, at + most);
    const first = (at === 0 ? 2 : 0) | (at + most >= content.length ? 0x80 : 0);
    const head =
      bytes.length < 126
        ? Buffer.from([first, bytes.length])
        : Buffer.from([first, 126, bytes.length >> 8, bytes.length & 0xff]);
    frames.push(head, bytes);
  }
  return Buffer.concat(frames);
}
const result = (status: object): Buffer => sent(3, JSON.stringify(status));
const SUCCESS = result({ status: 'Success' });

beforeAll(async () => {
  server = createServer((request, response) => {
    response.writeHead(403, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ kind: 'Status', message: `no upgrade of ${request.url}` }));
  });
  server.on('upgrade', (request, socket: Duplex) => {
    const { authorization = '', upgrade, 'sec-websocket-protocol': protocols } = request.headers;
    // The client may close the socket while output is still being sent.
    socket.on('error', () => undefined);
    heads.push(`${authorization} ${upgrade} ${String(protocols)}`);
    const { searchParams, pathname } = new URL(request.url ?? '', 'http://api');
    if (pathname.includes('/secret/')) {
      const body = JSON.stringify({ kind: 'Status', message: 'pods "a" is forbidden' });
      socket.end(`HTTP/1.1 403 Forbidden\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
      return;
    }
    const accept = hash(
      'sha1',
      `${request.headers['sec-websocket-key']}${WEBSOCKET_GUID}`,
      'base64',
    );
    socket.write(
      'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n' +
        `Sec-WebSocket-Accept: ${accept}\r\nSec-WebSocket-Protocol: v5.channel.k8s.io\r\n\r\n`,
    );
    answer(socket, searchParams);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const kubeConfig = new KubeConfig();
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  kubeConfig.loadFromClusterAndUser(
    { name: 'a', server: url, skipTLSVerify: true },
    { name: 'owner', token: 'owner' },
  );
  const clock = createSystemClock();
  cluster = createClusterClient({ source: { kind: 'kubeConfig', kubeConfig }, clock });
});
afterAll(async () => {
  await cluster.close();
  server.closeAllConnections();
  server.close();
});
beforeEach(() => {
  heads = [];
});

/** Runs a command. If `closing` is given, it is aborted when the first output arrives. */
async function run(pod = 'shop/web', closing?: AbortController) {
  const { signal } = closing ?? new AbortController();
  const output: RunEvents['output'][] = [];
  const end = await runCommand(
    { pod, container: 'app', command: ['sh', '-c', 'ls "$HOME"'] },
    {
      cluster,
      identity: { kind: 'token', token: 'ana' },
      signal,
      onOutput: (chunk) => {
        output.push(chunk);
        closing?.abort(new Error('the page was closed'));
      },
    },
  );
  const textOf = (of: string) =>
    output.flatMap((chunk) => (chunk.of === of ? [chunk.text] : [])).join('');
  return { end, output: textOf('output'), errors: textOf('errors') };
}

test("runs a command with the user's credentials and decodes its output as text", async () => {
  answer = (socket, query) => {
    const words = query.getAll('command').join(' ');
    socket.write(sent(1, `${words} in ${query.get('container')}\n`));
    // Split one character across two messages, and send a ping between them.
    const [first, ...rest] = Buffer.from('é');
    socket.write(sent(1, Buffer.from([first ?? 0])));
    socket.write(Buffer.from([0x89, 1, 65]));
    socket.write(sent(1, Buffer.from(rest)));
    socket.write(sent(2, 'no such file'));
    socket.write(SUCCESS);
  };
  expect(await run()).toEqual({
    end: { code: 0 },
    output: 'sh -c ls "$HOME" in app\né',
    errors: 'no such file',
  });
  expect(heads).toEqual(['Bearer ana websocket v5.channel.k8s.io,v4.channel.k8s.io']);
});

test('reassembles long output however it is split into frames and chunks', async () => {
  const text = 'line\n'.repeat(20_000);
  answer = (socket) => {
    const bytes = Buffer.concat([sent(1, text, 5_000), SUCCESS]);
    for (let at = 0; at < bytes.length; at += 7_777) socket.write(bytes.subarray(at, at + 7_777));
  };
  const { output, end } = await run();
  expect([output === text, end]).toEqual([true, { code: 0 }]);
});

test('stops reading when the output exceeds the size limit', async () => {
  answer = (socket) => {
    for (let count = 0; count < 30; count += 1) socket.write(sent(1, 'y'.repeat(50_000)));
  };
  expect((await run()).end).toMatchObject({
    code: null,
    text: expect.stringMatching(/use kubectl/),
  });
});

test('reports the exit code of a failed command, or the reason it could not start', async () => {
  const causes = [{ reason: 'ExitCode', message: '3' }];
  answer = (socket) => socket.write(result({ status: 'Failure', details: { causes } }));
  expect((await run()).end).toEqual({ code: 3 });
  answer = (socket) => socket.write(result({ status: 'Failure', message: 'no sh in $PATH' }));
  expect((await run()).end).toEqual({ code: null, text: 'no sh in $PATH' });
  expect((await run('secret/a')).end).toEqual({ code: null, text: 'pods "a" is forbidden' });
});

test('closes the exec connection when the user closes the page', async () => {
  const closing = new AbortController();
  const closed = new Promise((resolve) => {
    answer = (socket) => {
      socket.once('end', resolve).once('close', resolve).resume();
      socket.write(sent(1, 'one of many'));
    };
  });
  const { end } = await run('shop/web', closing);
  expect(end).toMatchObject({ code: null, text: expect.stringMatching(/^the page was closed;/) });
  await closed;
});

test('reports a broken connection to the node instead of an exit code', async () => {
  answer = (socket) => socket.destroy();
  expect((await run()).end).toEqual({ code: null, text: 'the connection to its node broke' });
});
