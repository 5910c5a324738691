import type { CommandEntry } from '../command.ts';
import { orCron } from './findJob.ts';
import { findTarget, runsOf } from './findTarget.ts';
import { podsOf } from './podsOf.ts';
import { describeJob } from './show.ts';
import { describeCron } from './showCron.ts';

export const STATUS_COMMAND: CommandEntry = orCron(
  {
    usage: 'job status <job>',
    does: 'shows the update, tasks and recent failures of a job, or the parameters and runs of a CronJob',
    run: async ({ cluster, args: [name = ''], now }) => {
      const { job } = await findTarget(cluster, name);
      return { text: describeJob(job, await podsOf(cluster, job), now), data: job };
    },
  },
  async (cron, call) => ({
    text: describeCron(cron, await runsOf(call.cluster, cron), call),
    data: cron,
  }),
);
