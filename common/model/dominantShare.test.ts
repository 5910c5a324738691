import { expect, test } from '@jest/globals';
import { dominantShare } from './dominantShare.ts';
import type { Resources } from './resources.ts';

const TOTAL = { cpus: 100, mem: 10, gpus: 4 };

test.each<[string, Resources, string, number]>([
  ['is the largest fraction of any resource', { cpus: 20, mem: 5 }, 'mem', 0.5],
  ['counts resources other than CPU and memory', { cpus: 20, gpus: 3 }, 'gpus', 0.75],
  ['prefers memory to GPUs in a tie', { gpus: 2, mem: 5 }, 'mem', 0.5],
  ['ignores a resource that no node has', { cpus: 20, 'example.com/gone': 1 }, 'cpus', 0.2],
  ['is zero without allocations', {}, 'cpus', 0],
])('the dominant share %s', (_name, allocated, resource, share) => {
  expect(dominantShare(allocated, TOTAL)).toEqual({ resource, share });
});
