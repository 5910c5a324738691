import { type FrameworkId, frameworkId, type RolePath } from '../../../../../common/model/ids.ts';
import { fits, isEmpty, type Resources, resources } from '../../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../../common/model/rolePaths.ts';
import type { Toleration } from '../../../../../common/model/taints.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import type { FrameworkObject } from '../../../../../common/schema/mezzoKinds.ts';
import { poolsAmong, rolesIn } from '../../../allocator/poolRoles.ts';
import { hasReclaim } from '../../../allocator/sharingAt.ts';
import type { AllocatorFramework } from '../../../allocator/types.ts';
import { poolOfAgentOrDefault } from '../../../capacity/poolBook.ts';
import { roleTableOf } from '../../../capacity/roleTable.ts';
import type { AllocationState } from '../../../offers/allocationState.ts';
import type { World } from '../../../runtime/world.ts';
import { guaranteesOf } from '../../../sharing/levels.ts';
import { classOf, mapBound } from '../../../sharing/taskClasses.ts';
import type { ClassDemand } from '../gatherSupply.ts';
import { agentsByPool } from '../poolRoutes.ts';
import { backOffEndMs } from './decideBackOff.ts';
import { decideReach, type Reach, type ReachRules } from './decideReach.ts';
import { openRecordOf, tierOf } from './frameworkWorkloads.ts';

/**
 * A framework that seems to need more room in one role and pool. Frameworks do not declare their
 * demand, so Mezzo assumes that one needs more unless it suppresses or ignores its offers.
 */
export interface Want {
  readonly id: FrameworkId;
  readonly object: FrameworkObject;
  readonly role: RolePath;
  readonly pool: string;
  readonly reach: Reach;
  readonly tolerations: readonly Toleration[];
  /**
   * The sizes of the pool's offers that the framework has not answered, or has recently left unused.
   */
  readonly unused: readonly Resources[];
  /** The minimum offer sizes that the framework has asked for in this role. */
  readonly minimums: readonly Resources[];
}

interface Options {
  readonly world: World;
  readonly clock: Clock;
  readonly allocation: Pick<
    AllocationState,
    'answers' | 'member' | 'offersOf' | 'roles' | 'snapshot'
  >;
}

/** How long a computed `Reach` is cached. */
const REACH_MS = 10_000;
/**
 * Entitlements are computed from whole tasks, but the size of a framework's tasks is unknown. Its
 * demand is therefore modelled as this many small tasks per agent.
 */
const SLICES = 100;

/** Infers the demand of external frameworks from the way they answer their offers. */
export class FrameworkWants {
  readonly #options: Options;
  #reaches = { atMs: 0, byRules: new Map<string, Reach>() };
  #wants: readonly Want[] = [];

  constructor(options: Options) {
    this.#options = options;
  }

  /**
   * Lists the frameworks that seem to need more room. The list is empty if no role has reclaim
   * turned on and no room is being gathered, because no decision reads the list then.
   */
  refresh(isGathering: boolean): readonly Want[] {
    const { world, allocation } = this.#options;
    const objects = isGathering || hasReclaim(allocation.roles()) ? world.frameworks.list() : [];
    this.#wants = objects.flatMap((object) => {
      const member = allocation.member(frameworkId(object.spec.frameworkId ?? ''));
      if (member?.active !== true || object.status?.connected !== true) return [];
      const { roleOf } = roleTableOf(world.roles.list(), world.quotas.list());
      return member.roles
        .filter((role) => roleOf.get(role)?.spec.tiers?.includes(tierOf(object)) ?? true)
        .flatMap((role) => this.#wantsOf(object, member, role));
    });
    return this.#wants;
  }

  /**
   * Returns the demand of the frameworks that the last `refresh` listed, as input for computing the
   * entitlements. Each framework is assumed to demand the whole capacity of the agents that it may
   * be offered.
   */
  demand(): readonly ClassDemand[] {
    return this.#wants.map(({ object, role, pool, reach, tolerations }) => {
      const slices = reach.agents.size * SLICES;
      const size = resources(mapBound(reach.total, (amount) => Math.ceil(amount / slices)));
      const rank = { role, tier: tierOf(object), priority: 0 };
      return {
        ...classOf(rank, { resources: size, jobUid: undefined }),
        pool,
        count: slices,
        tolerations,
      };
    });
  }

  #wantsOf(object: FrameworkObject, member: AllocatorFramework, role: RolePath): readonly Want[] {
    const { world, allocation, clock } = this.#options;
    const { id } = member;
    if (member.suppressedRoles.includes(role)) return [];
    const { revivedAtMs } = allocation.answers.of(id, role);
    const backOff = object.status?.reclaim?.backOffs.find((entry) => entry.role === role);
    if (clock.nowMs() < backOffEndMs(backOff, revivedAtMs)) return [];
    // Count unanswered offers as unused: a framework that ignores an offer probably has enough
    // room. Do not count them while Mezzo preempts for the framework. An unanswered offer may then
    // contain the room that the preemption has just freed.
    const unanswered = Map.groupBy(
      openRecordOf(object) ? [] : allocation.offersOf(id),
      ({ agent }) => poolOfAgentOrDefault(world.nodes, agent),
    );
    const minimums = member.minAllocatableByRole?.[role] ?? [];
    return poolsAmong(allocation.snapshot().snapshot.agents).flatMap(({ name: pool }) => {
      const rules = this.#rulesOf(member, role, pool);
      if (rules.guaranteed.length === 0 && !hasReclaim(allocation.roles())) return [];
      const reach = this.#reachOf(rules, pool);
      const unused = [...allocation.answers.unusedIn(id, role, pool)];
      for (const offer of unanswered.get(pool) ?? [])
        if (offer.role === role) unused.push(offer.resources);
      if (isEmpty(reach.unit) || unused.some((offer) => fits(reach.unit, offer))) return [];
      return { id, object, role, pool, reach, tolerations: rules.tolerations, unused, minimums };
    });
  }

  #rulesOf(member: AllocatorFramework, role: RolePath, pool: string): ReachRules {
    const roles = this.#options.allocation.roles();
    return {
      seesGpus: member.capabilities.gpu,
      tolerations: member.tolerations ?? [],
      constraints: member.constraints?.[role],
      guaranteed: pathAndAncestors(role).flatMap((path) =>
        Object.keys({ ...guaranteesOf(roles, path), ...guaranteesOf(rolesIn(roles, pool), path) }),
      ),
    };
  }

  #reachOf(rules: ReachRules, pool: string): Reach {
    const { allocation, clock } = this.#options;
    const atMs = clock.monotonicMs();
    if (atMs - this.#reaches.atMs >= REACH_MS) this.#reaches = { atMs, byRules: new Map() };
    const { byRules } = this.#reaches;
    const key = JSON.stringify([rules, pool]);
    const reach =
      byRules.get(key) ??
      decideReach(agentsByPool(allocation.snapshot().snapshot.agents).get(pool) ?? [], rules);
    byRules.set(key, reach);
    return reach;
  }
}
