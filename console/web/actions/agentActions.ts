import { LABEL } from '../../../common/model/labels.ts';
import { guestsText, ownTasksOn } from '../../words/guests.ts';
import { countText } from '../../words/numbers.ts';
import type { Action, Field, Plan, Values } from './plan.ts';
import { created, MESSAGE, rightTo } from './writes.ts';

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

interface AgentOccupancy {
  readonly agent: string;
  readonly tasks: number;
  readonly guests?: number | undefined;
  /** Names of the jobs that have tasks on the agent. */
  readonly jobs: readonly string[];
  readonly nowMs: number;
}

function drainWarnings(of: AgentOccupancy): readonly string[] {
  const { agent, jobs, guests = 0 } = of;
  const tasks = ownTasksOn(of);
  const more = jobs.length > 5 ? ` and ${jobs.length - 5} more` : '';
  const moving = [
    `${countText(tasks, 'task moves', 'tasks move')}: ${jobs.slice(0, 5).join(', ')}${more}`,
    'the drain waits for jobs at their sla.minAvailable',
  ];
  const staying = `${guestsText(guests)} not moved; use kubectl drain ${agent}`;
  return [...(tasks > 0 ? moving : []), ...(guests > 0 ? [staying] : [])];
}

/** Plans a maintenance window with a fixed duration, so that the agent reopens automatically. */
function window(mode: 'Freeze' | 'Drain', of: AgentOccupancy, values: Values): Plan {
  const { agent, nowMs } = of;
  const hours = Number(values['hours'] ?? DURATION.value);
  // Truncate the node name, which may already have the maximum length of an object name.
  const start = agent.slice(0, 200).replace(/[.-]+$/, '');
  const name = `${mode.toLowerCase()}-${start}-${Math.floor(nowMs / 1_000)}`;
  const isDrain = mode === 'Drain';
  const drained = of.guests ? 'is drained' : 'is emptied';
  return {
    changes: [
      {
        what: agent,
        before: 'takes tasks',
        after: `${isDrain ? drained : 'takes no new ones'} for ${countText(hours, 'hour')}`,
      },
    ],
    warnings: isDrain ? drainWarnings(of) : [],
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
    undo: { kind: 'delete' },
  };
}

export const agentActions = (of: AgentOccupancy): readonly Action[] =>
  (['Freeze', 'Drain'] as const).map((mode) => ({
    name: mode.toLowerCase(),
    title: mode,
    right: rightTo('create', { kind: 'MaintenanceWindow' }),
    takesMessage: true,
    fields: [DURATION],
    decide: (values) => window(mode, of, values),
  }));
