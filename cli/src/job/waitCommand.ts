import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../cluster.ts';
import { type Call, type CommandEntry, type OptionEntry, UsageError } from '../command.ts';
import type { JobObject } from '../objects.ts';
import { printNote } from '../terminal.ts';
import { findJob, resourceOf } from './findJob.ts';
import { type UpdateStep, updateStepOf } from './updateStep.ts';

const POLL_MS = 1_000;
const UNITS = { s: 1_000, m: 60_000, h: 3_600_000 } as const;
const DEFAULT_TIMEOUT = '15m';

export const TIMEOUT_OPTION: OptionEntry = [
  '--timeout <duration>',
  `maximum time to wait, such as 90s or 2h; default ${DEFAULT_TIMEOUT}`,
];

/** Returns the time at which `--timeout` expires, in milliseconds. */
export function deadlineOf({ options, now }: Call): number {
  const text = String(options['timeout'] ?? DEFAULT_TIMEOUT);
  const [, count, unit = ''] = /^(\d+)([smh])$/.exec(text) ?? [];
  if (count === undefined)
    throw new UsageError(`--timeout ${text} is not a duration such as 90s or 15m`);
  return now.getTime() + Number(count) * UNITS[unit as keyof typeof UNITS];
}

export interface UpdateResult extends UpdateStep {
  readonly job: JobObject;
}

const OUTCOMES = {
  done: 'is done',
  failed: 'failed',
  'under way': 'is still in progress',
} as const;

export const resultText = ({ job, state, text }: UpdateResult): string =>
  `${job.metadata.name} ${OUTCOMES[state]}: ${text}`;

/** Waits until a change has finished or the timeout expires. Writes progress to standard error. */
export async function follow(
  cluster: Cluster,
  changed: JobObject,
  untilMs: number,
): Promise<UpdateResult> {
  const { name, namespace, uid } = changed.metadata;
  let job = changed;
  for (let reported = ''; ; ) {
    const [found] = await cluster.in(namespace).find<JobObject>(`${resourceOf(job)}/${name}`);
    if (found === undefined || found.metadata.uid !== uid)
      return { state: 'failed', text: 'it was deleted', job };
    job = found;
    const step = updateStepOf(job, job.metadata.generation ?? 0);
    if (step.state !== 'under way' || Date.now() >= untilMs) return { ...step, job };
    if (step.text !== reported) printNote(`${name}: ${step.text}`);
    reported = step.text;
    await sleep(POLL_MS);
  }
}

export const WAIT_COMMAND: CommandEntry = {
  usage: 'job wait <job>',
  does: 'waits until a ServiceJob is ready and its update has ended, or until an AdhocJob has finished; exit code 1 if it failed, is stalled or takes too long',
  options: [TIMEOUT_OPTION],
  run: async (call) => {
    const { cluster, args } = call;
    const untilMs = deadlineOf(call);
    const result = await follow(cluster, await findJob(cluster, args[0] ?? ''), untilMs);
    return { text: resultText(result), data: result.job, failed: result.state !== 'done' };
  },
};
