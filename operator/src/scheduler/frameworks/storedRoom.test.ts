import { expect, test } from '@jest/globals';
import type { FrameworkObject } from '../../../../common/schema/mezzoKinds.ts';
import { storedPreemptions } from './storedRoom.ts';

test.each(['Framework/apps/spark', 'Framework/apps/mezzo-1-0000'])(
  'the scheduler finds the holds of a stored preemptor %s by the key of its object',
  (preemptor) => {
    const object = {
      metadata: { namespace: 'apps', name: 'mezzo-1-0000' },
      spec: { frameworkName: 'spark' },
      status: { reclaim: { preemptions: [{ preemptor }] } },
    } as FrameworkObject;
    expect(storedPreemptions(object)).toEqual([{ preemptor: 'Framework/apps/mezzo-1-0000' }]);
  },
);
