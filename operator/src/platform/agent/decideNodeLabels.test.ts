import { expect, test } from '@jest/globals';
import { decideNodeLabels, OWN_LABELS } from './decideNodeLabels.ts';

const AES = 'feature.node.kubernetes.io/cpu-cpuid.AESNI';
const NUMA = 'feature.node.kubernetes.io/memory-numa';
const NFD = 'nfd.node.kubernetes.io/feature-labels';

interface Row {
  readonly name: string;
  readonly labels?: { readonly [name: string]: string };
  readonly annotations?: { readonly [name: string]: string };
  readonly changes: { readonly [name: string]: string | null } | undefined;
  readonly owns?: string;
}

/** In every row, AES is the only label wanted on the node. */
const ROWS: readonly Row[] = [
  { name: 'adds a missing label', changes: { [AES]: 'true' }, owns: 'cpu-cpuid.AESNI' },
  {
    name: 'changes nothing if the labels are up to date',
    labels: { [AES]: 'true' },
    annotations: { [OWN_LABELS]: 'cpu-cpuid.AESNI' },
    changes: undefined,
  },
  {
    name: 'removes a label that Mezzo wrote when the hardware is gone',
    labels: { [AES]: 'true', [NUMA]: 'true' },
    annotations: { [OWN_LABELS]: 'cpu-cpuid.AESNI,memory-numa' },
    changes: { [NUMA]: null },
    owns: 'cpu-cpuid.AESNI',
  },
  {
    name: 'does not change a label that Mezzo did not write',
    labels: { [AES]: 'no', [NUMA]: 'true' },
    changes: undefined,
  },
  {
    name: 'does not change a label that node-feature-discovery owns, even if Mezzo wrote it first',
    labels: { [AES]: 'no' },
    annotations: { [OWN_LABELS]: 'cpu-cpuid.AESNI', [`gpu.${NFD}`]: 'cpu-cpuid.AESNI' },
    changes: {},
    owns: '',
  },
  {
    name: 'does not add a missing label that node-feature-discovery claims',
    annotations: { [NFD]: 'cpu-cpuid.AESNI' },
    changes: undefined,
  },
];

test.each(ROWS)('$name', ({ labels = {}, annotations = {}, changes, owns }) => {
  const metadata = { name: 'n', resourceVersion: '7', labels, annotations };
  const patch = decideNodeLabels({ apiVersion: 'v1', kind: 'Node', metadata }, { [AES]: 'true' });
  expect(patch).toEqual(
    changes && {
      metadata: {
        resourceVersion: '7',
        labels: changes,
        annotations: { [OWN_LABELS]: owns },
      },
    },
  );
});
