import { X509Certificate } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { createAuthority } from '../../../local-cluster/pki/certificate.ts';
import { RecordingLogger } from '../../../test/support/agent/recordingLogger.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { watchExpiry } from './certificateExpiry.ts';

test.each([
  [15, []],
  [13, ['warn']],
  [-1, ['error']],
])('reports the expiry, and with %d days left logs %j', async (days, levels) => {
  const { key, certificate } = await createAuthority('gate');
  const dir = await mkdtemp(join(tmpdir(), 'mezzo-expiry-'));
  await writeFile(join(dir, 'tls.crt'), certificate);
  await writeFile(join(dir, 'tls.key'), key);
  const expiryMs = Date.parse(new X509Certificate(certificate).validTo);
  const clock = new FakeClock({ startMs: expiryMs - days * 86_400_000 });
  const log = new RecordingLogger();
  const reported: number[] = [];
  const stop = await watchExpiry({ dir, clock, log, onExpiry: (ms) => reported.push(ms) });
  stop();
  await rm(dir, { recursive: true });
  expect(reported).toEqual([expiryMs]);
  expect(log.lines.map(({ level }) => level)).toEqual(levels);
});
