import { equalJson } from '../../../../common/model/hash.ts';
import type { QuotaObject, RoleObject } from '../../../../common/schema/mezzoKinds.ts';

type RoleStatus = NonNullable<RoleObject['status']>;
type QuotaStatus = NonNullable<QuotaObject['status']>;

/**
 * The fields that change with every Pod and that no decision reads, in a status and in its rows for
 * pools. A Quota's `headroom` is not among them, because the API server judges a resize by it.
 */
const USAGE: Readonly<Record<string, readonly string[]>> = {
  Role: [
    'dominantShare',
    'consumed',
    'headroom',
    'allocated',
    'entitlement',
    'borrowed',
    'offered',
    'used',
    'unmeasured',
    'revocable',
    'saves',
    'tasks',
    'pastUse',
  ] satisfies (keyof RoleStatus)[],
  Quota: ['consumed'] satisfies (keyof QuotaStatus)[],
};

/** True if two statuses of a Role or of a Quota differ, but only in what the role uses. */
export function isUsageChange(
  kind: string,
  stored: RoleStatus | QuotaStatus | undefined,
  next: RoleStatus | QuotaStatus,
): boolean {
  const blank = Object.fromEntries((USAGE[kind] ?? []).map((field) => [field, undefined]));
  const restOf = (status: typeof stored) => ({
    ...status,
    ...blank,
    pools: status?.pools?.map((row) => ({ ...row, ...blank })),
  });
  return !equalJson(stored, next) && equalJson(restOf(stored), restOf(next));
}
