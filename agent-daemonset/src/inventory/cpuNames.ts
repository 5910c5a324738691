import type { Cpuinfo } from './cpuinfo.ts';

interface Implementer {
  readonly name: string;
  /** Model by part number. */
  readonly parts: { readonly [part: string]: string };
}

/**
 * Names of ARM implementers and parts, which the kernel reports only as numbers. Source: Linux
 * `arch/arm64/include/asm/cputype.h`.
 */
const ARM_IMPLEMENTERS: { readonly [code: string]: Implementer } = {
  '0x41': {
    name: 'ARM',
    parts: {
      '0xc07': 'Cortex-A7',
      '0xc09': 'Cortex-A9',
      '0xc0e': 'Cortex-A17',
      '0xc0f': 'Cortex-A15',
      '0xd03': 'Cortex-A53',
      '0xd04': 'Cortex-A35',
      '0xd05': 'Cortex-A55',
      '0xd07': 'Cortex-A57',
      '0xd08': 'Cortex-A72',
      '0xd09': 'Cortex-A73',
      '0xd0a': 'Cortex-A75',
      '0xd0b': 'Cortex-A76',
      '0xd0c': 'Neoverse-N1',
      '0xd0d': 'Cortex-A77',
      '0xd0e': 'Cortex-A76AE',
      '0xd40': 'Neoverse-V1',
      '0xd41': 'Cortex-A78',
      '0xd42': 'Cortex-A78AE',
      '0xd44': 'Cortex-X1',
      '0xd46': 'Cortex-A510',
      '0xd47': 'Cortex-A710',
      '0xd48': 'Cortex-X2',
      '0xd49': 'Neoverse-N2',
      '0xd4a': 'Neoverse-E1',
      '0xd4b': 'Cortex-A78C',
      '0xd4d': 'Cortex-A715',
      '0xd4e': 'Cortex-X3',
      '0xd4f': 'Neoverse-V2',
      '0xd80': 'Cortex-A520',
      '0xd81': 'Cortex-A720',
      '0xd82': 'Cortex-X4',
      '0xd83': 'Neoverse-V3AE',
      '0xd84': 'Neoverse-V3',
      '0xd85': 'Cortex-X925',
      '0xd87': 'Cortex-A725',
      '0xd8e': 'Neoverse-N3',
    },
  },
  '0x42': { name: 'Broadcom', parts: { '0x516': 'ThunderX2' } },
  '0x43': { name: 'Cavium', parts: { '0x0a1': 'ThunderX', '0x0af': 'ThunderX2' } },
  '0x46': { name: 'Fujitsu', parts: { '0x001': 'A64FX' } },
  '0x48': { name: 'HiSilicon', parts: { '0xd01': 'Kunpeng-920' } },
  '0x4e': { name: 'NVIDIA', parts: { '0x004': 'Carmel' } },
  '0x50': { name: 'APM', parts: { '0x000': 'X-Gene' } },
  '0x51': { name: 'Qualcomm', parts: { '0x001': 'Oryon', '0xc00': 'Falkor' } },
  '0x61': { name: 'Apple', parts: {} },
  '0xc0': { name: 'Ampere', parts: { '0xac3': 'AmpereOne', '0xac4': 'AmpereOne-A' } },
};

/**
 * Returns the vendor and model that the CPUs report. A machine with several kinds of CPU has
 * several models.
 */
export function cpuNames(cpuinfo: Cpuinfo): {
  readonly vendor: string | undefined;
  readonly model: string | undefined;
} {
  const arm = ARM_IMPLEMENTERS[cpuinfo.first('CPU implementer') ?? ''];
  // The field names are for, in order: x86; LoongArch; MIPS; POWER and SPARC; RISC-V.
  const model =
    armModels(cpuinfo) ?? cpuinfo.first('model name', 'Model Name', 'cpu model', 'cpu', 'uarch');
  return {
    vendor:
      arm?.name ??
      // The field names are for, in order: x86 and s390; IA-64; RISC-V, which reports only a
      // number.
      cpuinfo.first('vendor_id', 'vendor', 'mvendorid') ??
      (model?.startsWith('POWER') ? 'IBM' : undefined),
    model: model ?? machineType(cpuinfo),
  };
}

function armModels({ processors }: Cpuinfo): string | undefined {
  const models = new Map<string, string>();
  for (const processor of processors) {
    const part = processor.get('CPU part') ?? '';
    const model = ARM_IMPLEMENTERS[processor.get('CPU implementer') ?? '']?.parts[part];
    if (model !== undefined) models.set(part, model);
  }
  const byPart = [...models].sort(([left], [right]) => (left < right ? -1 : 1));
  return byPart.length === 0 ? undefined : byPart.map(([, model]) => model).join(' + ');
}

/**
 * s390 names the machine in the line of each CPU: `processor 0: version = 00, identification =
 * 279F25, machine = 2817`.
 */
function machineType(cpuinfo: Cpuinfo): string | undefined {
  return /machine = ([0-9]+)/.exec(cpuinfo.first('processor 0') ?? '')?.[1];
}
