import { accessSync, constants, existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { waitFor } from '../support/waitFor.ts';
import {
  type CgroupDriver,
  runsSystemd,
  slicePathOf,
  startSlice,
  stopSlice,
} from './systemdSlices.ts';

const ROOT = '/sys/fs/cgroup';
const KILL_TIMEOUT_MS = 20_000;

const isUnified = (): boolean => existsSync(join(ROOT, 'cgroup.controllers'));

/** The mounted hierarchies: one on cgroup v2, one per controller on v1. */
async function hierarchies(): Promise<readonly string[]> {
  if (isUnified()) return [ROOT];
  const names = await readdir(ROOT, { withFileTypes: true });
  // Skips links such as `cpu`, whose hierarchies are listed under another name.
  return names.filter((entry) => entry.isDirectory()).map((entry) => join(ROOT, entry.name));
}

/**
 * Returns the cgroup driver for nodes on this machine: systemd if it manages a v2 hierarchy,
 * otherwise cgroupfs.
 */
export const usualCgroupDriver = (): CgroupDriver =>
  isUnified() && runsSystemd() ? 'systemd' : 'cgroupfs';

/**
 * Whether this process may create cgroups. In most containers the cgroup file system is read-only.
 */
export function mayMakeCgroups(): boolean {
  try {
    accessSync(trackingHierarchy(), constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Creates the root cgroup for a kubelet with this driver. */
export async function createKubeletRoot(path: string, driver: CgroupDriver): Promise<void> {
  if (driver === 'cgroupfs') return createCgroup(path);
  await startSlice(path);
  const slice = slicePathOf(path);
  await createCgroup(slice);
  // systemd disables a controller that no unit uses, unless a child cgroup uses that controller.
  if (isUnified()) await passOnControllers(join(ROOT, slice));
}

/** Creates a cgroup (a path like `/mezzo-1a2b/node-1`) in every hierarchy, ready for a kubelet. */
export async function createCgroup(path: string): Promise<void> {
  for (const hierarchy of await hierarchies()) {
    let dir = hierarchy;
    for (const part of path.split('/').filter(Boolean)) {
      const parent = dir;
      dir = join(dir, part);
      if (isUnified()) await passOnControllers(parent);
      await mkdir(dir, { recursive: true });
      if (existsSync(join(hierarchy, 'cpuset.cpus')) && !isUnified()) await copyCpuset(parent, dir);
    }
  }
}

/**
 * On cgroup v2, enables all controllers of a cgroup for its children. The set differs between
 * kernels, and a kubelet rejects a root cgroup that lacks any controller of the machine.
 */
export async function passOnControllers(dir: string): Promise<void> {
  const controllers = (await readFile(join(dir, 'cgroup.controllers'), 'utf8')).match(/\S+/g) ?? [];
  const text = controllers.map((name) => `+${name}`).join(' ');
  if (text !== '') await writeFile(join(dir, 'cgroup.subtree_control'), text);
}

/** On v1 a new cpuset is empty and accepts no process. */
async function copyCpuset(parent: string, dir: string): Promise<void> {
  for (const file of ['cpuset.cpus', 'cpuset.mems']) {
    if ((await readFile(join(dir, file), 'utf8')).trim() !== '') continue;
    await writeFile(join(dir, file), await readFile(join(parent, file), 'utf8'));
  }
}

/**
 * Returns a command prefix that runs a command in this cgroup. It uses the same hierarchy as
 * `killCgroup`.
 */
export function enterCgroup(path: string): readonly string[] {
  const procs = join(trackingHierarchy(), path, 'cgroup.procs');
  return ['/bin/sh', '-c', 'echo $$ > "$0"; exec "$@"', procs];
}

function trackingHierarchy(): string {
  return isUnified() ? ROOT : join(ROOT, 'pids');
}

async function subtree(dir: string): Promise<readonly string[]> {
  const entries = await readdir(dir, { withFileTypes: true }).catch(() => []);
  const below = await Promise.all(
    entries.filter((entry) => entry.isDirectory()).map((entry) => subtree(join(dir, entry.name))),
  );
  return existsSync(dir) ? [...below.flat(), dir] : []; // deepest first
}

/** Whether any local cluster has cgroups on this machine. */
export async function anyClusterCgroup(): Promise<boolean> {
  const names = await readdir(trackingHierarchy()).catch(() => []);
  return names.some((name) => /^mezzo-[0-9a-f]{8}$/.test(name));
}

/** Returns every process in a cgroup, in its descendants and in its systemd slice. */
export async function cgroupProcesses(path: string): Promise<readonly number[]> {
  const roots = [path, slicePathOf(path)].map((place) => join(trackingHierarchy(), place));
  const dirs = (await Promise.all(roots.map(subtree))).flat();
  const texts = await Promise.all(
    dirs.map((dir) => readFile(join(dir, 'cgroup.procs'), 'utf8').catch(() => '')),
  );
  return texts.flatMap((text) => text.split('\n').filter(Boolean).map(Number));
}

/**
 * Kills every process in a cgroup, in its systemd slice and in their descendants, then removes the
 * cgroups. Returns the number of killed processes.
 */
export async function killCgroup(path: string): Promise<number> {
  const killed = new Set<number>();
  await waitFor(
    `processes in cgroup ${path} to end`,
    async () => {
      const pids = await cgroupProcesses(path);
      for (const pid of pids) {
        killed.add(pid);
        killQuietly(pid);
      }
      return pids.length === 0 ? true : undefined;
    },
    { timeoutMs: KILL_TIMEOUT_MS, pollMs: 50 },
  );
  if (existsSync(join(trackingHierarchy(), slicePathOf(path)))) await stopSlice(path);
  for (const place of [path, slicePathOf(path)]) {
    await waitFor(`cgroup ${place} to be removed`, () => removeCgroup(place), {
      timeoutMs: KILL_TIMEOUT_MS,
      pollMs: 50,
    });
  }
  return killed.size;
}

function killQuietly(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
}

async function removeCgroup(path: string): Promise<true> {
  for (const hierarchy of await hierarchies()) {
    for (const dir of await subtree(join(hierarchy, path))) await rmdir(dir);
  }
  return true;
}
