import type { TaskGroup } from '../../../common/model/job.ts';
import {
  amountOf,
  isEmpty,
  type Resources,
  shortfall,
  sumOf,
} from '../../../common/model/resources.ts';
import { taintText, untolerated } from '../../../common/model/taints.ts';
import { guaranteeInTheWay } from '../allocator/guaranteeCheck.ts';
import { type QuotaExcess, type RoleConsumption, wouldExceed } from '../allocator/quotaCheck.ts';
import { tierExcess } from '../allocator/tierCheck.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import { tierExcessSentence } from '../capacity/tierGate.ts';
import { brokenConstraint } from './constraints.ts';
import type { PlacementRules } from './podRules/placementRules.ts';
import type { Refusal } from './refusals.ts';

/** The summary shown while nothing prevents a start. This normally lasts a second or two. */
export const WAITING_FOR_OFFER = 'waiting for an offer';
/** Delay before a pending instance gets a report. Most instances receive an offer sooner. */
export const FIRST_PENDING_REPORT_MS = 1_000;

/** Why instances are pending: for each check, the number of agents that fail it first, and the nearest fit. */
export interface PendingReport {
  readonly summary: string;
  readonly heldBack: readonly {
    readonly check: string;
    readonly agents: number;
    readonly nearestAgent?: string;
    readonly shortfall?: { readonly [name: string]: string };
  }[];
}

export interface PendingReportInput {
  readonly group: TaskGroup;
  readonly agents: readonly AllocatorAgent[];
  readonly freeOn: (agent: AllocatorAgent) => {
    readonly resources: Resources;
    readonly revocable: Resources;
  };
  readonly sameJobPerValue: (attribute: string, value: string) => number;
  /** Placement rules from the template and from other Pods. If unset, none apply. */
  readonly rules?: PlacementRules;
  /** Refusals of the job's tasks, keyed by agent. */
  readonly refusals?: ReadonlyMap<string, Refusal>;
  readonly consumption: RoleConsumption;
  /**
   * Jobs whose updates have set aside capacity for a rollback. That capacity counts as consumed.
   */
  readonly keptFor?: readonly string[];
  readonly format: (amounts: Resources) => { readonly [name: string]: string };
  /** Description of the tasks that are being stopped to make room for the job. */
  readonly roomBeingMade?: string | undefined;
  /** Why the job does not preempt other tasks although it could; called only when no agent fits. */
  readonly whyNotPreempting?: () => string | undefined;
}

interface Row {
  readonly check: string;
  agents: number;
  nearest?: { readonly agent: string; readonly lacks: Resources; readonly size: number };
}

/** Agents with room for one more instance, and the checks that exclude the others. */
export interface JudgedAgents {
  readonly fitting: readonly AllocatorAgent[];
  readonly rows: ReadonlyMap<string, Row>;
}

/** Evaluates all agents once; counts each that does not fit under the first check that it fails. */
export function judgeAgents(input: PendingReportInput): JudgedAgents {
  const rows = new Map<string, Row>();
  const fitting: AllocatorAgent[] = [];
  const guarantee = guaranteeAgainst(input);
  for (const agent of input.agents) {
    const held = heldBack(agent, input) ?? guarantee;
    if (held === undefined) fitting.push(agent);
    else countIn(rows, agent, held);
  }
  return { fitting, rows };
}

/**
 * Why instances of a group are pending: how many agents each check excludes, with the nearest fit of each.
 * Source: the order of Marathon's offer-match reasons and Aurora's nearest fit.
 */
export function decidePendingReport(
  input: PendingReportInput,
  { fitting, rows }: JudgedAgents = judgeAgents(input),
): PendingReport {
  const excess = wouldExceed(input.consumption, input.group.role, input.group.resources);
  const ordered = [...rows.values()].toSorted(
    (left, right) => right.agents - left.agents || (left.check < right.check ? -1 : 1),
  );
  const heldBackRows = ordered.slice(0, 16).map((row) => ({
    // Names of extended resources may be longer than the field.
    check: row.check.slice(0, 64),
    agents: row.agents,
    ...(row.nearest === undefined
      ? {}
      : { nearestAgent: row.nearest.agent, shortfall: input.format(row.nearest.lacks) }),
  }));
  const summary = summaryOf(input, ordered, fitting.length, excess).slice(0, MAX_SUMMARY);
  return { summary, heldBack: heldBackRows };
}

/** The maximum length of `status.pending.summary`. */
const MAX_SUMMARY = 2048;

/** Checks whether the free capacity is held for the guarantee of another role. */
function guaranteeAgainst(input: PendingReportInput): FailedCheck | undefined {
  const { consumption, group } = input;
  if (consumption.roles.every((role) => isEmpty(role.guarantees))) return undefined;
  const room = { consumption, free: freeInCluster(input) };
  const hold = guaranteeInTheWay(room, group.role, group.resources);
  return hold === null ? undefined : { check: `HeldForGuarantee:${hold.role}` };
}

/** Free resources of all agents that accept tasks. */
export const freeInCluster = ({ agents, freeOn }: PendingReportInput): Resources =>
  sumOf(agents.filter((agent) => agent.schedulable).map((agent) => freeOn(agent).resources));

interface FailedCheck {
  readonly check: string;
  readonly lacks?: Resources;
}

/** The first check that excludes the agent for one more instance. */
export function heldBack(
  agent: AllocatorAgent,
  input: PendingReportInput,
): FailedCheck | undefined {
  const closed = whyClosed(agent, input);
  if (closed !== undefined) return { check: closed };
  const broken = brokenConstraint(input.group.constraints, agent.attributes, input.sameJobPerValue);
  if (broken?.claim !== undefined)
    return { check: `${broken.operator === 'NotIn' ? 'VolumeLimit' : 'Claim'}:${broken.claim}` };
  if (broken?.devices !== undefined) return { check: `Devices:${broken.devices}` };
  if (broken !== undefined) return { check: `Constraint:${broken.attribute}` };
  const forbidden = input.rules?.faultOn(agent.id);
  if (forbidden !== undefined) return { check: forbidden };
  const refusal = input.refusals?.get(agent.id);
  if (refusal?.isFresh === true) return { check: `TaskRefused:${refusal.reason}` };
  const free = input.freeOn(agent);
  const lacks = shortfall(input.group.resources, free.resources);
  const lacksRevocable = shortfall(input.group.revocable, free.revocable);
  if (!isEmpty(lacks)) return { check: `Insufficient:${Object.keys(lacks)[0]}`, lacks };
  if (!isEmpty(lacksRevocable))
    return {
      check: `InsufficientRevocable:${Object.keys(lacksRevocable)[0]}`,
      lacks: lacksRevocable,
    };
  return undefined;
}

/**
 * Returns why the agent is unschedulable for this job. A taint excludes an agent only for jobs that
 * do not tolerate it.
 */
function whyClosed(agent: AllocatorAgent, { group }: PendingReportInput): string | undefined {
  const { schedulable, unschedulableReason: reason = 'AgentUnschedulable', taints } = agent;
  if (schedulable || taints === undefined) return schedulable ? undefined : reason;
  const taint = untolerated(group.placement?.tolerations ?? [], taints);
  return taint && (reason === 'NodeTainted' ? `${reason}:${taintText(taint)}` : reason);
}

function countIn(rows: Map<string, Row>, agent: AllocatorAgent, held: FailedCheck): void {
  const row: Row = rows.get(held.check) ?? { check: held.check, agents: 0 };
  rows.set(held.check, row);
  row.agents += 1;
  if (held.lacks === undefined) return;
  const size = amountOf(held.lacks, 'cpus') + amountOf(held.lacks, 'mem') / 2 ** 20;
  if (row.nearest === undefined || size < row.nearest.size)
    row.nearest = { agent: agent.id, lacks: held.lacks, size };
}

function summaryOf(
  input: PendingReportInput,
  rows: readonly Row[],
  fitting: number,
  excess: QuotaExcess | null,
): string {
  if (excess !== null) {
    const text = (amount: number): string =>
      Object.values(input.format({ [excess.resource]: amount }))[0] ?? '0';
    return `role ${excess.role} is at its limit: ${excess.resource} limit ${text(excess.limit)}, consumed ${text(excess.consumed)}, one instance needs ${text(excess.requested)}; raise the Quota or stop other work of the role${keptSentence(input.keptFor)}`;
  }
  const { consumption, group } = input;
  const overTier = tierExcess(consumption.roles, consumption.tierUse ?? new Map(), group);
  if (overTier !== null) return tierExcessSentence(overTier);
  if (input.agents.length === 0) return 'there are no agents: no node has joined the cluster';
  const larger = fitting > 0 ? undefined : largerThanAgents(input);
  if (larger !== undefined) return larger;
  const first =
    fitting > 0
      ? `${fitting} of ${input.agents.length} agents ${fitting === 1 ? 'has' : 'have'} room; ${WAITING_FOR_OFFER}`
      : input.agents.length === 1
        ? 'the only agent does not fit'
        : `none of ${input.agents.length} agents fits`;
  const sentences = rows.slice(0, 4).map((row) => sentenceOf(row, input));
  const { roomBeingMade } = input;
  const why = fitting > 0 || roomBeingMade !== undefined ? undefined : input.whyNotPreempting?.();
  return [roomBeingMade, first, ...sentences, why]
    .filter((sentence) => sentence !== undefined)
    .join('; ');
}

/**
 * Returns a message about the first requested resource that exceeds even the largest empty agent,
 * if there is any.
 */
export function largerThanAgents(input: PendingReportInput): string | undefined {
  const { group, format } = input;
  const allowed = input.agents.filter(
    (agent) =>
      brokenConstraint(group.constraints, agent.attributes, () => 0) === undefined &&
      input.rules?.nodeFault(agent.id) === undefined,
  );
  if (allowed.length === 0) return undefined;
  for (const name in group.resources) {
    const largest = Math.max(...allowed.map((agent) => amountOf(agent.total, name)));
    if (amountOf(group.resources, name) <= largest) continue;
    const text = (amount: number): string => format({ [name]: amount })[name] ?? '0';
    return `no agent has ${text(amountOf(group.resources, name))} ${name} even when empty; the largest has ${text(largest)}; ask for less ${name} or add a larger agent`;
  }
  return undefined;
}

const keptSentence = (jobs: readonly string[] = []): string =>
  jobs.length === 0
    ? ''
    : `; capacity kept for rolling back these updates also counts as consumed: ${jobs.slice(0, 4).join(', ')}`;

function sentenceOf(row: Row, input: PendingReportInput): string {
  const sentence = `${row.agents} ${row.agents === 1 ? 'agent' : 'agents'} ${textFor(row)}`;
  if (row.nearest === undefined) return sentence;
  const lacks = Object.entries(input.format(row.nearest.lacks))
    .map(([name, amount]) => `${amount} ${name}`)
    .join(', ');
  return `${sentence} (nearest: ${row.nearest.agent}, which lacks ${lacks})`;
}

/** Returns the text for a check, in singular or plural form depending on the number of agents. */
function textFor({ check, agents }: Row): string {
  const [kind = '', ...rest] = check.split(':');
  const [singular, several] = CHECK_TEXTS[kind] ?? [
    `is excluded by ${check}`,
    `are excluded by ${check}`,
  ];
  return (agents === 1 ? singular : several).replace('%', rest.join(':'));
}

const CHECK_TEXTS: { readonly [check: string]: readonly [string, string] } = {
  Insufficient: ['has too little % free', 'have too little % free'],
  InsufficientRevocable: ['lends too little revocable %', 'lend too little revocable %'],
  HeldForGuarantee: [
    'has room that is kept for the guarantee of role %',
    'have room that is kept for the guarantee of role %',
  ],
  Constraint: ['breaks the constraint on %', 'break the constraint on %'],
  Claim: [
    'cannot mount PersistentVolumeClaim %, whose volume is elsewhere',
    'cannot mount PersistentVolumeClaim %, whose volume is elsewhere',
  ],
  VolumeLimit: [
    'is at its volume limit and cannot attach PersistentVolumeClaim %',
    'are at their volume limit and cannot attach PersistentVolumeClaim %',
  ],
  Devices: ['has no free devices for %', 'have no free devices for %'],
  NodeNotReady: ['is not ready', 'are not ready'],
  AgentSuspect: [
    'may be down, since its node agent has stopped reporting',
    'may be down, since their node agents have stopped reporting',
  ],
  NodeCordoned: ['is cordoned', 'are cordoned'],
  NodeTainted: [
    'has the taint %, which the job does not tolerate',
    'have the taint %, which the job does not tolerate',
  ],
  NodeSelector: [
    'is not selected by nodeSelector or nodeAffinity of the template',
    'are not selected by nodeSelector or nodeAffinity of the template',
  ],
  OperatingSystem: ['does not run %', 'do not run %'],
  HostPort: ['has port % taken', 'have port % taken'],
  PodAffinity: [
    'has no Pod that matches podAffinity in its %',
    'have no Pod that matches podAffinity in their %',
  ],
  PodAntiAffinity: [
    'has a Pod that podAntiAffinity forbids in its %',
    'have a Pod that podAntiAffinity forbids in their %',
  ],
  AvoidedByPods: [
    'has a Pod whose podAntiAffinity excludes this task from its %',
    'have a Pod whose podAntiAffinity excludes this task from their %',
  ],
  TopologySpread: [
    'would break topologySpreadConstraints on %',
    'would break topologySpreadConstraints on %',
  ],
  TaskRefused: ['refused a task of the job just now (%)', 'refused a task of the job just now (%)'],
  NodeDeleting: ['is being deleted', 'are being deleted'],
  AgentFrozen: ['is frozen (spec.freeze)', 'are frozen (spec.freeze)'],
  InMaintenance: ['is in a maintenance window', 'are in a maintenance window'],
  PodLimitReached: ['is at its Pod limit', 'are at their Pod limit'],
};
