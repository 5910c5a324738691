import { formatShare } from '../../../../common/model/dominantShare.ts';
import type { PoolShare } from '../../../../common/model/poolShare.ts';
import { MAX_POOLS } from '../../../../common/model/pools.ts';
import {
  amountOf,
  isEmpty,
  type Resources,
  resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { formatPastShare } from '../../../../common/model/usageHistory.ts';
import type { RoleObject } from '../../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import { formatWithZeros, shadowedBy } from '../../capacity/amountsInStatus.ts';
import type { RoleView } from '../../capacity/roleView.ts';
import { withSubRoles } from '../../capacity/sums.ts';
import { type ConditionValue } from '../../runtime/rules/conditions.ts';
import { withMainCondition } from '../../runtime/rules/progressConditions.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';

type RoleStatus = NonNullable<RoleObject['status']>;

/** Resources that are always shown, even when zero, so that columns can be compared. */
const ALWAYS_SHOWN: Resources = { cpus: 1, mem: 1 };

/** The status of a Role; amounts include all roles below it. */
export function roleStatus(
  role: RoleObject,
  figures: {
    /** The views of the role and its sub-roles. */
    readonly views: readonly RoleView[];
    readonly book: ShareBooks | undefined;
    readonly winner: string | undefined;
  },
  nowIso: string,
): RoleStatus {
  const { views: subtree, book, winner } = figures;
  const generation = role.metadata.generation ?? 0;
  const condition: ConditionValue =
    winner === undefined
      ? inEffectCondition(role)
      : shadowedBy('Role', 'spec.path', role.spec.path, winner);
  const base = {
    observedGeneration: generation,
    guarded: true,
    ...(role.status?.receivers && { receivers: role.status.receivers }),
    conditions: withMainCondition(role.status?.conditions, condition, {
      kind: 'Role',
      generation,
      nowIso,
    }),
  };
  const view = subtree.find((candidate) => candidate.role === role.spec.path);
  if (view === undefined || winner !== undefined) return base;
  const tree = withSubRoles(subtree)(view.role);
  const saves = sumOf(subtree.map((member) => member.saves));
  return {
    ...base,
    dominantShare: formatShare(view.dominantSharePpm / 1e6),
    guaranteed: formatResources(view.guaranteed),
    limit: formatWithZeros(view.limit, view.limit),
    consumed: formatWithZeros({ ...ALWAYS_SHOWN, ...view.limit }, view.consumed),
    headroom: formatWithZeros(view.limit, subtract(view.limit, view.consumed)),
    reserved: formatResources(view.reserved),
    allocated: formatWithZeros(ALWAYS_SHOWN, tree.allocated),
    ...shareFigures(role, book),
    offered: formatWithZeros(ALWAYS_SHOWN, tree.offered),
    ...(tree.used === undefined ? {} : { used: formatWithZeros(ALWAYS_SHOWN, coarse(tree.used)) }),
    ...(tree.unmeasured === undefined ? {} : { unmeasured: formatResources(tree.unmeasured) }),
    revocable: formatResources(tree.revocable),
    ...(isEmpty(saves) ? {} : { saves: formatResources(saves) }),
    tasks: tree.tasks,
    ...(view.pastUse && { pastUse: view.pastUse.slice(0, MAX_POOLS + 1).map(formatPastShare) }),
    ...(view.pools && { pools: view.pools.map((share) => poolRow(role, share)) }),
  };
}

function poolRow({ status }: RoleObject, share: PoolShare) {
  const stored = status?.pools?.find(({ name }) => name === share.pool);
  const [entitlement = stored?.entitlement, borrowed = stored?.borrowed] = [
    share.entitlement,
    share.borrowed,
  ].map((amounts) => amounts && formatResources(inWholeMebibytes(amounts)));
  return {
    name: share.pool,
    dominantShare: formatShare(share.dominantSharePpm / 1e6),
    allocated: formatResources(share.allocated),
    ...(entitlement && { entitlement, borrowed }),
    guaranteed: formatResources(share.guaranteed),
    limit: formatWithZeros(share.limit, share.limit),
  };
}

/** A new leader keeps the stored figures until it knows the waiting tasks. */
function shareFigures({ spec, status: stored }: RoleObject, book: ShareBooks | undefined) {
  if (book === undefined)
    return stored?.entitlement && { entitlement: stored.entitlement, borrowed: stored.borrowed };
  return {
    entitlement: formatWithZeros(ALWAYS_SHOWN, inWholeMebibytes(book.entitlementOf(spec.path))),
    borrowed: formatWithZeros(ALWAYS_SHOWN, inWholeMebibytes(book.borrowedBy(spec.path))),
  };
}

/** A share of memory or disk is any number of bytes, which is hard to read in a column. */
function inWholeMebibytes(amounts: Resources): Resources {
  const rounded = (name: string) => Math.round(amountOf(amounts, name) / 2 ** 20) * 2 ** 20;
  return resources({ ...amounts, mem: rounded('mem'), disk: rounded('disk') });
}

function inEffectCondition({ spec }: RoleObject): ConditionValue {
  const ready = { type: 'Ready', status: 'True' } as const;
  const turns =
    spec.sorter === 'random' ? '; its sub-roles and frameworks take turns at random by weight' : '';
  return { ...ready, reason: 'InEffect', message: `the role takes part in allocation${turns}` };
}

/** Rounds usage so that small changes cause no status writes. Metrics have the exact values. */
function coarse(used: Resources): Resources {
  const rounded: { [name: string]: number } = {};
  const cpus = Math.round(amountOf(used, 'cpus') / 100) * 100;
  const mem = Math.round(amountOf(used, 'mem') / 2 ** 26) * 2 ** 26;
  if (cpus > 0) rounded['cpus'] = cpus;
  if (mem > 0) rounded['mem'] = mem;
  return rounded;
}
