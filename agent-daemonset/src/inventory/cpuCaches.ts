import { INVENTORY_BOUNDS } from '../../../common/schema/crd/inventoryBounds.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { cpuMask, parseInteger, parseSize } from './hostText.ts';
import type { CpuInventory } from './types.ts';

type Caches = CpuInventory['caches'];

const KINDS: { readonly [type: string]: Caches[number]['kind'] } = {
  Data: 'data',
  Instruction: 'instruction',
  Unified: 'unified',
};
const ORDER = Object.values(KINDS);

/**
 * Counts caches by level, kind and size. `cpus` has one CPU per core, because the threads of a core
 * share all caches.
 */
export function inspectCaches(files: HostFiles, root: string, cpus: readonly number[]): Caches {
  const seen = new Set<string>();
  const groups = new Map<string, Caches[number]>();
  for (const cpu of cpus) {
    for (const index of files.list(`${root}/cpu${cpu}/cache`)) {
      if (!/^index[0-9]+$/.test(index)) continue;
      const path = `${root}/cpu${cpu}/cache/${index}`;
      const level = parseInteger(files.readText(`${path}/level`));
      const kind = KINDS[files.readText(`${path}/type`)?.trim() ?? ''];
      const sizeBytes = parseSize(files.readText(`${path}/size`));
      if (level === undefined || level < 1 || level > 8) continue;
      if (kind === undefined || sizeBytes === undefined) continue;
      const key = `${level}/${kind}/${sizeBytes}`;
      // CPUs that share a cache report the same mask, so the mask identifies the cache.
      const sharers = cpuMask(files.readText(`${path}/shared_cpu_map`)) ?? `cpu${cpu}`;
      if (seen.has(`${key}/${sharers}`)) continue;
      seen.add(`${key}/${sharers}`);
      groups.set(key, { level, kind, sizeBytes, count: (groups.get(key)?.count ?? 0) + 1 });
    }
  }
  return [...groups.values()]
    .sort(
      (left, right) =>
        left.level - right.level ||
        ORDER.indexOf(left.kind) - ORDER.indexOf(right.kind) ||
        left.sizeBytes - right.sizeBytes,
    )
    .slice(0, INVENTORY_BOUNDS.caches);
}
