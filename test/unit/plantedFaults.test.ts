import { expect, test } from '@jest/globals';
import { FAULTS } from '../simulation/planted/faults.ts';
import { whyNotPlantable } from '../simulation/planted/plantFault.ts';

const DECIDING_ROOMS = [
  'allocator',
  'runtime',
  'tasks',
  'capacity',
  'sharing',
  'placement',
  'reservations',
  'offers',
  'scheduler',
  'notices',
  'jobs',
  'guests',
  'platform',
  'mesos',
];

test('the text of each planted fault occurs once in its file', () => {
  expect(FAULTS.flatMap((fault) => whyNotPlantable(fault) ?? [])).toEqual([]);
});

test('every room that decides has a planted fault, and no name is used twice', () => {
  const inOperator = FAULTS.filter(({ file }) => !file.startsWith('../'));
  expect(new Set(inOperator.map(({ file }) => file.split('/')[0]))).toEqual(
    new Set(DECIDING_ROOMS),
  );
  expect(new Set(FAULTS.map(({ name }) => name)).size).toBe(FAULTS.length);
});
