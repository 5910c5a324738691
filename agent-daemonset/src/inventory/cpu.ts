import { INVENTORY_BOUNDS } from '../../../common/schema/crd/inventoryBounds.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { inspectCaches } from './cpuCaches.ts';
import { type Cpuinfo, parseCpuinfo } from './cpuinfo.ts';
import { cpuNames } from './cpuNames.ts';
import { inspectTopology } from './cpuTopology.ts';
import { cleanText, parseIndexList, parseInteger } from './hostText.ts';
import type { CpuInventory, HostPaths } from './types.ts';

/**
 * CPU extensions that affect where or how fast a program can run: vector, matrix, crypto and
 * virtualisation.
 */
const RELEVANT_FLAGS: readonly string[] = (
  'aes amx_bf16 amx_fp16 amx_int8 amx_tile avx avx2 avx512_bf16 avx512_fp16 avx512_vnni avx512bw avx512cd ' +
  'avx512dq avx512f avx512ifma avx512vbmi avx512vl avx_vnni bmi1 bmi2 constant_tsc f16c fma gfni hypervisor ' +
  'pclmulqdq pdpe1gb popcnt rdrand rdseed sgx sha_ni sse4_1 sse4_2 svm vaes vmx vpclmulqdq ' +
  'asimd asimddp atomics bf16 crc32 fp i8mm pmull sha1 sha2 sha3 sha512 sme sve sve2'
)
  .split(' ')
  .sort();

/**
 * Reads the CPU topology from sysfs, and names and flags from /proc/cpuinfo. If sysfs has no
 * topology, the counts also come from /proc/cpuinfo. Returns undefined if neither source lists a
 * CPU.
 */
export function inspectCpu(files: HostFiles, paths: HostPaths): CpuInventory | undefined {
  const cpuinfo = parseCpuinfo(files.readText(`${paths.proc}/cpuinfo`) ?? '');
  const root = `${paths.sys}/devices/system/cpu`;
  const online = parseIndexList(files.readText(`${root}/online`));
  const cpus = online.length > 0 ? online : cpuinfo.processors.map((_, index) => index);
  if (cpus.length === 0) return undefined;

  const { sockets, cores } = inspectTopology(files, root, cpus, cpuinfo);
  const flags = flagsOf(cpuinfo);
  const names = cpuNames(cpuinfo);
  const vendor = cleanText(names.vendor, INVENTORY_BOUNDS.text);
  const model = cleanText(names.model, INVENTORY_BOUNDS.text);
  const maxFrequencyMhz =
    highestMhz(files, root, cores) ?? namedMhz(cpuinfo, flags.has('hypervisor'));
  return {
    ...(vendor !== undefined && { vendor }),
    ...(model !== undefined && { model }),
    sockets,
    cores: cores.length,
    threads: cpus.length,
    ...(maxFrequencyMhz !== undefined && { maxFrequencyMhz }),
    caches: inspectCaches(files, root, cores),
    flags: RELEVANT_FLAGS.filter((flag) => flags.has(flag)).slice(0, INVENTORY_BOUNDS.cpuFlags),
  };
}

/** Returns the flags that all CPUs have in common, because a program may run on any CPU. */
function flagsOf(cpuinfo: Cpuinfo): ReadonlySet<string> {
  const texts = new Set(
    cpuinfo.processors.map(
      (processor) => processor.get('flags') ?? processor.get('Features') ?? '',
    ),
  );
  const [first = new Set<string>(), ...others] = [...texts].map(
    (text) => new Set(text.split(/\s+/)),
  );
  return others.reduce(
    (common, flags) => new Set([...common].filter((flag) => flags.has(flag))),
    first,
  );
}

/**
 * Returns the highest maximum frequency of any core. In a hybrid processor, the cores have
 * different frequencies.
 */
function highestMhz(files: HostFiles, root: string, cores: readonly number[]): number | undefined {
  let highestKhz = 0;
  for (const cpu of cores) {
    const khz = parseInteger(files.readText(`${root}/cpu${cpu}/cpufreq/cpuinfo_max_freq`));
    highestKhz = Math.max(highestKhz, khz ?? 0);
  }
  return highestKhz >= 1000 ? Math.round(highestKhz / 1000) : undefined;
}

/**
 * Fallback when cpufreq is missing. Uses only sources that are constant while the machine runs: the
 * model name, and in a virtual machine the measured "cpu MHz".
 */
function namedMhz(cpuinfo: Cpuinfo, isVirtual: boolean): number | undefined {
  const named = /@\s*([0-9]+\.[0-9]+)\s*GHz/i.exec(cpuinfo.first('model name') ?? '');
  if (named) return Math.round(Number(named[1]) * 1000);
  const measured = Number(cpuinfo.first('cpu MHz'));
  return isVirtual && measured >= 1 ? Math.round(measured) : undefined;
}
