import { type CommandEntry, listOf, type OptionEntry } from '../command.ts';
import type { JobObject } from '../objects.ts';
import { ALL_NAMESPACES, inScope, placeColumns } from '../scope.ts';
import { formatTable } from '../table.ts';
import { changing } from './changeCommand.ts';
import { act, rollback, scale } from './changes.ts';
import { DIFF_COMMAND } from './diffCommand.ts';
import { findJob, JOBS, resourceOf } from './findJob.ts';
import { GRAPH_COMMAND } from './graphCommand.ts';
import { HISTORY_COMMAND } from './historyCommand.ts';
import { RETRY_COMMAND } from './retryCommand.ts';
import { RUN_COMMAND } from './runCommand.ts';
import { setImage } from './setImage.ts';
import { jobColumns } from './show.ts';
import { STATUS_COMMAND } from './statusCommand.ts';
import { UPDATE_COMMAND } from './updateCommand.ts';
import { WAIT_COMMAND } from './waitCommand.ts';
import { WHY_COMMAND } from './whyCommand.ts';

const ROLLBACK_OPTIONS: readonly OptionEntry[] = [
  [
    '--to <revision>',
    'revision number; defaults to the last other revision that worked, and never goes past one to which the job is returning or has returned',
  ],
  ['--undo', 'undoes the rollback, so the job runs its own template again'],
];

export const JOB_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'job list',
    does: 'service and ad-hoc jobs, with running and pending instances; cron next lists the CronJobs',
    options: [ALL_NAMESPACES],
    run: async ({ cluster, options, now }) => {
      const jobs = await cluster.list<JobObject>(JOBS, ...inScope(options));
      const columns = [...placeColumns(options), ...jobColumns(now)];
      const text = jobs.length === 0 ? 'no jobs here' : formatTable(columns, jobs);
      return { text, data: listOf(jobs) };
    },
  },
  STATUS_COMMAND,
  WHY_COMMAND,
  GRAPH_COMMAND,
  DIFF_COMMAND,
  UPDATE_COMMAND,
  {
    usage: 'job set image <job> <image...>',
    does: 'changes images, each given as CONTAINER=IMAGE, or as IMAGE if the job has one container; init containers too',
    ...changing(setImage),
  },
  RUN_COMMAND,
  WAIT_COMMAND,
  HISTORY_COMMAND,
  {
    usage: 'job scale <job> <instances>',
    does: 'sets spec.instances',
    ...changing(scale),
  },
  {
    usage: 'job restart <job>',
    does: 'replaces all instances; after a rollback, with the revision that runs (spec.update.restart)',
    ...changing(act('restart')),
  },
  RETRY_COMMAND,
  { usage: 'job pause <job>', does: 'sets spec.update.paused', ...changing(act('pause')) },
  {
    usage: 'job resume <job>',
    does: 'continues a paused or aborted update',
    ...changing(act('resume')),
  },
  {
    usage: 'job approve <job>',
    does: 'continues an update that waits for approval (spec.update.approved)',
    ...changing(act('approve'), [['--all', 'approves all later steps of this update too']]),
  },
  {
    usage: 'job abort <job>',
    does: 'aborts the current update; instances keep the template they have (spec.update.abort)',
    ...changing(act('abort')),
  },
  {
    usage: 'job rollback <job>',
    does: 'runs an earlier revision again, until the template changes (spec.update.revision)',
    ...changing(rollback, ROLLBACK_OPTIONS),
  },
  {
    usage: 'job kill <job>',
    does: 'deletes the job, which stops its tasks',
    run: async ({ cluster, args: [name = ''] }) => {
      const job = await findJob(cluster, name);
      await cluster.remove(resourceOf(job), job.metadata.name);
      return { text: `${job.kind} ${job.metadata.name} is deleted; its tasks stop`, data: job };
    },
  },
];
