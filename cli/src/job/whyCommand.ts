import type { Answer, Call, CommandEntry } from '../command.ts';
import { whyPods } from '../guest/whyPods.ts';
import { FoundCronJob, findJob, isCronReference, JobNotFound, jobKindsIn } from './findJob.ts';
import { explainJob, whyOf } from './show.ts';

async function why({ cluster, args: [name = ''] }: Call): Promise<Answer> {
  if (jobKindsIn(name).length === 0 && !isCronReference(name)) {
    const answer = await whyPods(cluster, name);
    if (answer !== undefined) return answer;
    throw new Error(
      `no Pod in this namespace is or belongs to ${name}; check the name and -n, or see kubectl describe ${name}`,
    );
  }
  try {
    const job = await findJob(cluster, name);
    return { text: explainJob(job), data: job.status?.conditions ?? [] };
  } catch (error) {
    if (error instanceof FoundCronJob)
      return { text: whyOf(error.cron), data: error.cron.status?.conditions ?? [] };
    if (!(error instanceof JobNotFound)) throw error;
    const answer = await whyPods(cluster, name).catch(() => undefined);
    if (answer === undefined) throw error;
    return answer;
  }
}

export const WHY_COMMAND: CommandEntry = {
  usage: 'job why <job>',
  does: 'why a job is in its state, and why instances wait; also takes a Pod or its owner, such as pod/web-0, deployment/web or cronjob/report',
  run: why,
};
