import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import express from 'express';
import { pagesHandler, readAssets } from './pages.ts';

let folder: string;
let server: Server;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'mezzo-pages-'));
  mkdirSync(join(folder, 'parts'));
  writeFileSync(join(folder, 'index.html'), '<title>Mezzo</title>');
  writeFileSync(join(folder, 'main-ABCD1234.js'), 'let main;');
  writeFileSync(join(folder, 'parts', 'description.js'), 'let part;');
  writeFileSync(join(folder, 'secret.pem'), 'key');
  const app = express();
  app.use('/console', pagesHandler(readAssets(`${folder}/`)));
  server = createServer(app);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterAll(() => {
  server.close();
  server.closeAllConnections();
  rmSync(folder, { recursive: true });
});

const get = (path: string, init?: RequestInit) =>
  fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/console${path}`, init);

test.each(['/', '/jobs/ServiceJob/shop/web', '/agents/ip-10-0-0-1.ec2.internal', '/secret.pem'])(
  'serves index.html for %s',
  async (path) => {
    const response = await get(path);
    expect(await response.text()).toBe('<title>Mezzo</title>');
    expect(response.headers.get('cache-control')).toBe('no-cache');
  },
);

test('marks a file as immutable only if its name contains a hash', async () => {
  const named = await get('/main-ABCD1234.js');
  expect(await named.text()).toBe('let main;');
  expect(named.headers.get('cache-control')).toMatch(/immutable/);
  const other = await get('/parts/description.js');
  expect(await other.text()).toBe('let part;');
  expect(other.headers.get('cache-control')).toBe('no-cache');
});

test('returns 404 for a missing file, so that an old page never loads index.html as a script', async () => {
  expect((await get('/main-OLD00000.js')).status).toBe(404);
  expect((await get('/', { method: 'POST' })).status).toBe(405);
});
