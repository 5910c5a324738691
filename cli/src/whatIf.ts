import { scheduledRunOf } from '../../common/schema/cronRun.ts';
import type { Call, CommandEntry } from './command.ts';
import { isJob } from './job/findJob.ts';
import { FILE_OPTION, manifestOf } from './job/manifest.ts';
import type { CronObject, KubeObject } from './objects.ts';
import { type Ask, OLD_OPERATOR, OPERATOR_OPTIONS, withOperator } from './operator/askOperator.ts';
import { RECLAIM_OPTIONS, whatIfReclaim } from './whatIfReclaim.ts';

/** The operator's response. See the `WhatIf` type in the operator's source. */
export interface WhatIfAnswer {
  readonly running: number;
  readonly wanted: number;
  readonly asked: number;
  readonly unjudged?: string;
  readonly starts: readonly { readonly agent: string; readonly instances: number }[];
  readonly why?: string;
  readonly preempts?: {
    readonly agent: string;
    readonly afterSeconds: number;
    readonly victims: readonly { readonly pod: string; readonly job: string }[];
    /** Number of further victims that the service account is not allowed to list. */
    readonly hiddenVictims?: number;
    readonly offers: number;
    readonly inAll?: { readonly instances: number; readonly victims: number };
  };
}

const MAX_AGENTS = 10;

/** Describes the result for one job in sentences, most important first. */
export function describeAnswer(name: string, answer: WhatIfAnswer): string {
  const { running, wanted, asked, starts, why, preempts } = answer;
  const started = starts.reduce((sum, { instances }) => sum + instances, 0);
  const beside = running === 0 ? '' : ` beside the ${running} it has`;
  if (asked === 0 && why === undefined) return `${name}: already has all requested instances`;
  const rest = wanted > asked ? `; ${wanted - asked} more were not evaluated` : '';
  const lines = [`${name}: ${started} of ${asked} instances would start now${beside}${rest}`];
  const places = starts.map(({ agent, instances }) => `${agent} (${instances})`);
  if (places.length > 0)
    lines.push(
      `on ${places.slice(0, MAX_AGENTS).join(', ')}` +
        (places.length > MAX_AGENTS ? ` and ${places.length - MAX_AGENTS} other agents` : ''),
    );
  if (why !== undefined) lines.push(`${started === 0 ? 'it waits' : 'the others wait'}: ${why}`);
  if (preempts !== undefined) lines.push(preemptionText(preempts));
  const { instances = 0, victims = 0 } = preempts?.inAll ?? {};
  if (instances > 1)
    lines.push(
      `in all, ${instances} instances would get room by stopping ${victims} ${victims === 1 ? 'task' : 'tasks'}`,
    );
  if (answer.unjudged !== undefined) lines.push(`not evaluated: ${answer.unjudged}`);
  return lines.join('\n  ');
}

function preemptionText({
  agent,
  afterSeconds,
  victims,
  hiddenVictims = 0,
  offers,
}: NonNullable<WhatIfAnswer['preempts']>): string {
  const when = afterSeconds === 0 ? '' : `, once it has waited ${afterSeconds} s`;
  const hidden = `${hiddenVictims} ${hiddenVictims === 1 ? 'task' : 'tasks'} that this service account may not list`;
  const stopped = [
    ...victims.map(({ pod, job }) => `${pod} of ${job}`),
    ...(hiddenVictims === 0 ? [] : [hidden]),
  ].join(', ');
  return stopped === ''
    ? `to fit the next instance on ${agent}${when}: ${offers} offers to frameworks would be rescinded`
    : `to fit the next instance on ${agent}${when}: these tasks would be stopped: ${stopped}`;
}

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
