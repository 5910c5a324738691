import type { PendingReport } from '../../placement/decidePendingReport.ts';
import { isOpen } from '../../scheduler/records/preemptionRecords.ts';
import type { AdhocJobFacts } from '../adhoc/decideAdhocJob.ts';
import type { DemandSlot } from '../shared/types.ts';
import { agentsWithLostTask } from './decidePerAgent.ts';
import type { AgentRun, RunAgents } from './runAgents.ts';

/** Each pinned instance costs the scheduler a search of its own, so it sees only this many. */
const MAX_DEMAND = 128;
/** If not all full agents can be in the demand, they take turns, so that preemption tries each. */
const TURN_MS = 60_000;

export interface AgentStarts {
  readonly demand: readonly DemandSlot[];
  /** Explains the waiting agent with the best prospects. */
  readonly report?: PendingReport | undefined;
  readonly why: string;
  /** True if that agent has room, and has not kept refusing the task. */
  readonly canStart?: boolean;
}

/**
 * Chooses the instances that may start, and pins each to its agent. Agents with room come first, so
 * that a full agent does not use up `spec.parallelism`. Input: the slots of all vacant instances.
 */
export function decideAgentStarts(
  facts: AdhocJobFacts & { readonly run: AgentRun },
  { waiting, placed }: RunAgents,
  vacant: readonly DemandSlot[],
): AgentStarts {
  const { run, status, nowMs, starts = Infinity } = facts;
  const { parallelism = Infinity } = facts.spec;
  const names = new Map([...waiting, ...placed].map(({ instance, name }) => [instance, name]));
  const nameOf = ({ task }: DemandSlot): string => names.get(task.instance) ?? '';
  const pin = (slot: DemandSlot) =>
    pinned(slot, run.matches.get(nameOf(slot))?.attributes['hostname'] ?? nameOf(slot));
  const coming = new Set(facts.coming.map(({ instance }) => instance));
  // A create that has failed is repeated only while its slot is in the demand.
  const begun = vacant.filter(({ task }) => coming.has(task.instance)).map(pin);
  const places = Math.min(parallelism - placed.length, starts, MAX_DEMAND);
  if (placed.length >= parallelism)
    return { demand: begun, why: `spec.parallelism lets ${parallelism} run at once` };
  const occupied = agentsWithLostTask(facts.tasks);
  const preempting = new Set(status.preemptions?.filter(isOpen).map(({ instance }) => instance));
  const open = vacant.filter(
    (slot) =>
      names.has(slot.task.instance) &&
      !coming.has(slot.task.instance) &&
      !occupied.has(nameOf(slot)),
  );
  const {
    served = [],
    free = [],
    full = [],
  } = Object.groupBy(open, (slot) => {
    if (preempting.has(slot.task.instance)) return 'served';
    return run.hasRoom(nameOf(slot)) ? 'free' : 'full';
  });
  const turn = full.length > places ? (Math.floor(nowMs / TURN_MS) * places) % full.length : 0;
  const ordered = [...served, ...free, ...full.slice(turn), ...full.slice(0, turn)];
  const due = ordered.filter(({ notBeforeMs }) => notBeforeMs === undefined).slice(0, places);
  const demand = [...begun, ...due.map(pin)];
  const [best] = ordered;
  if (best === undefined)
    return {
      demand,
      why: facts.pendingReport?.summary ?? 'an earlier task there was refused or is still ending',
    };
  const report = run.explain(pin(best).task.group);
  const why =
    best.notBeforeMs === undefined
      ? report.summary
      : 'backing off after failed or short-lived runs';
  const canStart = report.fits && best.flaps <= best.failures;
  return {
    demand,
    report,
    canStart,
    why: waiting.length === 1 ? why : `for ${nameOf(best)}, ${why}`,
  };
}

function pinned(slot: DemandSlot, hostname: string): DemandSlot {
  const { group } = slot.task;
  const here = {
    attribute: 'hostname',
    operator: 'In',
    values: [hostname],
    perAgent: true,
  } as const;
  const constraints = [here, ...group.constraints.filter(({ perAgent }) => !perAgent)];
  return { ...slot, task: { ...slot.task, group: { ...group, constraints } } };
}
