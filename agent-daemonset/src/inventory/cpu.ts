import { INVENTORY_BOUNDS } from '../../../common/schema/crd/inventoryBounds.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { inspectCaches } from './cpuCaches.ts';
import { type Cpuinfo, parseCpuinfo } from './cpuinfo.ts';
import { cpuNames } from './cpuNames.ts';
import { inspectTopology } from './cpuTopology.ts';
import { cleanText, parseIndexList, parseInteger } from './hostText.ts';
import type { CpuInventory, HostPaths } from './types.ts';

/** Extensions that decide where a program can run or how fast: vectors, matrices, crypto, virtualisation. */
const FLAGS_THAT_MATTER: readonly string[] = (
  'aes amx_bf16 amx_fp16 amx_int8 amx_tile avx avx2 avx512_bf16 avx512_fp16 avx512_vnni avx512bw avx512cd ' +
  'avx512dq avx512f avx512ifma avx512vbmi avx512vl avx_vnni bmi1 bmi2 constant_tsc f16c fma gfni hypervisor ' +
  'pclmulqdq pdpe1gb popcnt rdrand rdseed sgx sha_ni sse4_1 sse4_2 svm vaes vmx vpclmulqdq ' +
  'asimd asimddp atomics bf16 crc32 fp i8mm pmull sha1 sha2 sha3 sha512 sme sve sve2'
)
  .split(' ')
  .sort();

/**
 * CPUs from sysfs topology, with /proc/cpuinfo for names and flags and as the fallback for counts.
 * Undefined when neither names a CPU.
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
    flags: FLAGS_THAT_MATTER.filter((flag) => flags.has(flag)).slice(0, INVENTORY_BOUNDS.cpuFlags),
  };
}

/** The flags of all CPUs: where they differ, a program may run on any of them. */
function flagsOf(cpuinfo: Cpuinfo): ReadonlySet<string> {
  const texts = new Set(
    cpuinfo.processors.map((one) => one.get('flags') ?? one.get('Features') ?? ''),
  );
  const [first = new Set<string>(), ...others] = [...texts].map(
    (text) => new Set(text.split(/\s+/)),
  );
  return others.reduce(
    (common, flags) => new Set([...common].filter((flag) => flags.has(flag))),
    first,
  );
}

/** Cores of a hybrid processor differ; the highest counts. */
function highestMhz(files: HostFiles, root: string, cores: readonly number[]): number | undefined {
  let highestKhz = 0;
  for (const cpu of cores) {
    const khz = parseInteger(files.readText(`${root}/cpu${cpu}/cpufreq/cpuinfo_max_freq`));
    highestKhz = Math.max(highestKhz, khz ?? 0);
  }
  return highestKhz >= 1000 ? Math.round(highestKhz / 1000) : undefined;
}

/**
 * Without cpufreq only sources that do not change while the machine runs: the model's name, and in a virtual machine the
 * measured "cpu MHz", which is constant there.
 */
function namedMhz(cpuinfo: Cpuinfo, isVirtual: boolean): number | undefined {
  const named = /@\s*([0-9]+\.[0-9]+)\s*GHz/i.exec(cpuinfo.first('model name') ?? '');
  if (named) return Math.round(Number(named[1]) * 1000);
  const measured = Number(cpuinfo.first('cpu MHz'));
  return isVirtual && measured >= 1 ? Math.round(measured) : undefined;
}
