import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { until } from '../../../test/support/apiHarness.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { issueAuthority } from './credentials/issueCertificate.ts';
import { Listeners } from './listeners.ts';

const server = { app: () => undefined, host: '127.0.0.1', port: 0 };
let clock: FakeClock;
let listeners: Listeners;
let tlsDir: string;

beforeEach(() => {
  clock = new FakeClock();
  listeners = new Listeners({ clock, log: silentLog });
  tlsDir = mkdtempSync(join(tmpdir(), 'mezzo-listeners-'));
});
afterEach(async () => {
  await listeners.close(0);
  rmSync(tlsDir, { recursive: true });
});

async function mountCertificate(): Promise<void> {
  const { key, certificate } = await issueAuthority(clock.nowMs());
  writeFileSync(join(tlsDir, 'tls.key'), key);
  writeFileSync(join(tlsDir, 'tls.crt'), certificate);
}

const passUntil = (what: string, isDone: () => boolean) =>
  until(what, () => clock.advance(1_000).then(isDone));

test('a server without its certificate delays no other, and starts when that arrives', async () => {
  const running = await listeners.start({ '--secure': { ...server, tlsDir }, '--plain': server });
  expect(running).toHaveLength(1);
  expect(listeners.faultsOf('--secure', '--plain')).toEqual([
    expect.stringContaining(`--secure is closed: no usable certificate in ${tlsDir}`),
  ]);
  await mountCertificate();
  await passUntil('the second server', () => listeners.faultsOf('--secure').length === 0);
  expect(running).toHaveLength(2);
});

test('a port that is taken is a failure, also for a server that starts late', async () => {
  const [{ port } = server] = await listeners.start({ '--first': server });
  await expect(listeners.start({ '--plain': { ...server, port } })).rejects.toThrow(
    'cannot listen',
  );
  await listeners.start({ '--secure': { ...server, port, tlsDir } });
  let failure = '';
  listeners.failed.catch((error: unknown) => (failure = String(error)));
  await mountCertificate();
  await passUntil('the failure', () => failure !== '');
  expect(failure).toContain('choose another port with --secure');
});
