import { createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { KubeApi, KubeObject } from '../../../../common/ports/kubeApi.ts';
import { CONFIG_MAPS, NAMESPACES, SECRETS } from '../../../../common/schema/kubeKinds.ts';
import { until } from '../../../../test/support/apiHarness.ts';
import { directClient } from '../../../../test/support/fakeApi/directTransport.ts';
import { MEZZO_KINDS } from '../../../../test/support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../../../test/support/fakeApiServer.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { countingIds, silentLog } from '../../../../test/support/frameworkHarness.ts';
import { AUTHORITY_VALID_MS, SERVER_VALID_MS } from './issueCertificate.ts';
import { CHECK_MS, ReleaseCredentials } from './releaseCredentials.ts';

const namespace = 'home';
type WithData = KubeObject & { readonly data?: Record<string, string> };

let clock: FakeClock;
let aheadMs: number;
let kube: KubeApi;
let scratch: string;
let warnings: string[];
let ids: ReturnType<typeof countingIds>;

beforeEach(async () => {
  [clock, aheadMs, warnings, ids] = [new FakeClock(), 0, [], countingIds()];
  kube = directClient(new FakeApiServer({ clock, kinds: MEZZO_KINDS }));
  scratch = mkdtempSync(join(tmpdir(), 'mezzo-credentials-'));
  await kube.create(NAMESPACES, { metadata: { name: namespace } });
});
afterEach(() => rmSync(scratch, { recursive: true }));

async function renderChart(): Promise<void> {
  await kube.create(CONFIG_MAPS, { metadata: { namespace, name: 'mezzo-ca' } });
  for (const name of ['authority', 'agent-tls', 'journal-tls', 'metrics-token'])
    await kube.create(SECRETS, { metadata: { namespace, name: `mezzo-${name}` } });
}

const replica = (ip: string): ReleaseCredentials =>
  new ReleaseCredentials({
    kube,
    // Years pass without a check for each of their minutes.
    clock: {
      nowMs: () => clock.nowMs() + aheadMs,
      monotonicMs: () => clock.monotonicMs(),
      setTimer: (ms, act) => clock.setTimer(ms, act),
    },
    ids,
    log: { ...silentLog, warn: (message: string) => warnings.push(message) },
    namespace,
    service: 'mezzo',
    hosts: [ip],
    dir: join(scratch, ip),
  });

const served = (ip: string) => new X509Certificate(readFileSync(join(scratch, ip, 'tls.crt')));

async function secret(name: string, key: string): Promise<string> {
  const { data } = await kube.get<WithData>(SECRETS, { namespace, name: `mezzo-${name}` });
  return Buffer.from(data?.[key] ?? '', 'base64').toString();
}

async function published(): Promise<X509Certificate> {
  const { data } = await kube.get<WithData>(CONFIG_MAPS, { namespace, name: 'mezzo-ca' });
  return new X509Certificate(data?.['ca.crt'] ?? '');
}

const isIssuedBy = (certificate: X509Certificate, ca: X509Certificate): boolean =>
  certificate.checkIssued(ca) && certificate.verify(ca.publicKey);

test('replicas that start together agree on one CA and one token', async () => {
  await renderChart();
  const replicas = ['192.0.2.1', '2001:db8::2'].map((ip) => ({ ip, credentials: replica(ip) }));
  await Promise.all(replicas.map(({ credentials }) => credentials.start()));
  const token = await secret('metrics-token', 'token');
  expect(token).not.toBe('');
  for (const { ip, credentials } of replicas) {
    expect(isIssuedBy(served(ip), await published())).toBe(true);
    expect([served(ip).checkIP(ip), served(ip).checkHost('mezzo.home')]).toEqual([
      ip,
      'mezzo.home',
    ]);
    expect(credentials.metricsToken).toBe(token);
  }
  expect(warnings).toEqual([]);
});

test.each(['agent', 'journal'])(
  'the %s gets a key that cannot pose as the operator',
  async (name) => {
    await renderChart();
    await replica('192.0.2.1').start();
    const certificate = new X509Certificate(await secret(`${name}-tls`, 'tls.crt'));
    const key = createPrivateKey(await secret(`${name}-tls`, 'tls.key'));
    expect(isIssuedBy(certificate, await published())).toBe(true);
    expect(certificate).toMatchObject({ ca: false, subjectAltName: `DNS:mezzo-${name}.home` });
    const owners = [certificate, served('192.0.2.1'), await published()];
    expect(owners.map((owner) => owner.checkPrivateKey(key))).toEqual([true, false, false]);
  },
);

test('a restart replaces nothing that is stored', async () => {
  await renderChart();
  await replica('192.0.2.1').start();
  const before = await kube.list(SECRETS, { namespace });
  aheadMs = SERVER_VALID_MS / 3;
  await replica('192.0.2.2').start();
  expect(await kube.list(SECRETS, { namespace })).toEqual(before);
});

test.each([
  { what: 'the servers', afterMs: SERVER_VALID_MS / 2, isCaNew: false },
  { what: 'the CA', afterMs: AUTHORITY_VALID_MS / 2, isCaNew: true },
])('a copy of the CA outlasts the renewal of $what', async ({ afterMs, isCaNew }) => {
  await renderChart();
  await replica('192.0.2.1').start();
  const [copy, journal] = [await published(), await secret('journal-tls', 'tls.crt')];
  aheadMs = afterMs;
  await clock.advance(CHECK_MS);
  await until('the renewal', async () => (await secret('journal-tls', 'tls.crt')) !== journal);
  for (const renewed of [
    served('192.0.2.1'),
    new X509Certificate(await secret('agent-tls', 'tls.crt')),
  ]) {
    expect(isIssuedBy(renewed, copy)).toBe(true);
    expect(renewed.validToDate.getTime()).toBeGreaterThan(
      clock.nowMs() + afterMs + 0.9 * SERVER_VALID_MS,
    );
  }
  expect((await published()).validToDate > copy.validToDate).toBe(isCaNew);
});

test('an emptied Secret of the CA gives every server a certificate of a new CA', async () => {
  await renderChart();
  await replica('192.0.2.1').start();
  const [former, journal] = [await published(), await secret('journal-tls', 'tls.crt')];
  await kube.patch(SECRETS, { namespace, name: 'mezzo-authority' }, 'merge', { data: null });
  await clock.advance(CHECK_MS);
  await until('the renewal', async () => (await secret('journal-tls', 'tls.crt')) !== journal);
  const authorities = [former, await published()];
  expect(authorities.map((ca) => isIssuedBy(served('192.0.2.1'), ca))).toEqual([false, true]);
});

test('while an object is missing, the start waits and names the remedy', async () => {
  const credentials = replica('192.0.2.1');
  const started = credentials.start();
  await until('a warning', () => warnings.length > 0);
  expect([warnings[0], credentials.metricsToken]).toEqual([
    expect.stringContaining('upgrade the release'),
    '',
  ]);
  await renderChart();
  await clock.advance(CHECK_MS);
  await started;
  expect(credentials.metricsToken).not.toBe('');
});
