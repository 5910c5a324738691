import { MAX_POOLS, type Pool, poolOf } from '../../../../common/model/pools.ts';
import { amountOf, type Resources, sumOf } from '../../../../common/model/resources.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import type { PoolObject } from '../../../../common/schema/mezzoKinds.ts';
import { poolForLabels, selects } from '../../../../common/schema/poolTable.ts';
import { formatQuantity } from '../../../../common/schema/quantity.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { withMainCondition } from '../../runtime/rules/progressConditions.ts';

interface PoolFacts {
  readonly objects: readonly PoolObject[];
  readonly nodes: readonly Node[];
  readonly capacityOf: (pool: string) => Resources;
  readonly allocatedOn: (agent: string) => Resources;
}

/** The most resources that a map in a status may have. */
const MAX_RESOURCES = 32;

/** Returns the name of the Pool object that a pool comes from. */
export const objectOf = (pool: Pool | undefined): string | undefined => pool?.name.split('/')[0];

/** Computes the status of a Pool. */
export function decidePoolStatus(
  object: PoolObject,
  facts: PoolFacts,
  nowIso: string,
): NonNullable<PoolObject['status']> {
  const { name: own, generation = 0 } = object.metadata;
  const matching = facts.nodes.filter(({ metadata }) => selects(object, metadata.labels ?? {}));
  const members = matching.filter(({ status }) => objectOf(status?.pool) === own);
  const pools = Map.groupBy(members, ({ status }) => poolOf(status).name);
  const figuresOf = (names: readonly string[]) => {
    const nodes = names.flatMap((name) => pools.get(name) ?? []);
    const capacity = sumOf(names.map(facts.capacityOf));
    const allocated = sumOf(nodes.map(({ metadata }) => facts.allocatedOn(metadata.name)));
    const shown = Object.keys(capacity).slice(0, MAX_RESOURCES);
    const format = (amounts: Resources) =>
      Object.fromEntries(
        shown.map((name) => [name, formatQuantity(name, amountOf(amounts, name))]),
      );
    return { agents: nodes.length, capacity: format(capacity), allocated: format(allocated) };
  };
  const takers = matching
    .map(({ metadata }) => objectOf(poolForLabels(facts.objects, metadata.labels)) ?? own)
    .filter((name) => name !== own);
  const ready = readyCondition(object, {
    members: members.length,
    matching: matching.length,
    takers,
  });
  const names = [...pools.keys()].sort();
  return {
    observedGeneration: generation,
    conditions: withMainCondition(
      object.status?.conditions,
      { type: 'Ready', ...ready },
      { kind: 'Pool', generation, nowIso },
    ),
    ...figuresOf(names),
    pools: names.map((name) => ({ name, ...figuresOf([name]) })),
  };
}

interface NodeCounts {
  readonly matching: number;
  readonly members: number;
  /** For each matching node that another Pool takes, the name of that Pool. */
  readonly takers: readonly string[];
}

function readyCondition(
  { spec }: PoolObject,
  { matching, members, takers }: NodeCounts,
): Omit<ConditionValue, 'type'> {
  // A pool may be scaled to zero, so tools must not wait for its nodes.
  if (matching === 0) {
    const labels = Object.entries(spec.selector ?? {})
      .map((pair) => pair.join('='))
      .concat(spec.byLabel ?? []);
    const message = `no node matches ${labels.join(',')} yet; if one should, compare with kubectl get nodes --show-labels`;
    return { status: 'True', reason: 'NoNodesYet', message };
  }
  const beyond = matching - members - takers.length;
  if (beyond > 0) {
    const message = `at most ${MAX_POOLS} pools may have nodes, so the pool default keeps ${beyond} of the matching nodes; delete a Pool, or use a spec.byLabel with fewer values`;
    return { status: 'False', reason: 'TooManyPools', message };
  }
  const others = `Pool ${[...new Set(takers)].sort().join(' or ')}`;
  if (members === 0) {
    const message = `${others} takes every matching node, since Pools without byLabel go first, and then the oldest; narrow that selector, or delete one of the Pools`;
    return { status: 'False', reason: 'NodesTaken', message };
  }
  const taken =
    takers.length === 0
      ? ''
      : `; ${others} takes ${takers.length} of the ${matching} matching nodes`;
  return {
    status: 'True',
    reason: 'InEffect',
    message: `shares and quotas hold for each pool in status.pools${taken}`,
  };
}
