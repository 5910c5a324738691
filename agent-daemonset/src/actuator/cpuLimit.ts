import { parseInteger } from '../inventory/hostText.ts';
import type { CgroupFiles } from '../ports/cgroupFiles.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import type { CgroupLayout } from '../usage/cgroupLayout.ts';
import { type CpuLimit, MIN_SHORT_PERIOD_MILLIS } from './types.ts';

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
const DEFAULT_PERIOD_USEC = 100_000;

/** Reads a Pod's CPU limit. Returns undefined if the cgroup or its quota file does not exist. */
export function readLimit(
  files: HostFiles,
  layout: CgroupLayout,
  path: string,
): CpuLimit | undefined {
  const [quota, period] =
    layout.kind === 'v2'
      ? (files.readText(`${layout.root}${path}/cpu.max`)?.trim().split(' ') ?? [])
      : ['quota', 'period'].map((part) =>
          files.readText(`${layout.cpuSharesRoot}${path}/cpu.cfs_${part}_us`)?.trim(),
        );
  if (quota === undefined || period === undefined) return undefined;
  if (quota === 'max' || quota === '-1') return { kind: 'none' };
  const quotaUsec = parseInteger(quota);
  const periodUsec = parseInteger(period);
  const isOurs = periodUsec === OUR_PERIOD_USEC || periodUsec === OUR_LONG_PERIOD_USEC;
  if (quotaUsec === undefined || !isOurs) {
    return { kind: 'foreign' };
  }
  return { kind: 'ours', millis: Math.round((quotaUsec * 1000) / periodUsec) };
}

/** Returns the path of the file with a cgroup's CPU quota. */
export const quotaFile = (layout: CgroupLayout, path: string): string =>
  layout.kind === 'v2'
    ? `${layout.root}${path}/cpu.max`
    : `${layout.cpuSharesRoot}${path}/cpu.cfs_quota_us`;

function periodUsecFor(millis: number | undefined): number {
  if (millis === undefined) return DEFAULT_PERIOD_USEC;
  return millis < MIN_SHORT_PERIOD_MILLIS ? OUR_LONG_PERIOD_USEC : OUR_PERIOD_USEC;
}

/**
 * Sets the limit, or lifts it if `millis` is undefined. Returns the code of the first error, if
 * any.
 */
export function writeLimit(
  files: CgroupFiles,
  layout: CgroupLayout,
  path: string,
  millis: number | undefined,
): string | undefined {
  const period = periodUsecFor(millis);
  const quota = millis === undefined ? undefined : Math.ceil((millis * period) / 1000);
  if (layout.kind === 'v2') {
    return files.write(quotaFile(layout, path), `${quota ?? 'max'} ${period}`);
  }
  const directory = `${layout.cpuSharesRoot}${path}`;
  const writePeriod = (): string | undefined =>
    files.write(`${directory}/cpu.cfs_period_us`, String(period));
  const writeQuota = (): string | undefined =>
    files.write(quotaFile(layout, path), String(quota ?? -1));
  // The order matters. If the process is killed between the two writes, it leaves a period without
  // a quota, and that limits nothing.
  return quota === undefined ? (writeQuota() ?? writePeriod()) : (writePeriod() ?? writeQuota());
}
