import { expect, test } from '@jest/globals';
import { mergeChange, patchBetween } from './mergeChange.ts';

const web = (image: string) => ({ name: 'web', image });
const log = (image: string) => ({ name: 'log', image });

test.each([
  {
    name: 'a label that somebody else added stays',
    seen: { labels: { a: '1' }, size: 1 },
    to: { labels: { a: '1' }, size: 2 },
    now: { labels: { a: '1', b: '2' }, size: 1 },
    patch: { size: 2 },
  },
  {
    name: 'removing a map removes only the keys that the user saw',
    seen: { labels: { a: '1' } },
    to: {},
    now: { labels: { a: '1', b: '2' } },
    patch: { labels: { a: null } },
  },
  {
    name: 'a map that nobody else needs is removed whole, and an empty one can be added',
    seen: { secret: { name: 'a' } },
    to: { emptyDir: {} },
    now: { secret: { name: 'a' } },
    patch: { secret: null, emptyDir: {} },
  },
  {
    name: 'a field that somebody else removed does not come back',
    seen: { revision: 1, size: 1 },
    to: { revision: 1, size: 2 },
    now: { size: 1 },
    patch: { size: 2 },
  },
  {
    name: 'two people can change different items of a list with names',
    seen: { list: [web('1'), log('1')] },
    to: { list: [web('2'), log('1')] },
    now: { list: [web('1'), log('3')] },
    patch: { list: [web('2'), log('3')] },
  },
  {
    name: 'the same change twice is no conflict',
    seen: { a: 1 },
    to: { a: 2 },
    now: { a: 2 },
    patch: {},
  },
])('$name', ({ seen, to, now, patch }) => {
  const { merged, changes } = mergeChange({ from: seen, to, seen, now });
  expect(changes.filter(({ isConflict }) => isConflict)).toEqual([]);
  expect(patchBetween(now, merged)).toEqual(patch);
  const undone = mergeChange({ from: merged, to: now, seen: merged, now: merged }).merged;
  expect(undone).toEqual(now);
});

test.each([
  ['a', { a: 1 }, { a: 2 }, { a: 3 }],
  ['a', { a: 1 }, {}, { a: 3 }],
  ['a.b', { a: { b: 1 } }, { a: { b: 2 } }, {}],
  ['args', { args: ['x', 'y'] }, { args: ['z', 'y'] }, { args: ['x', 'z'] }],
  ['list[web].image', { list: [web('1')] }, { list: [web('2')] }, { list: [web('3')] }],
  ['list', { list: [web('1')] }, { list: [web('2')] }, { list: [log('1'), web('1')] }],
])('%s is a conflict if it was %j, the user wants %j, and it is %j', (field, seen, to, now) => {
  const { changes } = mergeChange({ from: seen, to, seen, now });
  expect(changes).toMatchObject([{ field, isConflict: true }]);
});

test('an action that sets the value which the user saw still conflicts with a later change', () => {
  const { changes } = mergeChange({ from: {}, to: { a: 1 }, seen: { a: 1 }, now: { a: 5 } });
  expect(changes).toEqual([{ field: 'a', stored: 5, wanted: 1, isConflict: true }]);
});
