import { z } from 'zod';
import { text as limitedText } from './fields.ts';
import { INVENTORY_BOUNDS, type InventoryNumber, NUMBER_BOUNDS } from './inventoryBounds.ts';
import { kube } from './kubeMeta.ts';

/**
 * The hardware that the node agent found on its node. Every list is bounded, so the object stays
 * far below the size limit of etcd. It contains no free amounts or usage, so it changes only when
 * the machine does.
 */

const text = (description: string) => limitedText(INVENTORY_BOUNDS.text, description);
const bytes = (description: string) =>
  z.int().min(0).max(Number.MAX_SAFE_INTEGER).describe(description);
const number = (name: InventoryNumber, description: string) => {
  const [min, max] = NUMBER_BOUNDS[name];
  return z.int().min(min).max(max).describe(description);
};
const hexId = (description: string) =>
  z
    .string()
    .max(4)
    .regex(/^[0-9a-f]{4}$/)
    .describe(description);
/** Lists are atomic, because the node agent always writes the whole list. */
const listOf = <T extends z.ZodType>(item: T, max: number, description: string) =>
  z
    .array(item)
    .max(max)
    .meta(kube({ description, list: 'atomic' }));

export const HugePages = z.strictObject({
  pageBytes: bytes('Size of one page.'),
  pages: number('pages', 'Number of pages that the kernel has preallocated.'),
});
const hugePages = listOf(HugePages, INVENTORY_BOUNDS.hugePageSizes, 'Huge pages, by size.');

export const CpuInventory = z
  .strictObject({
    vendor: text('Vendor, as reported by the CPU.').optional(),
    model: text('Model, as reported by the CPU.').optional(),
    sockets: number('sockets', 'Sockets that hold a CPU.'),
    cores: number('cores', 'Physical cores of all sockets.'),
    threads: number('threads', 'Logical CPUs that are online.'),
    maxFrequencyMhz: number('maxFrequencyMhz', 'Highest frequency of a core.').optional(),
    caches: listOf(
      z.strictObject({
        level: number('level', 'Level of the cache, such as 1 for L1.'),
        kind: z.enum(['data', 'instruction', 'unified']).describe('Type of the cache.'),
        sizeBytes: bytes('Size of one such cache.'),
        count: number('count', 'Number of such caches.'),
      }),
      INVENTORY_BOUNDS.caches,
      'Caches, by level and kind.',
    ),
    flags: listOf(
      z.string().max(32).describe('Name of the extension, as the kernel writes it.'),
      INVENTORY_BOUNDS.cpuFlags,
      'Instruction set extensions a workload may ask for, sorted; not the full list of the CPU.',
    ),
  })
  .describe('The processors.');

export const MemoryInventory = z
  .strictObject({
    totalBytes: bytes('Memory the kernel manages.'),
    swapBytes: bytes('Swap space.'),
    hugePages,
  })
  .describe('The memory.');

export const NumaNodeInventory = z.strictObject({
  id: number('id', 'Number of the NUMA node.'),
  cpus: z
    .string()
    .max(512)
    .describe('Logical CPUs of the NUMA node, in kernel list format, such as 0-15,32-47.'),
  totalBytes: bytes('Memory of the NUMA node.'),
  hugePages,
  distances: listOf(
    z.int().min(0).max(255).describe('Relative distance; 10 is local.'),
    INVENTORY_BOUNDS.numaNodes,
    'Relative distance to each NUMA node, in the order of their ids.',
  ),
});

export const PciDeviceInventory = z.strictObject({
  address: z.string().max(32).describe('Address on the bus: 0000:3b:00.0.'),
  kind: z
    .enum(['gpu', 'accelerator', 'coprocessor', 'display'])
    .describe(
      "Type of the device. display is a graphics adapter that cannot be used for computing, such as a server's management VGA.",
    ),
  vendor: text('Vendor, where known by name.').optional(),
  classId: hexId(
    'Class and subclass, four hexadecimal digits: 0302 is a 3D controller.',
  ).optional(),
  vendorId: hexId('Vendor id, four hexadecimal digits.'),
  deviceId: hexId('Device id, four hexadecimal digits.'),
  driver: text('Driver bound to the device.').optional(),
  numaNode: number('numaNode', 'NUMA node it is attached to.').optional(),
});

export const DiskInventory = z.strictObject({
  name: text('Name of the block device.'),
  sizeBytes: bytes('Size of the disk.'),
  rotational: z.boolean().describe('True for spinning disks.'),
  model: text('Model, as reported by the disk.').optional(),
});

/**
 * MAC addresses are omitted on purpose: they identify a machine and are not useful for placement.
 */
export const NicInventory = z.strictObject({
  name: text('Name of the interface.'),
  speedMbps: number('speedMbps', 'Speed of the link, in megabits per second.').optional(),
  driver: text('Driver of the interface.').optional(),
  numaNode: number('numaNode', 'NUMA node it is attached to.').optional(),
});

export const KernelInventory = z
  .strictObject({
    release: text('Release of the kernel.'),
    cgroupVersion: number(
      'cgroupVersion',
      'The cgroup version used for the resource accounting of Pods.',
    ).optional(),
    psi: z.boolean().describe('True when the kernel reports pressure stall information.'),
  })
  .describe('The kernel.');

/** The hardware inventory of a node. The node agent writes it only when its hash changes. */
export const HardwareInventory = z
  .strictObject({
    hash: z.string().max(64).describe('Hash of the inventory.'),
    cpu: CpuInventory.optional(),
    memory: MemoryInventory.optional(),
    numaNodes: listOf(
      NumaNodeInventory,
      INVENTORY_BOUNDS.numaNodes,
      'NUMA nodes, by id.',
    ).optional(),
    pciDevices: listOf(
      PciDeviceInventory,
      INVENTORY_BOUNDS.pciDevices,
      'GPUs and other compute devices, by address.',
    ).optional(),
    disks: listOf(DiskInventory, INVENTORY_BOUNDS.disks, 'Disks, by name.').optional(),
    nics: listOf(NicInventory, INVENTORY_BOUNDS.nics, 'Network interfaces, by name.').optional(),
    kernel: KernelInventory.optional(),
  })
  .describe(
    'Hardware that the node agent found on the node. It changes only when the machine does.',
  );
