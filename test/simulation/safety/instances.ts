import { ANNOTATION } from '../../../common/model/labels.ts';
import { type Facts, REACTION_MS } from '../model/facts/facts.ts';
import { instanceOf, type PodRecord } from '../model/facts/podRecord.ts';
import { podKey } from '../podFacts.ts';
import type { Books, Check } from './check.ts';

/** Returns what a task is the only one of: an instance of a job, or a task id of a framework. */
function identify(record: PodRecord): string | undefined {
  const { annotations = {} } = record.pod.metadata;
  const taskId = annotations[ANNOTATION.taskId];
  if (record.owner !== undefined && instanceOf(record) !== undefined)
    return `${record.owner}/${instanceOf(record)}`;
  return taskId && `${annotations[ANNOTATION.frameworkId]}/${taskId}`;
}

/** The clocks of operators are off by up to 2 s and 4 %, and a condition's time has whole seconds. */
const toleranceMs = (durationMs: number): number => 3000 + 0.1 * durationMs;

const isMarkedLost = (record: PodRecord | undefined): boolean =>
  record?.pod.metadata.annotations?.[ANNOTATION.lost] !== undefined;

/** Whether the node can have seemed not ready for long enough. Source: docs/guide/recovery.md. */
function maySeemLost(facts: Facts, node: string): boolean {
  const { lostAfterMs, nowMs, lagMs, api } = facts;
  return facts.nodeVersions(node, nowMs - lagMs - REACTION_MS).some(({ status }) => {
    const ready = status?.conditions?.find(({ type }) => type === 'Ready');
    const awayMs = api.clock.nowMs() - Date.parse(ready?.lastTransitionTime ?? '');
    return ready?.status !== 'True' && awayMs >= lostAfterMs - toleranceMs(lostAfterMs);
  });
}

/**
 * No task starts while another Pod of the same instance is alive, unless that one is lost. A task is
 * declared lost only after its node has been away for the documented time.
 */
export const instances = ({ facts }: Books): Check => ({
  *onPod({ before, after }) {
    if (isMarkedLost(after) && !isMarkedLost(before) && !maySeemLost(facts, after.node))
      yield {
        kind: 'a task is declared lost too early',
        message: `${podKey(after.pod)} is declared lost before ${after.node} was away for ${facts.lostAfterMs / 1000} s`,
      };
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
