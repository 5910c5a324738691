// The Pod of a deleted guest may disappear before its successor runs. So Mezzo records the guest in
// the PodSet's `status.successors`, where a new leader finds it.

import type { z } from 'zod';
import { type Guest, type GuestGang, podSetKeyOf } from '../../../../common/model/guest.ts';
import { agentId, rolePath } from '../../../../common/model/ids.ts';
import { selects } from '../../../../common/model/labelSelector.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { MAX_STORED_BUDGETS, type SuccessorRecord } from '../../../../common/schema/crd/podSet.ts';
import { controllerOf, ROLLOUT_HASH } from '../../../../common/schema/guestOwner.ts';
import type { DisruptionBudget } from '../../../../common/schema/kubeObjects.ts';
import type { PodSetObject } from '../../../../common/schema/mezzoKinds.ts';
import { formatResources, parseResources } from '../../../../common/schema/quantity.ts';
import { POD_TEMPLATE_HASH } from '../../tasks/jobOfPod.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { isUserBudget } from '../../tasks/rules/jobBudget.ts';
import type { TaskView } from '../../tasks/taskView.ts';

export type StoredSuccessor = z.infer<typeof SuccessorRecord>;

/** The facts that a hold needs about a replaced task. They are kept after the Pod is gone. */
export interface OldTask
  extends Pick<TaskView, 'instance' | 'agent' | 'role' | 'tier' | 'jobUid'>,
    Pick<TaskView, 'resources' | 'revocable' | 'terminal' | 'terminalAtMs'> {
  readonly reserved?: TaskView['reserved'];
  readonly priority?: number;
  readonly generation?: number;
  readonly createdAtMs?: number;
  /** Set if the task was read from a record. `pod` then lacks its labels. */
  readonly stored?: Pick<StoredSuccessor, 'budgets' | 'ownerGroup'>;
  readonly pod: {
    readonly metadata: TaskView['pod']['metadata'];
    readonly guest?:
      | (Pick<Guest, 'set' | 'owner'> & {
          readonly isEvictable?: boolean | undefined;
          readonly gang?: Pick<GuestGang, 'part'> | undefined;
        })
      | undefined;
  };
}

const REVISION = 'controller-revision-hash';

/** Returns the revision of its owner that a Pod runs. */
export const revisionOf = ({ metadata }: Pick<OldTask['pod'], 'metadata'>): string | undefined =>
  metadata.labels?.[REVISION] ??
  metadata.labels?.[POD_TEMPLATE_HASH] ??
  metadata.labels?.[ROLLOUT_HASH];

/** Returns the API group of the old task's controller, such as `apps`. */
export const ownerGroupOf = (old: Pick<OldTask, 'pod' | 'stored'> | undefined) =>
  old?.stored?.ownerGroup ?? (old && controllerOf(old.pod)?.apiVersion.split('/')[0]);

const budgetsInNamespaceOf = ({ pod }: OldTask, all: readonly DisruptionBudget[]) =>
  all.filter((each) => each.metadata.namespace === pod.metadata.namespace && isUserBudget(each));

/** Returns the names of an old task's budgets. The record of an earlier release has none. */
function budgetNamesOf(old: OldTask, all: readonly DisruptionBudget[]): string[] | undefined {
  if (old.stored) return old.stored.budgets;
  return budgetsInNamespaceOf(old, all)
    .filter(({ spec }) => selects(spec?.selector, old.pod.metadata.labels ?? {}))
    .map(({ metadata }) => metadata.name)
    .sort()
    .slice(0, MAX_STORED_BUDGETS);
}

/**
 * True if no preemption could evict a task like this one: it is not evictable, or a
 * PodDisruptionBudget forbids it. Where an old record lacks a field, assumes that a StatefulSet's
 * Pod is not evictable, and that all budgets of the namespace apply.
 */
export function isProtected(old: OldTask, all: readonly DisruptionBudget[]): boolean {
  const { guest } = old.pod;
  const isEvictable = guest?.isEvictable ?? guest?.owner.kind !== 'StatefulSet';
  if (!isEvictable) return true;
  const names = budgetNamesOf(old, all);
  const budgets = budgetsInNamespaceOf(old, all).filter(
    ({ metadata }) => names?.includes(metadata.name) ?? true,
  );
  // The Eviction API refuses a Pod that has several budgets.
  return budgets.length > 1 || budgets.some(({ status }) => !status?.disruptionsAllowed);
}

/** Returns the record of an old task. `hasLapsed` means that others may have taken its quota. */
export const storedSuccessorOf = (
  {
    old,
    cause,
    hasLapsed,
    stoppedAtMs,
  }: { old: OldTask; cause: string; hasLapsed?: boolean; stoppedAtMs: number },
  budgets: readonly DisruptionBudget[],
): StoredSuccessor => ({
  pod: old.pod.metadata.name,
  uid: old.pod.metadata.uid,
  instance: old.instance,
  revision: revisionOf(old.pod),
  part: old.pod.guest?.gang?.part,
  ownerGroup: ownerGroupOf(old),
  cause,
  quotaKeptSince: hasLapsed ? undefined : isoTime(stoppedAtMs),
  agent: old.agent,
  role: old.role,
  tier: old.tier,
  resources: formatResources(old.resources),
  revocable: formatResources(old.revocable),
  evictable: old.pod.guest?.isEvictable,
  budgets: budgetNamesOf(old, budgets),
});

/**
 * Returns the old tasks that a PodSet records. Each counts as ended at `quotaKeptSince`, or at time
 * 0 if its quota is no longer kept, so that any task that has started may have taken that quota.
 */
export function oldTasksIn({ metadata, spec, status }: PodSetObject) {
  const { namespace = '', name: set } = metadata;
  const jobKey = podSetKeyOf(namespace, set);
  return (status?.successors ?? []).map((stored) => {
    const labels = stored.revision === undefined ? {} : { [REVISION]: stored.revision };
    const old: OldTask = {
      pod: {
        metadata: { namespace, name: stored.pod, labels, ...(stored.uid && { uid: stored.uid }) },
        guest: {
          set,
          owner: spec.owner,
          isEvictable: stored.evictable,
          ...(stored.part && { gang: { part: stored.part } }),
        },
      },
      stored,
      instance: stored.instance,
      agent: agentId(stored.agent),
      role: rolePath(stored.role ?? spec.role),
      tier: stored.tier ?? spec.tier,
      jobUid: jobKey,
      resources: parseResources(stored.resources),
      revocable: parseResources(stored.revocable),
      terminal: true,
      terminalAtMs: timeOf(stored.quotaKeptSince) ?? 0,
    };
    return { jobKey, old, cause: stored.cause };
  });
}
