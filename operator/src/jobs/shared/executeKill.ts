import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { killTask } from '../../tasks/killTask.ts';
import type { JobContext } from './jobContext.ts';
import type { KillOrder } from './types.ts';

/** Stops a task of a job, and tells the job if that is refused. */
export async function executeKill(
  options: Pick<JobContext, 'world' | 'kube' | 'clock' | 'recorder' | 'protectSuccessor'>,
  object: JobObject,
  kill: KillOrder,
  graceSeconds: number,
): Promise<void> {
  const outcome = await killTask(options, kill.task, {
    ...kill,
    cause: kill.intent === 'preempt' ? 'gangStop' : kill.intent,
    graceSeconds,
    nowMs: options.clock.nowMs(),
    beforeDeletion: options.protectSuccessor,
  });
  if (kill.leavesFirst === true || outcome.kind === 'stopped') return;
  const note = `instance ${kill.task.instance} on ${kill.task.agent} keeps running: ${outcome.message}`;
  options.recorder.event(object, 'Warning', 'EvictionBlocked', note);
}
