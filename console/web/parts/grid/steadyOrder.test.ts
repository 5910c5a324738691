import { expect, test } from '@jest/globals';
import { steadyOrder } from './steadyOrder.ts';

const order = (shown: string, fresh: string) => {
  const placeOf = (key: string) => (fresh.includes(key) ? fresh.indexOf(key) : undefined);
  const { keys, changed } = steadyOrder(shown.split(''), { size: fresh.length, placeOf });
  return [keys.join(''), changed];
};

test.each([
  ['nothing changed', 'abcd', 'abcd', 'abcd', 0],
  ['one row on top is one change, not as many as there are rows', 'abcd', 'xabcd', 'abcd', 1],
  ['one row moved from the end to the top', 'abcd', 'dabc', 'abcd', 1],
  ['a row that is gone leaves', 'abcd', 'acd', 'acd', 1],
])('%s', (_, shown, fresh, keys, changed) => {
  expect(order(shown, fresh)).toEqual([keys, changed]);
});
