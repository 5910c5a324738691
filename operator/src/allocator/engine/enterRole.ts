import { TIERS } from '../../../../common/model/job.ts';
import { parentPath } from '../../../../common/model/rolePaths.ts';
import type { RoleSpec } from '../types.ts';
import type { Core } from './core.ts';

/** Registers the resource names in a role's quota. */
export function admitRole(core: Core, role: RoleSpec): void {
  const { space } = core.ledger;
  for (const { guarantees, limits } of [role, ...(role.pools ?? [])]) {
    space.admit(guarantees);
    space.admit(limits);
  }
  for (const tier of TIERS) space.admit(role.tierLimits?.[tier]);
}

/**
 * Sets a role's policy. The role then stays in the ledger until `dropRole`, even if it is unused.
 */
export function putRole(core: Core, spec: RoleSpec, isNew: boolean): void {
  const { ledger } = core;
  const role = isNew ? ledger.acquireRole(spec.path) : (ledger.roles.find(spec.path) as number);
  ledger.roles.shares.weightMilli[role] = spec.weightMilli;
  ledger.roles.isRandom[role] = spec.sorter === 'random' ? 1 : 0;
  ledger.roles.touch(role);
  setQuota(core, role, spec);
}

/** Removes the policy of a role; an unused role is removed too. */
export function dropRole(core: Core, path: RoleSpec['path']): void {
  const { ledger } = core;
  const role = ledger.roles.find(path);
  if (role === undefined) return;
  putRole(core, { path, weightMilli: 1000, guarantees: {}, limits: {} }, false);
  // Do this before releasing the row, because the previous limit may have closed the role.
  ledger.refreshClosed();
  ledger.releaseRole(role);
}

function setQuota({ ledger }: Core, role: number, spec: RoleSpec): void {
  const { space, options } = ledger;
  if (options.mode === 'mesos' && parentPath(spec.path) !== undefined) return;
  const vectorOf = (amounts: RoleSpec['limits'] | undefined): Float64Array => {
    const vector = new Float64Array(space.stride);
    space.read(amounts, vector, 0, Number.POSITIVE_INFINITY);
    return vector;
  };
  ledger.quota.set(role, spec);
  ledger.pools.setQuotas(role, spec.pools);
  ledger.tiers.set(
    role,
    TIERS.map((tier) => vectorOf(spec.tierLimits?.[tier])),
  );
  ledger.noteLimits(role);
}
