import { GIB, type Role } from './types.ts';

const ROLES: readonly (readonly [
  path: string,
  weight: number,
  guaranteed: number,
  limit: number,
])[] = [
  ['eng', 2, 0.22, 0.5],
  ['eng/web', 2, 0, 0],
  ['eng/search', 1, 0.05, 0.2],
  ['eng/payments', 1, 0.05, 0],
  ['ml', 2, 0.2, 0],
  ['ml/serve', 1, 0, 0],
  ['ml/train', 1, 0, 0.3],
  ['data', 1, 0.08, 0.3],
  ['data/etl', 1, 0, 0],
  ['data/lake', 1, 0, 0],
  ['ops', 1, 0, 0],
];

/** Guarantees and limits are parts of the cluster, whatever its size. */
export function makeRoles(cpus: number): Map<string, Role> {
  const part = (of: number): Role['limit'] => {
    const amount = Math.round((cpus * of) / 10_000) * 10_000;
    return of === 0 ? {} : { cpus: amount, mem: amount * 4 * (GIB / 1_000) };
  };
  return new Map(
    ROLES.map(([role, weight, guaranteed, limit]) => [
      role,
      {
        role,
        weight,
        guaranteed: part(guaranteed),
        limit: part(limit),
        reserved: {},
        consumed: {},
        share: undefined,
        version: '5121',
        tasks: 0,
        allocated: {},
        revocable: {},
        used: {},
        offered: {},
      },
    ]),
  );
}
