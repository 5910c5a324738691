import { triggerText } from '../../common/model/cronTrigger.ts';
import { MESSAGE_OPTION } from './cause.ts';
import { type CommandEntry, UsageError } from './command.ts';
import { setSuspend } from './job/cronChanges.ts';
import { CRON_JOBS, findCron } from './job/findJob.ts';
import { RUN_COMMAND } from './job/runCommand.ts';
import { listing } from './listing.ts';
import type { CronObject } from './objects.ts';
import { ALL_NAMESPACES, inScope, LABELS_COLUMN } from './scope.ts';
import { type Column, since } from './table.ts';

const columns = (now: Date): readonly Column<CronObject>[] => [
  ['NAME', ({ metadata }) => metadata.name],
  [
    'NEXT RUN',
    ({ spec, status }) => (spec.suspend === true ? 'suspended' : status?.nextScheduleTime),
  ],
  ['LAST RUN', ({ status }) => since(status?.lastRunTime ?? status?.lastScheduleTime, now)],
  ['ACTIVE', ({ status }) => status?.activeCount ?? 0],
  ['SCHEDULE', ({ spec }) => triggerText(spec)],
  ['TIME ZONE', ({ spec }) => spec.schedule && spec.timeZone],
  LABELS_COLUMN,
];

const suspending = (suspend: boolean): Pick<CommandEntry, 'options' | 'run'> => ({
  options: [MESSAGE_OPTION],
  run: async (call) =>
    await setSuspend(suspend)(await findCron(call.cluster, call.args[0] ?? ''), call),
});

export const CRON_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'cron next [cron]',
    does: 'lists cron jobs, also those on demand, and shows when they run next',
    ...listing([ALL_NAMESPACES], async ({ cluster, args: [name], options }) => {
      if (name !== undefined && options['selector'] !== undefined)
        throw new UsageError('a name and --selector exclude each other');
      const crons =
        name === undefined
          ? await cluster.list<CronObject>(CRON_JOBS, ...inScope(options))
          : [await findCron(cluster, name)];
      return { objects: crons, columns, none: 'no cron jobs here' };
    }),
  },
  { ...RUN_COMMAND, usage: 'cron run <cron>', does: 'the same as job run' },
  { usage: 'cron suspend <cron>', does: 'sets spec.suspend', ...suspending(true) },
  { usage: 'cron resume <cron>', does: 'clears spec.suspend', ...suspending(false) },
];
