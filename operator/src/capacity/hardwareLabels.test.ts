import { expect, test } from '@jest/globals';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import type { AgentObject } from '../../../common/schema/mezzoKinds.ts';
import { attributesOf } from './agents.ts';
import { hardwareLabels } from './hardwareLabels.ts';

const CPU = {
  vendor: 'AuthenticAMD',
  sockets: 1,
  cores: 4,
  threads: 8,
  caches: [],
  flags: ['aes', 'avx512_vnni'],
};
const HARDWARE: NonNullable<NonNullable<AgentObject['status']>['hardware']> = {
  hash: 'a',
  cpu: CPU,
  memory: { totalBytes: 1, swapBytes: 0, hugePages: [] },
  numaNodes: [],
  pciDevices: [
    { address: '0000:ab:00.0', kind: 'gpu', classId: '0302', vendorId: '10de', deviceId: '2331' },
    { address: '0000:ac:00.0', kind: 'gpu', vendorId: '1002', deviceId: '74a1' },
  ],
  disks: [{ name: 'nvme0n1', sizeBytes: 1, rotational: false }],
  kernel: { release: '6.8.0-60-generic', psi: true },
};
const short = (labels: object): object =>
  JSON.parse(JSON.stringify(labels).replaceAll('feature.node.kubernetes.io/', ''));

test("hardware labels use node-feature-discovery's names, and absent features get no label", () => {
  expect(short(hardwareLabels(HARDWARE))).toEqual({
    'cpu-cpuid.AESNI': 'true',
    'cpu-cpuid.AVX512VNNI': 'true',
    'cpu-hardware_multithreading': 'true',
    'cpu-model.vendor_id': 'AMD',
    'pci-0302_10de.present': 'true',
    'storage-nonrotationaldisk': 'true',
    'kernel-version.full': '6.8.0-60-generic',
    'kernel-version.major': '6',
    'kernel-version.minor': '8',
    'kernel-version.revision': '0',
  });
});

test('ARM flags are not renamed, and a kernel release that is not a valid label value is omitted', () => {
  const labels = hardwareLabels({
    hash: 'b',
    cpu: { ...CPU, vendor: 'ARM', threads: 4, flags: ['aes', 'asimd'] },
    kernel: { release: '6.1.0+', psi: false },
  });
  expect(short(labels)).toEqual({
    'cpu-cpuid.AES': 'true',
    'cpu-cpuid.ASIMD': 'true',
    'kernel-version.major': '6',
    'kernel-version.minor': '1',
    'kernel-version.revision': '0',
  });
});

test('hardware labels are agent attributes, unless the node or its Agent object overrides them', () => {
  const aes = 'feature.node.kubernetes.io/cpu-cpuid.AESNI';
  const node = (labels: Record<string, string>): Node => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'n', labels },
  });
  const agent = { status: { hardware: HARDWARE } } as AgentObject;
  expect(attributesOf(node({}), agent)).toMatchObject({ hostname: 'n', [aes]: 'true' });
  expect(attributesOf(node({ [aes]: 'false' }), agent)).toMatchObject({ [aes]: 'false' });
});
