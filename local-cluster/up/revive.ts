import { dirname } from 'node:path';
import { type ManagedProcess, startProcess } from '../support/managedProcess.ts';
import type { FoundProcess } from './processes.ts';

/** Processes to restart first, in dependency order. */
const FIRST = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'operator'];

/**
 * Restarts the exited processes of a running cluster. Returns the names of the processes that
 * cannot be restarted.
 */
export async function revive(
  processes: readonly FoundProcess[],
  ready: (child: ManagedProcess) => Promise<void>,
): Promise<readonly string[]> {
  const ended = processes.filter(({ alive }) => !alive);
  for (const { name, pidPath, again } of ended.toSorted(byStartOrder)) {
    if (again === undefined) continue;
    await ready(
      await startProcess({ ...again, name, dir: dirname(pidPath), lifetime: 'detached' }),
    );
  }
  return ended.filter(({ again }) => again === undefined).map(({ name }) => name);
}

const byStartOrder = (a: FoundProcess, b: FoundProcess): number => rankOf(a) - rankOf(b);
const rankOf = ({ name }: FoundProcess): number =>
  FIRST.includes(name) ? FIRST.indexOf(name) : FIRST.length;
