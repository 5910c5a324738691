import { expect, test } from '@jest/globals';
import { beyond } from './podLog.ts';

const rows = (pods: string) =>
  (pods.match(/\w+/g) ?? []).map((pod) => ({ pod, workload: pod[0] ?? '', role: '', node: '' }));

test.each([
  { name: 'the same Pod', of: 'a1 a2', others: 'a2', left: 'a1' },
  { name: 'another replica', of: 'a1 a2', others: 'a3', left: 'a2' },
  { name: 'no Pod of another workload', of: 'a1', others: 'b1', left: 'a1' },
])('$name accounts for a row', ({ of, others, left }) => {
  expect(beyond(rows(of), rows(others))).toEqual(rows(left));
});
