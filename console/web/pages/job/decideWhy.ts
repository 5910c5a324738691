import { CLAUSE_SEPARATOR, countNodes, limitHeadline } from '../../../../common/explain/phrases.ts';
import {
  hasCode,
  type ReachedLimit,
  reachedLimit,
  type StoredWaitCauses,
} from '../../../../common/model/causes/storedWaitCause.ts';
import { capital } from '../../../words/capital.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { checkText } from '../../../words/reasons.ts';
import { filterFor, type Needs } from './filterFor.ts';

/** `status.pending` of a job. */
export interface Pending {
  readonly instances: number;
  readonly since?: string | undefined;
  readonly position?: number | undefined;
  readonly summary: string;
  readonly causes?: StoredWaitCauses;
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
  pending: Pending & { readonly noun?: 'instance' | 'Pod' | 'task' },
  agents: number,
  needs: Needs = {},
): Why {
  const { instances, causes, heldBack = [], noun = 'instance' } = pending;
  const waits = countText(instances, `${noun} waits`, `${noun}s wait`);
  const limit = reachedLimit(causes);
  const { heading, text } = limit ? splitAtLimit(pending, limit) : splitAtFirstClause(pending);
  const held = heldBack.reduce((sum, entry) => sum + entry.agents, 0);
  return {
    title: `${waits}: ${grouped(heading)}`,
    text: grouped(text),
    // The rows of jobs do not say what they hold in one pool.
    ...(limit &&
      limit.pool === undefined && { limit: { role: limit.role, resource: limit.resource } }),
    rows: [
      ...heldBack.map(({ check, cause, agents: count, nearestAgent, shortfall }) => ({
        text: checkText(cause ?? check, noun === 'task' ? 'framework' : 'job'),
        agents: count,
        nearest: nearestAgent,
        lacks: Object.entries(shortfall ?? {})
          .map(([name, amount]) => `${shortAmount(String(amount))} ${name}`)
          .join(', '),
        filter: filterFor(check, needs),
      })),
      // If no agent is listed, the operator has not checked the agents.
      ...(held > 0 && agents > held
        ? [{ text: 'Has free capacity', agents: agents - held, fits: true as const }]
        : []),
    ],
  };
}

/** The text begins with the name of a resource, so it gets no capital. */
function splitAtLimit({ summary }: Pending, limit: ReachedLimit) {
  const headline = limitHeadline(limit);
  // The summary may first say which of the instances it is about.
  const [lead = '', ...rest] = summary.split(`${headline}: `);
  return { heading: lead + headline, text: rest.join(`${headline}: `) };
}

/** Leaves out the clauses that count the nodes for each obstacle, because the table shows them. */
function splitAtFirstClause({ summary, causes = [] }: Pending) {
  const counts = causes
    .filter((cause) => hasCode(cause, 'NodesRefuse', 'NodesTooSmall', 'NodesWithOtherObstacles'))
    .map(({ count = 0 }) => `${countNodes(count)} `);
  const [heading = '', ...clauses] = summary.split(CLAUSE_SEPARATOR);
  const others = clauses.filter((clause) => !counts.some((count) => clause.startsWith(count)));
  return { heading, text: others.map(capital).join('. ') };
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
