import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { changedKeys, indexByKey, patched } from './patchedMap.ts';

type Sums = ReadonlyMap<string, { readonly count: number }>;

test('a patched map equals a changed copy, and knows how it differs from each former one', () => {
  const rng = createSeededRng('patches');
  const first: Sums = new Map([['role-0', { count: 7 }]]);
  const versions = [{ map: first, copy: new Map(first) }];
  for (let step = 0; step < 200; step += 1) {
    const [last, former] = [versions[step], versions[rng.int(step + 1)]];
    const key = `role-${rng.int(100)}`;
    const map = patched(last?.map, [key], (sum) => ({ count: (sum?.count ?? 0) + 1 }));
    const copy = new Map(last?.copy).set(key, { count: (last?.copy.get(key)?.count ?? 0) + 1 });
    const differing = [...copy.keys()].filter((role) => copy.get(role) !== former?.copy.get(role));
    expect([...new Set(changedKeys(map, former?.map))].sort()).toEqual(differing.sort());
    versions.push({ map, copy });
  }
  for (const { map, copy } of versions)
    expect(JSON.stringify([...map])).toBe(JSON.stringify([...copy]));
});

test('the index of a long list follows its rows, and leaves the former index as it is', () => {
  const indexOf = indexByKey(({ key }: { key: string; value: number }) => key);
  const rows = Array.from({ length: 100 }, (_, value) => ({ key: `k${value}`, value }));
  const next = rows.with(3, { key: 'k3', value: -1 }).toSpliced(50, 0, { key: 'new', value: 0 });
  const [before, after] = [indexOf(rows), indexOf(next)];
  expect(new Map(after)).toEqual(new Map(next.map((row) => [row.key, row])));
  expect([before.get('k3')?.value, before.has('new')]).toEqual([3, false]);
  expect(indexOf(next.slice(1)).has('k0')).toBe(false);
});
