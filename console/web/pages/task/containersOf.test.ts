import { expect, test } from '@jest/globals';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { containersOf } from './containersOf.ts';

const pod = (usual?: string): Pod => ({
  metadata: {
    name: 'web-0-0',
    ...(usual && { annotations: { 'kubectl.kubernetes.io/default-container': usual } }),
  },
  spec: {
    initContainers: [{ name: 'fetch', image: 'a' }],
    containers: [
      { name: 'proxy', image: 'b' },
      { name: 'web', image: 'c' },
    ],
  },
});

test('lists the default container first', () => {
  expect(containersOf(pod())).toEqual(['proxy', 'web', 'fetch']);
  expect(containersOf(pod('web'))).toEqual(['web', 'proxy', 'fetch']);
  expect(containersOf(pod('gone'))).toEqual(['proxy', 'web', 'fetch']);
  expect(containersOf(undefined)).toEqual([]);
});
