import { setTimeout as sleep } from 'node:timers/promises';
import { MESSAGE_OPTION, manifestWithCause } from '../cause.ts';
import type { Cluster } from '../cluster.ts';
import { type Call, type CommandEntry, listOf, UsageError } from '../command.ts';
import type { JobObject } from '../objects.ts';
import { isJob, resourceOf } from './findJob.ts';
import { FILE_OPTION, manifestOf } from './manifest.ts';
import { type UpdateStep, updateStepOf } from './updateStep.ts';

const POLL_MS = 1_000;
const UNITS = { s: 1_000, m: 60_000, h: 3_600_000 } as const;
const DEFAULT_TIMEOUT = '15m';

function millisecondsOf(text: string): number {
  const [, count, unit = ''] = /^(\d+)([smh])$/.exec(text) ?? [];
  if (count === undefined)
    throw new UsageError(`--timeout ${text} is not a duration such as 90s or 15m`);
  return Number(count) * UNITS[unit as keyof typeof UNITS];
}

interface UpdateResult extends UpdateStep {
  readonly job: JobObject;
}

const OUTCOMES = {
  done: 'is done',
  failed: 'failed',
  'under way': 'is still in progress',
} as const;

/** Waits until a change has finished or the timeout expires. Writes progress to standard error. */
export async function follow(
  cluster: Cluster,
  changed: JobObject,
  untilMs: number,
): Promise<UpdateResult> {
  const { name, namespace, generation = 0 } = changed.metadata;
  let job = changed;
  for (let reported = ''; ; ) {
    const [found] = await cluster.in(namespace).find<JobObject>(`${resourceOf(job)}/${name}`);
    if (found === undefined) return { state: 'failed', text: 'it was deleted', job };
    job = found;
    const step = updateStepOf(job, generation);
    if (step.state !== 'under way' || Date.now() >= untilMs) return { ...step, job };
    if (step.text !== reported) process.stderr.write(`${name}: ${step.text}\n`);
    reported = step.text;
    await sleep(POLL_MS);
  }
}

async function update({ cluster, options, now }: Call) {
  const untilMs = now.getTime() + millisecondsOf(String(options['timeout'] ?? DEFAULT_TIMEOUT));
  const manifest = await manifestWithCause(cluster, await manifestOf(options), { options, now });
  const objects = await cluster.apply(manifest);
  const services = objects.filter(isJob).filter(({ kind }) => kind === 'ServiceJob');
  const ended = await Promise.all(services.map((job) => follow(cluster, job, untilMs)));
  const others = objects.filter(({ kind }) => kind !== 'ServiceJob');
  return {
    text: [
      ...others.map(({ kind, metadata }) => `${kind} ${metadata.name} is applied`),
      ...ended.map(({ job, state, text }) => `${job.metadata.name} ${OUTCOMES[state]}: ${text}`),
    ].join('\n'),
    data: listOf([...others, ...ended.map(({ job }) => job)]),
    failed: ended.some(({ state }) => state !== 'done'),
  };
}

export const UPDATE_COMMAND: CommandEntry = {
  usage: 'job update',
  does: 'applies a manifest, and waits until the update has ended; exit code 1 if it failed',
  options: [
    FILE_OPTION,
    ['--timeout <duration>', `maximum time to wait, such as 90s or 2h; default ${DEFAULT_TIMEOUT}`],
    MESSAGE_OPTION,
  ],
  run: update,
};
