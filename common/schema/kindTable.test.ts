import { expect, test } from '@jest/globals';
import { KIND_TABLE } from './kindTable.ts';

test('kubectl shows the amounts of a Quota that are in effect, because a spec may be refused', () => {
  const quota = KIND_TABLE.find(({ shortName }) => shortName === 'mquota');
  expect(quota?.columns.map(({ jsonPath }) => jsonPath)).toEqual(
    expect.arrayContaining(['.status.inEffect.limits.cpus', '.status.inEffect.guarantees.cpus']),
  );
});
