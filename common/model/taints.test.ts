import { expect, test } from '@jest/globals';
import { type Taint, type Toleration, tolerates } from './taints.ts';

const GPU: Taint = { key: 'team', value: 'gpu', effect: 'NoSchedule' };
const LAB: Taint = { key: 'lab', effect: 'NoExecute' };

test.each<[string, readonly Toleration[], readonly Taint[], boolean]>([
  ['no taint needs no toleration', [], [], true],
  ['a taint nobody tolerates', [], [GPU], false],
  ['the same key and value', [{ key: 'team', value: 'gpu' }], [GPU], true],
  ['another value', [{ key: 'team', value: 'web' }], [GPU], false],
  ['a taint without value, and a toleration without one', [{ key: 'lab' }], [LAB], true],
  ['any value of the key', [{ key: 'team', operator: 'Exists' }], [GPU], true],
  ['any taint at all', [{ operator: 'Exists' }], [GPU, LAB], true],
  ['any taint of another effect', [{ operator: 'Exists', effect: 'NoExecute' }], [GPU], false],
  ['one of two taints', [{ key: 'lab' }], [GPU, LAB], false],
])('%s', (_sentence, tolerations, taints, expected) => {
  expect(tolerates(tolerations, taints)).toBe(expected);
});
