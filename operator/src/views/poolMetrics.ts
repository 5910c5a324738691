import type { PoolShare } from '../../../common/model/poolShare.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import { amountOf, isBytes, type Resources, sumOf } from '../../../common/model/resources.ts';
import type { OperatorMetric } from '../../../common/ports/metricTable.ts';
import type { RoleView } from '../capacity/roleView.ts';
import { mapInSteps } from '../runtime/inSlices.ts';
import type { Labels, MetricLines } from './metricLines.ts';
import type { PoolView } from './poolViews.ts';
import type { AgentView } from './types.ts';

/** The most pairs of a role and a pool that get series. */
const MAX_PAIRS = 2_000;
/** CPU, memory and 32 others. */
const MAX_RESOURCES = 34;

interface Scraped {
  readonly pools: readonly PoolView[];
  readonly roles: readonly RoleView[];
  readonly agents: readonly AgentView[];
}

interface Pair {
  readonly labels: { readonly pool: string; readonly role: string };
  readonly share: PoolShare | undefined;
  readonly pending: number;
  readonly owed: number | undefined;
}

/** Adds the series of the pools, and of the roles in them. */
export function* addPoolSeries(
  lines: MetricLines,
  { pools, roles, agents }: Scraped,
): Generator<void, void> {
  const agentsIn = Map.groupBy(agents, ({ pool = DEFAULT_POOL.name }) => pool);
  const pairs = yield* mapInSteps(pools, (view) => {
    const { pool, guaranteed, liveCapacity } = view;
    const allocated = sumOf((agentsIn.get(pool) ?? []).map((agent) => agent.allocated));
    const add = unitsWriter(lines, { pool }, { ...guaranteed, ...allocated, ...liveCapacity });
    add('mezzo_pool_live_capacity_units', liveCapacity);
    add('mezzo_pool_allocated_units', allocated);
    add('mezzo_pool_guaranteed_units', guaranteed);
    return pairsIn(view, roles);
  });
  const chosen = pairs
    .flat()
    .map((pair) => ({ pair, rank: rankOf(pair) }))
    .sort((left, right) => right.rank - left.rank);
  yield* mapInSteps(chosen.slice(0, MAX_PAIRS), ({ pair }) => addPair(lines, pair));
}

const pairsIn = (
  { pool, pendingTasks, owedTasks }: PoolView,
  roles: readonly RoleView[],
): readonly Pair[] =>
  roles.flatMap(({ role, pools }) => {
    const [share, pending = 0] = [
      pools?.find((each) => each.pool === pool),
      pendingTasks.get(role),
    ];
    return share || pending > 0
      ? { labels: { pool, role }, share, pending, owed: owedTasks.get(role) }
      : [];
  });

/** The pairs that an alert may be about rank above all others. */
function rankOf({ share, pending }: Pair): number {
  const mayAlert = pending > 0 || Object.keys({ ...share?.limit, ...share?.guaranteed }).length > 0;
  return mayAlert ? Number.MAX_SAFE_INTEGER : (share?.dominantSharePpm ?? 0);
}

function addPair(lines: MetricLines, { labels, share, pending, owed }: Pair): void {
  lines.add('mezzo_pool_role_pending_tasks', labels, pending);
  if (owed !== undefined) lines.add('mezzo_pool_role_owed_tasks', labels, owed);
  if (share === undefined) return;
  const { limit, guaranteed, consumed, allocated, entitlement, borrowed } = share;
  lines.add('mezzo_pool_role_dominant_share_ratio', labels, share.dominantSharePpm / 1e6);
  const add = unitsWriter(lines, labels, {
    ...limit,
    ...guaranteed,
    ...consumed,
    ...allocated,
    ...entitlement,
  });
  add('mezzo_pool_role_allocated_units', allocated);
  add('mezzo_pool_role_consumed_units', consumed);
  if (entitlement) add('mezzo_pool_role_entitlement_units', entitlement);
  if (borrowed) add('mezzo_pool_role_borrowed_units', borrowed);
  unitsWriter(lines, labels, guaranteed)('mezzo_pool_role_guaranteed_units', guaranteed);
  unitsWriter(lines, labels, limit)('mezzo_pool_role_limit_units', limit);
}

/** Returns a function that adds one series for each resource of `names`. */
const unitsWriter =
  (lines: MetricLines, labels: Labels, names: Resources) =>
  (metric: OperatorMetric, amounts: Resources): void => {
    for (const resource of Object.keys(names).slice(0, MAX_RESOURCES)) {
      lines.add(
        metric,
        { ...labels, resource },
        amountOf(amounts, resource) / (isBytes(resource) ? 1 : 1000),
      );
    }
  };
