import type { CommandEntry } from '../command.ts';
import { orOwner } from '../guest/orOwner.ts';
import { ownerStatus } from '../guest/ownerStatus.ts';
import { orCron } from './findJob.ts';
import { findTarget, runsOf } from './findTarget.ts';
import { podsOf } from './podsOf.ts';
import { describeJob } from './show.ts';
import { describeCron } from './showCron.ts';

const JOB_STATUS: CommandEntry = orCron(
  {
    usage: 'job status <job>',
    does: 'shows the update, tasks and recent failures of a job, or the parameters and runs of a CronJob; also takes deployment/web and the like',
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

export const STATUS_COMMAND: CommandEntry = orOwner(JOB_STATUS, ownerStatus);
