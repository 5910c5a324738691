import { groupBy } from '../../../../common/model/groupBy.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import { formatQuantity, parseResources } from '../../../../common/schema/quantity.ts';
import { sumOf } from './borrowing.ts';
import { type Flavor, type Flavors, hasLabels, poolsOf } from './flavors.ts';
import { type Input, labelsIn, ofKind } from './input.ts';
import type { Member } from './tree.ts';

const ORDER_STEP = 10;

export function writePools(input: Input, members: readonly Member[], flavors: Flavors): void {
  const earlier = mergeOrders(members, flavors);
  const rankOf = (pool: string): number => earlier.get(pool)?.size ?? 0;
  for (const [name, { source, labels }] of poolsOf(flavors)) {
    const order = earlier.has(name)
      ? (rankOf(name) - rankOf(DEFAULT_POOL.name)) * ORDER_STEP
      : undefined;
    source.write('Pool', name, { selector: labels, order });
  }
  const nodes = ofKind(input, 'Node', '');
  for (const flavor of flavors.values()) {
    noteTaints(flavor);
    if (nodes.length > 0) noteCapacity(flavor, members, nodes);
  }
}

/**
 * Each queue has its own order of flavors, and Mezzo has one order of pools. Returns, for each pool
 * that has a place in it, all the pools before it. In a conflict the earlier queue decides.
 */
function mergeOrders(
  members: readonly Member[],
  flavors: Flavors,
): ReadonlyMap<string, ReadonlySet<string>> {
  const earlier = new Map<string, ReadonlySet<string>>();
  function putBefore(first: string, second: string): boolean {
    if (earlier.get(first)?.has(second)) return false;
    for (const pool of [first, second]) earlier.set(pool, earlier.get(pool) ?? new Set());
    const added = [first, ...(earlier.get(first) ?? [])];
    for (const [pool, before] of earlier)
      if (pool === second || before.has(second)) earlier.set(pool, new Set([...before, ...added]));
    return true;
  }
  for (const { source, groups } of members.filter(({ isQueue }) => isQueue))
    for (const group of groups) {
      const list = [...new Set(group.map((name) => flavors.get(name)?.pool ?? DEFAULT_POOL.name))];
      const kept = list.slice(1).map((pool, index) => putBefore(list[index] ?? '', pool));
      if (kept.includes(false))
        source.note(
          `other queues order the flavors differently, and the Pools follow them; to keep this order, annotate its Pods with mezzo.dev/pools: "${list.join(',')}"`,
        );
    }
  return earlier;
}

function noteTaints({ source }: Flavor): void {
  const [tolerations, taints] = [source.spec.list('tolerations'), source.spec.list('nodeTaints')];
  if (tolerations.length > 0)
    source.note(
      `tolerations: Mezzo adds none, so add these to the Pod templates that use the flavor: ${JSON.stringify(tolerations)}`,
    );
  if (taints.length > 0)
    source.note(
      `nodeTaints: Mezzo reads taints only from the nodes, so check that they have ${JSON.stringify(taints)}`,
    );
}

function noteCapacity({ source, labels }: Flavor, members: readonly Member[], nodes: Input): void {
  const sizes = nodes
    .filter((node) => hasLabels(node.labels, labels))
    .map(({ object }) => parseResources(labelsIn(object.at('status').at('allocatable'))));
  const quotas = members
    .flatMap((member) => member.quotas)
    .filter(({ flavor }) => flavor === source.name);
  for (const [resource, alike] of groupBy(quotas, (quota) => quota.resource)) {
    const promised = sumOf(alike, ({ nominal }) => nominal);
    const capacity = sumOf(sizes, (size) => size[resource] ?? 0);
    if (promised > capacity)
      source.note(
        `its quotas add up to ${resource} ${formatQuantity(resource, promised)}, but its nodes have ${formatQuantity(resource, capacity)}; Mezzo starts only Pods that fit, so lower the quotas, or let the chart value placeholders.enabled ask for nodes`,
      );
  }
}
