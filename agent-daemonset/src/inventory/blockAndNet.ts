import { INVENTORY_BOUNDS } from '../../../common/schema/crd/inventoryBounds.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { cleanText, parseInteger } from './hostText.ts';
import { readDriver, readNumaNode } from './pciDevices.ts';
import type { DiskInventory, HostPaths, NicInventory } from './types.ts';

/**
 * sysfs counts 512-byte sectors regardless of the disk's real sector size. Source: Linux ABI
 * `sys/block/size`.
 */
const SECTOR_BYTES = 512;

/**
 * Lists physical disks. Loop, zram, device-mapper and md devices have no `device` entry and are
 * skipped.
 */
export function inspectDisks(files: HostFiles, paths: HostPaths): readonly DiskInventory[] {
  const found: DiskInventory[] = [];
  for (const name of files.list(`${paths.sys}/block`)) {
    const path = `${paths.sys}/block/${name}`;
    const sectors = parseInteger(files.readText(`${path}/size`)) ?? 0;
    // Optical drives and floppies have a device but no usable storage.
    if (sectors === 0 || /^(sr|fd)[0-9]/.test(name) || !hasDevice(files, path)) continue;
    const model = cleanText(files.readText(`${path}/device/model`), INVENTORY_BOUNDS.text);
    found.push({
      name: name.slice(0, INVENTORY_BOUNDS.text),
      sizeBytes: sectors * SECTOR_BYTES,
      rotational: files.readText(`${path}/queue/rotational`)?.trim() === '1',
      ...(model !== undefined && { model }),
    });
    if (found.length === INVENTORY_BOUNDS.disks) break;
  }
  return found;
}

/**
 * Lists physical network interfaces. lo, veth, bridges, bonds and tunnels have no `device` entry
 * and are skipped.
 */
export function inspectNics(files: HostFiles, paths: HostPaths): readonly NicInventory[] {
  const found: NicInventory[] = [];
  for (const name of files.list(`${paths.sys}/class/net`)) {
    const path = `${paths.sys}/class/net/${name}`;
    if (!hasDevice(files, path)) continue;
    // For a virtual or unplugged interface the file is unreadable or contains -1. Both give
    // undefined.
    const speedMbps = parseInteger(files.readText(`${path}/speed`));
    const driver = readDriver(files, `${path}/device`);
    const numaNode = readNumaNode(files, `${path}/device`);
    found.push({
      name: name.slice(0, INVENTORY_BOUNDS.text),
      ...(speedMbps !== undefined && speedMbps > 0 && { speedMbps }),
      ...(driver !== undefined && { driver }),
      ...(numaNode !== undefined && { numaNode }),
    });
    if (found.length === INVENTORY_BOUNDS.nics) break;
  }
  return found;
}

function hasDevice(files: HostFiles, path: string): boolean {
  return files.exists(`${path}/device`);
}
