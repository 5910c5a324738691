import { parseFields, parseInteger, parseMeminfo } from '../inventory/hostText.ts';
import type { HostPaths } from '../inventory/types.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { type CgroupLayout, findCgroupLayout, listPodCgroups } from './cgroupLayout.ts';

/** Memory of a Pod. */
export interface PodMemory {
  /** Usage excluding the page cache, which the kernel drops when memory is needed. */
  readonly heldBytes: number;
  /**
   * Peak usage so far, including the page cache, which programs need for good performance.
   * Undefined if the kernel has no such counter (cgroup v2 before Linux 5.19).
   */
  readonly peakBytes: number | undefined;
}

export interface MemoryReading {
  readonly totalBytes: number;
  /** Memory that can still be allocated, including reclaimable page cache. */
  readonly availableBytes: number;
  /** Memory of each Pod, keyed by UID. */
  readonly pods: ReadonlyMap<string, PodMemory>;
}

const FILES = {
  v1: {
    usage: 'memory.usage_in_bytes',
    peak: 'memory.max_usage_in_bytes',
    cache: ['total_inactive_file', 'total_active_file'],
  },
  v2: { usage: 'memory.current', peak: 'memory.peak', cache: ['inactive_file', 'active_file'] },
} as const;

/**
 * Reads the memory of the machine and its Pods. Returns undefined if meminfo or the kubelet's
 * cgroups cannot be read.
 */
export function readMemory(
  files: HostFiles,
  paths: HostPaths,
  cgroupRoot: string,
): MemoryReading | undefined {
  const meminfo = parseMeminfo(files.readText(`${paths.proc}/meminfo`));
  const totalBytes = meminfo.get('MemTotal');
  const availableBytes = meminfo.get('MemAvailable');
  const layout = findCgroupLayout(files, paths.sys, cgroupRoot);
  if (totalBytes === undefined || availableBytes === undefined || layout === undefined) {
    return undefined;
  }
  const pods = new Map<string, PodMemory>();
  for (const { uid, path } of listPodCgroups(files, layout)) {
    const memory = readPod(files, layout, path);
    if (memory !== undefined) pods.set(uid, memory);
  }
  return { totalBytes, availableBytes, pods };
}

function readPod(files: HostFiles, layout: CgroupLayout, path: string): PodMemory | undefined {
  const directory = `${layout.kind === 'v1' ? layout.memoryRoot : layout.root}${path}`;
  const { usage, peak, cache } = FILES[layout.kind];
  const usageBytes = parseInteger(files.readText(`${directory}/${usage}`));
  if (usageBytes === undefined) return undefined;
  const stat = parseFields(files.readText(`${directory}/memory.stat`) ?? '', ' ');
  const cacheBytes = cache.reduce((sum, name) => sum + (parseInteger(stat.get(name)) ?? 0), 0);
  return {
    heldBytes: Math.max(0, usageBytes - cacheBytes),
    peakBytes: parseInteger(files.readText(`${directory}/${peak}`)),
  };
}
