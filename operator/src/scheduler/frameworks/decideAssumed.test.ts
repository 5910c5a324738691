import { expect, test } from '@jest/globals';
import { decideAssumed, type Evidence } from './decideAssumed.ts';

const room = (cpus: number) => ({ cpus, mem: 2 ** 40 });
const NOTHING_SHOWN: Evidence = {
  size: undefined,
  total: { cpus: 64_000, mem: 2 ** 36 },
  unused: [],
  declined: undefined,
  isStated: false,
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
    'a search goes on from there',
    { unused: left(200, 0), declined: {} },
    ['probe 1000', 'probe 400', 'probe 300'],
  ],
  [
    'declined held room doubles, or else grows by less',
    { declined: room(1_000) },
    ['probe 2000', 'probe 1500', 'probe 1300', 'probe 1200', 'probe 1100'],
  ],
  [
    'only the part from victims doubles',
    { declined: room(10_200), unused: left(10_000, 10_000) },
    ['probe 10400', 'probe 10300'],
  ],
  [
    'a known size grows in whole tasks',
    { size: { cpus: 2_000 }, declined: room(4_000) },
    ['probe 8000', 'probe 6000'],
  ],
  ['a stated size is no guess', { size: { cpus: 2_000 }, isStated: true }, ['stated 2000']],
  [
    'a stated size does not grow',
    { size: { cpus: 2_000 }, isStated: true, declined: room(2_000) },
    [],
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
