import { entryOf, memoize, memoizePair } from '../../../../common/model/memo.ts';
import type { QuotaValues, RoleTable } from '../../capacity/roleTable.ts';
import { GuaranteeTrees } from './guaranteeTrees.ts';
import { type ClusterUse, isLive, livePools } from './scopeUse.ts';

type Table = Pick<RoleTable, 'specs' | 'withoutRole'>;

const valuesOf = memoizePair(
  (specs: Table['specs'], withoutRole: Table['withoutRole']): ReadonlyMap<string, QuotaValues> =>
    new Map(
      specs
        .filter(({ path, fault }) => fault?.kind !== 'refused' && !withoutRole.has(path))
        .map((spec) => [spec.path, spec]),
    ),
);

/** Returns the values in effect by role, except those of Quotas that have only been refused. */
export const valuesInEffect = ({ specs, withoutRole }: Table) => valuesOf(specs, withoutRole);

const lastTrees = memoize((_values: object) => new Map<string, GuaranteeTrees>());

/** Returns the trees of `valuesInEffect`. All Quotas share them, so a caller must undo its changes. */
export function treesInEffect(use: ClusterUse & { readonly table: Table }): GuaranteeTrees {
  const values = valuesInEffect(use.table);
  const [known, live] = [lastTrees(values), livePools(use).join()];
  if (!known.has(live)) known.clear();
  return entryOf(known, live, () => new GuaranteeTrees(values, (pool) => isLive(use, pool)));
}
