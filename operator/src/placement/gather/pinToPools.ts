import type { TaskGroup } from '../../../../common/model/job.ts';
import { DEFAULT_POOL, POOL_ATTRIBUTE, poolsToTry } from '../../../../common/model/pools.ts';
import { amountOf, type Resources } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { poolForLabels, poolNamed } from '../../../../common/schema/poolTable.ts';
import { poolsWithQuota, rolesIn } from '../../allocator/poolRoles.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import type { World } from '../../runtime/world.ts';
import { hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { isGated } from '../../tasks/agentOfPod.ts';
import { type Pin, pinnedAffinity, withPin } from '../../tasks/pin.ts';
import { brokenConstraint } from '../constraints.ts';
import { decidePin, type PinInput } from '../decidePin.ts';
import type { Placement } from '../matcher.ts';
import { labelFor } from '../nodeTerms.ts';
import { readPlacement } from '../podRules/placementOf.ts';
import type { SeenCluster } from '../podRules/seen.ts';
import { Spreading } from '../podRules/spreading.ts';
import { contradicts, labelsWithin } from '../requiredLabels.ts';
import { poolOfNode, possiblePools } from './possibleNodes.ts';
import { seenNodeOf } from './seenCluster.ts';

// `nominatedNodeName` is only a hint, so kube-scheduler may bind a Pod to another node than Mezzo chose.
// Mezzo therefore *pins* such a Pod: it adds requirements to the Pod's node affinity that allow only
// *safe* pools. A pool is unsafe if the Pod's rules forbid it, or if nobody has checked its quotas for
// the Pod. `pinPlaced` is for a Pod whose node Mezzo has chosen, and `pinUnplaced` for any other.

interface PinSources {
  readonly world: Pick<World, 'nodes' | 'agents' | 'pools'>;
  readonly allocation: {
    roles(): readonly RoleSpec[];
    cluster(): SeenCluster;
  };
}

const poolRulesOf = ({ constraints }: TaskGroup) =>
  constraints.filter(({ attribute, isPoolWait }) => attribute === POOL_ATTRIBUTE && !isPoolWait);

const allowsPool = (group: TaskGroup, pool: string): boolean =>
  !brokenConstraint(poolRulesOf(group), { [POOL_ATTRIBUTE]: pool });

const needsAnyOf = (quota: Resources, { resources }: TaskGroup): boolean =>
  Object.keys(quota).some((name) => amountOf(resources, name) > 0);

/** True if a limit of the task's role, or a guarantee of another, could forbid it in the pool. */
const needsCheck = (roles: readonly RoleSpec[], group: TaskGroup, pool: string): boolean =>
  poolsWithQuota(roles).has(pool) &&
  rolesIn(roles, pool).some(({ path, limits, guarantees }) =>
    needsAnyOf(isWithin(group.role, path) ? limits : guarantees, group),
  );

/** Returns the Pod of a placed task with the pin that it needs, if any. */
export function pinPlaced(
  sources: PinSources,
  pod: Pod,
  { task, agent }: Pick<Placement, 'task' | 'agent'>,
): Pod {
  const { world, allocation } = sources;
  const node = world.nodes.get({ name: agent });
  if (node === undefined) return pod;
  const { group } = task;
  const { labels } = seenNodeOf(node);
  // The node's own pool has been checked. A gang that is choosing its pool may use no other.
  const isSafe = (pool: string): boolean =>
    pool === poolOfNode(node) ||
    (!group.gang?.choosesPool &&
      allowsPool(group, pool) &&
      !needsCheck(allocation.roles(), group, pool));
  const pin = [
    ...(world.pools.size === 0 ? [] : pinFor(sources, pod, { group, labels, isSafe })),
    ...pinToDomain(pod, group, labels),
  ];
  return pin.length === 0 || breaksSpread(sources, pod, pin, node) ? pod : withPin(pod, pin);
}

/** Keeps a guest in the topology domain of its gang. */
function pinToDomain(pod: Pod, { gang }: TaskGroup, labels: PinInput['labels']): Pin {
  if (gang?.topologyKey === undefined || !hasAdmissionGate(pod)) return [];
  const key = labelFor(gang.topologyKey);
  const value = labels[key];
  return value === undefined ? [] : [{ key, operator: 'In', values: [value] }];
}

/**
 * Pins a Pod whose node its scheduler chooses to the pools that have quota for it. Returns undefined
 * if none of its pools has.
 */
export function pinUnplaced(
  sources: PinSources,
  pod: Pod,
  group: TaskGroup,
  hasQuota: (pool: string) => boolean,
): Pod | undefined {
  const { world } = sources;
  const isSafe = (pool: string): boolean => allowsPool(group, pool) && hasQuota(pool);
  if (world.pools.size === 0) return isSafe(DEFAULT_POOL.name) ? pod : undefined;
  const objects = world.pools.list();
  const usable = usablePools(world, pod, group);
  const pools = [...usable.keys()].filter(isSafe).flatMap((name) => poolNamed(objects, name) ?? []);
  // Take the first pool whose pin agrees with the Pod's own rules.
  for (const { name, selector } of poolsToTry(pools, group.constraints)) {
    const labels = usable.get(name) ?? selector;
    const pin = pinFor(sources, pod, { group, labels, isSafe });
    if (pin.length === 0) return pod;
    if (!contradicts(pod, pin)) return withPin(pod, pin);
  }
  return undefined;
}

/**
 * Returns the pools in which the Pod could run, each with the labels of one such node. If no node
 * suits it, they are the pools of the nodes that could come for it.
 */
function usablePools(
  world: PinSources['world'],
  pod: Pod,
  group: TaskGroup,
): ReadonlyMap<string, PinInput['labels'] | undefined> {
  const nodeByPool = possiblePools(world, group);
  if (nodeByPool.size > 0)
    return new Map([...nodeByPool].map(([name, node]) => [name, node.metadata.labels]));
  const objects = world.pools.list();
  const names = pod.guest?.pools ?? [
    DEFAULT_POOL.name,
    ...objects.map(({ metadata }) => metadata.name),
  ];
  const futureNodes = names
    .flatMap((name) => poolNamed(objects, name) ?? [])
    .flatMap(({ selector }) => labelsWithin(pod, objects, selector));
  return new Map(
    futureNodes.map((labels) => [(poolForLabels(objects, labels) ?? DEFAULT_POOL).name, labels]),
  );
}

/**
 * Returns the pin that allows a node with these `labels`. It is empty if none is needed, or if the
 * Pod has neither the gate of a job's task (`isGated`) nor that of a guest.
 */
function pinFor(
  { world, allocation }: PinSources,
  pod: Pod,
  { group, labels, isSafe }: Pick<PinInput, 'labels' | 'isSafe'> & { readonly group: TaskGroup },
): Pin {
  if (!isGated(pod) && !hasAdmissionGate(pod)) return [];
  const objects = world.pools.list();
  const named = [
    ...poolsWithQuota(allocation.roles()),
    ...poolRulesOf(group).flatMap(({ values = [] }) => values),
  ];
  // The pool that follows from the labels must count as safe. It differs from the node's real pool
  // only in a cluster that has reached the maximum number of pools.
  const { name: own } = poolForLabels(objects, labels) ?? DEFAULT_POOL;
  const pin = decidePin({ objects, labels, named, isSafe: (pool) => pool === own || isSafe(pool) });
  // Leave out the labels that the Pod's own node selector already fixes.
  return pin.filter(
    ({ key }) => labels[key] === undefined || pod.spec.nodeSelector?.[key] !== labels[key],
  );
}

/**
 * Topology spread counts only the nodes that a Pod's affinity allows. If kube-scheduler would refuse
 * the chosen node because of the pin, the Pod gets none, and `TakeBackController` guards the limits.
 */
function breaksSpread({ allocation }: PinSources, pod: Pod, pin: Pin, node: Node): boolean {
  if (pod.spec.topologySpreadConstraints === undefined) return false;
  const spec = { ...pod.spec, affinity: { nodeAffinity: pinnedAffinity(pod, pin) } };
  const pinned = readPlacement({ ...pod, spec }, pod.metadata.namespace ?? '');
  const spreading = new Spreading(pinned, pinned.spread, allocation.cluster());
  return spreading.faultOn(seenNodeOf(node)) !== undefined;
}
