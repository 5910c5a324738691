import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { PART_BYTES } from '../../../common/model/inspect/fileScript.ts';
import { until } from '../../support/apiHarness.ts';
import { ConsoleHarness, type ServedConsole, serveConsole } from '../../support/consoleHarness.ts';
import { describeOnLinux } from '../../support/localExec.ts';

let dir: string;
let harness: ConsoleHarness;
let readOnly: ServedConsole;
/** The user of each exec. */
let users: string[];
let afterExec: (() => void) | undefined;

const ANA = { authorization: 'Bearer ana' };
const get = (
  route: string,
  path: string,
  headers: Record<string, string> = ANA,
  url = harness.url,
) =>
  fetch(`${url}/console/api/${route}?pod=shop/web&path=${encodeURIComponent(path)}`, { headers });

function exec([, ...args]: readonly string[], user: string) {
  users.push(user);
  const { stdout, stderr, status } = spawnSync('sh', args, { cwd: dir, maxBuffer: Infinity });
  afterExec?.();
  return { stdout, stderr: String(stderr), exitCode: status ?? 1 };
}

describeOnLinux("the console's routes for files (needs Linux)", () => {
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'mezzo-files-'));
    const may = (user: string, what: string) => user !== 'viewer' || !what.startsWith('create');
    harness = await ConsoleHarness.start({ may, exec });
    const urls = { operatorUrl: harness.operator.url, apiServerUrl: harness.front.url };
    readOnly = await serveConsole({ ...urls, allowsActions: false });
  });
  beforeEach(() => {
    [users, afterExec] = [[], undefined];
    writeFileSync(join(dir, 'big'), '');
    truncateSync(join(dir, 'big'), 100 * PART_BYTES);
  });
  afterAll(async () => {
    await readOnly.stop();
    await harness.stop();
    rmSync(dir, { recursive: true });
  });

  test("a page of HTML is an attachment, read with the user's token", async () => {
    writeFileSync(join(dir, `"ä'\n.html`), '<h1>');
    const response = await get('download', `"ä'\\x0a.html`);
    expect(Object.fromEntries(response.headers)).toMatchObject({
      'content-type': 'application/octet-stream',
      'content-disposition': "attachment; filename*=UTF-8''%22%C3%A4%27_x0a.html",
      'content-security-policy': "default-src 'none'; sandbox",
      'x-content-type-options': 'nosniff',
    });
    expect([await response.text(), users]).toEqual(['<h1>', ['ana']]);
  });

  test.each(['files', 'download', 'process-usage'])(
    '%s runs nothing without a login or the permission, for another site, or if read-only',
    async (route) => {
      const responses = [
        await get(route, '.', {}),
        await get(route, '.', { authorization: 'Bearer viewer' }),
        await get(route, '.', { ...ANA, 'sec-fetch-site': 'cross-site' }),
        await get(route, '.', ANA, readOnly.url),
      ];
      expect([responses.map(({ status }) => status), users]).toEqual([[401, 403, 403, 403], []]);
    },
  );

  test('a download breaks if the file shrinks', async () => {
    afterExec = () => truncateSync(join(dir, 'big'), 1);
    const response = await get('download', 'big');
    await expect(response.arrayBuffer()).rejects.toThrow('terminated');
  });

  test("stalled downloads stop reading, and hold only their user's places until cancelled", async () => {
    const stalled = await Promise.all([1, 2, 3, 4].map(() => get('download', 'big')));
    expect((await get('files', '.')).status).toBe(429);
    const other = await get('files', 'big', { authorization: 'Bearer ben' });
    expect(await other.json()).toMatchObject({ text: null, sizeBytes: 100 * PART_BYTES });
    expect(users.length).toBeLessThan(14);
    for (const { body } of stalled) await body?.cancel();
    await until('a free place', async () => (await get('files', '.')).ok);
  });
});
