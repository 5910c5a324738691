import { describe, expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import type { RoleSpec } from '../../../operator/src/allocator/types.ts';
import { QuotaTree } from './quotaTree.ts';

function role(
  path: string,
  guarantees: RoleSpec['guarantees'],
  limits: RoleSpec['limits'] = {},
): RoleSpec {
  return { path: rolePath(path), weightMilli: 1000, guarantees, limits };
}

// eng (guarantee 5, limit 8) with eng/db (guarantee 3) and eng/web; ops (guarantee 2).
const TREE = [
  role('eng', { cpus: 5 }, { cpus: 8 }),
  role('eng/db', { cpus: 3 }),
  role('ops', { cpus: 2 }),
];

function tree(consumed: Readonly<Record<string, number>> = {}, mode: 'mezzo' | 'mesos' = 'mezzo') {
  const made = new QuotaTree(TREE, mode);
  for (const [path, cpus] of Object.entries(consumed)) made.consume(path, { cpus });
  return made;
}

describe('QuotaTree', () => {
  test("a role is entitled to its own guarantee and its ancestors' guarantees, minus its siblings' unmet guarantees", () => {
    expect(tree().guaranteeRoom('eng/db')).toEqual({ cpus: 5 });
    expect(tree().guaranteeRoom('eng/web')).toEqual({ cpus: 2 });
    expect(tree({ 'eng/db': 3 }).guaranteeRoom('eng/web')).toEqual({ cpus: 2 });
    expect(tree({ 'eng/web': 5 }).guaranteeRoom('eng/db')).toEqual({ cpus: 3 });
    expect(tree({ 'eng/web': 5 }).guaranteeRoom('eng/web')).toEqual({});
  });

  test("an unmet guarantee reserves part of an ancestor's limit, so that other roles cannot use that part", () => {
    expect(tree().roomBesideGuarantees('eng/web')).toEqual({ cpus: 5 });
    expect(tree().roomBesideGuarantees('eng/db')).toEqual({ cpus: 8 });
    expect(tree().roomBesideGuarantees('eng')).toEqual({ cpus: 5 });
    expect(tree({ 'eng/db': 2 }).roomBesideGuarantees('eng/web')).toEqual({ cpus: 5 });
    expect(tree().hardRoom('eng/web')).toEqual({ cpus: 8 });
  });

  test("capacity is withheld from a role to cover other roles' guarantees, but never to cover its own guarantee", () => {
    expect(tree().heldFrom('eng/db', {})).toEqual({ cpus: 2 });
    expect(tree().heldFrom('eng/web', {})).toEqual({ cpus: 5 });
    expect(tree().heldFrom('ops', {})).toEqual({ cpus: 5 });
    expect(tree().heldFrom('lab', {})).toEqual({ cpus: 7 });
  });

  test("no capacity is withheld for the part of a guarantee that exceeds an ancestor's limit", () => {
    const tight = new QuotaTree([role('a', {}, { cpus: 2 }), role('a/b', { cpus: 9 })], 'mezzo');
    expect(tight.heldFrom('other', {})).toEqual({ cpus: 2 });
    expect(tight.hardRoom('a/b')).toEqual({ cpus: 2 });
  });

  test('in mesos mode only top-level quotas count, and capacity is withheld for all their unmet guarantees', () => {
    expect(tree({}, 'mesos').guaranteeRoom('eng/db')).toEqual({});
    expect(tree({}, 'mesos').roomBesideGuarantees('eng/web')).toEqual({});
    expect(tree({}, 'mesos').heldFrom('eng', { cpus: 1 })).toEqual({ cpus: 6 });
    expect(tree({ 'eng/db': 1 }, 'mesos').guaranteeRoom('eng')).toEqual({ cpus: 4 });
  });
});
