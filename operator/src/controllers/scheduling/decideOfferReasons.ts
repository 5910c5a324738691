import type { HeldBack, HoldBackCheck } from '../../allocator/types.ts';
import type { FrameworkId, RolePath } from '../../model/ids.ts';
import type { OutstandingOffer } from '../../state/offerBook.ts';

/** Why a framework is offered nothing more in one of its roles. */
export interface RoleReasons {
  readonly role: string;
  /** Offers that it has not answered. */
  readonly offers: number;
  /** For people, in one sentence. */
  readonly why: string;
  /** Agents that it is not offered, by the first check that keeps them back; most agents first. */
  readonly heldBack: readonly Pick<HeldBack, 'check' | 'agents'>[];
}

export interface OfferReasonsInput {
  readonly framework: FrameworkId;
  /** Those it subscribed with. */
  readonly roles: readonly RolePath[];
  /** Those of `roles` that are not open to its namespace. */
  readonly closed: readonly RolePath[];
  /** What the allocator says of the framework. */
  readonly heldBack: readonly HeldBack[];
  /** The unanswered offers of all frameworks. */
  readonly offers: readonly Pick<OutstandingOffer, 'framework' | 'role' | 'agent'>[];
  /** Time left in which the framework gets no offers, since it let some expire. */
  readonly backOffMs: number;
  /** Time left until the last of its filters in a role expires. */
  readonly filterMs: (role: RolePath) => number;
}

const CLOSED =
  'the role is not open to the namespace of the framework (spec.namespaces of the Role)';
const NOTHING = 'nothing prevents offers: they come as soon as there is an agent';
const TAKES_TURNS = 'others, ahead by fair share, hold offers of %';

/** `%` stands for the agents, `#` for the time that is left. */
const WORDS = {
  FrameworkInactive:
    'it gets no offers for # more, since it let several expire in a row: an answer or REVIVE ends that',
  RoleSuppressed: 'it suppressed the role: REVIVE ends that',
  AgentUnschedulable: 'no task of it can start on %: not ready, frozen, in maintenance, or tainted',
  GpuAgentHidden: 'it lacks the capability GPU_RESOURCES for the GPUs of %',
  ConstraintNotMet: 'its offer constraints exclude %',
  NothingFree: 'nothing is free on %',
  BelowMinAllocatable: 'less than the smallest offer is free on %',
  LimitReached: 'the role, or one above it, is at its limit, which prevents offers of %',
  HeldForGuarantees: 'kept for guarantees of other roles, or for the next offers: %',
  RefusedByFilter:
    'it declined what is free on %: its last filter expires in #, unless it calls REVIVE before',
} as const satisfies Record<HoldBackCheck, string>;

/** By role, in the order in which the framework named them. */
export function decideOfferReasons(input: OfferReasonsInput): readonly RoleReasons[] {
  const { framework, roles, closed, offers } = input;
  const own = Map.groupBy(
    offers.filter((one) => one.framework === framework),
    ({ role }) => role,
  );
  const heldBackIn = Map.groupBy(input.heldBack, ({ role }) => role);
  const withOthers = new Set(
    offers.filter((one) => one.framework !== framework).map(({ agent }) => agent),
  ).size;
  return roles.map((role) => {
    const unanswered = own.get(role)?.length ?? 0;
    if (closed.includes(role)) return { role, offers: unanswered, why: CLOSED, heldBack: [] };
    const heldBack = (heldBackIn.get(role) ?? [])
      .map(({ check, agents }) => ({ check, agents }))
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
    const why = parts.length === 0 ? NOTHING : parts.join('; ');
    return { role, offers: unanswered, why, heldBack };
  });
}

function wordsFor(
  { check, agents }: Pick<HeldBack, 'check' | 'agents'>,
  withOthers: number,
): readonly string[] {
  const words = WORDS[check].replace('%', countOf(agents, 'agent'));
  return check === 'NothingFree' && withOthers > 0
    ? [words, TAKES_TURNS.replace('%', countOf(withOthers, 'agent'))]
    : [words];
}

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** `40 s`, `5 min`, `3 h`: rounded up, as less would be a promise. */
function timeText(ms: number): string {
  if (ms < 2 * MINUTE) return `${Math.max(1, Math.ceil(ms / 1_000))} s`;
  return ms < 2 * HOUR ? `${Math.ceil(ms / MINUTE)} min` : `${Math.ceil(ms / HOUR)} h`;
}

const countOf = (number: number, thing: string): string =>
  `${number} ${thing}${number === 1 ? '' : 's'}`;
