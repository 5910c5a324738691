import { expect, test } from '@jest/globals';
import { BorrowerFile } from './borrowerFile.ts';
import type { Borrowers } from './types.ts';

const LIST: Borrowers = new Map([
  ['aaaaaaaa-1', { terminating: false, cpuMillis: 100 }],
  ['aaaaaaaa-2', { terminating: true, cpuMillis: 250 }],
]);

test('writes the borrower list only when it changes, and the next process can load it', () => {
  const written: string[] = [];
  const open = (): BorrowerFile =>
    new BorrowerFile({ read: () => written.at(-1), write: (text) => void written.push(text) });
  const file = open();
  expect(file.load()).toEqual(new Map());
  file.save(LIST);
  file.save(new Map(LIST));
  expect(written).toHaveLength(1);
  expect(open().load()).toEqual(LIST);
});

test('loads an empty list from a corrupt file', () => {
  const file = new BorrowerFile({ read: () => '{"borrowers":[{"uid', write: () => undefined });
  expect(file.load()).toEqual(new Map());
});
