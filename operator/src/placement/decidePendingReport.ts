import { NAMESPACE_PROTECT_STATEFUL, NOT_REPEATED } from '../../../common/model/guest.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { poolOf } from '../../../common/model/pools.ts';
import {
  add,
  amountOf,
  fits,
  isDevice,
  isEmpty,
  type Resources,
} from '../../../common/model/resources.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import { freeBackingOf } from '../allocator/backing.ts';
import {
  describeLimit,
  describePoolLimits,
  limitOnAllAgents,
  reservedRemark,
  usablePools,
} from './describeLimit.ts';
import { describeMissingPools } from './describeMissingPools.ts';
import {
  type AgentHost,
  checksBefore,
  failedCheck,
  NODE_RULES,
  whyNotSelected,
} from './fitChecks.ts';
import { poolVeto, type QuotaVeto, quotaVeto, requestOn } from './quotaChecks.ts';
import { ifAllWereLent } from './quotaUse.ts';
import { copiesIn, fitsWhenEmpty, isAllowedWhenEmpty } from './roomWhenEmpty.ts';
import { capacityOf, type Shortage, shortageOn } from './shortages.ts';
import type { Simulation } from './simulation.ts';
import { amountsText, largerThanAll, moreThanEverLent } from './tooLarge.ts';
import { countedSentence, sentenceAbout, sentenceOf, type Veto, vetoText } from './vetoes.ts';

/** The summary shown while nothing prevents a start. This normally lasts a second or two. */
export const WAITING_FOR_TURN = 'waiting for its turn';
/** Delay before a pending instance gets a report. Most instances start sooner. */
export const FIRST_PENDING_REPORT_MS = 1_000;
/** How often a report is refreshed. A large cluster has more agents to count and statuses to write. */
export const reportIntervalMs = (agents: number): number => Math.max(10_000, 12 * agents);
/** The maximum length of `status.pending.summary`. */
export const MAX_SUMMARY = 2048;

/** Explains why the instances of a workload are pending. */
export interface PendingReport {
  /** True if a task passes all checks on some agent, so that it only waits for its turn. */
  readonly fits: boolean;
  readonly summary: string;
  /** True if the report needs no refresh, because the workload is asked for another when it changes. */
  readonly isLasting?: boolean | undefined;
  /**
   * Has one entry for each reason for which agents reject the task. Each agent is counted once,
   * as not selected or under the first check that it fails. If resources are missing, the entry
   * also names the agent that comes closest to fitting.
   */
  readonly heldBack: readonly {
    readonly check: string;
    readonly cause?: string;
    readonly agents: number;
    readonly nearestAgent?: string;
    readonly shortfall?: { readonly [name: string]: string };
  }[];
}

/** The part of a report that depends on all agents. */
export interface AgentCount extends Omit<PendingReport, 'summary'> {
  readonly sentences: readonly string[];
  /** The whole summary, if the task is larger than every agent. */
  readonly tooLarge?: string | undefined;
  /** The result of `exceedsAllowedAgents`. */
  readonly exceedsAllowed: boolean;
  /** The result of `usablePools`. */
  readonly usablePools: readonly string[];
}

/** Stands for the count of a task that is known to fit somewhere. */
export const UNCOUNTED: AgentCount = {
  fits: true,
  sentences: [WAITING_FOR_TURN],
  exceedsAllowed: false,
  usablePools: [],
  heldBack: [],
};

/** Sentences about preemption for the summary. */
export interface PreemptionNotes {
  /** Describes the tasks that are being stopped to make room for the job. */
  readonly roomBeingMade?: string | undefined;
  /**
   * Returns why the job does not preempt other tasks. Called only when no agent fits, or when the
   * role is at a limit. `said` has the sentences that the report already contains.
   */
  readonly whyNotPreempting?: (said: readonly string[], isAtLimit: boolean) => string | undefined;
}

/** The first reason why one agent does not take the task. */
interface Verdict extends Shortage {
  readonly host: AgentHost;
  readonly veto: Veto;
  /** The number of checks that the agent passes, or -1 if the job does not select it. */
  readonly passed: number;
  /**
   * The general reason for the rejection, such as `Insufficient`. Set only if the field `veto`
   * holds a more precise reason, such as `ReservedForRole`.
   */
  readonly check?: Veto;
  /** The missing amounts, if resources are the reason. */
  readonly lacks?: Resources | undefined;
}

/** Summarizes the agents that reject the task for the same reason. */
interface Row {
  /** The verdict of the agent that comes closest to fitting. */
  readonly nearest: Verdict;
  readonly agents: number;
}

/** The maximum number of rejection reasons that the summary describes. */
const MAX_SUMMARY_ROWS = 4;
const MAX_HELD_BACK_ROWS = 16;
/** The advice after each reached limit. A job whose victims are stopping does not need it. */
const LIMIT_ADVICE = /; raise [^;]* or (?:stop other|ask for less)[^;]*/g;

/**
 * Explains why one more task of a group does not start. The summary names the first cause that
 * applies: the task is larger than every agent, its role is at a limit, or the agents fail the fit
 * checks.
 * Source: Aurora's nearest fit.
 */
export function decidePendingReport(
  simulation: Simulation,
  group: TaskGroup,
  notes: PreemptionNotes = {},
): PendingReport {
  return wordReport(countAgents(simulation, group), { simulation, group }, notes);
}

/** Joins the parts of a report. The limits and the missing pools are read from `present`. */
export function wordReport(
  count: AgentCount,
  present: { readonly simulation: Simulation; readonly group: TaskGroup } | undefined,
  notes: PreemptionNotes,
): PendingReport {
  const limit = present && describeLimit(present.simulation, present.group, count.usablePools);
  const isAtLimit = limit !== undefined && !count.exceedsAllowed;
  const withNotes = (sentences: readonly string[]): readonly (string | undefined)[] => [
    ...sentences,
    count.fits ? undefined : present && describeMissingPools(present.simulation, present.group),
    count.fits || notes.roomBeingMade !== undefined
      ? undefined
      : notes.whyNotPreempting?.(sentences, isAtLimit),
  ];
  const sentences =
    count.tooLarge !== undefined
      ? [count.tooLarge]
      : isAtLimit
        ? // The limit comes first, because the console recognizes it at the start of the summary.
          [...withNotes([limit]), notes.roomBeingMade]
        : [notes.roomBeingMade, ...withNotes(count.sentences)];
  const text = sentences.filter((sentence) => sentence !== undefined).join('; ');
  const summary = notes.roomBeingMade === undefined ? text : text.replaceAll(LIMIT_ADVICE, '');
  return { fits: count.fits, summary: summary.slice(0, MAX_SUMMARY), heldBack: count.heldBack };
}

/** Evaluates every agent. The result refers to no part of the simulation, so it can be stored. */
export function countAgents(simulation: Simulation, group: TaskGroup): AgentCount {
  const isAtLimit = limitOnAllAgents(simulation, group) !== undefined;
  const pools = usablePools(simulation, group);
  const poolLimits = describePoolLimits(simulation, group, pools);
  const own = ownHost(simulation, group);
  const hosts = own ? [own] : simulation.hosts;
  const verdicts = withSmallPools(
    verdictsOn(simulation, group, { hosts, isAtLimit, poolLimits }),
    poolsTooSmall(simulation.hosts, group),
  );
  const hasPlace = !isAtLimit && verdicts.length < hosts.length;
  return {
    fits: hasPlace,
    tooLarge: hasPlace
      ? undefined
      : own
        ? largerThanOwnAgent(own, group)
        : largerThanAgents(simulation, group),
    exceedsAllowed: !hasPlace && exceedsAllowedAgents(simulation, group),
    usablePools: pools,
    sentences: [
      ...(own ? describeOwnAgent(verdicts) : describeAgents(simulation, group, verdicts)),
      ...(hasPlace ? [] : poolLimits.values()),
    ],
    heldBack: rowsOf(byVeto(verdicts).flatMap(byCheck), MAX_HELD_BACK_ROWS).map(
      ({ nearest: { veto, check, host, lacks }, agents }) => ({
        // The status allows 64 characters here, and names of extended resources can be longer.
        check: vetoText(check ?? veto).slice(0, 64),
        ...(check && { cause: vetoText(veto).slice(0, 64) }),
        agents,
        ...(lacks && { nearestAgent: host.agent.id, shortfall: formatResources(lacks) }),
      }),
    ),
  };
}

const KEPT_FOR_FRAMEWORK =
  'that capacity is not lent while a framework of that role asks for offers without saying what it needs; set spec.taskSize of its Framework';

/** What to say for each value of `protectedBy` that is no PodDisruptionBudget. */
const PROTECTIONS: ReadonlyMap<string, string> = new Map([
  [
    NAMESPACE_PROTECT_STATEFUL,
    `the label ${NAMESPACE_PROTECT_STATEFUL} of their namespace protects these;`,
  ],
  [
    NOT_REPEATED,
    'no controller is known to repeat these; label them mezzo.dev/tier=preemptible if they may be evicted, or',
  ],
]);

/**
 * Says why the task may not borrow room that is guaranteed to another role, if that is the only
 * obstacle: the guarantee is kept for a framework, or the task is protected.
 */
function lendingRemark(
  { quota }: Simulation,
  group: TaskGroup,
  host: AgentHost,
): string | undefined {
  const lent = ifAllWereLent(quota);
  if (lent && !quotaVeto(lent, requestOn(host, group))) return KEPT_FOR_FRAMEWORK;
  const { protectedBy, ...unprotected } = group;
  if (protectedBy === undefined || quotaVeto(quota, requestOn(host, unprotected))) return undefined;
  const cause =
    PROTECTIONS.get(protectedBy) ??
    `PodDisruptionBudget ${protectedBy} protects these; remove the budget, or`;
  return `that capacity is lent only to tasks that can be evicted at any time, and ${cause} give role ${group.role} a guarantee`;
}

/** Names the guarantee of the host's pool, if it refuses the task as well as one of the cluster. */
function poolRemark(
  { quota }: Simulation,
  request: Parameters<typeof poolVeto>[1],
  first: QuotaVeto,
) {
  const veto = first.pool === undefined ? poolVeto(quota, request) : undefined;
  return veto?.code === 'HeldForGuarantee'
    ? `free capacity is also guaranteed to role ${veto.detail}`
    : undefined;
}

/** Returns the pools in which a gang could not start even if their nodes ran no Pod at all. */
function poolsTooSmall(
  hosts: readonly AgentHost[],
  { gang, resources }: TaskGroup,
): ReadonlySet<string> {
  if (!gang?.choosesPool) return new Set();
  const roomOn = (inPool: readonly AgentHost[]): number =>
    inPool.reduce((sum, { agent }) => sum + copiesIn(capacityOf(agent), resources), 0);
  const pools = [...Map.groupBy(hosts, ({ agent }) => poolOf(agent).name)];
  return new Set(
    pools.filter(([, inPool]) => roomOn(inPool) < gang.minCount).map(([name]) => name),
  );
}

/** More free room would not help in a pool that is too small, so no agent there is the nearest. */
const withSmallPools = (verdicts: readonly Verdict[], tooSmall: ReadonlySet<string>) =>
  verdicts.map((verdict): Verdict => {
    const { host, passed, lacks, veto, check = veto } = verdict;
    return lacks && tooSmall.has(poolOf(host.agent).name)
      ? { host, passed, check, veto: { code: 'PoolTooSmall' } }
      : verdict;
  });

interface VerdictScope {
  readonly hosts: readonly AgentHost[];
  /** True if a limit of the whole cluster refuses the task on all agents. */
  readonly isAtLimit: boolean;
  readonly poolLimits: ReadonlyMap<string, unknown>;
}

/** Returns a verdict for each agent that does not take the task. */
function verdictsOn(
  simulation: Simulation,
  group: TaskGroup,
  { hosts, isAtLimit, poolLimits }: VerdictScope,
): Verdict[] {
  const context = simulation.contextOf(group);
  const { occupancy } = simulation;
  const verdicts: Verdict[] = [];
  const quotaVetoOn = quotaVetoes(simulation, group);
  for (const host of hosts) {
    const check = failedCheck(host, context);
    const passed = checksBefore(check);
    const veto = check?.veto(host, context);
    // More room would not help in a pool at its limit.
    const pool = poolOf(host.agent).name;
    if (poolLimits.has(pool) && (check === undefined || check.reads === 'resources')) {
      verdicts.push({ host, passed, veto: { code: 'PoolLimit', detail: pool } });
      continue;
    }
    if (veto === undefined) {
      const quota = isAtLimit ? undefined : quotaVetoOn(host);
      if (quota !== undefined)
        verdicts.push({
          host,
          passed,
          veto: quota,
          details: () =>
            reservedRemark(simulation.hosts, quota) ??
            lendingRemark(simulation, group, host) ??
            poolRemark(simulation, requestOn(host, group), quota),
        });
      continue;
    }
    if (check?.name !== 'Resources' || occupancy === undefined) {
      const excluded = whyNotSelected(host, context);
      if (excluded) verdicts.push({ host, passed: -1, veto: excluded });
      else verdicts.push({ host, passed, veto, lacks: check?.lacks?.(host, group) });
      continue;
    }
    // Repeat the check with the job's held room (`own`) counted as free, so that the veto names a
    // resource that is really missing. If the check now passes, keep the first veto. In that case,
    // the room is held for another instance, or the instance waits for something else.
    const { own } = occupancy.heldOn(host.agent, group.jobKey);
    const widened = isEmpty(own) ? host : { ...host, resources: add(host.resources, own) };
    const rest = widened === host ? veto : check.veto(widened, context);
    const lacks = rest && check.lacks?.(widened, group);
    const shortage = shortageOn(host, group, occupancy);
    const verdict = { host, passed, lacks, veto: rest ?? veto, ...shortage };
    verdicts.push(shortage?.veto ? { ...verdict, check: rest ?? veto } : verdict);
  }
  return verdicts;
}

/**
 * Returns a function that computes the quota veto for a host and caches the result. Without
 * reservations, the veto depends only on the pool, and on how the host's free room counts towards
 * guarantees (`freeBackingOf`). So hosts without reservations share cache entries.
 */
function quotaVetoes({ quota }: Simulation, group: TaskGroup) {
  const known = new Map<AgentHost | string, ReturnType<typeof quotaVeto>>();
  return (host: AgentHost) => {
    const key =
      host.reserved === undefined
        ? freeBackingOf(host.agent) + (host.agent.pool?.name ?? '')
        : host;
    if (!known.has(key)) known.set(key, quotaVeto(quota, requestOn(host, group)));
    return known.get(key);
  };
}

/**
 * Groups verdicts by the `code` and then by the `detail` of a veto. Two steps are much faster than
 * building a combined string key for each verdict.
 */
const groupedBy =
  (field: 'veto' | 'check') =>
  (verdicts: readonly Verdict[]): readonly (readonly Verdict[])[] =>
    [...Map.groupBy(verdicts, (verdict) => verdict[field]?.code).values()].flatMap((sameCode) => [
      ...Map.groupBy(sameCode, (verdict) => verdict[field]?.detail).values(),
    ]);
const byVeto = groupedBy('veto');
const byCheck = groupedBy('check');

function lackedDevices({ lacks }: Verdict): number {
  let sum = 0;
  for (const name in lacks) if (isDevice(name)) sum += amountOf(lacks, name);
  return sum;
}

const distanceOf = ({ lacks }: Verdict): number =>
  (lacks?.['cpus'] ?? 0) + (lacks?.['mem'] ?? 0) / 2 ** 20;

const isNearer = (left: Verdict, right: Verdict): boolean =>
  (lackedDevices(left) - lackedDevices(right) || distanceOf(left) - distanceOf(right)) < 0;

/**
 * Summarizes each list of verdicts in a row. The row with the most agents comes first. If there are
 * more than `max` rows, that row stays, and so do the rows whose agents pass the most checks.
 */
function rowsOf(lists: readonly (readonly Verdict[])[], max: number): readonly Row[] {
  const rows = lists
    .map((same) => ({
      agents: same.length,
      nearest: same.reduce((best, next) => (isNearer(next, best) ? next : best)),
    }))
    .toSorted(
      (left, right) =>
        right.agents - left.agents ||
        (vetoText(left.nearest.veto) < vetoText(right.nearest.veto) ? -1 : 1),
    );
  const closest = rows
    .slice(1)
    .toSorted((left, right) => right.nearest.passed - left.nearest.passed)
    .slice(0, max - 1);
  return rows.filter((row, at) => at === 0 || closest.includes(row));
}

/**
 * Returns sentences that say how many agents reject the task for each reason. If the task exceeds
 * an agent's whole capacity, the agent counts as "too small", whatever its veto. Removing taints or
 * tasks from that agent would not help.
 */
function describeAgents(
  simulation: Simulation,
  group: TaskGroup,
  verdicts: readonly Verdict[],
): readonly string[] {
  const total = simulation.hosts.length;
  if (total === 0) return ['there are no nodes: none has joined the cluster'];
  const fitting = total - verdicts.length;
  const first =
    fitting > 0
      ? `${fitting} of ${total} nodes ${fitting === 1 ? 'has' : 'have'} capacity; ${WAITING_FOR_TURN}`
      : total === 1
        ? 'the only node does not fit'
        : `none of ${total} nodes fits`;
  const large = verdicts.filter(({ host }) => fits(group.resources, capacityOf(host.agent)));
  const small = verdicts.length - large.length;
  const rows = rowsOf(byVeto(large), MAX_SUMMARY_ROWS);
  const rest = rows.reduce((left, { agents }) => left - agents, large.length);
  return [
    first,
    ...rows.map(describeRow),
    ...(small === 0 ? [] : [`${small} ${small === 1 ? 'node is' : 'nodes are'} too small`]),
    ...(rest === 0 ? [] : [`${rest} ${rest === 1 ? 'node has' : 'nodes have'} other obstacles`]),
    ...rows.flatMap(({ nearest }) => nearest.details?.() ?? []),
  ];
}

/** Returns the agent to which `spec.perAgent` ties the task. Its report ignores all other agents. */
function ownHost(simulation: Simulation, group: TaskGroup): AgentHost | undefined {
  const pin = group.constraints.find(({ perAgent, operator }) => perAgent && operator === 'In');
  if (pin === undefined) return undefined;
  const { attributesOf } = simulation.contextOf(group);
  return simulation.hosts.find(
    ({ agent }) => attributesOf(agent.id)[pin.attribute] === pin.values?.[0],
  );
}

function describeOwnAgent([verdict]: readonly Verdict[]): readonly string[] {
  if (verdict === undefined) return [`the node has free capacity; ${WAITING_FOR_TURN}`];
  const { veto, lacks } = verdict;
  const amounts = lacks === undefined ? '' : ` (it lacks ${amountsText(lacks)})`;
  return [`the node ${sentenceAbout(veto, sentenceOf(veto))}${amounts}`].concat(
    verdict.details?.() ?? [],
  );
}

const largerThanOwnAgent = ({ agent }: AgentHost, { resources }: TaskGroup): string | undefined =>
  fits(resources, capacityOf(agent))
    ? undefined
    : `the node is too small for ${amountsText(resources)} even when empty; ask for less, or exclude it in spec.constraints`;

function describeRow({ nearest: { veto, host, lacks }, agents }: Row): string {
  const text = countedSentence(veto, sentenceOf(veto), agents);
  if (lacks === undefined) return text;
  return `${text} (nearest: ${host.agent.id}, which lacks ${amountsText(lacks)})`;
}

/**
 * Returns a message if the task exceeds the allocatable or lendable resources of every agent. This includes
 * agents that are closed now, for example by a cordon, because they may take tasks later.
 */
function largerThanAgents(simulation: Simulation, group: TaskGroup): string | undefined {
  const agents = simulation.hosts.map(({ agent }) => agent);
  return (
    largerThanAll(agents.map(capacityOf), group.resources) ??
    moreThanEverLent(agents, group.revocable)
  );
}

/**
 * True if the task's constraints and node rules allow some agents, but the task would fit on none
 * of them even if all of Mezzo's tasks were stopped.
 */
export function exceedsAllowedAgents(simulation: Simulation, group: TaskGroup): boolean {
  const context = simulation.contextOf(group);
  const { hosts } = simulation;
  return (
    !hosts.some(({ agent }) => fitsWhenEmpty(agent, context, NODE_RULES)) &&
    hosts.some(({ agent }) => isAllowedWhenEmpty(agent, context, NODE_RULES))
  );
}
