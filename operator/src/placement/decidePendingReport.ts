import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { type AgentCount, countAgents } from './countAgents.ts';
import { limitCauses } from './limitCauses.ts';
import { missingPools } from './missingPools.ts';
import type { Simulation } from './simulation.ts';

/** Delay before a pending instance gets a report. Most instances start sooner. */
export const FIRST_PENDING_REPORT_MS = 1_000;
/** How often a report is refreshed. A large cluster has more agents to count and statuses to write. */
export const reportIntervalMs = (agents: number): number => Math.max(10_000, 12 * agents);

/** Explains why the instances of a workload are pending. `describeWait` words its causes. */
export interface PendingReport extends Pick<AgentCount, 'fits' | 'causes' | 'heldBack'> {
  /** True if the report needs no periodic refresh: the workload is notified when its causes change. */
  readonly isLasting?: boolean | undefined;
}

/** What preemption adds to a report. */
export interface PreemptionNotes {
  /** The tasks that are being stopped or moved to make room for the job. */
  readonly roomBeingMade?: WaitCause | undefined;
  /**
   * Returns why the job does not preempt other tasks. Called only when no agent fits, or when the
   * role is at a limit. `named` has the causes that the report already contains.
   */
  readonly whyNotPreempting?: (
    named: readonly WaitCause[],
    isAtLimit: boolean,
  ) => readonly WaitCause[];
}

/**
 * Explains why one more task of a group does not start. The main cause is the first that applies: the
 * task is larger than every agent, its role is at a limit, or the agents fail the fit checks.
 * Source: Aurora's nearest fit.
 */
export function decidePendingReport(
  simulation: Simulation,
  group: TaskGroup,
  notes: PreemptionNotes = {},
): PendingReport {
  return completeReport(countAgents(simulation, group), { simulation, group }, notes);
}

/**
 * Turns a count of the agents into a report. The count is costly, and may be some seconds old. So the
 * limits and the missing pools are read anew from `present`.
 */
export function completeReport(
  count: AgentCount,
  present: { readonly simulation: Simulation; readonly group: TaskGroup } | undefined,
  { roomBeingMade, whyNotPreempting }: PreemptionNotes,
): PendingReport {
  const { fits, heldBack, tooLarge } = count;
  if (tooLarge !== undefined) return { fits, heldBack, causes: [tooLarge] };
  // Raising a limit would not help a task that is too large for the agents which it may use.
  const limits =
    present && !count.exceedsAllowed
      ? limitCauses(present.simulation, present.group, count.usablePools)
      : undefined;
  const main = limits ?? count.causes;
  const causes = [...main];
  if (!fits && present) causes.push(...missingPools(present.simulation, present.group));
  if (roomBeingMade === undefined) {
    if (!fits && whyNotPreempting) causes.push(...whyNotPreempting(main, limits !== undefined));
    return { fits, heldBack, causes };
  }
  // A limit stays the main cause while victims are stopping.
  return {
    fits,
    heldBack,
    causes: limits ? [...causes, roomBeingMade] : [roomBeingMade, ...causes],
  };
}
