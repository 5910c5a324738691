import { withCause } from '../cause.ts';
import { CRON_JOBS, isCronReference, type RunOnCron } from './findJob.ts';

export const setSuspend =
  (suspend: boolean): RunOnCron =>
  async (cron, call) => {
    const { name } = cron.metadata;
    if (!suspend && cron.spec.suspend !== true)
      return { data: cron, text: `${name}: is not suspended` };
    return {
      data: await call.cluster.patch(CRON_JOBS, name, withCause({ spec: { suspend } }, cron, call)),
      text: suspend ? `${name}: no more runs until \`mezzo cron resume\`` : `${name}: runs again`,
    };
  };

/** Needs the kind in the name, because the user may want to stop only the current run. */
export const deleteCron: RunOnCron = async (cron, { cluster, args: [reference = ''] }) => {
  const { name } = cron.metadata;
  if (!isCronReference(reference))
    throw new Error(
      `${name} is a CronJob; write cronjob/${name} to delete it with all its runs, or name one of the runs that mezzo job status ${name} lists`,
    );
  await cluster.remove(CRON_JOBS, name);
  return { text: `CronJob ${name} is deleted with its runs; their tasks stop`, data: cron };
};
