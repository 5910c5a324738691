import {
  fits,
  isEmpty,
  type Resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { type Hold, type HoldState, type HoldTarget, holdKey } from '../../capacity/hold.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/** The room that a source wants to hold for one instance. */
export interface HoldRequest extends HoldTarget {
  /** The amounts to hold, including the part that `victims` still use. */
  readonly resources: Resources;
  readonly revocable?: Resources;
  /** The size of the instance, if the hold may grow up to it. Default: `resources`. */
  readonly needs?: Resources;
  /** The live tasks that must end before the instance can start. */
  readonly victims: readonly TaskView[];
  /** The resources of the task that the instance succeeds: see `TaskGroup.replaces`. */
  readonly replaces?: Resources | undefined;
}

/** Reads one kind of object, and requests the holds that follow from it. */
export interface HoldSource {
  addTo(book: HoldBook): void;
}

/** Collects the requests of all sources in order, and turns each request into a hold. */
export class HoldBook {
  readonly #requests = new Map<string, HoldRequest>();
  readonly #holds: Hold[] = [];
  readonly #verdictOn: (request: HoldRequest) => HoldState;

  constructor(verdictOn: (request: HoldRequest) => HoldState) {
    this.#verdictOn = verdictOn;
  }

  get requests(): readonly HoldRequest[] {
    return [...this.#requests.values()];
  }

  /** The holds so far, without the idle ones. */
  get holds(): readonly Hold[] {
    return this.#holds;
  }

  has(instance: Pick<Hold, 'jobKey' | 'instance'>): boolean {
    return this.#requests.has(holdKey(instance));
  }

  /** Returns the new hold. An instance has at most one, so a second request for it is ignored. */
  add(request: HoldRequest): Hold | undefined {
    if (this.has(request)) return undefined;
    this.#requests.set(holdKey(request), request);
    const hold = holdOf(request, this.#verdictOn(request));
    if (hold.state !== 'idle') this.#holds.push(hold);
    return hold;
  }
}

/**
 * Returns the room that is held now. The resources that victims still use on the agent are left
 * out, so that the agent is not charged twice for them.
 */
function holdOf(request: HoldRequest, verdict: HoldState): Hold {
  const { victims, needs: _needs, ...target } = request;
  const here = victims.filter(({ agent }) => agent === request.agent);
  // The reserved resources of another role's victim may be unavailable to this role.
  const used = here.map(({ role, resources, reserved }) =>
    role === request.role ? resources : subtract(resources, reserved),
  );
  const borrowed = here.map(({ revocable }) => revocable);
  const state = stateOf(request, verdict);
  const isGrowing = request.purpose.covers === 'growing' && state !== 'usable';
  return {
    ...target,
    state,
    resources: subtract(request.resources, sumOf(used)),
    ...(request.revocable && { revocable: subtract(request.revocable, sumOf(borrowed)) }),
    podSlots: here.length > 0 || isGrowing ? 0 : 1,
  };
}

/** The first rule that applies gives the state. */
function stateOf(request: HoldRequest, verdict: HoldState): HoldState {
  const { purpose, resources, needs = resources, victims } = request;
  if (verdict === 'idle' || (purpose.covers === 'part' && isEmpty(resources))) return 'idle';
  if (victims.length > 0) return 'waiting';
  if (purpose.covers === 'growing' && !fits(needs, resources)) return 'waiting';
  return verdict;
}
