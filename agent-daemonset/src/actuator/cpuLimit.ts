import { parseInteger } from '../inventory/hostText.ts';
import type { CgroupFiles } from '../ports/cgroupFiles.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { type CgroupLayout, containersIn, type PodCgroup } from '../usage/cgroupLayout.ts';
import { MIN_SHORT_PERIOD_MILLIS } from './types.ts';

/** The CPU time that a cgroup may use in each period. */
export interface Quota {
  /** Undefined if there is no limit. */
  readonly quotaUsec: number | undefined;
  readonly periodUsec: number;
}

/**
 * An unusual CFS period that marks a limit as set by the actuator. It lets a new process recognize
 * the limits of a killed process without a state file.
 */
const OUR_PERIOD_USEC = 99_991;
/**
 * The kernel refuses a quota below a millisecond and a period above a second. So limits below
 * `MIN_SHORT_PERIOD_MILLIS` have this longer period, and no limit is below `MIN_LIMIT_MILLIS`.
 */
const OUR_LONG_PERIOD_USEC = 999_910;

export const NO_QUOTA: Quota = { quotaUsec: undefined, periodUsec: 100_000 };

/** Returns the quota by which the actuator limits a cgroup to `millis`. */
export function ourQuota(millis: number): Quota {
  const periodUsec = millis < MIN_SHORT_PERIOD_MILLIS ? OUR_LONG_PERIOD_USEC : OUR_PERIOD_USEC;
  return { quotaUsec: Math.ceil((millis * periodUsec) / 1000), periodUsec };
}

export const isOurs = ({ quotaUsec, periodUsec }: Quota): boolean =>
  quotaUsec !== undefined && [OUR_PERIOD_USEC, OUR_LONG_PERIOD_USEC].includes(periodUsec);

export const millisOf = ({ quotaUsec = Infinity, periodUsec }: Quota): number =>
  Math.round((quotaUsec * 1000) / periodUsec);

/**
 * Returns the cgroups on which a Pod's limit is written. That is the Pod's own, except for a Pod that
 * may have CPU limits on cgroup v1. There the kernel refuses a Pod's quota below that of one of its
 * containers, and a container that starts later would fail. So each container gets the limit.
 */
export function cgroupsToLimit(
  files: HostFiles,
  layout: CgroupLayout,
  { qos, path }: PodCgroup,
): readonly string[] {
  if (layout.kind === 'v2' || qos === 'besteffort') return [path];
  const root = layout.cpuSharesRoot;
  return containersIn(files, `${root}${path}`).map((directory) => directory.slice(root.length));
}

/** Returns the limit that an actuator has set on a Pod, if any. */
export function limitOnPod(
  files: HostFiles,
  layout: CgroupLayout,
  pod: PodCgroup,
): number | undefined {
  const quotas = cgroupsToLimit(files, layout, pod).map((path) => readQuota(files, layout, path));
  const ours = quotas.find((quota) => quota !== undefined && isOurs(quota));
  return ours && millisOf(ours);
}

/** Returns undefined if the cgroup or its quota file does not exist. */
export function readQuota(files: HostFiles, layout: CgroupLayout, path: string): Quota | undefined {
  const [quota, period] =
    layout.kind === 'v2'
      ? (files.readText(`${layout.root}${path}/cpu.max`)?.trim().split(' ') ?? [])
      : ['quota', 'period'].map((part) =>
          files.readText(`${layout.cpuSharesRoot}${path}/cpu.cfs_${part}_us`)?.trim(),
        );
  const periodUsec = parseInteger(period);
  if (quota === undefined || periodUsec === undefined) return undefined;
  return { quotaUsec: quota === '-1' ? undefined : parseInteger(quota), periodUsec };
}

/** Returns the path of the file with a cgroup's CPU quota. */
export const quotaFile = (layout: CgroupLayout, path: string): string =>
  layout.kind === 'v2'
    ? `${layout.root}${path}/cpu.max`
    : `${layout.cpuSharesRoot}${path}/cpu.cfs_quota_us`;

/** Replaces the quota `from` by `to`. Returns the code of the first error, if any. */
export function writeQuota(
  files: CgroupFiles,
  layout: CgroupLayout,
  path: string,
  { from, to }: { readonly from: Quota; readonly to: Quota },
): string | undefined {
  const file = quotaFile(layout, path);
  if (layout.kind === 'v2') return files.write(file, `${to.quotaUsec ?? 'max'} ${to.periodUsec}`);
  if (from.periodUsec === to.periodUsec) return files.write(file, String(to.quotaUsec ?? -1));
  // The kernel checks each write against the quota of the parent, and the old quota with the new
  // period may exceed it. A process that is killed in between leaves no limit, which is harmless.
  return (
    files.write(file, '-1') ??
    files.write(`${layout.cpuSharesRoot}${path}/cpu.cfs_period_us`, String(to.periodUsec)) ??
    (to.quotaUsec === undefined ? undefined : files.write(file, String(to.quotaUsec)))
  );
}

/** Whether a write failed only because the cgroup has been removed. */
export const isGone = (code: string): boolean => code === 'ENOENT' || code === 'ENODEV';
