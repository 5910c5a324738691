import { describe, expect, test } from '@jest/globals';
import { KIND_TABLE, type KindEntry } from '../../../common/schema/kindTable.ts';
import { KIND_COUNTS, RELEASES, storedObjects } from '../release.ts';

const stored = await Promise.all(
  RELEASES.map(async (release) => ({ release, objects: await storedObjects(release) })),
);

describe.each(stored)('stored by $release', ({ release, objects }) => {
  test.each(
    (KIND_TABLE as readonly KindEntry[]).flatMap((entry) =>
      objects
        .filter(({ kind }) => kind === entry.ref.kind)
        .map((object) => ({ name: `${entry.ref.kind} ${object.metadata.name}`, entry, object })),
    ),
  )(
    '$name is right by the schema of today, which prunes none of its fields',
    ({ entry, object }) => {
      const { spec, status } = object as { readonly spec?: object; readonly status?: object };
      const read = entry.schema.safeParse({ spec, status });
      expect(read.error?.issues ?? []).toEqual([]);
      expect(read.data).toMatchObject({ spec, status });
    },
  );

  test('all kinds of that release are among them', () => {
    const kinds = new Set(objects.map(({ kind }) => kind));
    expect(KIND_TABLE.filter(({ ref }) => kinds.has(ref.kind))).toHaveLength(KIND_COUNTS[release]);
  });
});
