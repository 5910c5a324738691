import { z } from 'zod';
import { type AgentId, agentId } from '../../../common/model/ids.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { memoize } from '../../../common/model/memo.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { formatResources, parseResources } from '../../../common/schema/quantity.ts';
import { hasPodEnded } from './containerFacts.ts';
import { disruptionOf, isEvicted, isLostWithNode, isUnexplainedDeletion } from './endCause.ts';
import { jobOfPod } from './jobOfPod.ts';
import { killCauseOf } from './killCause.ts';
import type { TaskView } from './taskView.ts';

/** Where an update found room for the task that replaces a stopped task, and what it needs. */
export interface Successor {
  readonly agent: AgentId;
  readonly resources: Resources;
  readonly revocable: Resources;
  /**
   * True if the successor may have to preempt other tasks. Either the update has counted on victims,
   * or it has stopped a broken instance without checking the room for a larger successor.
   */
  readonly needsVictims?: boolean | undefined;
}

/** True if an update or a restart has stopped the Pod in order to replace it. */
export const isReplaced = ({ metadata }: Pick<Pod, 'metadata'>): boolean =>
  metadata.annotations?.[ANNOTATION.intent] === 'restart';

/**
 * True if a ServiceJob loses a task that neither it nor a preemption has stopped, or if a batch job
 * loses one in a drain. A move looks the same.
 */
export function isTakenFromJob(pod: Pod): boolean {
  const key = jobOfPod(pod)?.key;
  const mayBeTaken = key?.startsWith('AdhocJob/')
    ? wasDrained(pod)
    : key?.startsWith('ServiceJob/');
  if (!mayBeTaken) return false;
  const { deletionTimestamp, annotations = {} } = pod.metadata;
  const intent = annotations[ANNOTATION.intent] ?? 'kill';
  if (intent !== 'kill') return intent === 'drain' && deletionTimestamp !== undefined;
  return (
    isLostWithNode(pod) ||
    isUnexplainedDeletion(pod) ||
    killCauseOf(pod) === 'DeletedByOthers' ||
    (isEvicted(pod) && (deletionTimestamp !== undefined || hasPodEnded(pod)))
  );
}

const causeOf = (pod: Pod) =>
  pod.metadata.annotations?.[ANNOTATION.intent] === 'drain' ? 'drained' : disruptionOf(pod)?.cause;

/** True if a maintenance window or a client of the Eviction API has taken the Pod. */
const wasDrained = (pod: Pod): boolean => causeOf(pod) === 'drained';

/** Returns what follows from the way in which a task was taken from its owner. */
export function evictionOf(pod: Pod) {
  const cause = causeOf(pod);
  const isLost = isLostWithNode(pod);
  const isDrained = pod.guest ? cause !== undefined && !isLost : cause === 'drained';
  const [ifDrained, otherwise] = isLost
    ? (['lostInDrain', 'lostNode'] as const)
    : (['drain', 'eviction'] as const);
  return {
    cause: isDrained ? ifDrained : otherwise,
    // The control plane evicts a Pod only if the room is closed, or is meant for another Pod.
    hasLeftRoom: isLost || (cause !== undefined && cause !== 'drained'),
  };
}

const Amounts = z.record(z.string(), z.string());
const Stored = z.object({
  agent: z.string(),
  resources: Amounts,
  revocable: Amounts,
  needsVictims: z.boolean().optional(),
});

/** Returns the annotations that record a successor on the Pod that it replaces. */
export const successorAnnotations = ({ agent, resources, revocable, needsVictims }: Successor) => ({
  [ANNOTATION.successor]: JSON.stringify({
    agent,
    resources: formatResources(resources),
    revocable: formatResources(revocable),
    ...(needsVictims === true && { needsVictims }),
  }),
});

/** Reads a task's successor. Without a valid annotation, it has the task's own agent and size. */
export const successorOf = memoize((task: TaskView): Successor => {
  try {
    const text = task.pod.metadata.annotations?.[ANNOTATION.successor] ?? '';
    const { agent, resources, revocable, needsVictims } = Stored.parse(JSON.parse(text));
    return {
      agent: agentId(agent),
      resources: parseResources(resources),
      revocable: parseResources(revocable),
      needsVictims,
    };
  } catch {
    return { agent: task.agent, resources: task.resources, revocable: task.revocable };
  }
});
