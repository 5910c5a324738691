import type { TaskGroup } from '../../../../common/model/job.ts';
import { ownValue } from '../../../../common/model/ownKeys.ts';
import { MAX_POOLS } from '../../../../common/model/pools.ts';
import { type Resources, sumOf } from '../../../../common/model/resources.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import { fitsWhenEmpty } from '../../placement/roomWhenEmpty.ts';
import { decideEntitlements } from '../../sharing/decideEntitlements.ts';
import { ShareBook } from '../../sharing/shareBook.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { belowShare } from '../../sharing/shareCauses.ts';
import { classOf, counted, mergeClasses } from '../../sharing/taskClasses.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type ClusterSources, simulateQuota } from '../obstacles/simulate.ts';
import { productionByRole } from '../shares/gatherSupply.ts';

/** A label with more values than this, each on one node only, identifies nodes and suits no Pool. */
const MAX_UNIQUE_VALUES = 3;

/**
 * Returns a node label for which a Pool with `byLabel` would help a waiting group. The group's rules
 * bind it to nodes with that label, and other roles hold more than their fair share of these nodes.
 *
 * Example: a task needs an A100 node. Its role has its share of the cluster, but another role uses all
 * A100 nodes. With a pool for each GPU model, the task could reclaim its share of these nodes.
 */
export function helpfulLabel(
  sources: ClusterSources,
  group: TaskGroup,
  books: ShareBooks,
): string | undefined {
  const labels = group.tier === 'preemptible' ? labelsIn(group) : [];
  if (labels.length === 0) return undefined;
  const { nodes, pods } = sources.world;
  // A new Pool with `byLabel` gets only the nodes that no other Pool has.
  const agents = sources.snapshot().snapshot.agents.filter(({ pool }) => pool === undefined);
  const context = simulateQuota(sources, group).contextOf(group);
  const usable = new Set<string>(
    agents.filter((agent) => fitsWhenEmpty(agent, context)).map(({ id }) => id),
  );
  const isUsable = ({ id }: AllocatorAgent): boolean => usable.has(id);
  const wouldBeOwed = (pool: readonly AllocatorAgent[]): boolean => {
    const tasks = pool
      .flatMap(({ id }) => pods.byIndex('node', id))
      .flatMap((pod) => liveTaskOf(pod) ?? []);
    const rolesOnUsableNodes = new Set<string>(
      tasks.filter(({ agent }) => usable.has(agent)).map(({ role }) => role),
    );
    const book = bookOf(books, group, { capacity: sumOf(pool.map(({ total }) => total)), tasks });
    return (
      belowShare(book, classOf(group, group), (role) => rolesOnUsableNodes.has(role)) !== undefined
    );
  };
  return labels.find((label) => {
    const pools = Map.groupBy(agents, ({ id }) =>
      ownValue(nodes.get({ name: id })?.metadata.labels, label),
    );
    const usablePools = [...pools.values()].filter((pool) => pool.some(isUsable));
    const excludesSome = usablePools.length < pools.size;
    return excludesSome && !hasTooManyValues(pools) && usablePools.some(wouldBeOwed);
  });
}

/** Returns the node labels that the group's rules mention, except those like `hostname`. */
function labelsIn({ placement, constraints }: TaskGroup): readonly string[] {
  const terms = placement?.nodeAffinity ?? [];
  const labels = new Set([
    ...Object.keys(placement?.nodeSelector ?? {}),
    ...terms.flatMap(({ matchExpressions = [] }) => matchExpressions.map(({ key }) => key)),
    ...constraints.map(({ attribute }) => attribute),
  ]);
  return [...labels].filter((label) => !/(host|node)[-_.]?(name|id)$/i.test(label)).sort();
}

function hasTooManyValues(
  pools: ReadonlyMap<string | undefined, readonly AllocatorAgent[]>,
): boolean {
  const sizes = [...pools].flatMap(([value, { length }]) => (value === undefined ? [] : length));
  return sizes.length > (sizes.every((size) => size === 1) ? MAX_UNIQUE_VALUES : MAX_POOLS);
}

/** Returns the shares and usage of the roles in a supposed pool, in which one instance of the group waits. */
function bookOf(
  books: ShareBooks,
  group: TaskGroup,
  { capacity, tasks }: { readonly capacity: Resources; readonly tasks: readonly TaskView[] },
): ShareBook {
  const { roles } = books;
  const running = mergeClasses(tasks.map((task) => counted(classOf(task, task), 1)));
  const production = productionByRole(running);
  const demand = [...running, counted(classOf(group, group), classOf(group, group).minCount)];
  const { fairnessExclude } = books.in().entitlements.input;
  // The cluster's guarantees promise no kind of node.
  const weighted = roles.map((role) => ({ ...role, guarantees: {} }));
  const input = { capacity, demand, production, fairnessExclude, reserved: new Map() };
  return new ShareBook(weighted, decideEntitlements({ ...input, roles: weighted }), running);
}
