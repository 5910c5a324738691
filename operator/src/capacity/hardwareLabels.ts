import type { z } from 'zod';
import { memoize } from '../../../common/model/memo.ts';
import type { HardwareInventory } from '../../../common/schema/crd/hardwareInventory.ts';

type Hardware = z.infer<typeof HardwareInventory>;
type Labels = { readonly [name: string]: string };
/** A feature that is false or undefined gets no label. */
type Features = { readonly [name: string]: string | boolean | undefined };

/**
 * Label prefix of node-feature-discovery. Mezzo uses the same label names, so a constraint works
 * whether the labels come from Mezzo or from node-feature-discovery.
 */
export const FEATURE_PREFIX = 'feature.node.kubernetes.io/';

/** Labels that differ from the kernel's flag. Other flags only lose `_`, and are upper-cased. */
const X86_FLAGS: { readonly [flag: string]: string } = {
  aes: 'AESNI',
  fma: 'FMA3',
  pclmulqdq: 'CLMUL',
  sha_ni: 'SHA',
  sse4_1: 'SSE4',
  sse4_2: 'SSE42',
};
/** Maps the vendor strings that x86 CPUs report to label values. */
const VENDORS: { readonly [vendor: string]: string } = {
  AuthenticAMD: 'AMD',
  GenuineIntel: 'Intel',
  HygonGenuine: 'Hygon',
};
/** CPU flags for which node-feature-discovery has no label. */
const FLAGS_WITHOUT_LABEL: ReadonlySet<string> = new Set(['constant_tsc', 'pdpe1gb']);

const NO_LABELS: Labels = {};

/**
 * Returns a node's hardware features as labels.
 * Source: https://kubernetes-sigs.github.io/node-feature-discovery/stable/usage/features.html
 */
export const hardwareLabels = (hardware: Hardware | undefined): Labels =>
  hardware === undefined ? NO_LABELS : labelsOf(hardware);

const labelsOf = memoize((hardware: Hardware): Labels => {
  const { cpu, memory, numaNodes = [], pciDevices = [], disks = [], kernel } = hardware;
  const [, major, minor, revision] = /^(\d+)\.(\d+)(?:\.(\d+))?/.exec(kernel?.release ?? '') ?? [];
  const features: Features = {
    ...cpuFeatures(cpu),
    'memory-numa': numaNodes.length > 1,
    'memory-swap': (memory?.swapBytes ?? 0) > 0,
    'storage-nonrotationaldisk': disks.some((disk) => !disk.rotational),
    ...Object.fromEntries(
      pciDevices.map(({ classId, vendorId }) => [
        `pci-${classId}_${vendorId}.present`,
        classId !== undefined,
      ]),
    ),
    'kernel-version.full': kernel?.release,
    'kernel-version.major': major,
    'kernel-version.minor': minor,
    'kernel-version.revision': revision,
  };
  return Object.fromEntries(
    Object.entries(features).flatMap(([name, value]) => {
      const text = value === true ? 'true' : value;
      return typeof text === 'string' && isLabelValue(text)
        ? [[`${FEATURE_PREFIX}${name}`, text]]
        : [];
    }),
  );
});

function cpuFeatures(cpu: Hardware['cpu']): Features {
  if (cpu === undefined) return {};
  const isArm = cpu.flags.includes('asimd');
  const named = (flag: string): string =>
    (isArm ? undefined : X86_FLAGS[flag]) ?? flag.replaceAll('_', '').toUpperCase();
  return {
    ...Object.fromEntries(
      cpu.flags
        .filter((flag) => !FLAGS_WITHOUT_LABEL.has(flag))
        .map((flag) => [`cpu-cpuid.${named(flag)}`, true]),
    ),
    'cpu-hardware_multithreading': cpu.threads > cpu.cores,
    'cpu-model.vendor_id': VENDORS[cpu.vendor ?? ''],
  };
}

/** Source: Kubernetes, syntax of label values. */
const isLabelValue = (text: string): boolean =>
  /^[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$/.test(text);
