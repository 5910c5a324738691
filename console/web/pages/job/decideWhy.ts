import { capital } from '../../../words/capital.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { filterFor, type Needs } from './filterFor.ts';

/** `status.pending` of a job. */
export interface Pending {
  readonly instances: number;
  readonly since?: string | undefined;
  readonly position?: number | undefined;
  readonly summary: string;
  readonly heldBack?:
    | readonly {
        readonly check: string;
        readonly cause?: string | undefined;
        readonly agents: number;
        readonly nearestAgent?: string | undefined;
        readonly shortfall?: { readonly [name: string]: string | number } | undefined;
      }[]
    | undefined;
}

export interface WhyRow {
  readonly text: string;
  readonly agents: number;
  readonly nearest?: string | undefined;
  readonly lacks?: string;
  /** Filter text that finds these agents on the agents page. */
  readonly filter?: string | undefined;
  readonly fits?: true;
}

export interface Why {
  /** Heading, such as `7 instances wait: role eng/web is at its limit`. */
  readonly title: string;
  /** The rest of the operator's message, unchanged: `kubectl describe` shows the same. */
  readonly text: string;
  /**
   * Set if a role's limit is the cause. The page then lists the jobs that consume the limit,
   * instead of the agents.
   */
  readonly limit?: { readonly role: string; readonly resource: string };
  readonly rows: readonly WhyRow[];
}

/** Texts for the checks and causes in `status.pending.heldBack`; `%` is the part after the colon. */
const CHECKS: { readonly [check: string]: string } = {
  Insufficient: 'Too little % free',
  InsufficientRevocable: 'Too little % to lend',
  ForeignPods: 'Filled by Pods that Mezzo does not manage',
  ReservedForRole: 'Reserved for role %',
  HeldForThisJob: 'Held for an instance of this job',
  HeldForOtherJob: 'Held for another job',
  StuckTerminating: 'Occupied by Pods stuck in Terminating',
  RoleLimit: 'Outside the reservations, and the role is at its limit',
  KeptForRollback: 'Outside the reservations, and the limit is kept for a rollback',
  HeldForGuarantee: 'Kept for the guarantee of %',
  Constraint: 'Constraint on %',
  GangDomain: "Outside the gang's domain %",
  Claim: 'Volume of % is elsewhere',
  TaskRefused: 'The node refused it: %',
  NodeNotReady: 'Node is not ready',
  AgentSuspect: 'Node may be down',
  AwaitingDaemonSets: 'Node is starting',
  NodeCordoned: 'Node is cordoned',
  NodeTainted: 'Taint %',
  NodeSelector: 'Not selected by the template',
  OperatingSystem: 'Does not run %',
  HostPort: 'Port % is taken',
  InMaintenance: 'In maintenance',
  AgentFrozen: 'Frozen',
  PodAffinity: 'podAffinity: no matching Pod',
  PodAntiAffinity: 'podAntiAffinity in its %',
  AvoidedByPods: 'Avoided by Pods in its %',
};

export function checkText(check: string): string {
  const at = check.indexOf(':');
  const [kind, rest] = at < 0 ? [check, ''] : [check.slice(0, at), check.slice(at + 1)];
  return CHECKS[kind]?.replace('%', rest) ?? check;
}

const LIMIT = /^role (\S+) is at its limit: (\S+) /;
/** Matches sentences about agents. The table already shows that information. */
const AGENT_SENTENCE = /^\d+ agents? /;

/**
 * Adds thousands separators to standalone integers, but not to digits in times, names or fractions.
 */
const grouped = (text: string): string =>
  text.replace(/(?<!\S)\d{4,}(?=[,;.]?(?:\s|$))/g, (digits) => numberText(Number(digits)));

/**
 * Explains why instances of a job are pending. `agents` is the total number of agents; `needs` is
 * the request of one instance.
 */
export function decideWhy(
  pending: Pending & { readonly noun?: 'instance' | 'Pod' },
  agents: number,
  needs: Needs = {},
): Why {
  const { instances, summary, heldBack = [], noun = 'instance' } = pending;
  const waits = countText(instances, `${noun} waits`, `${noun}s wait`);
  const limit = LIMIT.exec(summary);
  const cut = limit === null ? summary.indexOf('; ') : summary.indexOf(': ');
  const first = cut < 0 ? summary : summary.slice(0, cut);
  const rest = cut < 0 ? '' : summary.slice(cut + 2);
  const sentences =
    limit === null ? rest.split('; ').filter((sentence) => !AGENT_SENTENCE.test(sentence)) : [rest];
  const held = heldBack.reduce((sum, entry) => sum + entry.agents, 0);
  return {
    title: `${waits}: ${grouped(first)}`,
    // A sentence about a limit starts with a resource name, so it is not capitalized.
    text: grouped(
      sentences
        .filter((sentence) => sentence !== '')
        .map((sentence) => (limit === null ? capital(sentence) : sentence))
        .join('. '),
    ),
    ...(limit === null ? {} : { limit: { role: limit[1] ?? '', resource: limit[2] ?? '' } }),
    rows: [
      ...heldBack.map(({ check, cause, agents: count, nearestAgent, shortfall }) => ({
        text: checkText(cause ?? check),
        agents: count,
        nearest: nearestAgent,
        lacks: Object.entries(shortfall ?? {})
          .map(([name, amount]) => `${shortAmount(String(amount))} ${name}`)
          .join(', '),
        filter: filterFor(check, needs),
      })),
      // If no agent is listed, the operator has not checked the agents.
      ...(held > 0 && agents > held
        ? [{ text: 'Has room', agents: agents - held, fits: true as const }]
        : []),
    ],
  };
}

/** A quantity in readable form: `0.5`, not `500m`; `1.2 GiB`, not `1229Mi`. */
export function shortAmount(quantity: string): string {
  const [, digits = '', unit = ''] = /^([\d.]+)(m|[KMGT]i)?$/.exec(quantity) ?? [];
  if (digits === '') return quantity;
  if (unit === 'm') return numberText(Number(digits) / 1000);
  if (unit === '') return numberText(Number(digits));
  if (unit === 'Mi' && Number(digits) >= 1024) return `${numberText(Number(digits) / 1024)} GiB`;
  return `${numberText(Number(digits))} ${unit}B`;
}
