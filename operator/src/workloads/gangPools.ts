import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { partMinimumOf } from '../../../common/model/gang.ts';
import type { PlacementConstraint, TaskGroup } from '../../../common/model/job.ts';
import { selects } from '../../../common/model/labelSelector.ts';
import { memoize } from '../../../common/model/memo.ts';
import { POOL_ATTRIBUTE } from '../../../common/model/pools.ts';
import { comparePaths } from '../../../common/model/rolePaths.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import { attributesOf } from '../capacity/agents.ts';
import { isPossibleNode, poolOfAgent, poolOfNode } from '../placement/gather/possibleNodes.ts';
import { groupPlacement } from '../placement/groupPlacement.ts';
import { HOSTNAME_LABEL, labelFor } from '../placement/nodeTerms.ts';
import type { World } from '../runtime/world.ts';
import { placesOf } from '../scheduler/records/accumulationRecords.ts';
import type { StoredAccumulation } from '../scheduler/workload.ts';
import { isLeaving, type TaskView } from '../tasks/taskView.ts';

type Sources = Pick<World, 'nodes' | 'agents' | 'pools'>;

/** Where the members of a gang are. */
interface GangMembers extends Pick<TaskGroup, 'jobKey' | 'jobUid'> {
  readonly tasks: readonly TaskView[];
  readonly gathering?: StoredAccumulation | undefined;
  /** True while the tasks that leave get successors. The gang then keeps its pools without a task. */
  readonly isUpdating?: boolean;
}

const MAX_SPLIT_GANGS = 1_000;

/**
 * The agents of each gang that runs in several pools, as after a new Pool has divided its nodes. Its
 * only member in one pool may end, and the replacement needs that room.
 */
const splitGangsIn = memoize(
  (_nodes: Sources['nodes']) => new BoundedMap<string, readonly string[]>(MAX_SPLIT_GANGS),
);

const poolsOf = (world: Sources, agents: readonly string[]): readonly string[] =>
  [...new Set(agents.flatMap((agent) => poolOfAgent(world, agent) ?? []))].sort(comparePaths);

/** Returns the pools in which a gang has members; none if it has not started. */
export function gatherGangPools(
  world: Sources,
  gang: GangMembers,
  { remembers = true } = {},
): readonly string[] {
  if (world.pools.size === 0) return [];
  const { tasks, gathering, isUpdating = false } = gang;
  const staying = tasks.filter((task) => !task.terminal && !isLeaving(task));
  const live = isUpdating ? tasks.filter((task) => !task.terminal) : staying;
  const hasStarted = isUpdating || staying.length > 0;
  const held = gathering?.phase === 'Starting' && live.length > 0 ? placesOf(gathering) : [];
  const members = new Map([...held, ...live].map(({ instance, agent }) => [instance, agent]));
  const [split, key] = [splitGangsIn(world.nodes), `${gang.jobKey} ${gang.jobUid}`];
  const [former = [], present] = [split.get(key), [...members.values()]];
  const fullest = hasStarted && former.length > present.length ? former : present;
  if (remembers && poolsOf(world, fullest).length > 1) split.set(key, fullest);
  else if (remembers) split.delete(key);
  return poolsOf(world, [...fullest, ...present]);
}

/**
 * Keeps the new members of a gang in the `pools` of the others, or in any one pool if there are none.
 * The members' own rules win: they may exclude those pools, or need several.
 */
export function withGangPools(
  world: Sources,
  group: TaskGroup,
  pools: readonly string[] = [],
): TaskGroup {
  const { gang, constraints } = group;
  if (gang === undefined || world.pools.size === 0 || needsSeveralPools(world, group)) return group;
  if (pools.length === 0) return { ...group, gang: { ...gang, choosesPool: true } };
  const canJoin = world.nodes
    .list()
    .some((node) => pools.includes(poolOfNode(node)) && isPossibleNode(world, group, node));
  return canJoin ? { ...group, constraints: [...constraints, inGangPools(pools)] } : group;
}

export const inGangPools = (values: readonly string[]): PlacementConstraint => ({
  attribute: POOL_ATTRIBUTE,
  operator: 'In',
  ofGang: true,
  values,
});

/** True if a rule spreads the members over more domains, such as zones, than any one pool has. */
function needsSeveralPools(world: Sources, group: TaskGroup): boolean {
  const rules = spreadingRulesOf(group);
  if (rules.length === 0) return false;
  const nodes = world.nodes.list().filter((node) => isPossibleNode(world, group, node));
  const byPool = [...Map.groupBy(nodes, poolOfNode).values()];
  return (
    byPool.length > 1 &&
    rules.some(({ key, perDomain }) => {
      const domainOf = (node: Node) =>
        key === POOL_ATTRIBUTE
          ? poolOfNode(node)
          : attributesOf(node, world.agents.get(node.metadata))[key];
      const countIn = (some: readonly Node[]) =>
        new Set(some.flatMap((node) => domainOf(node) ?? [])).size;
      const needed = Math.min(countIn(nodes), Math.ceil(partMinimumOf(group.gang) / perDomain));
      return byPool.every((inPool) => countIn(inPool) < needed);
    })
  );
}

/** A limit per node is left out: it needs a larger pool, and not a second one. */
function spreadingRulesOf(group: TaskGroup) {
  const { spread, podAntiAffinity, labels } = groupPlacement(group);
  const limits = [
    ...podAntiAffinity
      .filter(({ selector }) => selects(selector, labels))
      .map(({ topologyKey: key }) => ({ key, perDomain: 1 })),
    ...group.constraints
      .filter(({ operator }) => operator === 'MaxPerValue')
      .map(({ attribute: key, limit = 1 }) => ({ key, perDomain: limit })),
  ];
  return [
    ...limits.filter(({ key }) => labelFor(key) !== HOSTNAME_LABEL),
    ...spread
      .filter(({ selector }) => selects(selector, labels))
      .map(({ topologyKey: key, maxSkew }) => ({ key, perDomain: maxSkew })),
  ];
}
