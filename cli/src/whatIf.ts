import { errorMessage } from '../../common/model/errorMessage.ts';
import { describeAnswer, type WhatIfAnswer } from '../../common/model/whatIfText.ts';
import { scheduledRunOf } from '../../common/schema/cronRun.ts';
import { isWorkload, WORKLOAD_KINDS } from '../../common/schema/workloadKinds.ts';
import { type Call, type CommandEntry, listOf } from './command.ts';
import { templatesIn, tryWorkload, writtenName } from './guest/tryWorkload.ts';
import { isJob } from './job/findJob.ts';
import { FILE_OPTIONS, readManifests } from './manifests.ts';
import type { CronObject, KubeObject } from './objects.ts';
import { type Ask, OLD_OPERATOR, OPERATOR_OPTIONS, withOperator } from './operator/askOperator.ts';
import { printNote } from './terminal.ts';
import { RECLAIM_OPTIONS, whatIfReclaim } from './whatIfReclaim.ts';

interface Question {
  /** Name for messages. */
  readonly name: string;
  readonly job: KubeObject;
  readonly notes?: readonly string[];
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

const isOfMezzo = ({ apiVersion }: KubeObject): boolean =>
  apiVersion?.startsWith('mezzo.dev/') === true;

/** The dry run fills in defaults, and fails if the user may not create the job. */
async function jobQuestions({ cluster, now }: Call, objects: readonly KubeObject[]) {
  if (objects.length === 0) return [];
  const text = JSON.stringify(listOf(objects));
  return questionsOf(await cluster.tryOut({ file: '-', text }), now);
}

/** Published manifests often name a namespace that the cluster lacks, so `-n` replaces it. */
async function workloadQuestions({ cluster, options }: Call, objects: readonly KubeObject[]) {
  const questions: Question[] = [];
  for (const written of objects) {
    const name = `${written.kind.toLowerCase()}/${writtenName(written)}`;
    if (isWorkload(written)) {
      const scoped = options['namespace'] ? cluster : cluster.in(written.metadata.namespace);
      const { object: job, notes } = await tryWorkload(scoped, written);
      questions.push({ name: job.kind === 'CronJob' ? `a run of ${name}` : name, job, notes });
    } else if (templatesIn(written).length > 0)
      printNote(`${name} is not evaluated, because Mezzo does not know which Pods it creates`);
  }
  return questions;
}

async function whatIf(call: Call) {
  const objects = await readManifests(call);
  const jobs = await jobQuestions(call, objects.filter(isOfMezzo));
  const others = await workloadQuestions(
    call,
    objects.filter((object) => !isOfMezzo(object)),
  );
  if (jobs.length + others.length === 0)
    throw new Error(
      `the manifest has no ServiceJob, AdhocJob, ${WORKLOAD_KINDS.join(', ')} or Pod`,
    );
  const answers = [
    ...(await askAll(call, '/api/what-if', jobs)),
    // An older operator still answers for the jobs.
    ...(await askAll(call, '/api/what-if/workload', others).catch((error: unknown) => {
      if (jobs.length === 0) throw error;
      printNote(`only Mezzo's own jobs are evaluated: ${errorMessage(error)}`);
      return [];
    })),
  ];
  return {
    text: answers.map((answer) => describeAnswer(answer.job, answer)).join('\n'),
    data: answers,
  };
}

async function askAll({ cluster, options }: Call, path: string, questions: readonly Question[]) {
  const answers: (WhatIfAnswer & { readonly job: string })[] = [];
  // A service account may ask only about its own namespace.
  for (const namespace of new Set(questions.map(({ job }) => job.metadata.namespace))) {
    const work = async (ask: Ask): Promise<void> => {
      for (const { name, job, notes } of questions) {
        if (job.metadata.namespace !== namespace) continue;
        const answer = await ask<WhatIfAnswer>(path, job);
        answers.push({
          job: name,
          ...answer,
          ...(notes && { notes: [...(answer.notes ?? []), ...notes] }),
        });
      }
    };
    await withOperator({ cluster: cluster.in(namespace), options }, { work, absent: OLD_OPERATOR });
  }
  return answers;
}

export const WHAT_IF_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'what-if',
    does: 'whether a job, Deployment or other workload would run now, where, which tasks it would preempt, and which resources are lacking; or which tasks reclaim would stop',
    options: [...FILE_OPTIONS, ...RECLAIM_OPTIONS, ...OPERATOR_OPTIONS],
    run: (call) =>
      (call.options['reclaim'] ?? call.options['role']) === undefined
        ? whatIf(call)
        : whatIfReclaim(call),
  },
];
