import { expect, test } from '@jest/globals';
import { parseResources } from '../../../../../common/schema/quantity.ts';
import { decideSizes, type SizeInput } from './decideSizes.ts';

const size = (cpus: string, mem: string, more = {}) => parseResources({ cpus, mem, ...more });
const unit = size('4', '8Gi');
const BASE = {
  unit,
  guarantee: { cpus: 1000 },
  entitlement: {},
  limits: [],
  unused: [],
  minimums: [],
};

test.each<[string, Partial<SizeInput>, object | undefined]>([
  ['has memory in proportion to a guarantee of CPU', {}, size('1', '2Gi')],
  ['is at most one agent', { guarantee: { cpus: 9000 } }, unit],
  ['has all guaranteed memory', { guarantee: size('1', '6Gi') }, size('1', '6Gi')],
  [
    'omits the spare memory of an entitlement',
    { guarantee: {}, entitlement: size('1', '60Gi') },
    size('1', '2Gi'),
  ],
  ['stays within limits', { limits: [{ mem: 2 ** 30 }] }, size('1', '1Gi')],
  [
    'has CPU beside guaranteed GPUs',
    { unit: size('4', '8Gi', { gpus: '2' }), guarantee: parseResources({ gpus: '1' }) },
    size('2', '4Gi', { gpus: '1' }),
  ],
  ['is made despite declined scraps', { unused: [size('500m', '8Gi')] }, size('1', '2Gi')],
  ['is not made after as much was declined', { unused: [size('1', '3Gi')] }, undefined],
  ['is not made without memory', { guarantee: { cpus: 1000, mem: -1 } }, undefined],
  ["is not made below the framework's minimum", { minimums: [{ cpus: 2000 }] }, undefined],
])('the offer %s', (_name, input, expected) => {
  expect(decideSizes({ ...BASE, ...input })[0]).toEqual(expected);
});
