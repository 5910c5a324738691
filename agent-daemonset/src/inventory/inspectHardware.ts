import { createHash } from 'node:crypto';
import { INVENTORY_BOUNDS, NUMBER_BOUNDS } from '../../../common/schema/crd/inventoryBounds.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { inspectDisks, inspectNics } from './blockAndNet.ts';
import { inspectCpu } from './cpu.ts';
import { cleanText } from './hostText.ts';
import { inspectMemory, inspectNumaNodes } from './memory.ts';
import { inspectPciDevices } from './pciDevices.ts';
import type { HardwareInventory, HostPaths, KernelInventory as Kernel } from './types.ts';

/**
 * Reads the node's hardware.
 *
 * Guarantees: the result matches the schema, so its size is bounded. The same machine gives the
 * same value and hash under any load. Parts that are unreadable or have implausible values are
 * omitted.
 */
export function inspectHardware(files: HostFiles, paths: HostPaths): HardwareInventory {
  const cpu = sane(inspectCpu(files, paths));
  const memory = sane(inspectMemory(files, paths));
  const kernel = sane(inspectKernel(files, paths));
  const found = {
    ...(cpu && { cpu }),
    ...(memory && { memory }),
    numaNodes: inspectNumaNodes(files, paths).filter(isSane),
    pciDevices: inspectPciDevices(files, paths).filter(isSane),
    disks: inspectDisks(files, paths).filter(isSane),
    nics: inspectNics(files, paths).filter(isSane),
    ...(kernel && { kernel }),
  };
  return { hash: hashOf(found), ...found };
}

/**
 * Whether all numbers in a part are in range. One implausible value from a broken device must not
 * make the API server reject the whole inventory.
 */
function isSane(part: object): boolean {
  return Object.entries(part).every(([name, value]: [string, unknown]) => {
    if (typeof value === 'object' && value !== null) return isSane(value);
    if (typeof value !== 'number') return true;
    const [least, most] = BOUNDS[name] ?? [0, Number.MAX_SAFE_INTEGER];
    return Number.isSafeInteger(value) && value >= least && value <= most;
  });
}

const BOUNDS: { readonly [field: string]: readonly [number, number] } = NUMBER_BOUNDS;

const sane = <Part extends object>(part: Part | undefined): Part | undefined =>
  part !== undefined && isSane(part) ? part : undefined;

function inspectKernel(files: HostFiles, paths: HostPaths): Kernel | undefined {
  const release = cleanText(
    files.readText(`${paths.proc}/sys/kernel/osrelease`),
    INVENTORY_BOUNDS.text,
  );
  if (release === undefined) return undefined;
  const version = cgroupVersion(files, paths);
  return {
    release,
    ...(version !== undefined && { cgroupVersion: version }),
    psi: files.exists(`${paths.proc}/pressure/cpu`),
  };
}

/**
 * Returns 2 if the unified hierarchy is mounted at the root. Returns 1 for cgroup v1, and also for
 * the hybrid layout, because its controllers are v1.
 */
export function cgroupVersion(files: HostFiles, paths: Pick<HostPaths, 'sys'>): 1 | 2 | undefined {
  const root = `${paths.sys}/fs/cgroup`;
  if (files.exists(`${root}/cgroup.controllers`)) return 2;
  if (files.exists(`${root}/memory`) || files.exists(`${root}/cpuacct`)) return 1;
  return files.exists(`${root}/cpu,cpuacct`) ? 1 : undefined;
}

/**
 * Returns the first half of the value's SHA-256 hash. The hash is stable because the `inspect…`
 * functions write all keys in a fixed order.
 */
function hashOf(value: object): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 32);
}
