import { LABEL } from '../../../common/model/labels.ts';
import { isOwnerKey } from '../../../common/model/ownerKey.ts';
import { guestsText, ownTasksOn } from '../../words/guests.ts';
import { namesOf } from '../../words/namesOf.ts';
import { countText } from '../../words/numbers.ts';
import { agentShown } from '../../words/states.ts';
import type { OwnTasks } from '../data/ownTasks.ts';
import type { AgentRow } from '../pages/agents/agentState.ts';
import type { Action, Field, Plan, Values } from './plan.ts';
import { created, MESSAGE, rightTo } from './writes.ts';

const MAX_NAMED = 10;
const HOUR = 3_600;
const DURATION: Field = {
  name: 'hours',
  label: 'For',
  value: '2',
  options: [
    ['1', '1 hour'],
    ['2', '2 hours'],
    ['8', '8 hours'],
    ['24', '1 day'],
    ['168', '1 week'],
  ],
};

type Mode = 'Freeze' | 'Drain';

interface Node extends Pick<AgentRow, 'agent' | 'tasks' | 'guests' | 'closed' | 'lostAt'> {
  /** The node's Pods that the user may see. The counts include the others. */
  readonly pods: OwnTasks['tasks'];
  readonly nowMs: number;
}

function drainWarnings(of: Node): readonly (string | false)[] {
  const { agent, guests = 0 } = of;
  const tasks = ownTasksOn(of);
  const named = (isGuest: boolean, count: number): string => {
    const names = [...(of.pods?.values() ?? [])].flatMap(({ task, job, ended }) =>
      ended === undefined && isOwnerKey(job) === isGuest ? task : [],
    );
    return names.length === 0 ? '' : `: ${namesOf(names, MAX_NAMED, count)}`;
  };
  return [
    tasks > 0
      ? `${countText(tasks, 'task is', 'tasks are')} evicted${named(false, tasks)}`
      : 'it has no task to evict',
    tasks > 0 && 'the drain waits for sla.minAvailable and for PodDisruptionBudgets',
    guests > 0 && `${guestsText(guests)} not moved${named(true, guests)}`,
    `Pods outside every role stay; kubectl drain ${agent} evicts what remains`,
  ];
}

const warningsOf = (mode: Mode, of: Node): readonly string[] =>
  [
    of.closed !== undefined &&
      'it is already closed to new Pods, and may stay so after this window',
    of.lostAt !== undefined && 'unless the node answers again, its tasks are declared lost',
    ...(mode === 'Drain' ? drainWarnings(of) : ['the freeze itself evicts no Pod']),
  ].filter((text) => text !== false);

/** Plans a maintenance window with a fixed duration, so that the agent reopens automatically. */
function window(mode: Mode, of: Node, values: Values): Plan {
  const { agent, nowMs } = of;
  const hours = Number(values['hours'] ?? DURATION.value);
  // Truncate the node name, which may already have the maximum length of an object name.
  const start = agent.slice(0, 200).replace(/[.-]+$/, '');
  const name = `${mode.toLowerCase()}-${start}-${Math.floor(nowMs / 1_000)}`;
  const isDrain = mode === 'Drain';
  const after = `${isDrain ? 'Drained' : 'Frozen'} for ${countText(hours, 'hour')}`;
  return {
    changes: [{ what: agent, before: agentShown(of).label, after }],
    warnings: warningsOf(mode, of),
    ...created(
      { kind: 'MaintenanceWindow', name },
      {
        ...(isDrain ? { metadata: { labels: { [LABEL.agentDrain]: 'true' } } } : {}),
        spec: {
          agents: [agent],
          start: new Date(nowMs).toISOString(),
          durationSeconds: hours * HOUR,
          mode,
          slaPolicy: 'Honour',
        },
      },
      values[MESSAGE],
    ),
    done: `${agent} ${isDrain ? 'is being drained' : 'takes no new tasks'}`,
  };
}

export const agentActions = (of: Node): readonly Action[] =>
  (['Freeze', 'Drain'] as const).map((mode) => ({
    name: mode.toLowerCase(),
    title: mode,
    right: rightTo('create', { kind: 'MaintenanceWindow' }),
    takesMessage: true,
    fields: [DURATION],
    decide: (values) => window(mode, of, values),
  }));
