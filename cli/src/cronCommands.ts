import { runByHandOf } from '../../common/schema/cronRun.ts';
import { MESSAGE_OPTION, madeWithCause, withCause } from './cause.ts';
import type { Cluster } from './cluster.ts';
import { type CommandEntry, listOf } from './command.ts';
import type { CronObject } from './objects.ts';
import { ALL_NAMESPACES, inScope, placeColumns } from './scope.ts';
import { type Column, formatTable, since } from './table.ts';

const CRON_JOBS = 'cronjobs.mezzo.dev';

const columns = (now: Date): readonly Column<CronObject>[] => [
  ['NAME', ({ metadata }) => metadata.name],
  [
    'NEXT RUN',
    ({ spec, status }) => (spec.suspend === true ? 'suspended' : status?.nextScheduleTime),
  ],
  ['LAST RUN', ({ status }) => since(status?.lastScheduleTime, now)],
  ['ACTIVE', ({ status }) => status?.active?.length ?? 0],
  ['SCHEDULE', ({ spec }) => spec.schedule],
  ['TIME ZONE', ({ spec }) => spec.timeZone],
];

async function findCron(cluster: Cluster, name: string): Promise<CronObject> {
  const [cron] = await cluster.find<CronObject>(`${CRON_JOBS}/${name}`);
  if (cron === undefined)
    throw new Error(`there is no CronJob ${name} in this namespace; mezzo cron next -A shows all`);
  return cron;
}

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
    does: 'shows when cron jobs run next',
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
  {
    usage: 'cron run <cron>',
    does: 'starts a run now, as an AdhocJob created from the template',
    options: [MESSAGE_OPTION],
    run: async ({ cluster, args: [name = ''], options, now }) => {
      const made = runByHandOf(await findCron(cluster, name), now.getTime());
      const run = await cluster.create(madeWithCause(made, { options, now }));
      return { text: `started ${run.metadata.name}`, data: run };
    },
  },
  { usage: 'cron suspend <cron>', does: 'sets spec.suspend', ...suspending(true) },
  { usage: 'cron resume <cron>', does: 'clears spec.suspend', ...suspending(false) },
];
