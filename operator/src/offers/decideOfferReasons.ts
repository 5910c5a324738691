import { countOf } from '../../../common/explain/phrases.ts';
import type { FrameworkId, RolePath } from '../../../common/model/ids.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import type { HeldBack, HoldBackCheck } from '../allocator/types.ts';

/** Why a framework gets no further offers in one of its roles. */
export interface RoleReasons {
  readonly role: string;
  /** Number of offers that the framework has not answered. */
  readonly offers: number;
  /** A human-readable explanation in one sentence. */
  readonly why: string;
  /**
   * Number of agents that are not offered, grouped by the first check that excludes them, largest
   * group first.
   */
  readonly heldBack: readonly Pick<HeldBack, 'check' | 'pool' | 'agents'>[];
}

export interface OfferReasonsInput {
  readonly framework: FrameworkId;
  /** The roles that the framework subscribed with. */
  readonly roles: readonly RolePath[];
  /** The subset of `roles` that the framework's namespace or tier may not use. */
  readonly closed: readonly RolePath[];
  /** The allocator's report of the checks that withhold agents from the framework. */
  readonly heldBack: readonly HeldBack[];
  /** The unanswered offers of all frameworks. */
  readonly offers: readonly Pick<OutstandingOffer, 'framework' | 'role' | 'agent'>[];
  /**
   * Remaining time of the back-off that the framework got for letting offers expire. It gets no
   * offers during this time.
   */
  readonly backOffMs: number;
  /** Returns the time until the framework's last filter in a role expires. */
  readonly filterMs: (role: RolePath) => number;
}

const CLOSED =
  'the role is not open to the namespace of the framework (have it listed in spec.namespaces of the Role, or use the role of the namespace), or not to its tier (spec.tiers of the Role, and spec.tier of the Framework)';
const NO_OBSTACLE = 'nothing prevents offers: they come as soon as there is a node';
const OFFERED_TO_OTHERS = 'other frameworks come first by fair share and hold offers for %';

/**
 * Message for each check. `%` is replaced by the number of agents and `#` by the remaining time.
 */
export const CHECK_MESSAGES = {
  FrameworkInactive:
    'it gets no offers for another #, or until nobody else wants capacity, because it let several offers expire in a row: answer an offer or call REVIVE to end the back-off',
  RoleSuppressed: 'it suppressed the role: call REVIVE to resume offers',
  AgentUnschedulable:
    'its tasks cannot start on %: not ready, frozen, in maintenance, tainted, or running Windows',
  GpuAgentHidden: 'it needs the GPU_RESOURCES capability to get offers from % with GPUs',
  ConstraintNotMet: 'its offer constraints exclude %',
  NothingFree: 'nothing is free on %',
  BelowMinAllocatable: 'free resources are below the minimum offer size on %',
  LimitReached: 'the role or an ancestor role is at its limit, which prevents offers from %',
  HeldForGuarantees: 'the free resources of % are reserved for guarantees of other roles',
  RefusedByFilter:
    'it declined the free resources on %: its last filter expires in #, or earlier if it calls REVIVE',
  NotInLastRun: 'the free resources of % can be offered in the next allocation cycle',
} as const satisfies Record<HoldBackCheck, string>;

/** Returns the answer for a role in which Mezzo's own scheduler has running or pending tasks. */
export const ownReasons = (role: string): RoleReasons => ({
  role,
  offers: 0,
  why: "Mezzo's own scheduler places tasks without offers: status.pending of a job says why it waits",
  heldBack: [],
});

/** Returns the reasons for each role, in the order in which the framework named its roles. */
export function decideOfferReasons(input: OfferReasonsInput): readonly RoleReasons[] {
  const { framework, roles, closed, offers } = input;
  const own = Map.groupBy(
    offers.filter((offer) => offer.framework === framework),
    ({ role }) => role,
  );
  const heldBackIn = Map.groupBy(input.heldBack, ({ role }) => role);
  const withOthers = new Set(
    offers.filter((offer) => offer.framework !== framework).map(({ agent }) => agent),
  ).size;
  return roles.map((role) => {
    const unanswered = own.get(role)?.length ?? 0;
    if (closed.includes(role)) return { role, offers: unanswered, why: CLOSED, heldBack: [] };
    const heldBack = (heldBackIn.get(role) ?? [])
      .map(({ check, pool, agents }) => ({ check, ...(pool !== undefined && { pool }), agents }))
      .toSorted((left, right) => right.agents - left.agents);
    const parts = [
      ...(unanswered === 0 ? [] : [`it has not answered ${countOf(unanswered, 'offer')}`]),
      ...heldBack.flatMap((held) =>
        wordsFor(held, withOthers).map((words) =>
          words.replace(
            '#',
            timeText(held.check === 'FrameworkInactive' ? input.backOffMs : input.filterMs(role)),
          ),
        ),
      ),
    ];
    const why = parts.length === 0 ? NO_OBSTACLE : parts.join('; ');
    return { role, offers: unanswered, why, heldBack };
  });
}

function wordsFor(
  { check, pool, agents }: Pick<HeldBack, 'check' | 'pool' | 'agents'>,
  withOthers: number,
): readonly string[] {
  const words = CHECK_MESSAGES[check].replace('%', countOf(agents, 'node'));
  if (pool !== undefined) return [`in pool ${pool}, ${words}`];
  return check === 'NothingFree' && withOthers > 0
    ? [words, OFFERED_TO_OTHERS.replace('%', countOf(withOthers, 'node'))]
    : [words];
}

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/**
 * Formats a duration as `40 s`, `5 min` or `3 h`. Rounds up, so that the wait is never understated.
 */
function timeText(ms: number): string {
  if (ms < 2 * MINUTE) return `${Math.max(1, Math.ceil(ms / 1_000))} s`;
  return ms < 2 * HOUR ? `${Math.ceil(ms / MINUTE)} min` : `${Math.ceil(ms / HOUR)} h`;
}
