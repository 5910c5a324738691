import type { TaskGroup } from '../../../common/model/job.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { formatQuantity, formatResources } from '../../../common/schema/quantity.ts';
import { brokenConstraint } from './constraints.ts';
import { failedCheck, type Sentence, sentenceOf } from './fitChecks.ts';
import { type QuotaVeto, quotaVeto } from './quotaChecks.ts';
import type { Simulation } from './simulation.ts';

/** The summary shown while nothing prevents a start. This normally lasts a second or two. */
export const WAITING_FOR_OFFER = 'waiting for an offer';
/** Delay before a pending instance gets a report. Most instances receive an offer sooner. */
export const FIRST_PENDING_REPORT_MS = 1_000;
/** The maximum length of `status.pending.summary`. */
export const MAX_SUMMARY = 2048;

/** Why instances are pending. */
export interface PendingReport {
  /** True if a task passes all checks on some agent, so that it only waits for an offer. */
  readonly fits: boolean;
  readonly summary: string;
  /**
   * For each veto: the number of agents for which it is the first veto, and which of those agents
   * comes closest to fitting.
   */
  readonly heldBack: readonly {
    readonly check: string;
    readonly agents: number;
    readonly nearestAgent?: string;
    readonly shortfall?: { readonly [name: string]: string };
  }[];
}

/** Sentences about preemption for the summary. */
export interface PreemptionNotes {
  /** Description of the tasks that are being stopped to make room for the job. */
  readonly roomBeingMade?: string | undefined;
  /**
   * Returns why the job does not preempt other tasks even though preemption is possible. Called
   * only when no agent fits.
   */
  readonly whyNotPreempting?: () => string | undefined;
}

interface Row {
  readonly veto: string;
  readonly sentence: Sentence;
  agents: number;
  nearest?: { readonly agent: string; readonly lacks: Resources; readonly size: number };
}

/**
 * Explains why one more task of a group does not start.
 * Source: Aurora's nearest fit.
 */
export function decidePendingReport(
  simulation: Simulation,
  group: TaskGroup,
  notes: PreemptionNotes = {},
): PendingReport {
  const quota = quotaVeto(simulation.quota, group);
  const rows = countVetoes(simulation, group, quota);
  const fitting = rows.reduce((rest, row) => rest - row.agents, simulation.hosts.length);
  const summary =
    quota !== undefined && 'summary' in quota
      ? quota.summary
      : ((fitting > 0 ? undefined : largerThanAgents(simulation, group)) ??
        summaryOf(rows, { fitting, total: simulation.hosts.length }, notes));
  return {
    fits: fitting > 0 && quota === undefined,
    summary: summary.slice(0, MAX_SUMMARY),
    heldBack: rows.slice(0, 16).map(({ veto, agents, nearest }) => ({
      // Names of extended resources may be longer than the field.
      check: veto.slice(0, 64),
      agents,
      ...(nearest && { nearestAgent: nearest.agent, shortfall: formatResources(nearest.lacks) }),
    })),
  };
}

/**
 * Counts each agent under its first veto. The result is sorted with the most frequent veto first.
 */
function countVetoes(
  simulation: Simulation,
  group: TaskGroup,
  quota: QuotaVeto | undefined,
): readonly Row[] {
  const context = simulation.contextOf(group);
  const guarantee = quota !== undefined && 'sentence' in quota ? quota : undefined;
  const rows = new Map<string, Row>();
  for (const host of simulation.hosts) {
    const check = failedCheck(host, context);
    const veto = check?.veto(host, context) ?? guarantee?.code;
    if (veto === undefined) continue;
    const row: Row = rows.get(veto) ?? {
      veto,
      sentence: veto === guarantee?.code ? guarantee.sentence : sentenceOf(veto),
      agents: 0,
    };
    rows.set(veto, row);
    row.agents += 1;
    const lacks = check?.lacks?.(host, group);
    if (lacks === undefined) continue;
    const size = amountOf(lacks, 'cpus') + amountOf(lacks, 'mem') / 2 ** 20;
    if (row.nearest === undefined || size < row.nearest.size)
      row.nearest = { agent: host.agent.id, lacks, size };
  }
  return [...rows.values()].toSorted(
    (left, right) => right.agents - left.agents || (left.veto < right.veto ? -1 : 1),
  );
}

function summaryOf(
  rows: readonly Row[],
  { fitting, total }: { readonly fitting: number; readonly total: number },
  { roomBeingMade, whyNotPreempting }: PreemptionNotes,
): string {
  if (total === 0) return 'there are no agents: no node has joined the cluster';
  const first =
    fitting > 0
      ? `${fitting} of ${total} agents ${fitting === 1 ? 'has' : 'have'} room; ${WAITING_FOR_OFFER}`
      : total === 1
        ? 'the only agent does not fit'
        : `none of ${total} agents fits`;
  const why = fitting > 0 || roomBeingMade !== undefined ? undefined : whyNotPreempting?.();
  return [roomBeingMade, first, ...rows.slice(0, 4).map(describeRow), why]
    .filter((sentence) => sentence !== undefined)
    .join('; ');
}

function describeRow({ veto, sentence, agents, nearest }: Row): string {
  const [singular, plural = singular] = sentence;
  const counted = agents === 1 ? `1 agent ${singular}` : `${agents} agents ${plural}`;
  const text = counted.replace('%', veto.slice(veto.indexOf(':') + 1));
  if (nearest === undefined) return text;
  const lacks = Object.entries(formatResources(nearest.lacks))
    .map(([name, amount]) => `${amount} ${name}`)
    .join(', ');
  return `${text} (nearest: ${nearest.agent}, which lacks ${lacks})`;
}

/**
 * Returns a message if a requested resource exceeds even the largest empty agent. The message names
 * the first such resource. Unschedulable agents are included, because they may become schedulable
 * again.
 */
export function largerThanAgents(simulation: Simulation, group: TaskGroup): string | undefined {
  const { rules } = simulation.contextOf(group);
  const allowed = simulation.hosts.filter(
    ({ agent }) =>
      brokenConstraint(group.constraints, agent.attributes, () => 0) === undefined &&
      rules?.nodeFault(agent.id) === undefined,
  );
  if (allowed.length === 0) return undefined;
  for (const name in group.resources) {
    const needed = amountOf(group.resources, name);
    const largest = Math.max(...allowed.map(({ agent }) => amountOf(agent.total, name)));
    if (needed > largest)
      return `no agent has ${formatQuantity(name, needed)} ${name} even when empty; the largest has ${formatQuantity(name, largest)}; ask for less ${name} or add a larger agent`;
  }
  return undefined;
}
