import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { MESSAGE_OPTION, withCause } from '../cause.ts';
import type { Cluster } from '../cluster.ts';
import type { Answer, Call, CommandEntry, OptionEntry } from '../command.ts';
import type { JobObject } from '../objects.ts';
import type { DecideChange } from './changes.ts';
import { CRON_JOBS, FoundCronJob, findJob, type RunOnCron, resourceOf } from './findJob.ts';

const MAX_READS = 6;
const READ_PAUSE_MS = 500;
const MAX_WRITES = 5;

const isBehind = ({ metadata, status }: JobObject): boolean =>
  (status?.observedGeneration ?? Infinity) < (metadata.generation ?? 0);

/** Reads a job. Waits briefly if its status does not show the last change of its spec yet. */
async function findObserved(cluster: Cluster, name: string): Promise<JobObject> {
  for (let reads = 1; ; reads += 1) {
    const job = await findJob(cluster, name);
    const isNew = (job.status?.observedGeneration ?? 0) < 1;
    if (isNew || !isBehind(job) || reads === MAX_READS) return job;
    await sleep(READ_PAUSE_MS);
  }
}

async function change(decide: DecideChange, call: Call): Promise<Answer> {
  const { cluster, options, now } = call;
  const [name = '', ...args] = call.args;
  const job = await findObserved(cluster, name);
  if (job.kind !== 'ServiceJob')
    throw new Error(
      `${name} is an AdhocJob, which cannot be changed; delete it and apply it again, or end it with mezzo job stop ${name}`,
    );
  const { patch, done, replacesList } = decide(job, { args, options, now });
  const warning = isBehind(job)
    ? '\n  the operator has not observed the previous change; nothing happens until it does'
    : '';
  const text = `${job.metadata.name}: ${done}${warning}`;
  if (patch === undefined) return { text, data: job };
  const body: { readonly metadata?: object } = withCause(patch, job, { options, now });
  const { resourceVersion } = job.metadata;
  const guarded = replacesList
    ? { ...body, metadata: { ...body.metadata, resourceVersion } }
    : body;
  return { text, data: await cluster.patch(resourceOf(job), job.metadata.name, guarded) };
}

const refuseCron: RunOnCron = ({ metadata: { name } }) => {
  throw new Error(
    `${name} is a CronJob, and this command changes ServiceJobs; use mezzo job run ${name} to start a run, or kubectl edit ${CRON_JOBS}/${name} to change later runs`,
  );
};

/**
 * Builds a command that patches the ServiceJob named by the first argument. `decide` computes the
 * patch.
 */
export const changing = (
  decide: DecideChange,
  more: readonly OptionEntry[] = [],
  onCron = refuseCron,
): Pick<CommandEntry, 'options' | 'run'> => ({
  options: [...more, MESSAGE_OPTION],
  run: async (call) => {
    for (let writes = 1; ; writes += 1)
      try {
        return await change(decide, call);
      } catch (error) {
        if (error instanceof FoundCronJob) return await onCron(error.cron, call);
        const isConflict = errorMessage(error).includes('the object has been modified');
        if (!isConflict || writes === MAX_WRITES) throw error;
      }
  },
});
