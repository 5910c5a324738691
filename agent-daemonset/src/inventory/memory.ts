import { INVENTORY_BOUNDS } from '../../../common/schema/crd/inventoryBounds.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { parseIndexList, parseInteger, parseMeminfo } from './hostText.ts';
import type { HostPaths, HugePages, MemoryInventory, NumaNodeInventory } from './types.ts';

/** Memory of the whole machine; undefined when /proc/meminfo cannot be read. */
export function inspectMemory(files: HostFiles, paths: HostPaths): MemoryInventory | undefined {
  const meminfo = parseMeminfo(files.readText(`${paths.proc}/meminfo`));
  const totalBytes = meminfo.get('MemTotal');
  if (totalBytes === undefined) return undefined;
  return {
    totalBytes,
    swapBytes: meminfo.get('SwapTotal') ?? 0,
    hugePages: inspectHugePages(files, `${paths.sys}/kernel/mm/hugepages`),
  };
}

/** Lists NUMA nodes by ID. A machine without NUMA reports one node, or none on old kernels. */
export function inspectNumaNodes(files: HostFiles, paths: HostPaths): readonly NumaNodeInventory[] {
  const root = `${paths.sys}/devices/system/node`;
  const online = parseIndexList(files.readText(`${root}/online`));
  const nodes = online.slice(0, INVENTORY_BOUNDS.numaNodes).map((id) => {
    const path = `${root}/node${id}`;
    const distances = (files.readText(`${path}/distance`) ?? '').trim().split(/\s+/);
    return {
      id,
      cpus: (files.readText(`${path}/cpulist`) ?? '').trim().slice(0, 512),
      totalBytes: parseMeminfo(files.readText(`${path}/meminfo`)).get('MemTotal') ?? 0,
      hugePages: inspectHugePages(files, `${path}/hugepages`),
      distances: distances
        .map((distance) => Math.min(255, parseInteger(distance) ?? -1))
        .filter((distance) => distance >= 0)
        .slice(0, INVENTORY_BOUNDS.numaNodes),
    };
  });
  return mergeFakeNodes(nodes);
}

/**
 * Merges NUMA nodes that have the same CPUs. Some kernels split a machine's memory into such fake
 * nodes.
 * Source: `numa=fake` in Linux `Documentation/arch/x86/x86_64/fake-numa-for-cpusets.rst`.
 */
function mergeFakeNodes(nodes: readonly NumaNodeInventory[]): readonly NumaNodeInventory[] {
  // Nodes without CPUs hold a different kind of memory, so they are never merged.
  const keyOf = ({ id, cpus }: NumaNodeInventory): string => (cpus === '' ? `node ${id}` : cpus);
  const groups = Map.groupBy(nodes, keyOf);
  if (groups.size === nodes.length) return nodes;
  const isFirst = nodes.map((node) => groups.get(keyOf(node))?.[0] === node);
  return nodes
    .filter((_, index) => isFirst[index])
    .map((node) => {
      const parts = groups.get(keyOf(node)) ?? [];
      return {
        ...node,
        totalBytes: parts.reduce((sum, { totalBytes }) => sum + totalBytes, 0),
        hugePages: sumOfPages(parts.flatMap(({ hugePages }) => hugePages)),
        distances: node.distances.filter((_, index) => isFirst[index]),
      };
    });
}

const sumOfPages = (all: readonly HugePages[]): HugePages[] =>
  [...Map.groupBy(all, ({ pageBytes }) => pageBytes)].map(([pageBytes, same]) => ({
    pageBytes,
    pages: same.reduce((sum, { pages }) => sum + pages, 0),
  }));

/** Page sizes with at least one reserved page, smallest first. */
function inspectHugePages(files: HostFiles, directory: string): HugePages[] {
  const found: HugePages[] = [];
  for (const name of files.list(directory)) {
    const match = /^hugepages-([0-9]{1,12})kB$/.exec(name);
    const pages = parseInteger(files.readText(`${directory}/${name}/nr_hugepages`)) ?? 0;
    if (match && pages > 0) found.push({ pageBytes: Number(match[1]) * 1024, pages });
  }
  return found
    .sort((left, right) => left.pageBytes - right.pageBytes)
    .slice(0, INVENTORY_BOUNDS.hugePageSizes);
}
