import { DEFAULT_POOL, type Pool } from '../../common/model/pools.ts';
import { resources } from '../../common/model/resources.ts';
import type { AllocatorAgent, RoleSpec } from '../../operator/src/allocator/types.ts';
import * as fc from './fastCheck.ts';

export const poolNamed = (name: string, order = 0): Pool => ({ ...DEFAULT_POOL, name, order });

/** Puts an agent in the default pool, in `x`, or in `y` with the given order. */
export const inSomePool = (order: number): fc.Arbitrary<Pick<AllocatorAgent, 'pool'>> =>
  fc.constantFrom({}, {}, { pool: poolNamed('x') }, { pool: poolNamed('y', order) });

/** Quotas of a role in the pools of `inSomePool`. */
export const poolQuotas: fc.Arbitrary<NonNullable<RoleSpec['pools']>> = fc.uniqueArray(
  fc.record({
    name: fc.constantFrom('x', 'y', 'default'),
    guarantees: fc.record({ cpus: fc.nat(5), mem: fc.nat(5) }).map(resources),
    limits: fc.oneof(fc.constant({}), fc.record({ cpus: fc.nat(8) })),
  }),
  { selector: ({ name }) => name, maxLength: 2 },
);
