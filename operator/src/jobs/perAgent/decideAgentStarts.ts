import { describeWait } from '../../../../common/explain/waits/describeWait.ts';
import type { WaitCause } from '../../../../common/model/causes/waitCause.ts';
import type { PendingReport } from '../../placement/decidePendingReport.ts';
import { isOpen } from '../../scheduler/records/preemptionRecords.ts';
import type { AdhocJobFacts } from '../adhoc/decideAdhocJob.ts';
import type { DemandSlot } from '../shared/types.ts';
import { agentsWithLostTask } from './decidePerAgent.ts';
import type { AgentRun, RunAgents } from './runAgents.ts';

/**
 * The scheduler searches separately for each pinned instance, so a job submits at most this many.
 */
const MAX_DEMAND = 128;
/**
 * More agents may be full than the job can submit instances. They then rotate at this interval,
 * so that preemption is tried on each of them.
 */
const ROTATION_MS = 60_000;

export interface AgentStarts {
  readonly demand: readonly DemandSlot[];
  /** Explains why the instance that is first in line has not started. */
  readonly report?: PendingReport | undefined;
  readonly causes: readonly WaitCause[];
  /** Words the causes. If several agents wait, it names the one that they are about. */
  readonly why: string;
  /** True if the agent of that instance has room, and has not repeatedly refused the task. */
  readonly canStart?: boolean;
}

/**
 * Chooses which of the vacant instances may start, and pins each to its agent. Agents with room
 * come before full ones, so that waiting for a full agent does not use up `spec.parallelism`.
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
  // Instances whose Pods are being created stay in the demand, so that a failed request is
  // repeated.
  const begun = vacant.filter(({ task }) => coming.has(task.instance)).map(pin);
  const places = Math.min(parallelism - placed.length, starts, MAX_DEMAND);
  if (placed.length >= parallelism)
    return { demand: begun, ...waitsFor([{ code: 'Parallelism', count: parallelism }]) };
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
  const offset =
    full.length > places ? (Math.floor(nowMs / ROTATION_MS) * places) % full.length : 0;
  const ordered = [...served, ...free, ...full.slice(offset), ...full.slice(0, offset)];
  const due = ordered.filter(({ notBeforeMs }) => notBeforeMs === undefined).slice(0, places);
  const demand = [...begun, ...due.map(pin)];
  const [best] = ordered;
  if (best === undefined)
    return { demand, ...waitsFor(facts.pendingReport?.causes ?? [{ code: 'EarlierTaskOnNode' }]) };
  const report = run.explain(pin(best).task.group);
  const isDue = best.notBeforeMs === undefined;
  const { causes, why } = waitsFor(isDue ? report.causes : [{ code: 'BackingOff' }]);
  const canStart = report.fits && best.flaps <= best.failures;
  return {
    demand,
    report,
    canStart,
    causes,
    why: waiting.length === 1 ? why : `for ${nameOf(best)}, ${why}`,
  };
}

const waitsFor = (causes: readonly WaitCause[]) => ({ causes, why: describeWait(causes) });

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
