import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { connect as connectPlain } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import express from 'express';
import { type RunningServer, startServer } from '../../../common/http/server.ts';
import { createAuthority, issue } from '../../../local-cluster/pki/certificate.ts';
import { until } from '../../../test/support/apiHarness.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';

const authority = await createAuthority('test authority');
let dir: string;
let clock: FakeClock;
let errors: string[];
let server: RunningServer | undefined;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'mezzo-tls-'));
  clock = new FakeClock();
  errors = [];
  server = undefined;
});
afterEach(async () => {
  const closing = server?.close(10);
  await clock.advance(10);
  await closing;
  rmSync(dir, { recursive: true });
});

async function write(commonName: string): Promise<void> {
  const pair = await issue(authority, { commonName, hosts: ['127.0.0.1'] });
  writeFileSync(join(dir, 'tls.crt'), pair.certificate);
  writeFileSync(join(dir, 'tls.key'), pair.key);
}

async function start(): Promise<void> {
  const app = express();
  app.get('/', (_request, response) => {
    response.send('hello');
  });
  const log = { ...silentLog, error: (message: string) => errors.push(message) };
  server = await startServer({
    app,
    host: '127.0.0.1',
    port: 0,
    clock,
    log,
    tlsDir: dir,
    acceptors: 32,
  });
}

/** Returns the common name of the certificate presented to a new connection. */
async function shown(): Promise<string> {
  return await new Promise((resolve, reject) => {
    const socket = connect(
      {
        host: '127.0.0.1',
        port: server?.port ?? 0,
        ca: authority.certificate,
      },
      () => {
        resolve(String(socket.getPeerCertificate().subject.CN));
        socket.destroy();
      },
    );
    socket.on('error', reject);
  });
}

test('serves over TLS', async () => {
  await write('first');
  await start();
  const body = await new Promise<string>((resolve, reject) => {
    get(
      `https://127.0.0.1:${server?.port}/`,
      { ca: authority.certificate, agent: false },
      (reply) => {
        reply.setEncoding('utf8').on('data', resolve);
      },
    ).on('error', reject);
  });
  expect(body).toBe('hello');
});

test('presents a replaced certificate to new connections', async () => {
  await write('first');
  await start();
  expect(await shown()).toBe('first');
  await write('second');
  expect(await shown()).toBe('first');
  await until('the second', async () => {
    await clock.advance(10_000);
    return (await shown()) === 'second';
  });
  expect(errors).toEqual([]);
});

test('logs an invalid certificate and uses the previous certificate until a valid one appears', async () => {
  await write('first');
  await start();
  writeFileSync(join(dir, 'tls.key'), (await issue(authority, { commonName: 'other' })).key);
  await until('the complaint', async () => {
    await clock.advance(10_000);
    return errors.length > 0;
  });
  expect(errors[0]).toBe('certificate not reloaded; the previous one stays in use');
  expect(await shown()).toBe('first');
  await write('third');
  await until('the third', async () => {
    await clock.advance(10_000);
    return (await shown()) === 'third';
  });
});

test('fails to start without a valid certificate, and names the directory', async () => {
  const complaint = `no usable certificate in ${dir} (tls.crt, tls.key)`;
  await expect(start()).rejects.toThrow(complaint);
  await write('first');
  writeFileSync(join(dir, 'tls.key'), (await issue(authority, { commonName: 'other' })).key);
  await expect(start()).rejects.toThrow(complaint);
});

test('a connection that never begins its handshake is closed', async () => {
  await write('first');
  await start();
  const silent = connectPlain(server?.port ?? 0, '127.0.0.1');
  await once(silent, 'close');
  expect(await shown()).toBe('first');
}, 30_000);

test('closing ends a connection that never began its handshake', async () => {
  await write('first');
  await start();
  const silent = connectPlain(server?.port ?? 0, '127.0.0.1');
  const ended = once(silent, 'close');
  await shown();
  const closing = server?.close(10);
  await clock.advance(10);
  await Promise.all([closing, ended]);
  expect(silent.destroyed).toBe(true);
}, 5_000);
