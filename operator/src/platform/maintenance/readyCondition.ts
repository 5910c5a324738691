import type { Reason } from '../../../../common/model/reason.ts';
import type { MaintenanceWindowObject } from '../../../../common/schema/mezzoKinds.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { describeWaiting, formatNames, type WaitingJob } from './waitingJobs.ts';
import type { Phase } from './windows.ts';

export interface WindowProgress {
  readonly phase: Phase;
  readonly agents: readonly { readonly name: string; readonly tasksLeft: number }[];
  /** Agents in the spec that do not exist. */
  readonly unknown: readonly string[];
  /** Jobs that cannot lose an instance now. */
  readonly waitsFor: readonly WaitingJob[];
  /** Tasks that could not be moved, each with the reason. */
  readonly blocked: readonly string[];
  /** Tasks that were told to stop, and have not ended yet. */
  readonly stopping: readonly string[];
  /** The other Pods on the agents, which Mezzo does not evict. */
  readonly others: readonly string[];
}

/**
 * Computes the Ready condition. It is True when every agent of the window is frozen or drained,
 * depending on the window's mode.
 */
export function readyCondition(
  { spec }: MaintenanceWindowObject,
  { phase, agents, unknown, waitsFor, blocked, stopping, others }: WindowProgress,
): ConditionValue {
  const ready = (status: 'True' | 'False', reason: Reason, message: string): ConditionValue => ({
    type: 'Ready',
    status,
    reason,
    message,
  });
  const count = `${agents.length} node(s)`;
  const busy = agents.filter((agent) => agent.tasksLeft > 0);
  const left = busy.reduce((total, agent) => total + agent.tasksLeft, 0);
  const isDrain = spec.mode !== 'Freeze';
  if (phase === 'Done') {
    const over = `the window is over; ${count} accept tasks again`;
    return isDrain && left > 0
      ? ready(
          'False',
          'EndedUndrained',
          `${over}; ${left} task(s) were never moved: ${namesOf(busy)}`,
        )
      : ready('False', 'Over', over);
  }
  if (unknown.length > 0)
    return ready(
      'False',
      'AgentNotFound',
      `spec.agents names unknown nodes: ${formatNames(unknown)}; correct or remove them. ` +
        `The other ${count} ${phase === 'Scheduled' ? `enter maintenance at ${spec.start}` : `accept no new tasks; ${left} task(s) remain`}`,
    );
  if (agents.length === 0) return ready('False', 'NoAgents', 'spec.selector matches no node');
  if (phase === 'Scheduled') return ready('False', 'Scheduled', `starts at ${spec.start}`);
  if (!isDrain)
    return ready('True', 'Frozen', `${count} accept no new tasks; the Pods there keep running`);
  if (left === 0) {
    const rest = `; ${others.length} other Pod(s) still run there: ${formatNames(others)}; kubectl drain moves them`;
    return ready(
      'True',
      'Drained',
      `no task is left on ${count}${others.length === 0 ? '' : rest}`,
    );
  }
  const remains = `${count} accept no new tasks; ${left} task(s) remain`;
  if (blocked.length > 0)
    return ready(
      'False',
      'TasksStay',
      `${remains}; these cannot be moved: ${formatNames(blocked)}`,
    );
  const slow =
    stopping.length === 0 ? '' : `; these have not stopped yet: ${formatNames(stopping)}`;
  if (waitsFor.length === 0) return ready('False', 'Draining', `${remains}${slow}`);
  return ready('False', 'WaitingForJobs', `${remains}; ${describeWaiting(waitsFor)}`);
}

const namesOf = (agents: WindowProgress['agents']): string =>
  formatNames(agents.map(({ name, tasksLeft }) => `${tasksLeft} on ${name}`));
