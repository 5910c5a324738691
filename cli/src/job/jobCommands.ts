import { type Call, type CommandEntry, type OptionEntry, UsageError } from '../command.ts';
import { changing } from './changeCommand.ts';
import { act, rollback, scale } from './changes.ts';
import { deleteCron, setSuspend } from './cronChanges.ts';
import { DIFF_COMMAND } from './diffCommand.ts';
import { findJob, orCron, resourceOf } from './findJob.ts';
import { GRAPH_COMMAND } from './graphCommand.ts';
import { HISTORY_COMMAND } from './historyCommand.ts';
import { LIST_COMMAND } from './listCommand.ts';
import { RETRY_COMMAND } from './retryCommand.ts';
import { RUN_COMMAND } from './runCommand.ts';
import { setImage } from './setImage.ts';
import { STATUS_COMMAND } from './statusCommand.ts';
import { STOP_COMMAND } from './stopCommand.ts';
import { UPDATE_COMMAND } from './updateCommand.ts';
import { WAIT_COMMAND } from './waitCommand.ts';
import { WHY_COMMAND } from './whyCommand.ts';

const SCALING = changing(scale, [
  ['--replicas <count>', 'the number of instances, as for kubectl scale'],
]);

/** Takes the number of instances from the argument or from `--replicas`. */
function withInstances(call: Call): Call {
  const [job = '', instances] = call.args;
  const { replicas } = call.options;
  if (instances === undefined && replicas === undefined)
    throw new UsageError(
      `missing required argument 'instances'; for example: mezzo job scale ${job} 3`,
    );
  if (instances !== undefined && replicas !== undefined)
    throw new UsageError(
      'give the number of instances as an argument or with --replicas, not both',
    );
  return { ...call, args: [job, instances ?? String(replicas)] };
}

const ROLLBACK_OPTIONS: readonly OptionEntry[] = [
  [
    '--to <revision>',
    'revision number; defaults to the last other revision that worked, but never to one that is older than the target of a current or completed rollback',
  ],
  ['--undo', 'undoes the rollback, so the job runs its own template again'],
];

export const JOB_COMMANDS: readonly CommandEntry[] = [
  LIST_COMMAND,
  STATUS_COMMAND,
  WHY_COMMAND,
  GRAPH_COMMAND,
  DIFF_COMMAND,
  UPDATE_COMMAND,
  {
    usage: 'job set image <job> <image...>',
    does: 'changes images, each given as CONTAINER=IMAGE, or as IMAGE if the job has one container; init containers too',
    ...changing(setImage),
  },
  RUN_COMMAND,
  WAIT_COMMAND,
  HISTORY_COMMAND,
  {
    usage: 'job scale <job> [instances]',
    does: 'sets spec.instances',
    ...SCALING,
    run: async (call) => await SCALING.run(withInstances(call)),
  },
  {
    usage: 'job restart <job>',
    does: 'replaces all instances; after a rollback, the new instances run the revision to which the job returned (spec.update.restart)',
    ...changing(act('restart')),
  },
  STOP_COMMAND,
  RETRY_COMMAND,
  {
    usage: 'job pause <job>',
    does: 'pauses updates (spec.update.paused), or suspends a CronJob',
    ...changing(act('pause'), [], setSuspend(true)),
  },
  {
    usage: 'job resume <job>',
    does: 'continues a paused or aborted update, or a suspended CronJob',
    ...changing(act('resume'), [], setSuspend(false)),
  },
  {
    usage: 'job approve <job>',
    does: 'continues an update that waits for approval (spec.update.approved)',
    ...changing(act('approve'), [['--all', 'approves all later steps of this update too']]),
  },
  {
    usage: 'job abort <job>',
    does: 'aborts the current update; instances keep the template they have (spec.update.abort)',
    ...changing(act('abort')),
  },
  {
    usage: 'job rollback <job>',
    does: 'runs an earlier revision again, until the template changes (spec.update.revision)',
    ...changing(rollback, ROLLBACK_OPTIONS),
  },
  orCron(
    {
      usage: 'job kill <job>',
      does: 'deletes the job, which stops its tasks; a CronJob must be written as cronjob/NAME',
      run: async ({ cluster, args: [name = ''] }) => {
        const job = await findJob(cluster, name);
        await cluster.remove(resourceOf(job), job.metadata.name);
        return { text: `${job.kind} ${job.metadata.name} is deleted; its tasks stop`, data: job };
      },
    },
    deleteCron,
  ),
];
