import type { TaskGroup } from '../../../../common/model/job.ts';
import type { Rank } from '../../sharing/rank.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { guestRulesOf } from '../guestRules.ts';
import { nodeRulesKey } from './possibleAgents.ts';

/** The rules of a job that its Pods do not show. */
export type JobRules = Pick<TaskGroup, 'constraints' | 'needsLinux'>;

/**
 * Returns the group in which a running task would wait after its eviction. Returns undefined if the
 * task is never reclaimed, or if it is not known that it could start in another pool.
 */
export function twinOf(
  { pod, jobKey, jobUid, resources, revocable }: TaskView,
  standing: Rank & Pick<TaskGroup, 'gang'> & { readonly rules?: JobRules | undefined },
): TaskGroup | undefined {
  const { role, tier, priority, gang, rules } = standing;
  const { volumes = [], resourceClaims = [] } = pod.spec;
  if (tier !== 'preemptible' || jobKey === undefined || jobUid === undefined) return undefined;
  if (pod.guest ? !pod.guest.isEvictable : rules === undefined) return undefined;
  if (resourceClaims.length > 0 || volumes.some((volume) => volume.persistentVolumeClaim))
    return undefined;
  const group = { jobKey, jobUid, role, tier, priority, resources, revocable };
  return { ...group, ...guestRulesOf(pod), ...rules, ...(gang && { gang }) };
}

/** Whether the agents that a task may use depend on where other Pods run. */
export const followsPods = ({ placement }: TaskGroup): boolean =>
  placement !== undefined && placement.podAffinity.length + placement.spread.length > 0;

/** Whether a rule may limit the number of the job's tasks on an agent or in a domain. */
export const limitsItself = ({ placement, constraints }: TaskGroup): boolean =>
  constraints.some(({ operator }) => operator === 'MaxPerValue') ||
  (placement !== undefined && placement.podAntiAffinity.length + placement.hostPorts.length > 0);

/** Returns a key that twins of one class share if the same numbers of them fit in the same pools. */
export const twinKey = (twin: TaskGroup): string =>
  `${nodeRulesKey(twin)} ${followsPods(twin)} ${limitsItself(twin) && twin.jobUid}`;
