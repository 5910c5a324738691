import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from 'pg';
import { errorMessage } from '../../common/model/errorMessage.ts';
import type { Journal } from '../../common/ports/journal.ts';
import { createAuthority, issue } from '../../local-cluster/pki/certificate.ts';
import { AS_NOBODY, type Postgres, startPostgres } from '../../local-cluster/postgres.ts';
import { exec } from '../../local-cluster/support/exec.ts';
import { freePorts } from '../../local-cluster/support/freePorts.ts';
import { startProcess } from '../../local-cluster/support/managedProcess.ts';
import { waitForStart } from '../../local-cluster/support/waitForStart.ts';
import { gapEntry } from '../../operator/src/journal/journalGap.ts';
import { createSqlJournal } from '../../operator/src/journal/store/sqlJournal.ts';
import { type Drill, equal, type Finding, none, wrongInTheEnd } from './drill.ts';

const WRITTEN = 'written';
const ROUNDS = 6;

const urlOf = (
  { password, port }: Postgres,
  rest = 'postgres',
  hosts = `127.0.0.1:${port}`,
): string => `postgres://mezzo:${encodeURIComponent(password)}@${hosts}/${rest}`;
const open = (url: string): Journal => createSqlJournal({ kind: 'postgres', url });

/** Returns `WRITTEN` or the error. */
function write(journal: Journal): Promise<string> {
  const entry = gapEntry(
    { scheduler: 'drill', sinceMs: Date.now(), untilMs: Date.now(), lost: 1 },
    'drill',
    'drill',
  );
  return journal.append([entry]).then(() => WRITTEN, errorMessage);
}

async function writeOnce(url: string): Promise<string> {
  const journal = open(url);
  const result = await write(journal);
  await journal.close();
  return result;
}

/** Runs a statement, and returns its rows as JSON. */
async function query(url: string, statement: string): Promise<readonly string[]> {
  const client = new Client(url);
  await client.connect();
  const { rows } = await client.query(statement);
  await client.end();
  return rows.map((row) => JSON.stringify(row));
}

/** The certificate of `secure` is issued by `ca`, for the name localhost only. */
async function tlsModes(
  dir: string,
  plain: Postgres,
  secure: Postgres,
): Promise<readonly Finding[]> {
  const cases = [
    { parameters: '', right: WRITTEN },
    { parameters: 'sslmode=allow', right: WRITTEN },
    { parameters: 'sslmode=prefer', right: WRITTEN },
    { parameters: 'sslmode=require', right: WRITTEN },
    { parameters: 'sslmode=disable', right: 'no encryption' },
    { parameters: 'ssl=true', right: 'unable to verify' },
    { parameters: 'sslmode=verify-full', right: 'unable to verify' },
    { parameters: 'sslrootcert=system', right: 'unable to verify' },
    { parameters: 'sslmode=require&sslrootcert=./other', right: 'unable to verify' },
    { parameters: 'sslmode=verify-ca&sslrootcert=./ca', right: WRITTEN },
    { parameters: 'sslmode=verify-full&sslrootcert=./ca', right: 'does not match' },
    { parameters: 'sslmode=verify-full&sslrootcert=./ca&host=localhost', right: WRITTEN },
    { server: plain, parameters: '', right: WRITTEN },
    { server: plain, parameters: 'sslmode=require', right: 'does not support SSL' },
  ];
  const findings: Finding[] = [];
  for (const { server = secure, parameters, right } of cases) {
    const seen = await writeOnce(urlOf(server, `postgres?${parameters.replace('./', `${dir}/`)}`));
    const what = `${server === plain ? 'no TLS' : 'only TLS'}: ${parameters || 'no parameters'}`;
    findings.push(equal(what, seen.includes(right) ? right : seen, right));
  }
  return findings;
}

async function pooler(dir: string, server: Postgres): Promise<readonly Finding[]> {
  const [port = 0] = await freePorts(1);
  const settings = `[databases]
* = host=127.0.0.1 port=${server.port}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_type = scram-sha-256
auth_file = ${dir}/users
pool_mode = transaction
server_round_robin = 1
`;
  await writeFile(join(dir, 'users'), `"mezzo" "${server.password}"\n`);
  await writeFile(join(dir, 'pgbouncer.ini'), settings);
  const child = await startProcess({
    name: 'pgbouncer',
    command: 'pgbouncer',
    args: [join(dir, 'pgbouncer.ini')],
    dir,
    prefix: process.getuid?.() === 0 ? AS_NOBODY : [],
    lifetime: 'parent',
  });
  try {
    const isUp = async () => (await child.logTail()).includes('process up') || undefined;
    await waitForStart('PgBouncer', isUp, { processes: [child], pollMs: 50 });
    return await throughPooler(server, { ...server, port });
  } finally {
    await child.stop();
  }
}

async function throughPooler(server: Postgres, pooled: Postgres): Promise<readonly Finding[]> {
  const results: string[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    await query(urlOf(server), `CREATE DATABASE round${round}`);
    const url = urlOf(pooled, `round${round}`);
    results.push(...(await Promise.all([url, url].map(writeOnce))));
  }
  await query(urlOf(server), 'DROP INDEX journal_by_role');
  const journals = [urlOf(pooled), urlOf(pooled)].map(open);
  results.push(...(await Promise.all(journals.map(write))));
  const remaining = (statement: string) =>
    wrongInTheEnd(20_000, () => query(urlOf(server), statement));
  const missing = await remaining(
    `SELECT 'journal_by_role' EXCEPT SELECT indexrelid::regclass::text FROM pg_index WHERE indisvalid`,
  );
  const locks = await remaining(`SELECT pid FROM pg_locks WHERE locktype = 'advisory'`);
  await Promise.all(journals.map((journal) => journal.close()));
  return [
    none(
      `PgBouncer: failures of ${results.length} journals, opened in pairs`,
      results.filter((result) => result !== WRITTEN),
    ),
    none('PgBouncer: indexes that were not rebuilt', missing),
    none('PgBouncer: locks left on server connections', locks),
  ];
}

async function failover(first: Postgres, second: Postgres): Promise<readonly Finding[]> {
  const url = urlOf(first, 'postgres', `127.0.0.1:${first.port},127.0.0.1:${second.port}`);
  const journal = open(url);
  const before = await write(journal);
  await query(urlOf(first), 'ALTER SYSTEM SET default_transaction_read_only = on');
  await query(urlOf(first), 'SELECT pg_reload_conf(), pg_sleep(1)');
  const [during, after] = [await write(journal), await write(journal)];
  await journal.close();
  await first.process.stop();
  return [
    equal('two hosts: both accept writes', before, WRITTEN),
    equal(
      'two hosts: the first becomes read-only',
      /read-only/.exec(during)?.[0] ?? during,
      'read-only',
    ),
    equal('two hosts: the next attempt', after, WRITTEN),
    equal('two hosts: the first is down', await writeOnce(url), WRITTEN),
  ];
}

export const postgres: Drill = {
  async run() {
    await exec('pgbouncer', ['--version']).catch((cause: unknown) => {
      throw new Error('this drill needs pgbouncer in PATH; install the package pgbouncer', {
        cause,
      });
    });
    const dir = await mkdtemp(join(tmpdir(), 'postgres-drill-'));
    await chmod(dir, 0o755);
    const authority = await createAuthority('private');
    await writeFile(join(dir, 'ca'), authority.certificate);
    await writeFile(join(dir, 'other'), (await createAuthority('other')).certificate);
    const plain = await startPostgres(join(dir, 'plain'));
    const secure = await startPostgres(
      join(dir, 'secure'),
      await issue(authority, { commonName: 'db', hosts: ['localhost'] }),
    );
    try {
      return [
        ...(await tlsModes(dir, plain, secure)),
        ...(await pooler(dir, plain)),
        ...(await failover(plain, secure)),
      ];
    } finally {
      await Promise.all([plain.process.stop(), secure.process.stop()]);
      await rm(dir, { recursive: true });
    }
  },
};
