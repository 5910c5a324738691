/** Counts the agents that refuse a pending task, by reason. This is the costly part of a report. */

import { plainVeto, vetoText } from '../../../common/model/causes/veto.ts';
import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { amountOf, fits, isDevice } from '../../../common/model/resources.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import { type Verdict, verdictsOn } from './agentVerdicts.ts';
import { type AgentHost, NODE_RULES } from './fitChecks.ts';
import { limitOnAllAgents, poolLimitCauses, usablePools } from './limitCauses.ts';
import { fitsWhenEmpty, isAllowedWhenEmpty } from './roomWhenEmpty.ts';
import { capacityOf } from './shortages.ts';
import type { Simulation } from './simulation.ts';
import { largerThanAll, moreThanEverLent } from './tooLarge.ts';

/**
 * An entry of `status.pending.heldBack`: the agents that refuse the task for one reason. Each agent is
 * counted once, as not selected or under the first check that it fails. If resources are missing, the
 * entry also names the agent that comes closest to fitting.
 */
export interface HeldBack {
  readonly check: string;
  readonly cause?: string;
  readonly agents: number;
  readonly nearestAgent?: string;
  readonly shortfall?: { readonly [name: string]: string };
}

export interface AgentCount {
  /** True if the task passes all checks on some agent, so that it only waits for its turn. */
  readonly fits: boolean;
  readonly causes: readonly WaitCause[];
  readonly heldBack: readonly HeldBack[];
  /** The only cause worth naming, if the task is larger than every agent. */
  readonly tooLarge?: WaitCause | undefined;
  /** True if the task is too large for all agents that its rules allow. */
  readonly exceedsAllowed: boolean;
  /** The pools in which the task could ever run. Empty if no Quota names a pool. */
  readonly usablePools: readonly string[];
}

export const WAITS_FOR_TURN: WaitCause = { code: 'WaitsForTurn' };

/** Stands for the count of a task that is known to fit somewhere. */
export const UNCOUNTED: AgentCount = {
  fits: true,
  causes: [WAITS_FOR_TURN],
  exceedsAllowed: false,
  usablePools: [],
  heldBack: [],
};

interface Row {
  /** The verdict of the agent that comes closest to fitting. */
  readonly nearest: Verdict;
  readonly agents: number;
}

const MAX_CAUSE_ROWS = 4;
const MAX_HELD_BACK_ROWS = 16;
/** The status limits the length of a check's name, and the name of an extended resource can exceed it. */
const MAX_CHECK_LENGTH = 64;

/** Evaluates every agent. The result refers to no part of the simulation, so it can be stored. */
export function countAgents(simulation: Simulation, group: TaskGroup): AgentCount {
  const isAtLimit = limitOnAllAgents(simulation, group) !== undefined;
  const pools = usablePools(simulation, group);
  const poolLimits = poolLimitCauses(simulation, group, pools);
  const own = ownHost(simulation, group);
  const hosts = own ? [own] : simulation.hosts;
  // Only an agent that refuses the task has a verdict.
  const verdicts = verdictsOn(simulation, group, { hosts, isAtLimit, poolLimits });
  const causes = own ? causesOnOwnAgent(verdicts) : causesOnAgents(simulation, group, verdicts);
  const heldBack = rowsOf(byVeto(verdicts).flatMap(byCheck), MAX_HELD_BACK_ROWS).map(heldBackOf);
  if (!isAtLimit && verdicts.length < hosts.length)
    return { fits: true, causes, heldBack, exceedsAllowed: false, usablePools: pools };
  return {
    fits: false,
    causes: [causes, ...poolLimits.values()].flat(),
    heldBack,
    tooLarge: own ? largerThanOwnAgent(own, group) : largerThanAgents(simulation, group),
    exceedsAllowed: exceedsAllowedAgents(simulation, group),
    usablePools: pools,
  };
}

/** `check` is set only as the general reason behind a more precise `veto`, the `cause`. */
const heldBackOf = ({ nearest: { veto, check, host, lacks }, agents }: Row): HeldBack => ({
  check: vetoText(check ?? veto).slice(0, MAX_CHECK_LENGTH),
  ...(check && { cause: vetoText(veto).slice(0, MAX_CHECK_LENGTH) }),
  agents,
  ...(lacks && { nearestAgent: host.agent.id, shortfall: formatResources(lacks) }),
});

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

/** Adds up the missing CPU, in thousandths, and memory, in MiB. So one core counts about as 1 GiB. */
const distanceOf = ({ lacks }: Verdict): number =>
  (lacks?.['cpus'] ?? 0) + (lacks?.['mem'] ?? 0) / 2 ** 20;

/** The agent that lacks fewer devices comes nearer to fitting. CPU and memory break a tie. */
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
 * Says how many agents refuse the task for each reason. If the task exceeds an agent's whole capacity,
 * the agent counts as too small, whatever its veto. Removing taints or tasks from it would not help.
 */
function causesOnAgents(
  { hosts: { length: total } }: Simulation,
  group: TaskGroup,
  verdicts: readonly Verdict[],
): readonly WaitCause[] {
  if (total === 0) return [{ code: 'NoNodes' }];
  const fitting = total - verdicts.length;
  const large = verdicts.filter(({ host }) => fits(group.resources, capacityOf(host.agent)));
  const small = verdicts.length - large.length;
  const rows = rowsOf(byVeto(large), MAX_CAUSE_ROWS);
  const others = rows.reduce((left, { agents }) => left - agents, large.length);
  const causes: WaitCause[] =
    fitting > 0
      ? [{ code: 'SomeNodesFit', count: fitting, total }, WAITS_FOR_TURN]
      : [{ code: 'NoNodeFits', count: total }];
  causes.push(...rows.map(causeOfRow));
  if (small > 0) causes.push({ code: 'NodesTooSmall', count: small });
  if (others > 0) causes.push({ code: 'NodesWithOtherObstacles', count: others });
  return [...causes, ...rows.flatMap(({ nearest }) => nearest.details?.() ?? [])];
}

const causeOfRow = ({ nearest: { veto, host, lacks }, agents }: Row): WaitCause => ({
  code: 'NodesRefuse',
  veto: plainVeto(veto),
  count: agents,
  ...(lacks && { nearest: { node: host.agent.id, lacks } }),
});

/** Returns the agent to which `spec.perAgent` ties the task. Its report ignores all other agents. */
function ownHost(simulation: Simulation, group: TaskGroup): AgentHost | undefined {
  const pin = group.constraints.find(({ perAgent, operator }) => perAgent && operator === 'In');
  if (pin === undefined) return undefined;
  const { attributesOf } = simulation.contextOf(group);
  return simulation.hosts.find(
    ({ agent }) => attributesOf(agent.id)[pin.attribute] === pin.values?.[0],
  );
}

function causesOnOwnAgent([verdict]: readonly Verdict[]): readonly WaitCause[] {
  if (verdict === undefined) return [{ code: 'OwnNodeFits' }, WAITS_FOR_TURN];
  const { veto, lacks, details } = verdict;
  return [{ code: 'OwnNodeRefuses', veto: plainVeto(veto), lacks }, ...(details?.() ?? [])];
}

const largerThanOwnAgent = (
  { agent }: AgentHost,
  { resources }: TaskGroup,
): WaitCause | undefined =>
  fits(resources, capacityOf(agent)) ? undefined : { code: 'LargerThanOwnNode', resources };

/**
 * Returns a cause if the task exceeds the allocatable or lendable resources of every agent. This includes
 * agents that are closed now, for example by a cordon, because they may take tasks later.
 */
function largerThanAgents(simulation: Simulation, group: TaskGroup): WaitCause | undefined {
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
