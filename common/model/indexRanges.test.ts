import { describe, expect, jest, test } from '@jest/globals';
import * as fc from '../../test/support/fastCheck.ts';
import { decodeIndexRanges, encodeIndexRanges, IndexRanges, MAX_INDEX } from './indexRanges.ts';

describe('index ranges', () => {
  test.each([
    { indices: [], text: '' },
    { indices: [5], text: '5' },
    { indices: [0, 1, 2, 3, 5], text: '0-3,5' },
    { indices: [9, 8, 2, 1, 1], text: '1-2,8-9' },
  ])('$indices is encoded as "$text"', ({ indices, text }) => {
    expect(encodeIndexRanges(indices)).toBe(text);
    expect([...decodeIndexRanges(text)].toSorted((a, b) => a - b)).toEqual(
      [...new Set(indices)].toSorted((a, b) => a - b),
    );
  });

  test.each(['x', '-1', '3-', '1e9', '99999999', ' '])('skips the invalid range "%s"', (text) => {
    expect([...decodeIndexRanges(`${text},7`)]).toEqual([7]);
  });

  test('truncates a range that exceeds MAX_INDEX', () => {
    expect(Math.max(...decodeIndexRanges(`${MAX_INDEX - 1}-9999999`))).toBe(MAX_INDEX);
  });

  test('decoding an encoded set returns the same set', () => {
    fc.assert(
      fc.property(fc.uniqueArray(fc.nat(200)), (indices) => {
        const sorted = indices.toSorted((a, b) => a - b);
        expect([...decodeIndexRanges(encodeIndexRanges(indices))]).toEqual(sorted);
      }),
    );
  });
});

test('IndexRanges agrees with the decoded set, whatever the order and overlap of its ranges', () => {
  const part = fc.array(fc.integer({ min: 0, max: 40 }), { maxLength: 3 });
  const text = fc.array(part).map((parts) => parts.map((ends) => ends.join('-')).join());
  fc.assert(
    fc.property(text, text, (left, right) => {
      const ranges = new IndexRanges(left, right);
      const set = decodeIndexRanges(`${left},${right}`);
      expect([ranges.text, ranges.size]).toEqual([encodeIndexRanges(set), set.size]);
      for (let index = 0; index <= 41; index++) expect(ranges.has(index)).toBe(set.has(index));
      expect([...ranges.missing(30)]).toEqual([...Array(30).keys()].filter((at) => !set.has(at)));
    }),
  );
});

test('decoding visits each index once, however many ranges contain it', () => {
  const add = jest.spyOn(Set.prototype, 'add');
  decodeIndexRanges('0-99,'.repeat(50));
  const visits = add.mock.calls.length;
  add.mockRestore();
  expect(visits).toBe(100);
});
