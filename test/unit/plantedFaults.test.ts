import { readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { ORACLES } from '../simulation/oracles.ts';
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
  'workloads',
  'notifications',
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

test('each oracle that judges the operator from outside must catch some fault', () => {
  const named = new Set(FAULTS.map(({ caughtBy }) => caughtBy?.split(':')[0]));
  const others = Object.keys(ORACLES).filter((oracle) => !named.has(oracle));
  // The operator logs an illegal transition, which ends the run as a `crash`.
  expect(others).toEqual(['lifecycle', 'harness', 'determinism']);
});

test('each stored story belongs to a fault', () => {
  const files = readdirSync(new URL('../simulation/planted/stories/', import.meta.url));
  expect(files.filter((file) => !FAULTS.some(({ name }) => file === `${name}.yaml`))).toEqual([]);
});
