import { changedRows } from '../../../../common/model/changedRows.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { NO_QUOTA, type QuotaValues } from '../../capacity/quotaValues.ts';
import type { RoleTable } from '../../capacity/roleTable.ts';
import { GuaranteeTrees } from './guaranteeTrees.ts';
import { type ClusterUse, livePools } from './scopeUse.ts';

type Table = Pick<RoleTable, 'specs' | 'withoutRole'>;
type Policies = ClusterUse & { readonly table: Table };

/** Sets the values of a role until the trial ends. */
type TryValues = (path: string, values: QuotaValues) => void;

let last: (Table & { readonly live: string; readonly trees: GuaranteeTrees }) | undefined;

/**
 * Runs a trial on the guarantees in effect, and then undoes its changes. All Quotas share the trees,
 * so the result must not refer to them.
 */
export function withTreesInEffect<Result>(
  policies: Policies,
  trial: (trees: GuaranteeTrees, tryValues: TryValues) => Result,
): Result {
  const trees = treesInEffect(policies);
  const before = new Map<string, QuotaValues>();
  try {
    return trial(trees, (path, values) => {
      if (!before.has(path)) before.set(path, valuesIn(trees, path));
      if (valuesIn(trees, path) !== values) trees.set(path, values);
    });
  } finally {
    for (const [path, values] of before)
      if (valuesIn(trees, path) !== values) trees.set(path, values);
  }
}

export const valuesIn = ({ cluster }: GuaranteeTrees, path: string): QuotaValues =>
  cluster.values.get(path) ?? NO_QUOTA;

/** A Quota counts for nothing if it has only been refused, or has no Role. */
const valuesOf = (spec: RoleSpec, { withoutRole }: Table): QuotaValues =>
  spec.fault?.kind === 'refused' || withoutRole.has(spec.path) ? NO_QUOTA : spec;

/** The trees follow new and changed roles. They are built anew if a role has gone, or a sum is inexact. */
function treesInEffect(policies: Policies): GuaranteeTrees {
  const { table } = policies;
  const { specs, withoutRole } = table;
  const pools = livePools(policies);
  const live = pools.join();
  if (last?.live === live && last.specs === specs && last.withoutRole === withoutRole)
    return last.trees;
  const isExact = Object.values(last?.trees.ofAll() ?? {}).every(Number.isSafeInteger);
  let trees = last?.live === live && isExact ? last.trees : undefined;
  const changes =
    last?.withoutRole === withoutRole && changedRows(last.specs, specs, ({ path }) => path);
  for (const spec of changes ? changes.map(([, now]) => now) : specs) {
    const values = valuesOf(spec, table);
    if (trees?.cluster.values.get(spec.path) !== values) trees?.set(spec.path, values);
  }
  if (trees?.cluster.values.size !== specs.length) {
    const all = new Map(specs.map((spec) => [spec.path, valuesOf(spec, table)]));
    trees = new GuaranteeTrees(all, (pool) => pools.includes(pool));
  }
  last = { specs, withoutRole, live, trees };
  return trees;
}
