import { reportedRoleOf } from '../../../common/model/reportedRole.ts';
import { decideUnheeded, type TemplateHolder } from '../../../common/schema/decideUnheeded.ts';
import type { Answer, Call, CommandEntry } from '../command.ts';
import { orOwner } from '../guest/orOwner.ts';
import { whyPods } from '../guest/whyPods.ts';
import type { JobObject } from '../objects.ts';
import { OPERATOR_OPTIONS } from '../operator/askOperator.ts';
import { presentReports, withReport } from '../operator/presentReports.ts';
import { explainFront, type WaitingJob } from './explainFront.ts';
import { FoundCronJob, findJob, resourceOf } from './findJob.ts';
import { describeLastEviction } from './lastEviction.ts';
import { conditionOf, explainJob, hasEnded, warningLines, whyOf } from './show.ts';

async function why({ cluster, args: [name = ''], options, now }: Call): Promise<Answer> {
  try {
    const job = await withPresentStatus(await findJob(cluster, name), { cluster, options });
    const ofFront = await explainFront(waitingJobOf(job), async () =>
      (await cluster.list<JobObject>(resourceOf(job))).map(waitingJobOf),
    );
    const lost = describeLastEviction(job.status?.preempted ?? [], now);
    return {
      text: [...unheededOf(job), explainJob(job), ...warningLines(job), ...ofFront, ...lost].join(
        '\n',
      ),
      data: conditionsWithCauses(job),
    };
  } catch (error) {
    if (error instanceof FoundCronJob)
      return {
        text: [...unheededOf(error.cron), whyOf(error.cron), ...warningLines(error.cron)].join(
          '\n',
        ),
        data: error.cron.status?.conditions ?? [],
      };
    throw error;
  }
}

/** The condition that sums the job up also gets the causes for which its instances wait. */
function conditionsWithCauses(job: JobObject) {
  const { conditions = [], pending } = job.status ?? {};
  return conditions.map((condition) =>
    condition === conditionOf(job) ? { ...condition, causes: pending?.causes } : condition,
  );
}

/** A result is stored at once, so the operator knows no more about a job that has ended. */
async function withPresentStatus(job: JobObject, call: Pick<Call, 'cluster' | 'options'>) {
  const [report] = hasEnded(job) ? [] : await presentReports(call, job.kind, [job]);
  // The operator may still know a deleted job of the same name.
  return report && report.metadata.uid === job.metadata.uid ? withReport(job, report) : job;
}

const unheededOf = (owner: TemplateHolder): readonly string[] =>
  decideUnheeded({ owner }).map(({ message }) => message);

function waitingJobOf({ kind, metadata, spec, status }: JobObject): WaitingJob {
  const role = reportedRoleOf({ spec, status });
  const { tier, priority, constraints, template, podTemplate } = spec;
  const { containers, nodeSelector, affinity, tolerations } = podTemplate?.spec ?? {};
  const size = template?.resources ?? containers?.map(({ resources }) => resources);
  return {
    title: `${kind} ${metadata.name}`,
    needs: { role, tier, priority, constraints, size, nodeSelector, affinity, tolerations },
    pending: status?.pending,
  };
}

export const WHY_COMMAND: CommandEntry = orOwner(
  {
    usage: 'job why <job>',
    does: 'why a job is in its state, and why instances wait; also takes a Pod or its owner, such as pod/web-0, deployment/web or cronjob/report',
    options: OPERATOR_OPTIONS,
    run: why,
  },
  (owners, call) => whyPods(owners, call, (pods) => presentReports(call, 'Pod', pods)),
);
