import { expect, test } from '@jest/globals';
import { formatNodeSums } from './nodes.ts';

test('adds up the figures of the nodes, except for scripts', () => {
  const both = { total: { cpus: '4' }, requested: { cpus: '2925m' }, outside: { cpus: '2775m' } };
  const nodes = [
    { figures: { ...both, unavailable: {}, idle: { cpus: '75m' } }, offered: { cpus: '1' } },
    { figures: { ...both, unavailable: { cpus: '1075m' }, idle: {} } },
  ];
  expect(formatNodeSums(nodes).join('\n').replaceAll(/ +/g, ' ').split('\n')).toEqual([
    'ALL NODES TOTAL REQUESTED OUTSIDE ROLES OFFERED UNAVAILABLE IDLE',
    'cpus 8 5850m 5550m 1 1075m 75m',
    'CPU REQUEST and MEM REQUEST count only Pods of roles; REQUESTED counts all Pods',
  ]);
  expect(formatNodeSums(nodes, { hasHeaders: false })).toEqual([]);
});

test('rounds disk as it rounds memory', () => {
  const total = { disk: '535695284674' };
  const figures = { total, requested: {}, outside: {}, unavailable: {}, idle: total };
  expect(formatNodeSums([{ figures }])[0]).toMatch(/disk +510879Mi /);
});
