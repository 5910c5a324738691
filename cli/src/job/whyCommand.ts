import type { Answer, Call, CommandEntry } from '../command.ts';
import { orOwner } from '../guest/orOwner.ts';
import { whyPods } from '../guest/whyPods.ts';
import { FoundCronJob, findJob } from './findJob.ts';
import { explainJob, whyOf } from './show.ts';

async function why({ cluster, args: [name = ''] }: Call): Promise<Answer> {
  try {
    const job = await findJob(cluster, name);
    return { text: explainJob(job), data: job.status?.conditions ?? [] };
  } catch (error) {
    if (error instanceof FoundCronJob)
      return { text: whyOf(error.cron), data: error.cron.status?.conditions ?? [] };
    throw error;
  }
}

export const WHY_COMMAND: CommandEntry = orOwner(
  {
    usage: 'job why <job>',
    does: 'why a job is in its state, and why instances wait; also takes a Pod or its owner, such as pod/web-0, deployment/web or cronjob/report',
    run: why,
  },
  whyPods,
);
