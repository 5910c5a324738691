import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { type KubeApi, KubeApiError, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import { CONFIG_MAPS, NAMESPACES, SECRETS, SERVICES } from '../../../../common/schema/kubeKinds.ts';
import { until } from '../../../../test/support/apiHarness.ts';
import { directClient } from '../../../../test/support/fakeApi/directTransport.ts';
import { MEZZO_KINDS } from '../../../../test/support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../../../test/support/fakeApiServer.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { countingIds, silentLog } from '../../../../test/support/frameworkHarness.ts';
import {
  AUTHORITY_VALID_MS,
  issueAuthority,
  issueServer,
  SERVER_VALID_MS,
} from './issueCertificate.ts';
import { CHECK_MS, type CredentialsOptions, ReleaseCredentials } from './releaseCredentials.ts';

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

const replica = (ip: string, changes: Partial<CredentialsOptions> = {}): ReleaseCredentials =>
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
    ...changes,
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

const keyOf = (name: string) => ({ namespace, name: `mezzo-${name}` });

const encoded = (data: Record<string, string>) =>
  Object.fromEntries(Object.entries(data).map(([key, text]) => [key, btoa(text)]));

const write = (name: string, data: Record<string, string>) =>
  kube.patch(SECRETS, keyOf(name), 'merge', { data: encoded(data) });

/** Starts a replica for one check. */
async function restart(changes: Partial<CredentialsOptions> = {}): Promise<ReleaseCredentials> {
  const credentials = replica('192.0.2.1', changes);
  (await credentials.start())();
  return credentials;
}

async function expectClientsAccept(): Promise<void> {
  const [ca, nowMs] = [await published(), clock.nowMs() + aheadMs];
  for (const name of ['agent', 'journal']) {
    const certificate = new X509Certificate(await secret(`${name}-tls`, 'tls.crt'));
    expect([isIssuedBy(certificate, ca), ca.ca]).toEqual([true, true]);
    expect(certificate.checkHost(`mezzo-${name}.home`)).toBeDefined();
    expect(Math.max(+certificate.validFromDate, +ca.validFromDate)).toBeLessThanOrEqual(nowMs);
  }
  expect(isIssuedBy(served('192.0.2.1'), ca)).toBe(true);
  expect(await secret('metrics-token', 'token')).toMatch(/^[!-~]+$/);
  expect(warnings).toEqual([]);
}

test.each([
  ...['authority', 'agent-tls', 'journal-tls', 'metrics-token'].map((name) => ({
    kind: SECRETS,
    name,
  })),
  { kind: CONFIG_MAPS, name: 'ca' },
])('the deleted object mezzo-$name comes back as part of the release', async ({ kind, name }) => {
  const annotations = { 'meta.helm.sh/release-name': 'mezzo' };
  const labels = { 'app.kubernetes.io/managed-by': 'Helm' };
  const ofService = {
    labels: { ...labels, 'app.kubernetes.io/version': '1' },
    annotations: { ...annotations, 'example.com/balancer': 'internal' },
  };
  await kube.create(SERVICES, { metadata: { namespace, name: 'mezzo', ...ofService } });
  await renderChart();
  await restart();
  await kube.delete(kind, keyOf(name));
  await restart();
  await expectClientsAccept();
  const { metadata } = await kube.get(kind, keyOf(name));
  expect([metadata.labels, metadata.annotations]).toEqual([labels, annotations]);
});

const stored = async (name: string) => ({
  key: await secret(name, 'tls.key'),
  certificate: await secret(name, 'tls.crt'),
});
const copy = async (from: string, to: string) => {
  const { key, certificate } = await stored(from);
  await write(to, { 'tls.key': key, 'tls.crt': certificate });
};
const otherKind = () =>
  generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();

test.each([
  { what: 'a damaged key of the CA', spoil: () => write('authority', { 'tls.key': 'text' }) },
  { what: 'a key of another kind', spoil: () => write('authority', { 'tls.key': otherKind() }) },
  { what: 'a certificate for another name', spoil: () => copy('agent-tls', 'journal-tls') },
  { what: 'a token of white space', spoil: () => write('metrics-token', { token: ' \n' }) },
  { what: 'a token of two words', spoil: () => write('metrics-token', { token: 'two words' }) },
  {
    what: 'a certificate that is not valid yet',
    spoil: async () => {
      const laterMs = clock.nowMs() + 86_400_000;
      const early = await issueServer(await stored('authority'), ['mezzo-agent.home'], laterMs);
      await write('agent-tls', { 'tls.key': early.key, 'tls.crt': early.certificate });
    },
  },
  {
    what: 'a CA that is not valid yet',
    spoil: async () => {
      const { key } = await stored('authority');
      const early = await issueAuthority(clock.nowMs() + 86_400_000, key);
      await write('authority', { 'tls.crt': early.certificate });
    },
  },
])('$what is replaced', async ({ spoil }) => {
  await renderChart();
  await restart();
  await spoil();
  await restart();
  await expectClientsAccept();
});

test("an administrator's token stays, and so do certificates under a clock that is a little behind", async () => {
  await renderChart();
  await write('metrics-token', { token: 'chosen\n' });
  await restart();
  const before = await kube.list(SECRETS, { namespace });
  aheadMs = -1_800_000;
  expect((await restart()).metricsToken).toBe('chosen');
  expect(await kube.list(SECRETS, { namespace })).toEqual(before);
});

test.each([
  { refused: 'authority', written: ['metrics-token'] },
  { refused: 'ca', written: ['agent-tls', 'authority', 'journal-tls', 'metrics-token'] },
  { refused: 'agent-tls', written: ['authority', 'journal-tls', 'metrics-token'] },
])('if mezzo-$refused cannot be written, the others are', async ({ refused, written }) => {
  await renderChart();
  let isRefused = true;
  const patch: KubeApi['patch'] = (kind, key, ...rest) =>
    isRefused && key.name === `mezzo-${refused}`
      ? Promise.reject(new KubeApiError('forbidden', 'no permission'))
      : kube.patch(kind, key, ...rest);
  const get: KubeApi['get'] = (...asked) => kube.get(...asked);
  await replica('192.0.2.1', { kube: { get, patch } }).start();
  const filled = async () =>
    (await kube.list<WithData>(SECRETS, { namespace })).items.flatMap(({ metadata, data }) =>
      data ? metadata.name.replace('mezzo-', '') : [],
    );
  expect((await filled()).toSorted()).toEqual(written);
  expect(warnings).toEqual([expect.stringContaining('upgrade the release')]);
  isRefused = false;
  await until('the next try', async () => {
    await clock.advance(CHECK_MS / 10);
    return (await filled()).length === 4;
  });
});

test("the webhook's deleted Secret comes back with the certificate that the API server trusts", async () => {
  const [webhookSecret, nowMs] = ['mezzo-webhook', clock.nowMs()];
  await renderChart();
  // The second is that of a later upgrade.
  for (const { key, certificate } of [await issueAuthority(nowMs), await issueAuthority(nowMs)]) {
    await kube.delete(SECRETS, keyOf('webhook')).catch(() => undefined);
    const data = encoded({ 'tls.key': key, 'tls.crt': certificate });
    await kube.create(SECRETS, { metadata: keyOf('webhook'), data });
    await restart({ webhookSecret });
    await kube.delete(SECRETS, keyOf('webhook'));
    await restart({ webhookSecret });
    expect(await kube.get(SECRETS, keyOf('webhook'))).toMatchObject({
      type: 'kubernetes.io/tls',
      data,
    });
    await write('webhook', { 'tls.key': 'damaged' });
    await restart({ webhookSecret });
    expect(await secret('webhook', 'tls.key')).toBe(key);
  }
  await expectClientsAccept();
});

test("the webhook's deleted Secret is left to the next upgrade if its certificate expires soon", async () => {
  await renderChart();
  const { key, certificate } = await issueAuthority(
    clock.nowMs() - AUTHORITY_VALID_MS + 86_400_000,
  );
  const data = encoded({ 'tls.key': key, 'tls.crt': certificate });
  await kube.create(SECRETS, { metadata: keyOf('webhook'), data });
  await restart({ webhookSecret: 'mezzo-webhook' });
  await kube.delete(SECRETS, keyOf('webhook'));
  await restart({ webhookSecret: 'mezzo-webhook' });
  await expect(kube.get(SECRETS, keyOf('webhook'))).rejects.toThrow('not found');
  expect(warnings).toEqual([expect.stringContaining('upgrade the release')]);
});
