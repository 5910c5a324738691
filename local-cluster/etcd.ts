/* oxlint-disable no-restricted-globals -- these replies are too short to make `fetch` fail */
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Lifetime, type ManagedProcess, startProcess } from './support/managedProcess.ts';
import { waitForStart } from './support/waitForStart.ts';

export interface Etcd {
  readonly url: string;
  readonly process: ManagedProcess;
  /** Deletes all old revisions: watches and lists from earlier versions then get 410. */
  compact(): Promise<void>;
  /** Backs up all data; replaces an earlier backup. */
  backUp(): Promise<void>;
}

export interface EtcdOptions {
  readonly binary: string;
  readonly dir: string;
  readonly clientPort: number;
  readonly peerPort: number;
  readonly lifetime: Lifetime;
}

/**
 * Starts a single etcd on loopback. It does not sync to disk, since local clusters do not survive a
 * reboot.
 */
export async function startEtcd(options: EtcdOptions): Promise<Etcd> {
  const url = `http://127.0.0.1:${options.clientPort}`;
  const peer = `http://127.0.0.1:${options.peerPort}`;
  const child = await startProcess({
    name: 'etcd',
    command: options.binary,
    dir: options.dir,
    lifetime: options.lifetime,
    args: [
      '--name=mezzo',
      `--data-dir=${dataOf(options.dir)}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=mezzo=${peer}`,
      '--unsafe-no-fsync',
      '--log-level=warn',
    ],
  });
  const healthy = async () => ((await fetch(`${url}/health`)).ok ? true : undefined);
  await waitForStart('etcd', healthy, { processes: [child] });
  return {
    url,
    process: child,
    compact: () => compact(url),
    backUp: () => backUp(child, options.dir),
  };
}

/**
 * Whether this etcd is new enough for Kubernetes to rely on its watch progress notifications. The
 * version in Debian 12 is too old.
 */
export async function reportsWatchProgress(url: string): Promise<boolean> {
  const { etcdserver } = (await (await fetch(`${url}/version`)).json()) as { etcdserver: string };
  const [, minor = 0, patch = 0] = etcdserver.split('.').map((part) => Number.parseInt(part, 10));
  return minor > 5 || (minor === 5 && patch >= 13) || (minor === 4 && patch >= 31);
}

const dataOf = (dir: string): string => join(dir, 'etcd');
const backupOf = (dir: string): string => join(dir, 'etcd-backup');

/**
 * Copies etcd's data while the process is paused. The copy is crash-consistent, so etcd can start
 * from it.
 */
async function backUp({ pid }: ManagedProcess, dir: string): Promise<void> {
  await rm(backupOf(dir), { recursive: true, force: true });
  process.kill(pid, 'SIGSTOP');
  try {
    await cp(dataOf(dir), backupOf(dir), { recursive: true });
  } finally {
    process.kill(pid, 'SIGCONT');
  }
}

/** Replaces the data with the last backup. etcd must not be running. */
export async function restoreBackup(dir: string): Promise<void> {
  await rm(dataOf(dir), { recursive: true, force: true });
  await cp(backupOf(dir), dataOf(dir), { recursive: true });
}

async function compact(url: string): Promise<void> {
  const range = await post(url, '/v3/kv/range', { key: Buffer.from('x').toString('base64') });
  const revision = (range as { header?: { revision?: string } }).header?.revision;
  if (revision === undefined) throw new Error('the range response from etcd has no revision');
  await post(url, '/v3/kv/compaction', { revision, physical: true });
}

async function post(url: string, path: string, body: object): Promise<unknown> {
  const response = await fetch(url + path, {
    method: 'POST',
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(10_000),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`etcd ${path} answered ${response.status}: ${text}`);
  return JSON.parse(text);
}
