import { LABEL } from '../../../common/model/labels.ts';
import type { CommandEntry } from '../command.ts';
import type { JobObject } from '../objects.ts';
import { FoundCronJob, findJob, resourceOf } from './findJob.ts';
import { podsOf } from './podsOf.ts';
import { describeJob } from './show.ts';
import { describeCron } from './showCron.ts';

export const STATUS_COMMAND: CommandEntry = {
  usage: 'job status <job>',
  does: 'shows the update, tasks and recent failures of a job, or the parameters and runs of a CronJob',
  run: async ({ cluster, args: [name = ''], now }) => {
    try {
      const job = await findJob(cluster, name);
      return { text: describeJob(job, await podsOf(cluster, job), now), data: job };
    } catch (error) {
      if (!(error instanceof FoundCronJob)) throw error;
      const selector = `--selector=${LABEL.cronJob}=${error.cron.metadata.name}`;
      const runs = await cluster.list<JobObject>(resourceOf({ kind: 'AdhocJob' }), selector);
      return { text: describeCron(error.cron, runs, now), data: error.cron };
    }
  },
};
