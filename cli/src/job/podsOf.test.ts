import { expect, test } from '@jest/globals';
import { inOrder } from './podsOf.ts';

test('sorts tasks numerically by instance, then by generation', () => {
  const names = ['web-1a2b3c-10-0', 'web-1a2b3c-2-0', 'web-1a2b3c-2-10', 'web-1a2b3c-2-9'];
  const pods = names.map((name) => ({ kind: 'Pod', metadata: { name }, spec: {} }));
  expect(inOrder(pods).map(({ metadata }) => metadata.name)).toEqual([
    'web-1a2b3c-2-0',
    'web-1a2b3c-2-9',
    'web-1a2b3c-2-10',
    'web-1a2b3c-10-0',
  ]);
});
