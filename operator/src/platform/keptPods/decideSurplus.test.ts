import { expect, test } from '@jest/globals';
import { decideSurplus, type KeptPod } from './decideSurplus.ts';

/** Succeeded Pods of one run, oldest first. */
const pods = (owner: string, length: number, more: Partial<KeptPod> = {}): KeptPod[] =>
  Array.from({ length }, (_, index) => ({
    name: `${owner}${index}`,
    namespace: 'apps',
    owner,
    isOfRun: true,
    hasFailed: false,
    endedAtMs: index + 1,
    ...more,
  }));
const OLD = { endedAtMs: 0 };
const FAILED = { hasFailed: true };

// biome-ignore format: a table
test.each<[string, KeptPod[][], number, string[]]>([
  ['a run keeps 100, and an old failure first', [pods('a', 100), pods('f', 1, { ...OLD, ...FAILED, owner: 'a' })], 1000, ['a0']],
  ['a service keeps its last five', [pods('a', 7, { ...FAILED, isOfRun: false })], 1000, ['a0', 'a1']],
  ['a namespace loses succeeded Pods first', [pods('a', 1), pods('f', 2, { ...OLD, ...FAILED })], 2, ['a0']],
  ['the job with the most Pods loses first', [pods('a', 3), pods('b', 1, OLD)], 3, ['a0']],
  ['the namespace with the most Pods loses first', [pods('f', 3, FAILED), pods('b', 1, { ...OLD, namespace: 'quiet' })], 2, ['f0', 'f1']],
])('%s', (_name, groups, maxPods, surplus) => {
  expect(decideSurplus(groups.flat(), maxPods).map(({ name }) => name)).toEqual(surplus);
});
