import { expect, test } from '@jest/globals';
import { podPath, somePods } from '../../test/support/agent/cgroupTrees.ts';
import { sliceOf, slicePathOf } from './systemdSlices.ts';

test('a slice name joins the cgroup path segments with dashes, and dashes within a segment become underscores', () => {
  expect(sliceOf('/mezzo-1a2b/mezzo-node-1')).toBe('mezzo_1a2b-mezzo_node_1.slice');
  expect(slicePathOf('/mezzo-1a2b/mezzo-node-1')).toBe(
    '/mezzo_1a2b.slice/mezzo_1a2b-mezzo_node_1.slice',
  );
});

test.each(somePods())(
  'the systemd slice of a $qos Pod has the path that the node agent expects',
  (pod) => {
    const root = '/mezzo-1a2b/mezzo-node-1';
    expect(slicePathOf(podPath(pod, 'cgroupfs', root))).toBe(podPath(pod, 'systemd', root));
  },
);
