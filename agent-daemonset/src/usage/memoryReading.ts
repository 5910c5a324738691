import type { HostPaths } from '../inventory/types.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { findCgroupLayout, listPodCgroups } from './cgroupLayout.ts';
import { type MemoryCounters, readMemoryCounters } from './memoryCounters.ts';
import { type MemoryForPods, readMemoryForPods } from './memoryForPods.ts';

type PodMemory = Pick<MemoryCounters, 'heldBytes' | 'peakBytes'>;

export interface MemoryReading extends MemoryForPods {
  /** Memory of each Pod, keyed by UID. */
  readonly pods: ReadonlyMap<string, PodMemory>;
}

/**
 * Reads the memory that Pods can have, and what each uses. Returns undefined if meminfo or the
 * kubelet's cgroups cannot be read.
 */
export function readMemory(
  files: HostFiles,
  paths: HostPaths,
  cgroupRoot: string,
): MemoryReading | undefined {
  const layout = findCgroupLayout(files, paths.sys, cgroupRoot);
  const forPods = layout && readMemoryForPods(files, paths, layout);
  if (layout === undefined || forPods === undefined) return undefined;
  const pods = new Map<string, PodMemory>();
  for (const { uid, path } of listPodCgroups(files, layout)) {
    const memory = readMemoryCounters(files, layout, path);
    if (memory !== undefined) pods.set(uid, memory);
  }
  return { ...forPods, pods };
}
