import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Client } from 'pg';
import { type Postgres, startPostgres } from '../../../local-cluster/postgres.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import { journalCommand } from '../../../operator/src/commands/journal/command.ts';
import type { JournalPlace } from '../../../operator/src/journal/store/journalPlace.ts';
import { postgresDialect } from '../../../operator/src/journal/store/postgresDatabase.ts';
import { createSqlJournal } from '../../../operator/src/journal/store/sqlJournal.ts';
import { createThreadJournal } from '../../../operator/src/journal/store/threadJournal.ts';
import { describeJournal, entry } from '../../contract/journal.contract.ts';

describe('a journal in PostgreSQL', () => {
  let folder: string;
  let server: Postgres;
  let databases = 0;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'postgres-'));
    server = await startPostgres(folder);
  }, 10 * 60_000);
  afterAll(async () => {
    await server.process.stop();
    await rm(folder, { recursive: true });
  });

  const urlOf = (database: string, password = server.password): string =>
    `postgres://mezzo:${encodeURIComponent(password)}@127.0.0.1:${server.port}/${database}`;
  async function execute(database: string, sql: string): Promise<void> {
    const client = new Client(urlOf(database));
    await client.connect();
    await client.query(sql);
    await client.end();
  }
  async function newDatabase(): Promise<string> {
    databases += 1;
    await execute('postgres', `CREATE DATABASE journal${databases}`);
    return `journal${databases}`;
  }

  describeJournal(async () => {
    const database = await newDatabase();
    return {
      open: () => createSqlJournal({ kind: 'postgres', url: urlOf(database) }),
      refuseRole: (role) =>
        execute(
          database,
          `ALTER TABLE journal ADD CONSTRAINT no_${role} CHECK (role <> '${role}')`,
        ),
      clear: () => undefined,
    };
  });

  test('rejects an entry that is too long for the index, and stores the others', async () => {
    const journal = createSqlJournal({ kind: 'postgres', url: urlOf(await newDatabase()) });
    // The ID is random because PostgreSQL compresses index entries.
    const id = Array.from({ length: 4_000 }, () => Math.random().toString(36).at(-1)).join('');
    const refused = await journal.append([entry('a', 1), entry(id, 2)]);
    expect(refused).toHaveLength(1);
    expect((await journal.read({ limit: 10 })).entries).toHaveLength(1);
    await journal.close();
  });

  test('reads the password from a file, picks up a changed password, and never includes the password in errors', async () => {
    const passwordFile = join(folder, 'given');
    await writeFile(passwordFile, 'hidden\n');
    await chmod(passwordFile, 0o600);
    const place: JournalPlace = {
      kind: 'postgres',
      url: urlOf(await newDatabase(), 'secret'),
      passwordFile,
    };
    const journal = createThreadJournal(place);
    const refusal = await journal.append([entry('a', 1)]).then(String, String);
    expect(refusal).toContain('authentication failed');
    expect(refusal).not.toMatch(/hidden|secret/);
    await writeFile(passwordFile, `${server.password}\n`);
    await journal.append([entry('a', 1)]);
    expect((await journal.read({ limit: 10 })).entries).toHaveLength(1);
    await journal.close();
  });

  test('can be copied from a file journal and backed up to a file', async () => {
    const url = urlOf(await newDatabase());
    const [old, saved] = [join(folder, 'old.db'), join(folder, 'saved.db')];
    const entries = Array.from({ length: 1_500 }, (_, at) => entry(`entry-${at}`, at % 7));
    const [first, last] = [old, saved].map((path) => createSqlJournal({ kind: 'file', path }));
    await first?.append(entries);
    const said: string[] = [];
    const tools = { open: createSqlJournal, write: (text: string) => said.push(text) };
    expect(await journalCommand(['copy', old, url], tools)).toBe(0);
    expect(await journalCommand(['backup', url, saved], tools)).toBe(0);
    expect(said).toEqual(['1500 entries copied\n', '1500 entries copied\n']);
    const everything = { limit: 2_000 };
    expect(await last?.read(everything)).toEqual(await first?.read(everything));
    await Promise.all([first?.close(), last?.close()]);
  });

  test('can be initialized by two operators concurrently', async () => {
    const url = urlOf(await newDatabase());
    const journals = [1, 2].map(() => createSqlJournal({ kind: 'postgres', url }));
    await Promise.all(journals.map((journal, at) => journal.append([entry(`${at}`, at)])));
    expect((await journals[0]?.read({ limit: 10 }))?.entries).toHaveLength(2);
    await Promise.all(journals.map((journal) => journal.close()));
  });

  test('accepts writes while it builds the indexes that an older version lacked', async () => {
    const database = await newDatabase();
    const open = () => createSqlJournal({ kind: 'postgres', url: urlOf(database) });
    const former = open();
    await former.append([entry('a', 1)]);
    await former.close();
    await execute(database, 'DROP INDEX journal_by_role');
    // Simulate an interrupted build of this index.
    const broken = `indexrelid = 'journal_by_namespace'::regclass`;
    await execute(database, `UPDATE pg_index SET indisvalid = false WHERE ${broken}`);
    // An open write transaction blocks the index build.
    const writer = new Client(urlOf(database));
    await writer.connect();
    await writer.query('BEGIN');
    await writer.query('UPDATE journal SET message = message');

    const journal = open();
    await journal.append([entry('b', 2)]);
    expect((await journal.read({ limit: 10 })).entries).toHaveLength(2);
    await writer.query('ROLLBACK');
    const names = `'journal_by_role', 'journal_by_namespace'`;
    const made = async (): Promise<true | undefined> => {
      const valid = `SELECT FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid WHERE indisvalid AND relname IN (${names})`;
      return (await writer.query(valid)).rowCount === 2 || undefined;
    };
    await waitFor('both indexes', made, { timeoutMs: 60_000, pollMs: 100 });
    await writer.end();
    await journal.close();
  }, 120_000);

  test('drops a connection that was made while the server was read-only', async () => {
    const database = await newDatabase();
    const open = () => createSqlJournal({ kind: 'postgres', url: urlOf(database) });
    const setReadOnly = (value: string) =>
      execute(
        'postgres',
        `ALTER DATABASE ${database} SET default_transaction_read_only = ${value}`,
      );
    const [former, journal] = [open(), open()];
    await former.append([entry('a', 1)]);
    await setReadOnly('on');
    await expect(journal.append([entry('b', 2)])).rejects.toThrow('read-only');
    await setReadOnly('off');
    expect(await journal.append([entry('b', 2)])).toEqual([]);
    await Promise.all([former.close(), journal.close()]);
  });

  test('keeps the journals of two schemas in one database apart', async () => {
    const database = await newDatabase();
    for (const schema of ['east', 'west']) {
      await execute(database, `CREATE SCHEMA ${schema}`);
      const url = `${urlOf(database)}?options=-csearch_path%3D${schema}`;
      const journal = createSqlJournal({ kind: 'postgres', url });
      await journal.append([entry(schema, 1)]);
      expect((await journal.read({ limit: 10 })).entries).toMatchObject([{ id: schema }]);
      await journal.close();
    }
  });

  const terminateConnections = (): Promise<void> =>
    execute(
      'postgres',
      `SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'mezzo-journal'`,
    );

  test('a connection that is terminated while in use fails only its query', async () => {
    const driver = postgresDialect({ kind: 'postgres', url: urlOf('postgres') }).createDriver();
    await driver.init();
    const connection = await driver.acquireConnection();
    await terminateConnections();
    await expect(driver.beginTransaction(connection, {})).rejects.toThrow(/connection/i);
    await driver.releaseConnection(connection);
    await driver.destroy();
  });

  test('reconnects after its connections are terminated', async () => {
    const journal = createThreadJournal({ kind: 'postgres', url: urlOf(await newDatabase()) });
    await journal.append([entry('a', 1)]);
    await terminateConnections();
    // The pool hands out a terminated connection until its socket has closed.
    await waitFor('a write', () => journal.append([entry('b', 2)]), { timeoutMs: 60_000 });
    expect((await journal.read({ limit: 10 })).entries).toHaveLength(2);
    await journal.close();
  });
});
