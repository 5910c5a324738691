import { poolOf } from '../../../common/model/pools.ts';
import { equal, fits } from '../../../common/model/resources.ts';
import { isWithin, parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { backingOf } from '../allocator/backing.ts';
import type { OutstandingOffer, Unavailability } from '../allocator/offerBook.ts';
import { poolsWithQuota, rolesIn } from '../allocator/poolRoles.ts';
import type {
  AgentFacts,
  AllocateOptions,
  AllocatorAgent,
  AllocatorSnapshot,
  RoleSpec,
} from '../allocator/types.ts';
import { agentsById } from '../placement/clusterFigures.ts';
import {
  blockingGuarantees,
  exceedingAgents,
  exceedingLimits,
  exceedingReservations,
  type Offers,
  onClosedAgents,
} from './rescindRules.ts';

/** Why an offer is rescinded. */
export type RescindReason = (typeof RESCIND_RULES)[number][0];

export interface RescindInput {
  readonly snapshot: AllocatorSnapshot;
  /** The snapshot before the change. */
  readonly before: AllocatorSnapshot;
  readonly offers: Offers;
  /** When agents will be unavailable, by name. */
  readonly unavailable: ReadonlyMap<string, Unavailability>;
  readonly mode: AllocateOptions['mode'];
}

export interface Rescind {
  readonly offer: OutstandingOffer;
  readonly reason: RescindReason;
}

/**
 * Returns the offers that a rule rescinds. `offers` is sorted newest first and excludes offers that
 * an earlier rule rescinded.
 */
type Rule = (input: RescindInput, offers: Offers) => Offers;

/**
 * The rules for rescinding offers after a change, in the order in which they are checked. Mesos
 * rescinds every offer that the change may affect. Mezzo rescinds only offers that could do harm,
 * newest first, so that frameworks do not lose offers needlessly.
 * Source: Mesos `Master::updateWeights`, `Master::QuotaHandler::rescindOffers`,
 * `Master::updateSlave`, `Master::updateUnavailability`.
 */
const RESCIND_RULES = [
  ['AgentClosed', onClosedAgents],
  ['PoolChanged', withChangedPool],
  ['UnavailabilityChanged', withChangedUnavailability],
  ['RevocableChanged', withChangedEstimate],
  // In `mezzo` mode, this also rescinds exactly the offers that the revocable estimate no longer
  // covers.
  ['AgentOverdrawn', exceedingAgents],
  ['ReservationsChanged', exceedingReservations],
  ['LimitExceeded', exceedingLimits],
  ['GuaranteeRaised', blockingRaisedGuarantees],
  ['WeightsChanged', afterWeightChange],
] as const satisfies readonly (readonly [reason: string, Rule])[];

/** The offers to rescind, each once, with the first reason that applies. */
export function decideRescinds(input: RescindInput): readonly Rescind[] {
  const rescinds: Rescind[] = [];
  let left = newestFirst(input.offers);
  for (const [reason, rule] of RESCIND_RULES) {
    if (left.length === 0) break;
    const gone = new Set(rule(input, left));
    for (const offer of gone) rescinds.push({ offer, reason });
    if (gone.size > 0) left = left.filter((offer) => !gone.has(offer));
  }
  return rescinds;
}

/**
 * Returns the offers of one accept call that no longer fit their agent or its reservations.
 * Other offers do not count, because they are checked when they are accepted.
 * Assumes: all offers are for this agent.
 */
export function decideOverdrawn(
  accepted: Offers,
  { agent, allocations }: AgentFacts,
): readonly Rescind[] {
  const agents = agent === undefined ? [] : [agent];
  const input = { snapshot: { agents, allocations, roles: [], frameworks: [], filters: [] } };
  const offers = newestFirst(accepted);
  const rules = [
    ['AgentOverdrawn', exceedingAgents(input, offers)],
    ['ReservationsChanged', exceedingReservations(input, offers)],
  ] as const;
  return offers.flatMap((offer) => {
    const [reason] = rules.find(([, gone]) => gone.includes(offer)) ?? [];
    return reason === undefined ? [] : [{ offer, reason }];
  });
}

/** The order in which offers are rescinded. */
export function newestFirst(offers: Offers): Offers {
  return offers.toSorted(
    (left, right) => right.issuedAtMs - left.issuedAtMs || (left.id < right.id ? 1 : -1),
  );
}

/** An offer names its agent's pool, and was cut to the quotas of that pool. */
function withChangedPool({ snapshot, before }: RescindInput, offers: Offers): Offers {
  const [former, now] = [agentsById(before.agents), agentsById(snapshot.agents)];
  return offers.filter(
    ({ agent }) =>
      former.has(agent) && former.get(agent)?.pool?.name !== now.get(agent)?.pool?.name,
  );
}

function withChangedUnavailability({ unavailable }: RescindInput, offers: Offers): Offers {
  return offers.filter((offer) => {
    const now = unavailable.get(offer.agent);
    return (
      now?.startMs !== offer.unavailability?.startMs ||
      now?.durationMs !== offer.unavailability?.durationMs
    );
  });
}

function withChangedEstimate({ mode, snapshot, before }: RescindInput, offers: Offers): Offers {
  if (mode !== 'mesos') return [];
  const [former, now] = [agentsById(before.agents), agentsById(snapshot.agents)];
  return offers.filter(({ agent: id, revocable }) => {
    const agent = now.get(id);
    if (agent === undefined || Object.keys(revocable).length === 0) return false;
    return !equal(agent.revocable, former.get(id)?.revocable ?? {});
  });
}

/**
 * Rescinds offers only after a guarantee was raised. In all other cases the allocator has already
 * held back enough resources.
 */
function blockingRaisedGuarantees(input: RescindInput, offers: Offers): Offers {
  const { snapshot, before } = input;
  const gone = new Set(
    poolsWithRaise(before.roles, snapshot.roles).flatMap((pool) => {
      const part = partIn(pool, snapshot, offers);
      return blockingGuarantees(part, part.offers);
    }),
  );
  if (!raisesGuarantee(before.roles, snapshot.roles)) return [...gone];
  const left = offers.filter((offer) => !gone.has(offer));
  return [...gone, ...blockingGuarantees(input, left)];
}

/** Returns one pool as a cluster of its own, in which tainted agents keep guarantees like others. */
function partIn(pool: string, snapshot: AllocatorSnapshot, offers: Offers) {
  const byId = agentsById(snapshot.agents);
  const isInPool = (id: AllocatorAgent['id']): boolean => poolOf(byId.get(id)).name === pool;
  return {
    snapshot: {
      ...snapshot,
      roles: rolesIn(snapshot.roles, pool),
      agents: snapshot.agents.filter(({ id }) => isInPool(id)).map(ignoringTaints),
      allocations: snapshot.allocations.filter(({ agent }) => isInPool(agent)),
    },
    offers: offers.filter(({ agent }) => isInPool(agent)),
  };
}

const ignoringTaints = (agent: AllocatorAgent): AllocatorAgent =>
  backingOf(agent) === 'tainted' ? { ...agent, backing: 'untainted' } : agent;

const poolsWithRaise = (before: readonly RoleSpec[], now: readonly RoleSpec[]): readonly string[] =>
  [...poolsWithQuota(now)].filter((pool) =>
    raisesGuarantee(rolesIn(before, pool), rolesIn(now, pool)),
  );

function raisesGuarantee(before: readonly RoleSpec[], now: readonly RoleSpec[]): boolean {
  const former = new Map(before.map((role) => [role.path, role.guarantees]));
  return now.some(({ path, guarantees }) => !fits(guarantees, former.get(path) ?? {}));
}

/** Whether new policies can rescind an offer although no role exceeds its limits. */
export const mayShiftShares = (before: readonly RoleSpec[], now: readonly RoleSpec[]): boolean =>
  raisesGuarantee(before, now) ||
  poolsWithRaise(before, now).length > 0 ||
  reweighted(before, now).length > 0;

function afterWeightChange(input: RescindInput, offers: Offers): Offers {
  if (input.mode !== 'mesos') return ofRolesWithLessWeight(input, offers);
  const changed = reweighted(input.before.roles, input.snapshot.roles);
  return changed.some((path) => isActive(input.snapshot, path)) ? offers : [];
}

/**
 * Returns the offers of roles that have lost weight relative to their siblings, directly or through
 * an ancestor. Applies only if a role that gained weight can use the freed resources.
 */
function ofRolesWithLessWeight(input: RescindInput, offers: Offers): Offers {
  const changed = reweighted(input.before.roles, input.snapshot.roles);
  if (changed.length === 0) return [];
  const now = weightsOf(input.snapshot.roles);
  const former = weightsOf(input.before.roles);
  const groups = new Set(changed.map(parentPath));
  const parts = new Map<string, number>();
  for (const group of groups) {
    const siblings = siblingsIn(input.snapshot, group);
    for (const path of siblings) {
      const change = partOf(path, siblings, now) - partOf(path, siblings, former);
      parts.set(path, change);
    }
  }
  const gainers = [...parts].filter(([, change]) => change > 0).map(([path]) => path);
  if (!gainers.some((path) => isActive(input.snapshot, path))) return [];
  return offers.filter((offer) =>
    pathAndAncestors(offer.role).some((path) => (parts.get(path) ?? 0) < 0),
  );
}

function partOf(path: string, siblings: ReadonlySet<string>, weights: ReadonlyMap<string, number>) {
  const weightOf = (role: string): number => weights.get(role) ?? 1000;
  return weightOf(path) / siblings.values().reduce((all, role) => all + weightOf(role), 0);
}

/**
 * Returns the sibling role paths that compete for resources. A path competes if the role or one of
 * its sub-roles has frameworks or allocations.
 */
function siblingsIn(snapshot: AllocatorSnapshot, group: string | undefined): ReadonlySet<string> {
  const subscribed = snapshot.frameworks.flatMap(({ roles }) => roles);
  const roles = new Set([...subscribed, ...snapshot.allocations.map(({ role }) => role)]);
  return new Set([...roles].flatMap(pathAndAncestors).filter((path) => parentPath(path) === group));
}

function reweighted(before: readonly RoleSpec[], after: readonly RoleSpec[]): readonly string[] {
  const now = weightsOf(after);
  const former = weightsOf(before);
  return [...new Set([...now.keys(), ...former.keys()])].filter(
    (path) => (now.get(path) ?? 1000) !== (former.get(path) ?? 1000),
  );
}

const weightsOf = (roles: readonly RoleSpec[]): ReadonlyMap<string, number> =>
  new Map(roles.map((role) => [role.path, role.weightMilli]));

/** True if a framework accepts offers in the role or in one of its sub-roles. */
function isActive(snapshot: AllocatorSnapshot, path: string): boolean {
  return snapshot.frameworks.some(
    (framework) =>
      framework.active &&
      framework.roles.some(
        (role) => isWithin(role, path) && !framework.suppressedRoles.includes(role),
      ),
  );
}
