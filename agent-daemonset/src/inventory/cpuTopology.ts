import type { HostFiles } from '../ports/hostFiles.ts';
import type { Cpuinfo } from './cpuinfo.ts';
import { cpuMask } from './hostText.ts';

export interface CpuTopology {
  readonly sockets: number;
  /** The first logical CPU of each core. */
  readonly cores: readonly number[];
}

/**
 * Names of the sysfs files that list the CPUs in a core or socket. The first name is current; the
 * second was used before Linux 5.3.
 */
const CORE_MASK_FILES = ['core_cpus', 'thread_siblings'];
const SOCKET_MASK_FILES = ['package_cpus', 'core_siblings'];

/**
 * Counts cores and sockets by their sets of CPUs. IDs are unreliable: core IDs restart in each CPU
 * group (cluster, die or book), and virtual machines report -1 for every socket.
 */
export function inspectTopology(
  files: HostFiles,
  root: string,
  cpus: readonly number[],
  cpuinfo: Cpuinfo,
): CpuTopology {
  const byNumber = new Map(
    cpuinfo.processors.map((processor) => [processor.get('processor'), processor]),
  );
  const isArm = cpuinfo.first('CPU implementer') !== undefined;
  const sockets = new Set<string>();
  const cores = new Map<string, number>();
  for (const cpu of cpus) {
    const path = `${root}/cpu${cpu}`;
    const block = byNumber.get(String(cpu));
    const socketId = block?.get('physical id') ?? '0';
    const core =
      readMask(files, `${path}/topology`, CORE_MASK_FILES) ??
      `${socketId}/${block?.get('core id') ?? `cpu${cpu}`}`;
    if (cores.has(core)) continue;
    cores.set(core, cpu);
    const socket = readMask(files, `${path}/topology`, SOCKET_MASK_FILES) ?? socketId;
    sockets.add(isArm ? widestMask([socket, ...cacheMasks(files, `${path}/cache`)]) : socket);
  }
  return { sockets: sockets.size, cores: [...cores.values()] };
}

function readMask(
  files: HostFiles,
  directory: string,
  names: readonly string[],
): string | undefined {
  for (const name of names) {
    const mask = cpuMask(files.readText(`${directory}/${name}`));
    if (mask !== undefined) return mask;
  }
  return undefined;
}

/**
 * Returns the CPU masks of a CPU's caches. Before Linux 6.0, the clusters of an ARM board were
 * reported as sockets. No cache spans sockets on ARM, so CPUs that share a cache are in the same
 * socket.
 */
function cacheMasks(files: HostFiles, directory: string): readonly string[] {
  return files
    .list(directory)
    .map((index) => readMask(files, `${directory}/${index}`, ['shared_cpu_map']))
    .filter((mask) => mask !== undefined);
}

function widestMask(masks: readonly string[]): string {
  return masks.reduce((widest, mask) => (cpusIn(mask) > cpusIn(widest) ? mask : widest));
}

function cpusIn(mask: string): number {
  let count = 0;
  for (const digit of mask) {
    for (let bits = Number.parseInt(digit, 16) || 0; bits > 0; bits >>= 1) count += bits & 1;
  }
  return count;
}
