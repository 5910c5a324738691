import { existsSync } from 'node:fs';
import { exec } from '../support/exec.ts';

/**
 * Cgroup drivers: with `cgroupfs` the kubelet and runc create Pod cgroups directly; with `systemd`
 * they ask systemd to.
 */
export const CGROUP_DRIVERS = ['systemd', 'cgroupfs'] as const;
export type CgroupDriver = (typeof CGROUP_DRIVERS)[number];

export const runsSystemd = (): boolean => existsSync('/run/systemd/system');

/**
 * The slice for a cgroup: `/mezzo-1a/node-1` is `mezzo_1a-node_1.slice`. A dash separates a slice
 * from its parent, so dashes in names become underscores. Source: Kubernetes `pkg/kubelet/cm`,
 * CgroupName.ToSystemd.
 */
export function sliceOf(path: string): string {
  const parts = path.split('/').filter(Boolean);
  return `${parts.map((part) => part.replaceAll('-', '_')).join('-')}.slice`;
}

/** Returns the path of a cgroup's slice, such as `/mezzo_1a.slice/mezzo_1a-node_1.slice`. */
export function slicePathOf(path: string): string {
  const parts = path.split('/').filter(Boolean);
  return parts.map((_, index) => `/${sliceOf(parts.slice(0, index + 1).join('/'))}`).join('');
}

/** Starts the slice and its parent slices. Slices need no unit files. */
export async function startSlice(path: string): Promise<void> {
  await exec('systemctl', ['start', sliceOf(path)]);
}

/** Stops the slice with all its units; systemd then removes their cgroups. */
export async function stopSlice(path: string): Promise<void> {
  await exec('systemctl', ['stop', sliceOf(path)], { timeoutMs: 120_000 });
}
