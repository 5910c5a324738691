import { parseFields, parseInteger } from '../inventory/hostText.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import type { CgroupLayout } from './cgroupLayout.ts';

/** The memory of a cgroup and of all cgroups below it. */
export interface MemoryCounters {
  /** Usage without the caches that the kernel drops when memory is needed. */
  readonly heldBytes: number;
  /** Usage without only the inactive page cache, as the kubelet counts it. */
  readonly workingSetBytes: number;
  /** All caches that the kernel can drop, active or not. */
  readonly cacheBytes: number;
  /**
   * The highest usage since the cgroup was created, with all page cache. Undefined if the kernel has
   * no such counter (cgroup v2 before Linux 5.19).
   */
  readonly peakBytes: number | undefined;
}

/** Version 1 does not say which part of the kernel's own memory is a cache. */
const NAMES = {
  v1: {
    usage: 'memory.usage_in_bytes',
    peak: 'memory.max_usage_in_bytes',
    limit: 'memory.limit_in_bytes',
    inactiveCache: 'total_inactive_file',
    otherCaches: ['total_active_file'],
  },
  v2: {
    usage: 'memory.current',
    peak: 'memory.peak',
    limit: 'memory.max',
    inactiveCache: 'inactive_file',
    otherCaches: ['active_file', 'slab_reclaimable'],
  },
} as const satisfies Record<CgroupLayout['kind'], unknown>;

const directoryOf = (layout: CgroupLayout, path: string): string =>
  `${layout.kind === 'v1' ? layout.memoryRoot : layout.root}${path}`;

/** Returns undefined if the cgroup at `path`, relative to the layout's roots, cannot be read. */
export function readMemoryCounters(
  files: HostFiles,
  layout: CgroupLayout,
  path: string,
): MemoryCounters | undefined {
  const directory = directoryOf(layout, path);
  const { usage, peak, inactiveCache, otherCaches } = NAMES[layout.kind];
  // Read before the cache, or cache that is added in between would pass for a peak.
  const peakBytes = parseInteger(files.readText(`${directory}/${peak}`));
  const usageBytes = parseInteger(files.readText(`${directory}/${usage}`));
  const stat = files.readText(`${directory}/memory.stat`);
  if (usageBytes === undefined || stat === undefined) return undefined;
  const fields = parseFields(stat, ' ');
  const bytesOf = (name: string): number => parseInteger(fields.get(name)) ?? 0;
  const inactiveCacheBytes = bytesOf(inactiveCache);
  const cacheBytes = otherCaches.reduce((sum, name) => sum + bytesOf(name), inactiveCacheBytes);
  return {
    heldBytes: Math.max(0, usageBytes - cacheBytes),
    workingSetBytes: Math.max(0, usageBytes - inactiveCacheBytes),
    cacheBytes,
    peakBytes,
  };
}

/**
 * Returns undefined if the cgroup has no limit. Version 2 then says `max`, and version 1 a number
 * that is too large to be parsed.
 */
export const readMemoryLimit = (
  files: HostFiles,
  layout: CgroupLayout,
  path: string,
): number | undefined =>
  parseInteger(files.readText(`${directoryOf(layout, path)}/${NAMES[layout.kind].limit}`));
