/**
 * Bounds of the hardware inventory. They are separate from its schema so that the node agent can
 * apply them without loading zod.
 */

/** Maximum number of entries in each inventory list. The node agent drops any further entries. */
export const INVENTORY_BOUNDS = {
  numaNodes: 64,
  pciDevices: 64,
  disks: 64,
  nics: 64,
  caches: 16,
  cpuFlags: 64,
  hugePageSizes: 8,
  text: 128,
} as const;

/** Minimum and maximum of each numeric inventory field, by field name. */
export const NUMBER_BOUNDS = {
  sockets: [1, 1024],
  cores: [1, 65_536],
  threads: [1, 65_536],
  maxFrequencyMhz: [1, 1_000_000],
  level: [1, 8],
  count: [1, 65_536],
  pages: [0, 2_147_483_647],
  id: [0, 1023],
  numaNode: [0, 1023],
  speedMbps: [1, 10_000_000],
  cgroupVersion: [1, 2],
} as const satisfies { readonly [field: string]: readonly [number, number] };

export type InventoryNumber = keyof typeof NUMBER_BOUNDS;
