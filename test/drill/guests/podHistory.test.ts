import { expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { everSeen, heldCpuMillis, integrate } from './podHistory.ts';

const pod = (uid: string, cpu = '500m'): Pod => ({
  metadata: { name: 'worker', uid },
  spec: { containers: [{ name: 'main', image: 'busybox', resources: { requests: { cpu } } }] },
});
const { spec, metadata } = pod('a');

test.each<[string, number, Pod]>([
  ['a released Pod without a node', 2000, pod('a', '2')],
  ['a terminating Pod', 500, { spec, metadata: { ...metadata, deletionTimestamp: 'now' } }],
  ['a gated Pod', 0, { metadata, spec: { ...spec, schedulingGates: [{ name: 'gate' }] } }],
  ['a failed Pod', 0, { metadata, spec, status: { phase: 'Failed' } }],
])('%s holds %d millicores', (_name, millis, given) => {
  expect(heldCpuMillis([given])).toBe(millis);
});

test('a history weights each snapshot by its duration, and tells Pods of one name apart', () => {
  const history = [
    { atMs: 0, pods: [pod('a')] },
    { atMs: 1000, pods: [pod('b', '1')] },
    { atMs: 4000, pods: [pod('b', '1')] },
  ];
  expect(integrate(history, heldCpuMillis)).toBe(3500);
  expect(everSeen(history)).toHaveLength(2);
});
