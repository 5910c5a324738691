import { chown, cp, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ensureAssets } from './assets/ensure.ts';
import type { KeyAndCertificate } from './pki/certificate.ts';
import { exec } from './support/exec.ts';
import { freePorts } from './support/freePorts.ts';
import { type ManagedProcess, startProcess } from './support/managedProcess.ts';
import { waitForStart } from './support/waitForStart.ts';

export interface Postgres {
  readonly port: number;
  /** Password of the only user, `mezzo`, who owns the database `postgres`. */
  readonly password: string;
  readonly process: ManagedProcess;
}

/** ID of the user `nobody`. PostgreSQL refuses to run as root. */
const NOBODY = 65_534;
/** Changing the user clears the parent-death signal, so it is set again. */
export const AS_NOBODY: readonly string[] = [
  'setpriv',
  `--reuid=${NOBODY}`,
  `--regid=${NOBODY}`,
  '--clear-groups',
  '--pdeathsig=KILL',
  '--',
];

/**
 * Starts PostgreSQL at `host`, with its data in `dir`. The server exits when this process does,
 * and does not sync to disk. With `tls` it accepts only encrypted connections.
 */
export async function startPostgres(
  dir: string,
  tls?: KeyAndCertificate,
  host = '127.0.0.1',
): Promise<Postgres> {
  const isRoot = process.getuid?.() === 0;
  const { initdb } = await ensureAssets(['initdb', 'postgres']);
  // Other users cannot read root's cache, so the programs are copied.
  const programs = isRoot ? join(dir, 'programs') : dirname(initdb);
  const data = join(dir, 'data');
  const passwordFile = join(dir, 'password');
  const password = 'p@ss/word#1%';
  await mkdir(data, { recursive: true, mode: 0o700 });
  await writeFile(passwordFile, `${password}\n`);
  if (isRoot) {
    await cp(dirname(initdb), programs, { recursive: true, verbatimSymlinks: true });
    for (const path of [dir, data]) await chown(path, NOBODY, NOBODY);
  }
  const prefix = isRoot ? AS_NOBODY : [];
  const [command, ...args] = [
    ...prefix,
    join(programs, 'initdb'),
    '--pgdata',
    data,
    '--username=mezzo',
    `--pwfile=${passwordFile}`,
    '--auth=scram-sha-256',
    '--encoding=UTF8',
    '--no-locale',
    '--no-sync',
  ];
  await exec(command, args, { cwd: dir });
  if (tls !== undefined) await requireTls(data, tls);
  const [port = 0] = await freePorts(1);
  const settings = {
    port,
    listen_addresses: host,
    unix_socket_directories: '',
    fsync: 'off',
    jit: 'off',
  };
  const child = await startProcess({
    name: 'postgres',
    command: join(programs, 'postgres'),
    args: [
      '-D',
      data,
      ...Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]),
    ],
    dir,
    prefix,
    lifetime: 'parent',
  });
  const isReady = async () =>
    (await child.logTail()).includes('ready to accept connections') ? true : undefined;
  await waitForStart('PostgreSQL', isReady, { processes: [child], pollMs: 50 });
  return { port, password, process: child };
}

async function requireTls(data: string, { key, certificate }: KeyAndCertificate): Promise<void> {
  const files = {
    'server.key': key,
    'server.crt': certificate,
    'postgresql.auto.conf': 'ssl = on\n',
    'pg_hba.conf': 'hostssl all all all scram-sha-256\n',
  };
  for (const [name, text] of Object.entries(files)) {
    await writeFile(join(data, name), text, { mode: 0o600 });
    if (process.getuid?.() === 0) await chown(join(data, name), NOBODY, NOBODY);
  }
}
