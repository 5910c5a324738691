import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { entryOf, memoize } from '../../../../common/model/memo.ts';
import { DEFAULT_POOL, POOL_ATTRIBUTE, type Pool, poolOf } from '../../../../common/model/pools.ts';
import { fits } from '../../../../common/model/resources.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import type { PoolObject } from '../../../../common/schema/mezzoKinds.ts';
import { inPrecedence, poolNamed } from '../../../../common/schema/poolTable.ts';
import { poolsWithQuota } from '../../allocator/poolRoles.ts';
import { nodeCapacity, nodeFault } from '../../capacity/agents.ts';
import { isNodeChange, isQuotaChange } from '../../capacity/changes.ts';
import { gatherRoleTable } from '../../capacity/roleTable.ts';
import { allowsNode } from '../../placement/gather/possibleNodes.ts';
import { maySelect, poolSteps } from '../../placement/poolSteps.ts';
import { fitKeyOf } from '../../placement/preemption/possibleAgents.ts';
import type { CacheEvent } from '../../runtime/cache.ts';
import { isSpecChange } from '../../runtime/controller.ts';
import type { World } from '../../runtime/world.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import type { PoolChoice, PoolChoices } from './decidePoolWait.ts';

const MAX_SHAPES = 20_000;

/**
 * Lists the pools that a task may wait for or ask a node in, including those without nodes. The
 * answers are cached until a node, Agent, Pool or Quota changes.
 */
export class PoolCatalog {
  readonly #world: World;
  #choicesOf: ((group: TaskGroup) => PoolChoices) | undefined;

  constructor(world: World) {
    this.#world = world;
    const resetOn =
      <T>(isChange: (event: CacheEvent<T>) => boolean) =>
      (event: CacheEvent<T>): void => {
        if (this.#choicesOf !== undefined && isChange(event)) this.#choicesOf = undefined;
      };
    world.nodes.subscribeToChanges(resetOn(isNodeChange));
    world.agents.subscribeToChanges(resetOn(isSpecChange));
    world.pools.subscribeToChanges(resetOn(isSpecChange));
    world.quotas.subscribeToChanges(resetOn(isQuotaChange));
  }

  /** Returns the task's pools in *steps* of pools that it likes equally, the best step first. */
  choicesOf(group: TaskGroup): PoolChoices {
    this.#choicesOf ??= readChoices(this.#world);
    return this.#choicesOf(group);
  }
}

function readChoices(world: World): (group: TaskGroup) => PoolChoices {
  const objects = world.pools.list();
  // Without Pools there is nothing to choose, so no node is read.
  const nodes = objects.length === 0 ? [] : world.nodes.list();
  const nodesIn = Map.groupBy(nodes, ({ status }) => poolOf(status).name);
  const { specs } = gatherRoleTable(world);
  const known = [
    DEFAULT_POOL.name,
    ...objects.map(({ metadata }) => metadata.name),
    ...nodesIn.keys(),
    ...poolsWithQuota(specs),
  ];
  const read = (group: TaskGroup): PoolChoices => {
    const written = group.constraints.filter(({ attribute }) => attribute === POOL_ATTRIBUTE);
    const names = new Set([...known, ...written.flatMap(({ values = [] }) => values)]);
    const named = [...names].flatMap((name) => poolNamed(objects, name) ?? []);
    const others = inPrecedence(objects).flatMap((object) => otherValuesOf(object, named));
    return poolSteps([...named, ...others], group)
      .map((step) => step.filter((pool) => maySelect(group, pool)))
      .filter((step) => step.length > 0)
      .map((step) =>
        step.map((pool) => ({ ...pool, ...fitAmong(world, nodesIn.get(pool.name) ?? [], group) })),
      );
  };
  const byShape = new BoundedMap<string, PoolChoices>(MAX_SHAPES);
  return memoize((group) => entryOf(byShape, fitKeyOf(group), () => read(group)));
}

/**
 * A Pool object with `byLabel` defines one pool for each value of that label, named `<Pool>/<value>`.
 * Returns one pool that stands for all values that are not among `named`.
 */
function otherValuesOf(
  { metadata: { name }, spec }: PoolObject,
  named: readonly Pool[],
): readonly (Pool & Pick<PoolChoice, 'otherValues'>)[] {
  const { byLabel: key, selector = {}, order = 0, fallbackSeconds = 0 } = spec;
  if (key === undefined) return [];
  const siblings = named.filter((pool) => pool.name.startsWith(`${name}/`));
  const except = siblings.flatMap((pool) => pool.selector[key] ?? []).sort();
  return [
    { name, order, fallbackMs: fallbackSeconds * 1000, selector, otherValues: { key, except } },
  ];
}

function fitAmong(
  world: World,
  nodes: readonly Node[],
  group: TaskGroup,
): Pick<PoolChoice, 'hasFit' | 'hasNodesSinceMs'> {
  const hasFit = nodes.some(
    (node) => fits(group.resources, nodeCapacity(node)) && allowsNode(world, group, node),
  );
  return { hasFit, ...oldestWorking(nodes) };
}

/** Infinity if no node works. A starting, down or cordoned one does not show what its pool runs. */
const oldestWorking = memoize((nodes: readonly Node[]) => ({
  hasNodesSinceMs: nodes
    .filter((node) => [undefined, 'NodeTainted'].includes(nodeFault(node, undefined)))
    .map(({ metadata }) => timeOf(metadata.creationTimestamp) ?? 0)
    .reduce((oldest, ms) => Math.min(oldest, ms), Number.POSITIVE_INFINITY),
}));
