import { expect, test } from '@jest/globals';
import { type Taint, type Toleration, tolerates } from './taints.ts';

const GPU: Taint = { key: 'team', value: 'gpu', effect: 'NoSchedule' };
const SLA: Taint = { key: 'sla', value: '50', effect: 'NoSchedule' };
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
  ['a greater number', [{ key: 'sla', operator: 'Gt', value: '9' }], [SLA], true],
  ['a smaller number', [{ key: 'sla', operator: 'Lt', value: '100' }], [SLA], true],
  ['an equal number is not greater', [{ key: 'sla', operator: 'Gt', value: '50' }], [SLA], false],
  ['a value that is no number', [{ key: 'team', operator: 'Lt', value: '9' }], [GPU], false],
  ['one of two taints', [{ key: 'lab' }], [GPU, LAB], false],
])('%s', (_sentence, tolerations, taints, expected) => {
  expect(tolerates(tolerations, taints)).toBe(expected);
});
