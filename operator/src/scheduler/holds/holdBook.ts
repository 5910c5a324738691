import type { Replaced } from '../../../../common/model/job.ts';
import {
  fits,
  isEmpty,
  min,
  NO_RESOURCES,
  type Resources,
  resourcesOf,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../../common/model/rolePaths.ts';
import { chargeReservations } from '../../allocator/chargeReservations.ts';
import {
  type Hold,
  type HoldState,
  type HoldTarget,
  holdKey,
  isWhole,
} from '../../capacity/hold.ts';
import { type AgentFigures, taskAllocation } from '../../capacity/snapshot.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { HoldTable } from './holdTable.ts';

/** The room that a source wants to hold for one instance. */
export interface HoldRequest extends HoldTarget {
  /** Names the stored record of the request. A record may stay open after its hold has ended. */
  readonly id?: string;
  /** The amounts to hold, including the part that `victims` still use. */
  readonly resources: Resources;
  readonly revocable?: Resources;
  /** The full size of the instance. A growing hold grows up to this size. Default: `resources`. */
  readonly needs?: Resources;
  /** The live tasks that must end before the instance can start. */
  readonly victims: readonly TaskView[];
  /** The quota that this instance takes over from its old task in an update. */
  readonly replaces?: Replaced | undefined;
}

/** One reason to hold room, such as preemptions. It reads everything through `book.table`. */
export interface HoldSource {
  addTo(book: HoldBook): void;
}

/** The *verdict*: a pass's decision about a hold. A hold with live victims waits even if `state` is `usable`. */
export interface Decided {
  readonly state: HoldState;
  /**
   * Room that the instance needs, but that is still used by tasks that are ending and are not
   * victims. The hold does not keep this room yet. Otherwise the agent would seem too full, and the
   * instance of an earlier hold could not start there.
   */
  readonly deferred?: Resources | undefined;
  /** The tasks that use the deferred room. The hold takes the room of each as soon as it ends. */
  readonly deferredFor?: readonly TaskView[] | undefined;
}

interface HoldRules {
  /** Changes whenever a verdict does, or a stored hold ends. */
  readonly version: number;
  readonly verdictOn: (request: HoldRequest) => Decided;
  readonly figuresOf: (agent: string) => AgentFigures | undefined;
  /** Ends the hold if it is over, and then returns true. */
  readonly maybeEnd: (request: HoldRequest) => boolean;
  /** True if the instance with this `holdKey` has a place in a gang that is starting. */
  readonly isStarting: (key: string) => boolean;
}

interface Entry {
  readonly key: string;
  readonly request: HoldRequest;
  readonly hold: Hold;
}

/**
 * Builds the list of holds. Each source, such as preemptions or updates, adds its requests in order
 * of precedence, and the book turns each request into a hold. A hold is *whole* if it covers all
 * that its instance needs, and else *partial* or *growing*. `table.row(key, inputs, derive)` caches
 * a result until the inputs change, or an agent or instance that `derive` has put in `topics`.
 */
export class HoldBook {
  readonly table: HoldTable;
  readonly requests: HoldRequest[] = [];
  /** The holds that were added so far, except those in the state `idle`, which keep no room. */
  readonly holds: Hold[] = [];
  readonly #entries = new Map<string, Entry>();
  readonly #rules: HoldRules;

  constructor(table: HoldTable, rules: HoldRules) {
    this.table = table;
    this.#rules = rules;
  }

  has(instance: Pick<Hold, 'jobKey' | 'instance'>): boolean {
    return this.#entries.has(holdKey(instance));
  }

  /**
   * Turns the request into a hold, and returns the hold. An instance has one such hold, so a
   * second request for the same instance is ignored and returns undefined. So is a partial request
   * for a member of a starting gang, whose place there covers all that it needs.
   */
  add(request: HoldRequest | undefined): Hold | undefined {
    const entry = request && this.#entryOf(request);
    return entry && this.#put(entry);
  }

  /**
   * Like `add`, for the requests of one workload. `read` is not called again while `version` and the
   * rows that it has asked for stay the same, so `version` must change when the workload does.
   */
  addAll(jobKey: string, version: number, read: () => readonly HoldRequest[]): void {
    const entries = this.table.row(`all ${jobKey}`, [version, this.#rules.version], () =>
      read().flatMap((request) => this.#entryOf(request) ?? []),
    );
    for (const entry of entries) this.#put(entry);
  }

  /**
   * Adds a second hold for an instance whose first hold is partial or missing. It has the requested
   * room less what the first keeps on the same agent, and always has the state `waiting`.
   */
  addBeside(request: HoldRequest): void {
    const { hold: first } = this.#entries.get(holdKey(request)) ?? {};
    if (first && isWhole(first)) return;
    const isHere = first?.agent === request.agent && first.state !== 'idle';
    const keptByFirst = isHere ? first.resources : {};
    const entry = this.#entryOf(request, { state: 'waiting', deferred: keptByFirst });
    if (entry) this.#put({ ...entry, key: `${entry.key} beside` });
  }

  #entryOf(request: HoldRequest, given?: Decided): Entry | undefined {
    const hasEnded = this.#rules.maybeEnd(request);
    if (hasEnded) return undefined;
    const verdict = given ?? this.#rules.verdictOn(request);
    return this.table.row(request, [verdict.state, verdict.deferred], ({ topics }) => {
      const key = holdKey(request);
      topics.push(request.agent, key);
      return { key, request, hold: holdOf(request, verdict, this.#rules) };
    });
  }

  #put(entry: Entry): Hold | undefined {
    const { key, request, hold } = entry;
    if (this.#entries.has(key)) return undefined;
    if (request.purpose.covers === 'part' && this.#rules.isStarting(key)) return undefined;
    this.#entries.set(key, entry);
    this.requests.push(request);
    if (hold.state !== 'idle') this.holds.push(hold);
    return hold;
  }
}

/**
 * Builds the hold for a request. The hold excludes the resources that victims still use on the
 * agent, because those resources would otherwise count twice: for the victim and for the hold.
 */
function holdOf(
  request: HoldRequest,
  { state: verdict, deferred = {} }: Decided,
  rules: HoldRules,
): Hold {
  const { victims, id: _id, needs = request.resources, ...target } = request;
  const here = victims.filter(({ agent }) => agent === request.agent);
  const usedByVictims = subtract(resourcesOf(here), reservedForOthers(here, request, rules));
  const revocableOfVictims = here.map(({ revocable }) => revocable);
  const state = stateOf(request, verdict);
  const isGrowing = request.purpose.covers === 'growing' && state !== 'usable';
  const resources = subtract(request.resources, sumOf([usedByVictims, deferred]));
  // The quota that is set aside. A hold that gives up its room only for a guarantee is promised the
  // instance's full size. Any other is promised what it requests, which may be less.
  const promised = request.purpose.yieldsTo === 'guarantees' ? needs : request.resources;
  const { revocable = NO_RESOURCES } = request;
  const needsPodSlot = here.length === 0 && !isGrowing;
  return {
    ...target,
    state,
    resources,
    promise: { resources: promised, revocable, replaces: victims.map(taskAllocation) },
    ...(request.revocable && { revocable: subtract(request.revocable, sumOf(revocableOfVictims)) }),
    podSlots: needsPodSlot ? 1 : 0,
  };
}

/**
 * Returns the room in Reservations that the victims on one agent free, and that `role` may not use.
 * Which Reservation a task uses depends on the other tasks, so this charges the agent's tasks with
 * and without the victims, and takes the difference. A role may use its ancestors' Reservations.
 */
function reservedForOthers(
  victims: readonly TaskView[],
  { role, agent }: HoldTarget,
  { figuresOf }: HoldRules,
): Resources {
  const others = victims.filter((task) => task.role !== role);
  const reserved = sumOf(others.map((task) => task.reserved));
  const figures = isEmpty(reserved) ? undefined : figuresOf(agent);
  if (figures === undefined) return reserved;
  const unusablePartOf = (tasks: readonly TaskView[]): Resources =>
    sumOf(
      chargeReservations(figures.agent, tasks.map(taskAllocation))
        .flatMap(({ reservedParts }) => reservedParts)
        .filter(({ reservation }) => reservation.volume || !isAllocatableTo(reservation.role, role))
        .map(({ amount }) => amount),
    );
  const staying = figures.ledger.tasks.filter((task) =>
    others.every(({ key }) => key !== task.key),
  );
  return min(reserved, subtract(unusablePartOf([...staying, ...others]), unusablePartOf(staying)));
}

/** Returns the verdict, unless the hold is empty, not ready, or not meant for a start. */
function stateOf(request: HoldRequest, verdict: HoldState): HoldState {
  const { purpose, resources, needs = resources, victims } = request;
  if (verdict === 'idle' || (purpose.covers === 'part' && isEmpty(resources))) return 'idle';
  if (victims.length > 0 || purpose.isOnlyKept) return 'waiting';
  if (purpose.covers === 'growing' && !fits(needs, resources)) return 'waiting';
  return verdict;
}
