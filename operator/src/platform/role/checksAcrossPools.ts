import {
  add,
  amountOf,
  type Resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { formatQuantity as format } from '../../../../common/schema/quantity.ts';
import type { QuotaValues } from '../../capacity/quotaValues.ts';
import { firstFault } from './firstFault.ts';
import { type GuaranteeTrees, quotaIn } from './guaranteeTrees.ts';
import { type ClusterUse, isLive } from './scopeUse.ts';

/** A new or changed Quota. */
export interface QuotaEdit {
  readonly path: string;
  readonly asked: QuotaValues;
  /** The values currently in effect. */
  readonly former: QuotaValues;
  /** All guarantees as they would be with this quota. */
  readonly trees: GuaranteeTrees;
}

/** Compares the guarantees in pools with the limits and the capacity of the cluster, by fault. */
export const CHECKS_ACROSS_POOLS: {
  readonly [fault: string]: (edit: QuotaEdit, use: ClusterUse) => string | undefined;
} = {
  GuaranteeAboveLimit: aboveOwnLimit,
  GuaranteesAboveParent: aboveLimitOfAncestor,
  BelowGuaranteesOfChildren: limitBelowChildren,
  GuaranteesAboveCapacity: aboveCapacity,
};

function aboveOwnLimit({ asked }: QuotaEdit): string | undefined {
  const inPools = sumOf((asked.pools ?? []).map(({ guarantees }) => guarantees));
  return firstFault(inPools, (name, sum) => {
    const limit = asked.limits[name];
    if (limit === undefined || sum <= limit) return undefined;
    return `guarantees.${name} in spec.pools add up to ${format(name, sum)}, but spec.limits.${name} is ${format(name, limit)}; raise the limit or lower the guarantees`;
  });
}

function aboveLimitOfAncestor(edit: QuotaEdit): string | undefined {
  const { path, trees } = edit;
  return firstFault(raisedInPools(edit), (name) => {
    for (const above of pathAndAncestors(path).slice(1)) {
      const limit = trees.cluster.limitsOf(above)[name];
      const sum = amountOf(trees.owedInPools(above), name);
      if (limit === undefined || sum <= limit) continue;
      return (
        `guarantees.${name} in the pools of ${above} and the roles below it add up to ${format(name, sum)} including this quota, but ` +
        `limits.${name} of ${above} is ${format(name, limit)}; lower guarantees by ${format(name, sum - limit)}, raise that limit, or set spec.force`
      );
    }
    return undefined;
  });
}

function limitBelowChildren(edit: QuotaEdit): string | undefined {
  const { path, asked, former, trees } = edit;
  return firstFault(trees.owedInPools(path), (name, sum) => {
    const [limit = Infinity, before = Infinity] = [asked.limits[name], former.limits[name]];
    if (sum <= limit || (limit >= before && !(name in raisedInPools(edit)))) return undefined;
    return (
      `limits.${name} ${format(name, limit)} is below the ${format(name, sum)} guaranteed in pools to ${path} and the roles below it; ` +
      `make it at least ${format(name, sum)}, lower their guarantees, or set spec.force`
    );
  });
}

function aboveCapacity(edit: QuotaEdit, use: ClusterUse): string | undefined {
  const raised = add(
    subtract(edit.asked.guarantees, edit.former.guarantees),
    raisedInPools(edit, (pool) => isLive(use, pool)),
  );
  return firstFault(raised, (name) => {
    const [sum, has] = [amountOf(edit.trees.ofAll(), name), amountOf(use.capacity, name)];
    if (sum <= has) return undefined;
    return (
      `guarantees.${name} of all roles, for the cluster and in pools, add up to ${format(name, sum)} including this quota, but ` +
      `the live nodes have only ${format(name, has)}; lower guarantees by ${format(name, sum - has)}, add nodes, or set spec.force`
    );
  });
}

/** Adds up the amounts by which the edit raises guarantees in pools. */
const raisedInPools = (
  { asked, former }: QuotaEdit,
  counts: (pool: string) => boolean = () => true,
): Resources =>
  sumOf(
    (asked.pools ?? [])
      .filter(({ name }) => counts(name))
      .map(({ name, guarantees }) => subtract(guarantees, quotaIn(former, name).guarantees)),
  );
