import { triggerText } from '../../common/model/cronTrigger.ts';
import { MESSAGE_OPTION, withCause } from './cause.ts';
import { type CommandEntry, listOf } from './command.ts';
import { CRON_JOBS, findCron } from './job/findJob.ts';
import { RUN_COMMAND } from './job/runCommand.ts';
import type { CronObject } from './objects.ts';
import { ALL_NAMESPACES, inScope, placeColumns } from './scope.ts';
import { type Column, formatTable, since } from './table.ts';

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
];

const suspending = (suspend: boolean): Pick<CommandEntry, 'options' | 'run'> => ({
  options: [MESSAGE_OPTION],
  run: async ({ cluster, args: [name = ''], options, now }) => {
    const cron = await findCron(cluster, name);
    const patch = withCause({ spec: { suspend } }, cron, { options, now });
    return {
      data: await cluster.patch(CRON_JOBS, cron.metadata.name, patch),
      text: suspend ? `${name}: no more runs until \`mezzo cron resume\`` : `${name}: runs again`,
    };
  },
});

export const CRON_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'cron next [cron]',
    does: 'lists cron jobs, also those on demand, and shows when they run next',
    options: [ALL_NAMESPACES],
    run: async ({ cluster, args: [name], options, now }) => {
      const crons =
        name === undefined
          ? await cluster.list<CronObject>(CRON_JOBS, ...inScope(options))
          : [await findCron(cluster, name)];
      const shown = formatTable([...placeColumns(options), ...columns(now)], crons);
      return { text: crons.length === 0 ? 'no cron jobs here' : shown, data: listOf(crons) };
    },
  },
  { ...RUN_COMMAND, usage: 'cron run <cron>', does: 'the same as job run' },
  { usage: 'cron suspend <cron>', does: 'sets spec.suspend', ...suspending(true) },
  { usage: 'cron resume <cron>', does: 'clears spec.suspend', ...suspending(false) },
];
