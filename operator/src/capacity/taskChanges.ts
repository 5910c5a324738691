import { equal } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { type CacheEvent, type CacheReader, versionsIn } from '../runtime/cache.ts';
import { shownJobOf } from '../tasks/shownJob.ts';
import { liveTaskOf, occupiedAgentOf } from './ledger.ts';

/** The two versions of a Pod. A new Pod has no `before`, and a deleted one no `after`. */
export interface PodChange {
  readonly before: Pod | undefined;
  readonly after: Pod | undefined;
}

/** True if a live task came or went, or is charged to another agent, role, tier or job, or with other amounts. */
export function changesCharge({ before, after }: PodChange): boolean {
  const former = before && liveTaskOf(before);
  const task = after && liveTaskOf(after);
  if (former === undefined || task === undefined) return former !== task;
  return (
    CHARGED_BY.some((field) => former[field] !== task[field]) ||
    shownJobOf(former) !== shownJobOf(task) ||
    !equal(former.resources, task.resources) ||
    !equal(former.revocable, task.revocable)
  );
}

const CHARGED_BY = ['agent', 'role', 'tier', 'framework', 'jobUid'] as const;

/** Like `changesCharge`, but also true if any other Pod took, left or resized room on an agent. */
function changesRoom({ before, after }: PodChange): boolean {
  const agent = after && occupiedAgentOf(after);
  if (agent !== (before && occupiedAgentOf(before))) return true;
  if (agent === undefined || before === undefined || after === undefined) return false;
  return changesCharge({ before, after }) || !equal(podRequests(before), podRequests(after));
}

const TRANSITIONS = { charge: changesCharge, room: changesRoom } as const;

type Handler = (change: PodChange) => void;

/**
 * Returns the subscriptions of the Pod cache, restricted to one kind of change. `subscribe` first
 * reports the Pods that are cached already, and `subscribeToChanges` does not.
 */
export function taskChanges(pods: CacheReader<Pod>, transition: keyof typeof TRANSITIONS) {
  const restricted = (handler: Handler) => (event: CacheEvent<Pod>) => {
    const [before, after] = versionsIn(event);
    const change = { before, after };
    if (TRANSITIONS[transition](change)) handler(change);
  };
  return {
    subscribe: (handler: Handler) => pods.subscribe(restricted(handler)),
    subscribeToChanges: (handler: Handler) => pods.subscribeToChanges(restricted(handler)),
  };
}
