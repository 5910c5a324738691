import type { AgentId, RolePath } from '../../../common/model/ids.ts';
import { TIERS, type Tier } from '../../../common/model/job.ts';
import {
  amountOf,
  isEmpty,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { tierUseOf } from '../../../operator/src/allocator/tierCheck.ts';
import type { AllocatorSnapshot, RoleShare } from '../../../operator/src/allocator/types.ts';
import { sumOfGuarantees } from '../../../operator/src/allocator/unmetGuarantees.ts';
import type { AgentBook } from './agentBook.ts';
import { counted, inUnits } from './amounts.ts';
import { tierTasksOf } from './policies.ts';

/** A valid state that exceeds a total or a limit, together with the excess amounts. */
export type Condition =
  | { readonly kind: 'AgentOverAllocated'; readonly agent: AgentId; readonly over: Resources }
  | { readonly kind: 'GuaranteesOverCapacity'; readonly over: Resources }
  | {
      readonly kind: 'LimitExceeded';
      readonly role: RolePath;
      /** Set if the exceeded limit is a tier limit. */
      readonly tier?: Tier;
      readonly over: Resources;
    };

const takenOf = (book: AgentBook): Resources =>
  sumOf([...book.buckets.keys()].map((bucket) => counted(book.taken(bucket))));
const totalOf = (book: AgentBook): Resources =>
  sumOf([...book.buckets.values()].map((bucket) => counted(bucket.total)));

function overhangOf(book: AgentBook): Resources {
  const buckets = [...book.buckets.values()].filter((bucket) => bucket.volume?.shared !== true);
  return sumOf(buckets.map((bucket) => subtract(book.taken(bucket.id), bucket.total)));
}

export function conditionsOf(
  agents: readonly AgentBook[],
  snapshot: AllocatorSnapshot,
  overLimits: readonly { readonly path: RolePath; readonly over: Resources }[],
): readonly Condition[] {
  const guaranteed = sumOfGuarantees(snapshot.roles);
  const use = tierUseOf(tierTasksOf(snapshot));
  const all: readonly Condition[] = [
    ...agents.map((book): Condition => {
      return { kind: 'AgentOverAllocated', agent: book.id, over: overhangOf(book) };
    }),
    { kind: 'GuaranteesOverCapacity', over: subtract(guaranteed, sumOf(agents.map(totalOf))) },
    ...overLimits.map(({ path, over }): Condition => {
      return { kind: 'LimitExceeded', role: path, over };
    }),
    ...snapshot.roles.flatMap(({ path: role, tierLimits = {} }) =>
      TIERS.map((tier): Condition => {
        const used = use.get(role)?.[tier] ?? {};
        const over = Object.entries(tierLimits[tier] ?? {}).map(([name, limit]) => {
          return [name, Math.max(0, amountOf(used, name) - limit)] as const;
        });
        return { kind: 'LimitExceeded', role, tier, over: Object.fromEntries(over) };
      }),
    ),
  ];
  return all.filter((condition) => !isEmpty(condition.over));
}

interface MetricsInput {
  readonly agents: readonly AgentBook[];
  readonly snapshot: AllocatorSnapshot;
  readonly shares: readonly RoleShare[];
  readonly withQuota: ReadonlySet<RolePath>;
  readonly runs: number;
}

/**
 * Returns metrics with Mesos's names and units.
 * Source: Mesos `docs/monitoring.md`.
 */
export function metricsOf(input: MetricsInput): Readonly<Record<string, number>> {
  const { agents, snapshot, runs } = input;
  const metrics: { [name: string]: number } = {
    'allocator/mesos/allocation_runs': runs,
    'allocator/mesos/event_queue_dispatches': 0,
    'allocator/event_queue_dispatches': 0,
  };
  const total = sumOf(agents.map(totalOf));
  const taken = sumOf(agents.map(takenOf));
  for (const name of new Set(['cpus', 'mem', 'disk', ...Object.keys(total)])) {
    const prefix = `allocator/mesos/resources/${name}`;
    metrics[`${prefix}/total`] = inUnits(name, amountOf(total, name));
    metrics[`${prefix}/offered_or_allocated`] = inUnits(name, amountOf(taken, name));
  }
  const shares = new Map(input.shares.map((share) => [share.role, share]));
  for (const role of new Set(snapshot.frameworks.flatMap((framework) => framework.roles))) {
    const { dominantSharePpm = 0, weightMilli = 1000 } = shares.get(role) ?? {};
    // Mesos publishes the share that it uses for sorting: the dominant share divided by the weight.
    metrics[`allocator/mesos/roles/${role}/shares/dominant`] =
      dominantSharePpm / 1000 / weightMilli;
    metrics[`allocator/mesos/offer_filters/roles/${role}/active`] = snapshot.filters.filter(
      (filter) => filter.role === role,
    ).length;
  }
  for (const role of input.withQuota) addQuota(metrics, role, snapshot, shares.get(role));
  return metrics;
}

function addQuota(
  metrics: { [name: string]: number },
  path: RolePath,
  { roles }: AllocatorSnapshot,
  share: RoleShare | undefined,
): void {
  const { guarantees = {}, limits = {} } = roles.find((spec) => spec.path === path) ?? {};
  for (const name of new Set([...Object.keys(guarantees), ...Object.keys(limits)])) {
    const prefix = `allocator/mesos/quota/roles/${path}/resources/${name}`;
    const put = (key: string, amounts: Resources | undefined): void => {
      metrics[`${prefix}/${key}`] = inUnits(name, amountOf(amounts ?? {}, name));
    };
    if (amountOf(guarantees, name) > 0) put('guarantee', guarantees);
    if (limits[name] !== undefined) put('limit', limits);
    put('consumed', share?.consumed);
    put('offered_or_allocated', share?.allocated);
  }
}
