import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { killTask } from '../../tasks/taskWrites.ts';
import type { JobContext } from './jobContext.ts';
import type { KillOrder } from './types.ts';

/** Stops a task of a job, and records the outcome as an event of the job. */
export async function executeKill(
  options: Pick<JobContext, 'kube' | 'clock' | 'recorder' | 'protectSuccessor'>,
  object: JobObject,
  kill: KillOrder,
  graceSeconds: number,
): Promise<void> {
  const outcome = await killTask(options.kube, kill.task, {
    ...kill,
    graceSeconds,
    nowMs: options.clock.nowMs(),
    beforeDeletion: options.protectSuccessor,
  });
  if (kill.leavesFirst === true) return;
  const which = `instance ${kill.task.instance} on ${kill.task.agent}`;
  // The kills of an update are merged into one event with a count. The journal records each kill.
  const what = kill.intent === 'restart' ? 'an instance to replace it' : which;
  if (outcome.kind === 'stopped')
    options.recorder.event(object, 'Normal', 'TaskKilled', `killed ${what}: ${kill.why}`);
  else
    options.recorder.event(
      object,
      'Warning',
      'EvictionBlocked',
      `${which} keeps running: ${outcome.message}`,
    );
}
