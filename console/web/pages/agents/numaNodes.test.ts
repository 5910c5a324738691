import { expect, test } from '@jest/globals';
import { numaNodes } from './numaNodes.ts';

const gpu = (numaNode: number) =>
  ({
    address: '',
    kind: 'gpu',
    vendor: 'NVIDIA',
    vendorId: '10de',
    deviceId: '2330',
    numaNode,
  }) as const;

test('lists devices under their NUMA node and counts identical ones', () => {
  const nodes = numaNodes({
    hash: 'x',
    numaNodes: [
      { id: 0, cpus: '0-15', totalBytes: 1, hugePages: [], distances: [] },
      { id: 1, cpus: '16-31', totalBytes: 1, hugePages: [], distances: [] },
    ],
    pciDevices: [gpu(1), gpu(1), { ...gpu(0), kind: 'display' }],
    nics: [{ name: 'eth0', speedMbps: 25_000 }],
  });
  expect(nodes.map(({ devices }) => devices)).toEqual([
    ['eth0 25 Gbit/s'],
    ['2 × NVIDIA GPU 2330'],
  ]);
});
