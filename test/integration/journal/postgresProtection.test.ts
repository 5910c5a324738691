import 'reflect-metadata';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { PemConverter, X509CrlGenerator } from '@peculiar/x509';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { createAuthority, issue } from '../../../local-cluster/pki/certificate.ts';
import { type Postgres, startPostgres } from '../../../local-cluster/postgres.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import type { Environment } from '../../../operator/src/journal/store/postgresParameters.ts';
import { PostgresPool } from '../../../operator/src/journal/store/postgresPool.ts';

const CONNECTS = 'connects';
const CA = await createAuthority('private');
const SERVER = await issue(CA, { commonName: 'db', hosts: ['db.test'] });
const CLIENT = await issue(CA, { commonName: 'cert' });
/** Each is a user, and the method by which the server authenticates that user. */
const METHODS = ['password', 'md5', 'trust', 'cert'];

let folder: string;
let server: Postgres;

/** Returns a revocation list of the CA. */
async function revoking(certificate: string): Promise<string> {
  const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000);
  const { serialNumber } = new X509Certificate(certificate);
  const list = await X509CrlGenerator.create({
    issuer: `CN=${CA.commonName}`,
    thisUpdate: inHours(-1),
    nextUpdate: inHours(1),
    entries: [{ serialNumber, revocationDate: inHours(-1) }],
    signingKey: CA.privateKey,
    signingAlgorithm: { name: 'ECDSA', hash: 'SHA-256' },
  });
  return PemConverter.encode(list.rawData, 'X509 CRL');
}

/** Replaces `./` in the query and the variables by the folder of the test's files. */
function poolFor(user: string, query: string, env: Environment = {}): PostgresPool {
  const url = `postgres://${user}:${encodeURIComponent(server.password)}@127.0.0.1:${server.port}/postgres?${query}`;
  const inFolder = (text = '') => text.replaceAll('./', `${folder}/`);
  const variables = Object.entries(env).map(([name, value]) => [name, inFolder(value)] as const);
  return new PostgresPool(
    { kind: 'postgres', url: inFolder(url) },
    {},
    Object.fromEntries(variables),
  );
}

const tryToConnect = (pool: PostgresPool): Promise<string> =>
  pool.connect().then((client) => {
    client.release(true);
    return CONNECTS;
  }, errorMessage);

async function outcome(user: string, query: string, env?: Environment): Promise<string> {
  const pool = poolFor(user, query, env);
  const result = await tryToConnect(pool);
  await pool.end();
  return result;
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'postgres-'));
  server = await startPostgres(folder, SERVER);
  await mkdir(join(folder, 'lists'));
  const encrypted = {
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-128-cbc',
    passphrase: 'pw',
  } as const;
  const files = {
    ca: CA.certificate,
    other: (await createAuthority('other')).certificate,
    cert: CLIENT.certificate,
    key: createPrivateKey(CLIENT.key).export(encrypted),
    revoked: await revoking(SERVER.certificate),
    valid: await revoking(CLIENT.certificate),
    'lists/00000000.r0': await revoking(SERVER.certificate),
  };
  for (const [name, text] of Object.entries(files))
    await writeFile(join(folder, name), text, { mode: name === 'key' ? 0o600 : 0o644 });
  const rules = METHODS.map((method) => `hostssl all ${method} 127.0.0.1/32 ${method}\n`);
  const rest = 'host all mezzo 127.0.0.1/32 scram-sha-256\n';
  await writeFile(join(folder, 'data', 'pg_hba.conf'), [...rules, rest].join(''));
  const pool = poolFor('mezzo', '');
  const client = await pool.connect();
  for (const statement of [
    "SET password_encryption = 'md5'",
    ...METHODS.map((user) => `CREATE USER "${user}" PASSWORD '${server.password}'`),
    `ALTER SYSTEM SET ssl_ca_file = '${join(folder, 'ca')}'`,
    "ALTER SYSTEM SET ssl_max_protocol_version = 'TLSv1.2'",
    'SELECT pg_reload_conf()',
  ])
    await client.query(statement);
  client.release();
  await pool.end();
  const isReloaded = async () => (await outcome('trust', '')) === CONNECTS || undefined;
  await waitFor('the new rules', isReloaded, { timeoutMs: 60_000, pollMs: 50 });
}, 10 * 60_000);

afterAll(async () => {
  await server.process.stop();
  await rm(folder, { recursive: true });
});

const VERIFIED = 'sslmode=verify-ca&sslrootcert=./ca';
const BY_NAME = 'sslmode=verify-full&hostaddr=127.0.0.1&host=db.test';
const CERTIFICATE = 'sslmode=require&sslcert=./cert&sslkey=./key';

test.each<[string, string, Environment, string]>([
  ['password', 'sslmode=require', {}, CONNECTS],
  ['mezzo', 'sslmode=require&channel_binding=require', {}, CONNECTS],
  ['mezzo', 'channel_binding=prefer', {}, CONNECTS],
  ['password', 'channel_binding=prefer', {}, CONNECTS],
  ['password', 'sslmode=require&channel_binding=require', {}, 'channel_binding=require is not met'],
  ['md5', '', { PGCHANNELBINDING: 'require' }, 'channel_binding=require is not met'],
  ['trust', 'channel_binding=require', {}, 'completed no authentication'],
  ['md5', 'channel_binding=disable', { PGCHANNELBINDING: 'require' }, CONNECTS],
  ['mezzo', 'require_auth=scram-sha-256', {}, CONNECTS],
  ['md5', 'require_auth=password,md5', {}, CONNECTS],
  ['trust', 'require_auth=!password', {}, CONNECTS],
  ['trust', 'require_auth=none', {}, CONNECTS],
  ['mezzo', 'require_auth=none', {}, 'method scram-sha-256'],
  ['password', 'require_auth=!password,!md5', {}, 'method password'],
  ['trust', '', { PGREQUIREAUTH: 'scram-sha-256' }, 'completed no authentication'],
  ['trust', 'require_auth=!none', {}, 'completed no authentication'],
  ['mezzo', 'sslmode=require', { PGSSLROOTCERT: './other' }, 'certificate'],
  ['mezzo', BY_NAME, { PGSSLROOTCERT: './ca' }, CONNECTS],
  ['mezzo', `${BY_NAME}.other`, { PGSSLROOTCERT: './ca' }, 'does not match'],
  ['mezzo', `${VERIFIED}&sslcrl=./valid`, {}, CONNECTS],
  ['mezzo', `${VERIFIED}&sslcrl=./revoked`, {}, 'revoked'],
  ['mezzo', VERIFIED, { PGSSLCRL: './revoked' }, 'revoked'],
  ['mezzo', `${VERIFIED}&sslcrldir=./lists`, {}, 'revoked'],
  ['mezzo', `${VERIFIED}&sslcrl=./ca`, {}, 'has no revocation list'],
  ['mezzo', 'sslmode=verify-ca&sslrootcert=./none', {}, 'no such file'],
  ['mezzo', 'sslmode=require&ssl_min_protocol_version=TLSv1.2', {}, CONNECTS],
  ['mezzo', 'sslmode=require&ssl_min_protocol_version=TLSv1.3', {}, 'protocol version'],
  ['cert', `${CERTIFICATE}&sslpassword=pw`, {}, CONNECTS],
  ['cert', 'sslpassword=pw', { PGSSLCERT: './cert', PGSSLKEY: './key' }, CONNECTS],
  ['cert', `${CERTIFICATE}&sslcertmode=disable`, {}, 'requires a valid client certificate'],
  ['mezzo', 'sslmode=require', { PGSSLCERT: './none', PGSSLKEY: './none' }, CONNECTS],
  ['mezzo', 'sslMode=verify-full', {}, 'unknown parameter sslMode'],
  ['mezzo', 'gssencmode=require', {}, 'no GSSAPI'],
])('user %s with "%s" and %j: %s', async (user, query, env, expected) => {
  expect(await outcome(user, query, env)).toContain(expected);
});

test('a new revocation list counts for the next connection', async () => {
  const pool = poolFor('mezzo', `${VERIFIED}&sslcrl=./changing`);
  const outcomes = [];
  for (const { certificate } of [CLIENT, SERVER]) {
    await writeFile(join(folder, 'changing'), await revoking(certificate));
    outcomes.push(await tryToConnect(pool));
  }
  await pool.end();
  expect(outcomes).toEqual([CONNECTS, expect.stringContaining('revoked')]);
});
