import { expect, test } from '@jest/globals';
import type { PersistentVolume } from '../../../../common/schema/kubeObjects.ts';
import { isReachedFrom, isReachedFromAll } from './volumeReach.ts';

const ZONE = 'topology.kubernetes.io/zone';
const OLD_ZONE = 'failure-domain.beta.kubernetes.io/zone';

const volume = (labels?: { [label: string]: string }, node?: string): PersistentVolume => ({
  metadata: { name: 'pv', ...(labels === undefined ? {} : { labels }) },
  spec:
    node === undefined
      ? {}
      : {
          nodeAffinity: {
            required: {
              nodeSelectorTerms: [
                { matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] },
              ],
            },
          },
        },
});

test.each<[string, PersistentVolume, { [label: string]: string }, boolean]>([
  ['of the node', volume({}, 'a'), {}, true],
  ['of another node', volume({}, 'b'), {}, false],
  ['of its zone', volume({ [ZONE]: 'east' }), { [ZONE]: 'east' }, true],
  ['of another zone', volume({ [ZONE]: 'west' }), { [ZONE]: 'east' }, false],
  ['of two zones', volume({ [ZONE]: 'west__east' }), { [ZONE]: 'east' }, true],
  [
    'of its zone, with the deprecated label',
    volume({ [OLD_ZONE]: 'east' }),
    { [ZONE]: 'east' },
    true,
  ],
  ['of a zone, when nodes have no zone labels', volume({ [ZONE]: 'west' }), {}, true],
  ['of its zone, but of another node', volume({ [ZONE]: 'east' }, 'b'), { [ZONE]: 'east' }, false],
])('decides whether a node can mount a volume %s: %#', (_which, of, labels, isReached) => {
  expect(isReachedFrom(of, { name: 'a', labels })).toBe(isReached);
  expect(isReachedFromAll(of)).toBe(false);
});

test('a volume without node affinity or topology labels is reachable from all nodes', () => {
  expect(isReachedFromAll(volume({ app: 'db' }))).toBe(true);
});
