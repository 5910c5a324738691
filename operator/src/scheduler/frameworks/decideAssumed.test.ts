import { expect, test } from '@jest/globals';
import { decideAssumed, type Evidence } from './decideAssumed.ts';

const room = (cpus: number) => ({ cpus, mem: 2 ** 40 });
const NOTHING_SHOWN: Evidence = {
  size: undefined,
  total: { cpus: 64_000, mem: 2 ** 36 },
  unused: [],
  declined: {},
  attempts: 0,
  unusedGuarantee: {},
};
const left = (cpus: number, stillFree: number) => [
  { resources: room(cpus), stillFree: room(stillFree) },
];

test.each<[string, Partial<Evidence>, string[]]>([
  ['a new framework gets what one victim frees', {}, ['probe 100']],
  [
    'a guarantee is tried with up to one CPU',
    { unusedGuarantee: room(4_000) },
    ['probe 1000', 'probe 100'],
  ],
  [
    'a GPU is tried first',
    { total: { ...room(64_000), gpus: 8_000 } },
    ['probe 100 gpu', 'probe 100'],
  ],
  [
    'the next task is like the last',
    { size: { cpus: 2_000 }, unused: left(1_000, 0) },
    ['assumed 2000'],
  ],
  [
    'no task is assumed where one was left out',
    { size: { cpus: 2_000 }, unused: left(2_000, 0) },
    [],
  ],
  ['declined free room grows by one victim', { unused: left(500, 500) }, ['probe 600']],
  [
    'declined room that others use is only gathered',
    { unused: left(7_000, 0) },
    ['probe 7100 gathered'],
  ],
  [
    'declined held room doubles',
    { declined: room(1_000), attempts: 1 },
    ['probe 2000', 'probe 1100', 'probe 100'],
  ],
  [
    'only the part from victims doubles',
    { declined: room(11_000), attempts: 1, unused: left(10_000, 10_000) },
    ['probe 12000', 'probe 11100', 'probe 10100'],
  ],
])('%s', (_name, shown, expected) => {
  const tasks = decideAssumed({ ...NOTHING_SHOWN, ...shown }).map(
    ({ source, resources, onlyGathers }) =>
      [source, resources['cpus'], resources['gpus'] && 'gpu', onlyGathers && 'gathered']
        .filter(Boolean)
        .join(' '),
  );
  expect(tasks).toEqual(expected);
});
