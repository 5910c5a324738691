import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { entryOf, lazy } from '../../../common/model/memo.ts';
import { DEFAULT_POOL, POOL_ATTRIBUTE, poolOf } from '../../../common/model/pools.ts';
import { fits, min, type Resources, subtract } from '../../../common/model/resources.ts';
import type { Room, RoomSearch, Rooms } from '../allocator/rooms.ts';
import type { Allocation } from '../allocator/types.ts';
import { type Hold, isUsable } from '../capacity/hold.ts';
import { takesAwaitedQuota } from './awaitedQuota.ts';
import { failedCheck } from './fitChecks.ts';
import { GuaranteeGuard, type GuaranteeInput } from './guaranteeGuard.ts';
import { type HeldQuotaInput, isGuarded, quotaOf, requestIn } from './heldQuota.ts';
import { JobPlaces } from './jobPlaces.ts';
import { stepRank } from './poolSteps.ts';
import { quotaVeto, SCHEDULER_CHECKS } from './quotaChecks.ts';
import { needOf, type Sample, sampleHosts, sampleSize } from './sampleHosts.ts';
import { unusedDevices } from './scarceDevices.ts';
import { Simulation, type SimulationInput } from './simulation.ts';
import { StepSearch } from './stepSearch.ts';

export interface MatchInput extends Omit<SimulationInput<Room>, 'hosts' | 'quota'> {
  readonly rooms: Rooms;
  /** Enters a placement in the ledger that `rooms` reads. */
  readonly charge: (placement: Placement) => void;
  readonly holds: readonly Hold[];
  /** The waiting tasks that have a hold. Each counts as a Pod on the agent of its hold. */
  readonly holders: ReadonlyMap<PendingTask, Hold>;
  /** Called at most once, and only if a task finds room. */
  readonly quota: () => Omit<HeldQuotaInput, 'holds'> & { guarantees?: GuaranteeInput | undefined };
  /** Returns the outstanding offers whose answer the task may still wait for. */
  readonly awaitedOffers: (task: PendingTask) => readonly Omit<Allocation, 'kind'>[];
}

export interface Placement {
  readonly kind: 'placed';
  readonly task: PendingTask;
  readonly agent: AgentId;
  /** The part of the task's resources that comes from reservations. */
  readonly reserved: Resources;
  /** The hold in which the task starts. */
  readonly hold: Hold | undefined;
}

/** Says which obstacles a task has met, apart from agents without enough room. */
export interface Miss {
  readonly kind: 'missed';
  /** Set if a quota was an obstacle. It is `RoomSearch.allowance` at that time. */
  readonly allowance?: readonly number[] | undefined;
  /** True if a rule about other Pods was an obstacle. */
  readonly isRuled?: boolean;
  /** The agents on which an obstacle may end without an event. */
  readonly recheck?: readonly AgentId[] | 'all';
}

/** The task would start in a pool in which it has no turn now. */
interface Elsewhere {
  readonly kind: 'elsewhere';
  readonly pool: string;
}

interface Scope {
  /** The pools in which the task has a turn. If unset, it needs none. */
  readonly turnIn?: readonly string[] | undefined;
  /** The number of the group's tasks that may be placed in this round. */
  readonly count: number;
  /** The only agents that can have room. Default: all. */
  readonly among?: Iterable<AgentId> | undefined;
}

/**
 * Chooses the agents of the tasks of one round. The allocator says where the role has room and
 * quota, `sampleHosts` applies the fit checks, and `JobPlaces` ranks the sample.
 *
 * Guarantees: room that is held for an instance goes to that instance only. No tier exceeds its
 * limit. No task takes quota that a hold will need, or that another job's update keeps for a
 * rollback.
 * Assumes: the Pods of the placed tasks are not launched until the round ends.
 */
export class Matcher {
  /** The number of agents that were read in searches of the whole cluster. */
  scanned = 0;
  /** The holds in which a task can start now. Their tasks should be placed first. */
  readonly served = new Set<Hold>();
  /** The holds whose task has its room, but must let other holders start first. */
  readonly early = new Set<Hold>();
  readonly #input: MatchInput;
  /** The holds that the allocator includes in the rooms of their role, by agent. */
  readonly #held: Map<AgentId, readonly Hold[]>;
  /** The tasks of a group share a sample, unless they have a hold. */
  readonly #rankings = new Map<TaskGroup, JobPlaces<Room>>();
  readonly #checks = lazy(() => checksOf(this.#input, this.served));

  /** `mayStart` says which of the holders will be tried. */
  constructor(input: MatchInput, mayStart: (holder: PendingTask) => boolean) {
    this.#input = input;
    const own = input.holds.filter(({ framework }) => framework === undefined);
    this.#held = Map.groupBy(own, ({ agent }) => agent);
    for (const [task, hold] of input.holders) {
      if (!isUsable(hold) || !mayStart(task)) continue;
      const search = input.rooms.search(needOf(task.group));
      const room = search.on(hold.agent);
      if (room && isEnough(room, task.group) && search.allows(room)) this.served.add(hold);
    }
  }

  /** Places and charges the task, or says why it has no place. */
  place(task: PendingTask, scope: Scope): Placement | Miss | Elsewhere {
    const hold = this.#input.holders.get(task);
    const nominate = (by: 1 | -1) =>
      hold && this.#checks().simulation.nominate(task.group, hold.agent, by);
    const search = new StepSearch(this.#input.rooms, task.group);
    nominate(-1);
    const found = this.#choose(task, search, scope);
    if (scope.among === undefined) this.scanned += search.scanned;
    if (!('kind' in found) && scope.turnIn?.includes(poolOf(found.agent).name) !== false)
      return this.#take(task, found);
    nominate(1);
    if (!('kind' in found)) return { kind: 'elsewhere', pool: poolOf(found.agent).name };
    return search.isOverQuota ? { ...found, allowance: search.whole.allowance } : found;
  }

  #choose(task: PendingTask, search: StepSearch, scope: Scope): Room | Miss {
    const [{ group }, { whole }] = [task, search];
    const hold = this.#input.holders.get(task);
    const isAllowed = this.#allowedFor(task, whole);
    const known = hold
      ? undefined
      : this.#rankings
          .get(group)
          ?.best((host) => this.#isFree(host, whole, group) && isAllowed(host));
    if (known) return this.#quotaMiss(task, whole) ?? this.#unlessWasteful(task, known);
    // The hosts of earlier steps stay in the sample, because a rule may admit the next task there.
    const sample: Sample = { hosts: [], isRuled: false, recheck: [] };
    let best: Room | undefined;
    for (const inStep of search.steps()) {
      const rooms = this.#roomsFor(group, inStep, { ...scope, hold });
      const first = rooms.next().value;
      if (first === undefined) continue;
      const miss = this.#quotaMiss(task, whole);
      if (miss !== undefined) return miss;
      const { simulation } = this.#checks();
      const size = sampleSize(group, hold ? 1 : scope.count);
      sampleHosts(chain([first], rooms), simulation, { group, size, isAllowed, sample });
      sample.hosts.sort((left, right) => (left.agent.id < right.agent.id ? -1 : 1));
      const ranking = new JobPlaces(simulation, group, sample.hosts);
      if (hold === undefined) this.#rankings.set(group, ranking);
      best = ranking.best(isAllowed, hold?.agent);
      if (best && !simulation.contextOf(group).refusals?.has(best.agent.id)) break;
    }
    const { isRuled, recheck } = sample;
    return best ? this.#unlessWasteful(task, best) : { kind: 'missed', isRuled, recheck };
  }

  /** Returns a test for the vetoes that end without an event. */
  #allowedFor(task: PendingTask, search: RoomSearch): (host: Room) => boolean {
    const hold = this.#input.holders.get(task);
    const byPool = new Map<string, boolean>();
    // The caller reports a miss that holds in every pool.
    const hasQuotaIn = (pool: string): boolean =>
      entryOf(
        byPool,
        pool,
        () => !this.#quotaMiss(task, search, pool) || this.#quotaMiss(task, search) !== undefined,
      );
    return (host) =>
      !this.#isTooEarly(task, host.agent.id) &&
      hasQuotaIn(poolOf(host.agent).name) &&
      ((host.agent.id === hold?.agent && this.served.has(hold)) ||
        this.#checks().guarantees?.allows(task.group, host) !== false);
  }

  /**
   * True if the task would keep its topology spread only thanks to holders, which may never start.
   * The held members of a gang start together.
   * Source: kube-scheduler's `RunFilterPluginsWithNominatedPods` also checks with and without them.
   */
  #isTooEarly(task: PendingTask, agent: AgentId): boolean {
    const [{ group }, hold] = [task, this.#input.holders.get(task)];
    if (!group.placement?.spread.length || (group.gang && hold)) return false;
    const fault = this.#checks().withoutHolders?.contextOf(group).rules?.podFault(agent);
    if (fault?.code !== 'TopologySpread') return false;
    if (hold?.agent === agent) this.early.add(hold);
    return true;
  }

  /** A room of an earlier turn may have been offered since, or its quota may be used up. */
  #isFree({ agent }: Room, search: RoomSearch, group: TaskGroup): boolean {
    return this.#roomsFor(group, search, { among: [agent.id] }).next().done !== true;
  }

  /** Yields the rooms that are large enough without the holds of others, and that quotas allow. */
  *#roomsFor(
    group: TaskGroup,
    search: RoomSearch,
    { among, hold }: Pick<Scope, 'among'> & { readonly hold?: Hold | undefined },
  ): Generator<Room, undefined> {
    const own = hold && isUsable(hold) ? hold : undefined;
    // A gang member uses only its held room, because the agents of all members were chosen together.
    const others = own && group.gang ? [] : search.rooms(among, own?.agent);
    for (let room of chain(search.rooms(own ? [own.agent] : []), others)) {
      for (const other of this.#held.get(room.agent.id) ?? [])
        if (other !== own && other.role === group.role) room = withoutHold(room, other);
      if (isEnough(room, group) && search.allows(room)) yield room;
    }
  }

  /** Applies the limit of the tier, and the quota that holds and updates keep, also in `pool`. */
  #quotaMiss(task: PendingTask, search: RoomSearch, pool?: string): Miss | undefined {
    const { group } = task;
    const { simulation, takesAwaited, guards } = this.#checks();
    const hold = this.#input.holders.get(task);
    const served = hold && this.served.has(hold) ? hold : undefined;
    const request = { ...requestIn(served, group), pool };
    const isKept =
      quotaVeto(simulation.quota, request, SCHEDULER_CHECKS) !== undefined ||
      (served === undefined && takesAwaited(simulation.quota, group, pool)) ||
      (hold === undefined && guards.some((guard) => isGuarded(guard, group, pool)));
    if (!isKept) return undefined;
    return served === undefined && search.isOverTierLimit
      ? { kind: 'missed', allowance: search.allowance }
      : { kind: 'missed', recheck: 'all' };
  }

  /** Most offers are declined, so a task takes no later pool or scarce device while it may do better. */
  #unlessWasteful(task: PendingTask, host: Room): Room | Miss {
    const { group } = task;
    const { simulation } = this.#checks();
    const [context, scarce] = [simulation.contextOf(group), simulation.scarceDevices];
    const unused = unusedDevices(scarce, host.agent.id, group);
    const { pools } = this.#input.rooms;
    if ((unused === 0 && pools.length === 1) || this.#input.holders.has(task)) return host;
    const stepsBehind = (agent: AgentId): number => {
      const name = context.attributesOf(agent)[POOL_ATTRIBUTE];
      const pool = pools.find((each) => each.name === name) ?? DEFAULT_POOL;
      return stepRank(pool, group) - stepRank(poolOf(host.agent), group);
    };
    const isBetterOffered = this.#input
      .awaitedOffers(task)
      .some(
        (offer) =>
          (stepsBehind(offer.agent) || unusedDevices(scarce, offer.agent, group) - unused) < 0 &&
          !failedCheck({ ...offer, agent: { id: offer.agent, schedulable: true } }, context),
      );
    return isBetterOffered ? { kind: 'missed', recheck: 'all' } : host;
  }

  #take(task: PendingTask, host: Room): Placement {
    const [{ group }, agent] = [task, host.agent.id];
    const { rooms, holders, charge } = this.#input;
    const { simulation, withoutHolders, guarantees } = this.#checks();
    const own = holders.get(task);
    const hold = own?.agent === agent && own.role === group.role && isUsable(own) ? own : undefined;
    const reserved = min(group.resources, host.reserved);
    const placement = { kind: 'placed', task, agent, reserved, hold } as const;
    if (hold === undefined) guarantees?.charge(group, host);
    else this.#held.set(agent, this.#held.get(agent)?.filter((other) => other !== hold) ?? []);
    for (const each of [simulation, withoutHolders]) each?.place(group, { ...host });
    if (hold !== undefined) simulation.refundHold(hold, subtract(hold.resources, reserved));
    charge(placement);
    for (const [other, ranking] of this.#rankings) {
      if (other === group && own === undefined) ranking.notePlaced(agent);
      else if (other.jobUid === group.jobUid) this.#rankings.delete(other);
      ranking.update(
        agent,
        () => this.#roomsFor(other, rooms.search(needOf(other)), { among: [agent] }).next().value,
      );
    }
    return placement;
  }
}

function checksOf(input: MatchInput, served: ReadonlySet<Hold>) {
  const { holders, podSlots } = input;
  const { guarantees, ...use } = input.quota();
  // A framework's hold counts in no tier here, but its `guard` keeps the quota that it needs.
  const holds = input.holds.map((hold) => (hold.framework ? { ...hold, resources: {} } : hold));
  // A hold takes a Pod slot even before its task is pending. `nominate` takes those of the others.
  const nominated = new Set(holders.values());
  const early = holds.filter((hold) => hold.podSlots > 0 && !nominated.has(hold));
  const earlyOn = Map.groupBy(early, ({ agent }) => agent);
  const simulation = new Simulation<Room>({
    ...input,
    hosts: [],
    podSlots: podSlots && {
      left: (agent) => podSlots.left(agent) - (earlyOn.get(agent)?.length ?? 0),
    },
    quota: quotaOf({ ...use, holds }, served),
  });
  for (const [{ group }, { agent }] of holders) simulation.nominate(group, agent, 1);
  return {
    simulation,
    withoutHolders:
      holders.size > 0
        ? new Simulation<Room>({ ...input, hosts: [], quota: undefined })
        : undefined,
    guards: holds.filter(({ guard }) => guard !== undefined),
    takesAwaited: takesAwaitedQuota(holds),
    guarantees: guarantees && new GuaranteeGuard(guarantees),
  };
}

const isEnough = (room: Room, { resources, revocable }: TaskGroup): boolean =>
  fits(resources, room.resources) && fits(revocable, room.revocable);

const withoutHold = (room: Room, hold: Hold): Room => ({
  ...room,
  resources: subtract(room.resources, hold.resources),
  revocable: subtract(room.revocable, hold.revocable ?? {}),
});

function* chain<Item>(first: Iterable<Item>, second: Iterable<Item>): Generator<Item, void> {
  yield* first;
  yield* second;
}
