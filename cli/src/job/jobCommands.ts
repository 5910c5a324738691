import { MESSAGE_OPTION, withCause } from '../cause.ts';
import { type CommandEntry, listOf, type OptionEntry } from '../command.ts';
import type { JobObject } from '../objects.ts';
import { ALL_NAMESPACES, inScope, placeColumns } from '../scope.ts';
import { formatTable } from '../table.ts';
import { abort, type DecideChange, pause, restart, resume, rollback, scale } from './changes.ts';
import { DIFF_COMMAND } from './diffCommand.ts';
import { findJob, JOBS, resourceOf } from './findJob.ts';
import { podsOf } from './podsOf.ts';
import { describeJob, explainJob, jobColumns } from './show.ts';
import { UPDATE_COMMAND } from './updateCommand.ts';

/**
 * Builds a command that patches the ServiceJob named by the first argument. `decide` computes the
 * patch.
 */
const changing = (
  decide: DecideChange,
  more: readonly OptionEntry[] = [],
): Pick<CommandEntry, 'options' | 'run'> => ({
  options: [...more, MESSAGE_OPTION],
  run: async ({ cluster, args: [name = '', ...args], options, now }) => {
    const job = await findJob(cluster, name);
    if (job.kind !== 'ServiceJob')
      throw new Error(
        `${name} is an AdhocJob, which cannot be changed; delete it and apply it again`,
      );
    const { patch, done } = decide(job, { args, options, now });
    const explained = withCause(patch, job, { options, now });
    const data = await cluster.patch(resourceOf(job), job.metadata.name, explained);
    return { text: `${job.metadata.name}: ${done}`, data };
  },
});

const ROLLBACK_OPTIONS: readonly OptionEntry[] = [
  ['--to <revision>', 'revision number; defaults to the last good revision before the current one'],
  ['--undo', 'undoes the rollback, so the job runs its own template again'],
];

export const JOB_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'job list',
    does: 'service and ad-hoc jobs, with running and pending instances',
    options: [ALL_NAMESPACES],
    run: async ({ cluster, options, now }) => {
      const jobs = await cluster.list<JobObject>(JOBS, ...inScope(options));
      const columns = [...placeColumns(options), ...jobColumns(now)];
      const text = jobs.length === 0 ? 'no jobs here' : formatTable(columns, jobs);
      return { text, data: listOf(jobs) };
    },
  },
  {
    usage: 'job status <job>',
    does: 'shows the update, tasks and recent failures of a job',
    run: async ({ cluster, args: [name = ''], now }) => {
      const job = await findJob(cluster, name);
      return { text: describeJob(job, await podsOf(cluster, job), now), data: job };
    },
  },
  {
    usage: 'job why <job>',
    does: 'why a job is in its state, and why instances wait',
    run: async ({ cluster, args: [name = ''] }) => {
      const job = await findJob(cluster, name);
      return { text: explainJob(job), data: job.status?.conditions ?? [] };
    },
  },
  DIFF_COMMAND,
  UPDATE_COMMAND,
  {
    usage: 'job scale <job> <instances>',
    does: 'sets spec.instances',
    ...changing(scale),
  },
  {
    usage: 'job restart <job>',
    does: 'replaces all instances, or retries a failed template (spec.update.restart)',
    ...changing(restart),
  },
  { usage: 'job pause <job>', does: 'sets spec.update.paused', ...changing(pause) },
  { usage: 'job resume <job>', does: 'clears spec.update.paused', ...changing(resume) },
  {
    usage: 'job abort <job>',
    does: 'aborts the current update; instances keep the template they have (spec.update.abort)',
    ...changing(abort),
  },
  {
    usage: 'job rollback <job>',
    does: 'runs an earlier revision again (spec.update.revision)',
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
