import { ANNOTATION } from '../../../common/model/labels.ts';
import { podKey } from '../podFacts.ts';
import type { Books, Check } from './check.ts';
import { instanceOf, type PodRecord } from './facts/podRecord.ts';

/** Returns what a task is the only one of: an instance of a job, or a task id of a framework. */
function identify(record: PodRecord): string | undefined {
  if (record.owner !== undefined) return `${record.owner}/${instanceOf(record)}`;
  const { annotations = {} } = record.pod.metadata;
  const taskId = annotations[ANNOTATION.taskId];
  return taskId && `${annotations[ANNOTATION.frameworkId]}/${taskId}`;
}

/** No task starts while another Pod of the same instance is alive, unless that one is lost. */
export const instances = ({ facts }: Books): Check => ({
  *onPod({ before, after }) {
    if (before !== undefined || after.kind !== 'task') return;
    const identity = identify(after);
    if (identity === undefined) return;
    const twin = facts.live.find(
      (other) =>
        other !== after &&
        other.kind === 'task' &&
        identify(other) === identity &&
        !facts.isLost(other),
    );
    if (twin !== undefined)
      yield {
        kind: 'a task is doubled',
        message: `${podKey(after.pod)} and ${podKey(twin.pod)} are both live Pods of ${identity}`,
      };
  },
});
