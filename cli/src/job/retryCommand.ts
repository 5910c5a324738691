import type { LinkedJob } from '../../../common/model/dependencies/linkedJob.ts';
import {
  REPAIR_EFFECTS,
  type Repair,
  repairPatch,
} from '../../../common/model/dependencies/repair.ts';
import { cronOfRun, roundOf } from '../../../common/model/dependencies/round.ts';
import { equalJson } from '../../../common/model/hash.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { Cluster } from '../cluster.ts';
import type { Answer, Call, CommandEntry } from '../command.ts';
import type { CronObject, JobObject } from '../objects.ts';
import { changing } from './changeCommand.ts';
import { act } from './changes.ts';
import { findJob } from './findJob.ts';
import { sendRequest } from './sendRequest.ts';

const RETRY_UPDATE = changing(act('retry'), [
  ['--mark-succeeded', 'counts a failed or skipped AdhocJob as succeeded, without running it'],
]);

/** Returns undefined also for a user who may not read CronJobs. */
const findCron = async (cluster: Cluster, name: string): Promise<CronObject | undefined> =>
  (await cluster.find<CronObject>(`cronjobs.mezzo.dev/${name}`).catch(() => []))[0];

/** Warns a user who has corrected the CronJob and expects the retry to use the correction. */
async function oldTemplateNote(cluster: Cluster, run: JobObject): Promise<string> {
  const name = cronOfRun(run);
  const cron = name === undefined ? undefined : await findCron(cluster, name);
  if (cron === undefined) return '';
  const current = cron.spec.jobTemplate.spec;
  return equalJson(
    current.template ?? current.podTemplate,
    run.spec.template ?? run.spec.podTemplate,
  )
    ? ''
    : `\n  this run keeps its old template; to run the changed one, and the jobs after it: mezzo job run ${name} --scheduled-time ${isoTime(roundOf(run).atMs)}`;
}

async function repair(job: JobObject, how: Repair, call: Call): Promise<Answer> {
  const data = await sendRequest(job, repairPatch(job as LinkedJob, how), call);
  const { name } = job.metadata;
  const note = how === 'retry' ? await oldTemplateNote(call.cluster, job) : '';
  return { text: `${name} ${REPAIR_EFFECTS[how]}${note}`, data };
}

export const RETRY_COMMAND: CommandEntry = {
  ...RETRY_UPDATE,
  usage: 'job retry <job>',
  does: 'runs a failed AdhocJob or run again, and then the jobs that were skipped because of it; for a ServiceJob, retries a template that failed or was rolled back',
  run: async (call) => {
    const {
      cluster,
      args: [name = ''],
      options,
    } = call;
    const job = await findJob(cluster, name);
    const how = options['markSucceeded'] === true ? 'succeed' : 'retry';
    if (job.kind === 'AdhocJob') return await repair(job, how, call);
    if (how === 'succeed')
      throw new Error(
        `${name} is a ServiceJob, which never ends; --mark-succeeded is for AdhocJobs`,
      );
    return await RETRY_UPDATE.run(call);
  },
};
