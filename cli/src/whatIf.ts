import { describeAnswer, type WhatIfAnswer } from '../../common/model/whatIfText.ts';
import { scheduledRunOf } from '../../common/schema/cronRun.ts';
import type { Call, CommandEntry } from './command.ts';
import { isJob } from './job/findJob.ts';
import { FILE_OPTION, manifestOf } from './job/manifest.ts';
import type { CronObject, KubeObject } from './objects.ts';
import { type Ask, OLD_OPERATOR, OPERATOR_OPTIONS, withOperator } from './operator/askOperator.ts';
import { RECLAIM_OPTIONS, whatIfReclaim } from './whatIfReclaim.ts';

interface Question {
  /** Name for messages. */
  readonly name: string;
  readonly job: KubeObject;
}

const isCron = (object: KubeObject): object is CronObject =>
  object.kind === 'CronJob' && object.apiVersion?.startsWith('mezzo.dev/') === true;

/**
 * Returns the jobs to evaluate for a manifest. A job is evaluated as it is. A CronJob is evaluated
 * as a run that starts at `now`. Exposed for tests.
 */
export const questionsOf = (objects: readonly KubeObject[], now: Date): readonly Question[] =>
  objects.flatMap((object): readonly Question[] => {
    const { name } = object.metadata;
    if (isCron(object))
      return [{ name: `a run of ${name}`, job: scheduledRunOf(object, now.getTime()) }];
    return isJob(object) ? [{ name, job: object }] : [];
  });

async function whatIf({ cluster, options, now }: Call) {
  // The dry run fills in defaults, and fails if the user may not create the job.
  const questions = questionsOf(await cluster.tryOut(await manifestOf(options)), now);
  if (questions.length === 0)
    throw new Error('the manifest has no ServiceJob, AdhocJob or Mezzo CronJob');
  const answers: (WhatIfAnswer & { readonly job: string })[] = [];
  // A service account may ask only about its own namespace.
  for (const namespace of new Set(questions.map(({ job }) => job.metadata.namespace))) {
    const work = async (ask: Ask): Promise<void> => {
      for (const { name, job } of questions)
        if (job.metadata.namespace === namespace)
          answers.push({ job: name, ...(await ask<WhatIfAnswer>('/api/what-if', job)) });
    };
    await withOperator({ cluster: cluster.in(namespace), options }, { work, absent: OLD_OPERATOR });
  }
  return {
    text: answers.map((answer) => describeAnswer(answer.job, answer)).join('\n'),
    data: answers,
  };
}

export const WHAT_IF_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'what-if',
    does: 'whether a job would run now, where, which tasks it would preempt, and which resources are lacking; or which tasks reclaim would stop',
    options: [FILE_OPTION, ...RECLAIM_OPTIONS, ...OPERATOR_OPTIONS],
    run: (call) =>
      (call.options['reclaim'] ?? call.options['role']) === undefined
        ? whatIf(call)
        : whatIfReclaim(call),
  },
];
