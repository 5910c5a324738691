import type { HostPaths } from '../inventory/types.ts';
import type { CgroupFiles } from '../ports/cgroupFiles.ts';
import { findCgroupLayout, listPodCgroups } from '../usage/cgroupLayout.ts';
import { readLimit, writeLimit } from './cpuLimit.ts';

export interface LiftedLimits {
  /** Number of Pods whose limit was lifted. */
  readonly lifted: number;
  /** Pods whose limit could not be lifted, with the error code. */
  readonly kept: readonly { readonly pod: string; readonly code: string }[];
}

/**
 * Lifts every limit on the node that was set by this actuator or by an earlier actuator. Called
 * when the process exits. Returns undefined if no Pod cgroups are found under `cgroupRoot`.
 */
export function liftLimits(
  files: CgroupFiles,
  paths: HostPaths,
  cgroupRoot: string,
): LiftedLimits | undefined {
  const layout = findCgroupLayout(files, paths.sys, cgroupRoot);
  if (layout === undefined) return undefined;
  let lifted = 0;
  const kept: { readonly pod: string; readonly code: string }[] = [];
  for (const { uid, qos, path } of listPodCgroups(files, layout)) {
    if (qos !== 'besteffort' || readLimit(files, layout, path)?.kind !== 'ours') continue;
    const code = writeLimit(files, layout, path, undefined);
    if (code === undefined) lifted += 1;
    else if (code !== 'ENOENT' && code !== 'ENODEV') kept.push({ pod: uid, code });
  }
  return { lifted, kept };
}
