import { expect, test } from '@jest/globals';
import { MAX_RETRYING } from '../../../../common/schema/crd/retrying.ts';
import { decideFailures } from './decideFailures.ts';

test('a status that cannot hold all counts keeps the highest, and cuts no number in two', () => {
  const scattered = Array.from({ length: 12_000 }, (_, at) => 10_000 + 2 * at);
  const highest = { failures: 2, instances: '0-3' };
  const retrying = [{ failures: 1, instances: scattered.join() }, highest];
  const kept = scattered.slice(0, Math.floor(MAX_RETRYING.length / '10000,'.length));
  expect(decideFailures({ tasks: [], status: { retrying } }, {})).toMatchObject({
    failures: 12_008,
    retrying: [highest, { failures: 1, instances: kept.join() }],
  });
});
