import type { JobFault, TaskGroup } from '../../../common/model/job.ts';
import { listedPools } from '../../../common/model/pools.ts';
import type { JobObject } from '../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import { type LimitPolicy, limitBelow } from './rules/limitExcess.ts';

export interface GangPolicy extends LimitPolicy {
  /** The result of `gatherGangRoom`. It is called only for a gang. */
  readonly gangRoom: (group: TaskGroup) => number | undefined;
}

/** Returns why a gang could not start even if no other task ran. */
export function decideGangFault(
  { spec }: Pick<JobObject, 'spec'>,
  group: TaskGroup,
  policy: GangPolicy,
): JobFault | undefined {
  const { instances = 1 } = spec;
  if (spec.gang === undefined || group.gang === undefined || instances === 0) return undefined;
  if (spec.gang.minCount > instances)
    return {
      reason: 'GangAboveInstances',
      message: `spec.gang.minCount (${spec.gang.minCount}) is above spec.instances (${instances}); lower minCount or raise instances`,
    };
  return gangExcess(group, policy, {
    field: 'spec.gang.minCount',
    keyField: 'spec.gang.topologyKey',
    count: 'minCount',
    members: 'instances',
  });
}

/** The words for the size and the members of a gang in a message. */
type Words = Readonly<Record<'field' | 'keyField' | 'count' | 'members', string>>;

/** Returns the limit, or the size of the cluster, that a gang exceeds. */
export const gangExcess = (
  group: TaskGroup,
  policy: GangPolicy,
  words: Words,
): JobFault | undefined =>
  group.gang && (exceedsLimit(group, policy, words) ?? exceedsCluster(group, policy, words));

/** Returns the limit that the minimum of a gang exceeds, with all its parts. */
export function exceedsLimit(
  group: TaskGroup,
  policy: GangPolicy,
  words: Words,
): JobFault | undefined {
  const excess = limitBelow('gang', group, policy);
  if (excess === undefined) return undefined;
  const { path, tier, name, needed, limit, where } = excess;
  const owner = `${tier === undefined ? '' : `tier ${tier} in `}role \`${path}\``;
  const text = (amount: number): string => formatResources({ [name]: amount })[name] ?? '0';
  return {
    reason: 'QuotaExceeded',
    message: `${words.field}: ${group.gang?.minCount ?? 1} ${words.members} need ${name} ${text(needed)} together, the limit of ${owner} is ${text(limit)}${where}; lower ${words.count} or the requests, or raise the Quota`,
  };
}

function exceedsCluster(group: TaskGroup, policy: GangPolicy, words: Words): JobFault | undefined {
  // The pending report names the pools that do not exist.
  if (listedPools(group)?.some(policy.hasPool) === false) return undefined;
  const room = policy.gangRoom(group);
  const { minCount = 0, topologyKey } = group.gang ?? {};
  if (room === undefined)
    return {
      reason: 'TopologyKeyNotFound',
      message: `${words.keyField}: no node has the attribute or label \`${topologyKey}\`; correct the key, or label the nodes`,
    };
  if (room >= minCount) return undefined;
  const where = topologyKey === undefined ? '' : ` within one value of \`${topologyKey}\``;
  const across =
    group.gang?.choosesPool && policy.gangRoom({ ...group, gang: { minCount, topologyKey } });
  if ((across ?? 0) >= minCount)
    return {
      reason: 'GangTooLarge',
      message: `${words.field}: ${minCount} ${words.members} fit only across pools, but a gang stays in one pool, and none could hold more than ${room}${where} even when empty; lower ${words.count}, add nodes to one pool, or let one Pool select all these nodes`,
    };
  const inPool = (across ?? 0) > room ? ' in one pool' : '';
  const rules = limitingRules(group);
  const given = rules.length === 0 ? '' : `, given its ${rules.join(' and ')}`;
  const change =
    rules.length === 0 ? '' : `change ${rules.length === 1 ? 'that rule' : 'those rules'}, `;
  const doRequestsMatter =
    rules.length === 0 || policy.gangRoom({ ...group, resources: {} }) !== room;
  const lower = `lower ${words.count}${doRequestsMatter ? ' or the requests' : ''}`;
  return {
    reason: 'GangTooLarge',
    message: `${words.field}: ${minCount} ${words.members} must run together, but the nodes that match the job could hold at most ${room}${inPool}${where} even when empty${given}; ${change}${lower}, or add nodes`,
  };
}

/** Names the rules that limit how many members can share a node or a domain. */
function limitingRules({ placement, constraints }: TaskGroup): readonly string[] {
  const rules = {
    'host ports': placement?.hostPorts,
    podAffinity: placement?.podAffinity,
    podAntiAffinity: placement?.podAntiAffinity,
    topologySpreadConstraints: placement?.spread,
  };
  const names = Object.entries(rules).flatMap(([name, list]) => (list?.length ? name : []));
  const limits = constraints.filter(({ operator }) => operator === 'MaxPerValue');
  return [...names, ...limits.map(({ attribute }) => `MaxPerValue constraint on \`${attribute}\``)];
}

const RECHECK_MS = 60_000;

/**
 * Makes a job check `GangTooLarge` again after a minute. The Pods of other jobs can give a gang more
 * room through its affinity or spread rules, and the job does not watch these Pods.
 */
export const withRecheck = (fault: JobFault | undefined, nowMs: number): JobFault | undefined =>
  fault?.reason === 'GangTooLarge' ? { ...fault, retryAtMs: nowMs + RECHECK_MS } : fault;
