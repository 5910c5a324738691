// Lets work that was written for Kueue run unchanged. Two annotations of the namespace map Kueue's
// queues to roles, and its priority classes to priorities. A Pod's own label comes before that of
// its owner (`reading`), and Mezzo's own settings come before both.

import { shortList } from '../../../../common/explain/phrases.ts';
import { GUEST_SETTING, type OwnerReading } from '../../../../common/model/guest.ts';
import { MAX_PRIORITY } from '../../../../common/model/job.ts';
import {
  KUEUE_LABEL,
  NAMESPACE_PRIORITIES,
  NAMESPACE_QUEUES,
  parseQueues,
  QUEUE_LABEL,
} from '../../../../common/model/queues.ts';
import { refuse } from '../../../../common/model/result.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { settingOf } from '../../../../common/schema/guestTier.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { admittedAsOf, hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { decideRole, type RoleVerdict } from './guestChecks.ts';
import type { PayerFacts } from './payer.ts';
import type { Settings } from './settings.ts';

export interface QueueFacts {
  /** The namespace's annotation `NAMESPACE_QUEUES`. Without it, queue labels have no effect. */
  readonly queues?: string | undefined;
  /** The namespace's annotation `NAMESPACE_PRIORITIES`. Without it, priority classes have no effect. */
  readonly priorityClasses?: string | undefined;
  /** What Mezzo has read from the Pod's owner. `started` is set while a member of its gang runs. */
  readonly reading?: OwnerReading | undefined;
}

export const queueLabelOf = (object: KubeObject | undefined): string | undefined =>
  object?.metadata.labels?.[QUEUE_LABEL] || undefined;

/** True if the role of a guest depends on the label of its owner. */
const needsOwnerQueue = (pod: Pod, { queues }: QueueFacts): boolean =>
  queues !== undefined &&
  !(admittedAsOf(pod) ?? settingOf(pod, GUEST_SETTING.role) ?? queueLabelOf(pod));

export const priorityClassOf = (object: KubeObject | undefined): string | undefined =>
  object?.metadata.labels?.[KUEUE_LABEL.priorityClass] || undefined;

/** True if the role or the priority of a guest depends on the labels of its owner. */
export const needsOwnerLabels = (pod: Pod, facts: QueueFacts): boolean =>
  needsOwnerQueue(pod, facts) ||
  (facts.priorityClasses !== undefined &&
    !(admittedAsOf(pod) ?? settingOf(pod, GUEST_SETTING.priority) ?? priorityClassOf(pod)));

/** Sets a priority that comes from a class. 0 stands for the default priority, and sets nothing. */
const withPriority = (settings: Settings, priority: number): Settings =>
  priority === 0 ? settings : { ...settings, priority, classPriority: priority };

/** Returns the settings with the priority of Kueue's class, unless they have one. */
export function withPriorityClass(pod: Pod, settings: Settings, facts: QueueFacts): Settings {
  if (facts.priorityClasses === undefined || settings.priority !== undefined) return settings;
  if (admittedAsOf(pod)) return settings;
  const { started: runningGang, priorityClass: classOfOwner } = facts.reading ?? {};
  // A late member of a gang has the priority with which the gang started.
  if (runningGang && priorityClassOf(pod) === undefined)
    return withPriority(settings, runningGang.priority);
  const name = priorityClassOf(pod) ?? classOfOwner;
  if (name === undefined) return settings;
  const text = parseQueues(facts.priorityClasses).get(name) ?? '';
  if (/^\d+$/.test(text) && +text <= MAX_PRIORITY) return withPriority(settings, +text);
  const error = `${KUEUE_LABEL.priorityClass} is \`${name}\`, which has no value from 0 to ${MAX_PRIORITY} in the namespace's annotation ${NAMESPACE_PRIORITIES}`;
  // Only a gated Pod gets the error, because a running Pod with an error would count as production.
  return hasAdmissionGate(pod) ? { ...settings, error: settings.error ?? error } : settings;
}

/** Returns the role of the Pod's queue; undefined if it has no queue. */
export function decideQueueRole(
  pod: Pod,
  facts: QueueFacts,
  payers: PayerFacts,
): RoleVerdict | undefined {
  if (facts.queues === undefined) return undefined;
  const fromOwner = needsOwnerQueue(pod, facts) ? facts.reading : undefined;
  if (fromOwner?.started) {
    // A late member joins the role in which its gang started, even if that role has closed since.
    const verdict = decideRole({ name: fromOwner.started.role, by: 'Pod' }, payers);
    if (verdict.ok || verdict.refusal.closed) return verdict;
  }
  const queue = queueLabelOf(pod) ?? fromOwner?.queue;
  if (queue === undefined) return undefined;
  const roles = parseQueues(facts.queues);
  const name = roles.get(queue);
  if (name !== undefined)
    return decideRole({ name, by: 'namespace', key: NAMESPACE_QUEUES }, payers);
  const labelled = fromOwner ? `${fromOwner.of.kind} ${fromOwner.of.name}` : 'the Pod';
  return refuse({
    reason: 'QueueNotFound',
    message: `queue \`${queue}\` in the label ${QUEUE_LABEL} of ${labelled} has no role; correct the label, or add ${queue}=ROLE to the namespace's annotation ${NAMESPACE_QUEUES}, which has ${shortList([...roles.keys()]) || 'no queue'}`,
  });
}
