import type { HostPaths } from '../inventory/types.ts';
import type { CgroupFiles } from '../ports/cgroupFiles.ts';
import { findCgroupLayout, listPodCgroups } from '../usage/cgroupLayout.ts';
import { limitOnPod } from './cpuLimit.ts';
import { LimitWriter } from './limitWriter.ts';
import type { OwnQuotas } from './ownQuotas.ts';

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
  own: OwnQuotas,
): LiftedLimits | undefined {
  const layout = findCgroupLayout(files, paths.sys, cgroupRoot);
  if (layout === undefined) return undefined;
  let lifted = 0;
  const kept: { readonly pod: string; readonly code: string }[] = [];
  const writer = new LimitWriter(files, own);
  for (const pod of listPodCgroups(files, layout)) {
    if (limitOnPod(files, layout, pod) === undefined) continue;
    const { write } = writer.set(layout, pod, { millis: undefined, mayRaise: true });
    if (write === 'written') lifted += 1;
    else if (write !== undefined) kept.push({ pod: pod.uid, code: write.code });
  }
  return { lifted, kept };
}
