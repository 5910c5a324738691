import { TIERS } from '../../../../common/model/job.ts';
import { amountOf, fits } from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import { formatQuantity } from '../../../../common/schema/quantity.ts';
import { specsByPath } from '../../allocator/quotaCheck.ts';
import { NO_QUOTA, quotaAsked, wasAccepted } from '../../capacity/quotaValues.ts';
import { byAge, type RoleTable } from '../../capacity/roleTable.ts';
import { CHECKS_ACROSS_POOLS, type QuotaEdit } from './checksAcrossPools.ts';
import { firstFault } from './firstFault.ts';
import { type GuaranteeTree, quotaIn } from './guaranteeTrees.ts';
import { type ClusterUse, isLive, type ScopeUse, useOfPool } from './scopeUse.ts';
import { valuesIn, withTreesInEffect } from './treesInEffect.ts';

export interface JudgeInput extends ClusterUse {
  readonly table: Pick<RoleTable, 'specs' | 'quotaOf' | 'withoutRole'>;
  /** The quotas that were accepted, although their cached status does not show it yet. */
  readonly accepted?: Pick<WeakSet<QuotaObject>, 'has'>;
}

export type QuotaVerdict =
  | { readonly kind: 'inEffect' }
  | { readonly kind: 'refused'; readonly reason: QuotaFault; readonly message: string };

/** All faults, in the order in which they are checked. */
const QUOTA_FAULTS = [
  'GuaranteeAboveLimit',
  'LimitBelowConsumption',
  'TierLimitBelowConsumption',
  'GuaranteesAboveParent',
  'BelowGuaranteesOfChildren',
  'GuaranteesAboveCapacity',
] as const;
type QuotaFault = (typeof QUOTA_FAULTS)[number];

/** The part of an edit that is for the whole cluster, or for one pool. */
interface Candidate extends Omit<QuotaEdit, 'trees'> {
  /** All guarantees as they would be with this quota. */
  readonly tree: GuaranteeTree;
}

const IN_EFFECT: QuotaVerdict = { kind: 'inEffect' };

type Check = (candidate: Candidate, use: ScopeUse) => string | undefined;

/**
 * The checks of a new quota; `spec.force` skips them. They refuse only changes that make things
 * worse: a raised limit or a lowered guarantee is never refused because of other quotas or usage.
 * Source: Mesos `UPDATE_QUOTA` (limit below consumption, guarantees above capacity); the checks
 * between parent and child roles are Mezzo's own.
 */
const CHECKS = {
  GuaranteeAboveLimit: guaranteeAboveLimit,
  LimitBelowConsumption: limitBelowConsumption,
  TierLimitBelowConsumption: tierLimitBelowConsumption,
  GuaranteesAboveParent: guaranteesAboveParent,
  BelowGuaranteesOfChildren: belowGuaranteesOfChildren,
  GuaranteesAboveCapacity: guaranteesAboveCapacity,
} as const satisfies Record<QuotaFault, Check>;

/**
 * Returns the verdict on each quota, by object name. Quotas already in effect are counted first,
 * then new quotas, oldest first. Two quotas that do not fit together are therefore never both
 * accepted.
 */
export function judgeQuotas(input: JudgeInput): ReadonlyMap<string, QuotaVerdict> {
  const verdicts = new Map<string, QuotaVerdict>();
  const waiting: QuotaObject[] = [];
  const { quotaOf, withoutRole } = input.table;
  for (const quota of quotaOf.values())
    if (isDecided(quota)) verdicts.set(quota.metadata.name, IN_EFFECT);
    else waiting.push(quota);
  const rankOf = (quota: QuotaObject) => (input.accepted?.has(quota) ? 0 : 1);
  waiting.sort((left, right) => rankOf(left) - rankOf(right) || byAge(left, right));
  withTreesInEffect(input, (trees, tryValues) => {
    // The limits of a Quota that was never accepted bind too, but they are no baseline for an edit.
    for (const quota of waiting) if (!wasAccepted(quota)) tryValues(quota.spec.role, NO_QUOTA);
    for (const quota of waiting) {
      const [path, asked] = [quota.spec.role, quotaAsked(quota)];
      const former = valuesIn(trees, path);
      tryValues(path, asked);
      const verdict = judge({ path, asked, former, trees }, input);
      verdicts.set(quota.metadata.name, verdict);
      if (verdict.kind !== 'inEffect' || withoutRole.has(path)) tryValues(path, former);
    }
  });
  return verdicts;
}

/**
 * Returns the verdict on a quota that applies, if that needs no reading of the others.
 *
 * A refused quota is tried again every few seconds, against the amounts in effect. Only if it fits
 * these does its place among the other waiting quotas matter. A new quota applies before it is
 * judged, so nothing that starts after its acceptance can call that into question.
 */
export function judgeAlone(input: JudgeInput, quota: QuotaObject): QuotaVerdict | undefined {
  if (isDecided(quota)) return IN_EFFECT;
  if (isUnjudged(quota)) return input.accepted?.has(quota) ? IN_EFFECT : undefined;
  if (quota.status?.observedGeneration !== quota.metadata.generation) return undefined;
  const [path, asked] = [quota.spec.role, quotaAsked(quota)];
  const verdict = withTreesInEffect(input, (trees, tryValues) => {
    const former = valuesIn(trees, path);
    tryValues(path, asked);
    return judge({ path, asked, former, trees }, input);
  });
  return verdict.kind === 'refused' ? verdict : undefined;
}

/**
 * True for a quota that has only been refused, and guarantees more than the whole cluster has. It
 * counts for nothing and is refused again, so the verdicts on the others do not depend on it.
 */
export const isHopeless = ({ table, capacity }: JudgeInput, quota: QuotaObject): boolean =>
  specsByPath(table.specs).get(quota.spec.role)?.fault?.kind === 'refused' &&
  !fits(quotaAsked(quota).guarantees, capacity);

/** True for a new quota: no spec of it has been accepted or refused yet. */
export const isUnjudged = (quota: QuotaObject): boolean =>
  !isDecided(quota) && quota.status?.inEffect === undefined;

/** True when the spec is in effect, so that there is nothing to decide. */
export const isDecided = ({ spec, status, metadata }: QuotaObject): boolean =>
  spec.force === true ||
  (status?.inEffect !== undefined && status.inEffect.generation === (metadata.generation ?? 0));

function judge(edit: QuotaEdit, use: ClusterUse): QuotaVerdict {
  for (const reason of QUOTA_FAULTS) {
    const message =
      CHECKS[reason]({ ...edit, tree: edit.trees.cluster }, use) ??
      faultInPools(reason, edit, use) ??
      CHECKS_ACROSS_POOLS[reason]?.(edit, use);
    if (message !== undefined) return { kind: 'refused', reason, message };
  }
  return IN_EFFECT;
}

function faultInPools(reason: QuotaFault, edit: QuotaEdit, use: ClusterUse): string | undefined {
  for (const asked of edit.asked.pools ?? []) {
    const pool = asked.name;
    // A refused edit would not set its limits, and the pool's first agent would be filled past them.
    if (reason === 'GuaranteesAboveCapacity' && !isLive(use, pool)) continue;
    const [former, tree] = [quotaIn(edit.former, pool), edit.trees.inPool(pool)];
    const message = CHECKS[reason]({ path: edit.path, asked, former, tree }, useOfPool(use, pool));
    if (message !== undefined) return `in pool ${pool}, ${message}`;
  }
  return undefined;
}

/** The API server makes this check too, but not between `gpus` and `nvidia.com/gpu`. */
function guaranteeAboveLimit({ asked }: Candidate): string | undefined {
  return firstFault(asked.limits, (name, limit) => {
    const guarantee = amountOf(asked.guarantees, name);
    if (guarantee <= limit) return undefined;
    return `the guarantee of ${formatQuantity(name, guarantee)} ${name} exceeds the limit of ${formatQuantity(name, limit)}; raise the limit or lower the guarantee`;
  });
}

/** A forced limit also caps the role's fair share, so reclaim may evict the excess. */
const remediesFor = (name: string, excess: number): string =>
  `raise the limit, free ${format(name, excess)} ${name} (for example by stopping Pods), or set spec.force to true, which lets Mezzo evict the excess for Pods that wait`;

function limitBelowConsumption(
  { path, asked, former }: Candidate,
  { consumed }: ScopeUse,
): string | undefined {
  return firstFault(asked.limits, (name, limit) => {
    const has = amountOf(consumed.get(path) ?? {}, name);
    const before = former.limits[name];
    if (has <= limit || (before !== undefined && limit >= before)) return undefined;
    return (
      `limits.${name} ${format(name, limit)} is below the ${format(name, has)} that role ${path} already consumes; ` +
      remediesFor(name, has - limit)
    );
  });
}

function tierLimitBelowConsumption(
  { path, asked, former }: Candidate,
  { tierUse }: ScopeUse,
): string | undefined {
  for (const tier of TIERS) {
    const use = tierUse?.get(path)?.[tier] ?? {};
    const fault = firstFault(asked.tierLimits?.[tier] ?? {}, (name, limit) => {
      const has = amountOf(use, name);
      const before = former.tierLimits?.[tier]?.[name];
      if (has <= limit || (before !== undefined && limit >= before)) return undefined;
      return (
        `tierLimits of ${tier}: ${name} ${format(name, limit)} is below the ${format(name, has)} that this tier already consumes in role ${path}; ` +
        remediesFor(name, has - limit)
      );
    });
    if (fault !== undefined) return fault;
  }
  return undefined;
}

function guaranteesAboveParent({ path, asked, former, tree }: Candidate): string | undefined {
  return firstFault(asked.guarantees, (name, guarantee) => {
    if (guarantee <= amountOf(former.guarantees, name)) return undefined;
    for (const above of pathAndAncestors(path).slice(1)) {
      const bound = tree.boundOf(above, name);
      const sum = amountOf(tree.ofChildren(above), name);
      if (bound === undefined || sum <= bound.amount) continue;
      return (
        `guarantees.${name} of the roles below ${above} add up to ${format(name, sum)} including this quota, but ` +
        `${bound.field}.${name} of ${above} is ${format(name, bound.amount)}; ` +
        `lower this guarantee by ${format(name, sum - bound.amount)}, raise the quota of ${above}, or set spec.force`
      );
    }
    return undefined;
  });
}

function belowGuaranteesOfChildren({ path, asked, former, tree }: Candidate): string | undefined {
  const children = tree.ofChildren(path);
  return firstFault(children, (name, sum) => {
    for (const field of ['limits', 'guarantees'] as const) {
      const amount = asked[field][name];
      const before = former[field][name];
      if (amount === undefined || sum <= amount || (before !== undefined && amount >= before))
        continue;
      return (
        `${field}.${name} ${format(name, amount)} is below the ${format(name, sum)} guaranteed to the roles below ${path}; ` +
        `make it at least ${format(name, sum)}, lower their guarantees, or set spec.force`
      );
    }
    return undefined;
  });
}

function guaranteesAboveCapacity(
  { asked, former, tree }: Candidate,
  { capacity }: ScopeUse,
): string | undefined {
  const all = tree.ofAll();
  return firstFault(asked.guarantees, (name, guarantee) => {
    const [sum, has] = [amountOf(all, name), amountOf(capacity, name)];
    if (sum <= has || guarantee <= amountOf(former.guarantees, name)) return undefined;
    return (
      `guarantees.${name} of all roles add up to ${format(name, sum)} including this quota, but the live nodes have only ${format(name, has)}; ` +
      `lower guarantees by ${format(name, sum - has)}, add nodes, or set spec.force`
    );
  });
}

const format = formatQuantity;
