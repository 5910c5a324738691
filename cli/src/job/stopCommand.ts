import { stopEffect, stopPatch } from '../../../common/model/dependencies/stop.ts';
import { MESSAGE_OPTION } from '../cause.ts';
import type { CommandEntry } from '../command.ts';
import { findJob } from './findJob.ts';
import { sendRequest } from './sendRequest.ts';

export const STOP_COMMAND: CommandEntry = {
  usage: 'job stop <job>',
  does: 'ends an AdhocJob or run as failed, and keeps it for a retry; its exit handlers (until: Ended) then run',
  options: [MESSAGE_OPTION],
  run: async (call) => {
    const job = await findJob(call.cluster, call.args[0] ?? '');
    const { name } = job.metadata;
    if (job.kind !== 'AdhocJob')
      throw new Error(
        `${name} is a ServiceJob, which has no result; mezzo job scale ${name} 0 stops its instances, and mezzo job kill ${name} deletes it`,
      );
    return {
      data: await sendRequest(job, stopPatch(job), call),
      text: `${stopEffect(job)}; mezzo job retry ${name} runs it again, or with --mark-succeeded continues without it`,
    };
  },
};
