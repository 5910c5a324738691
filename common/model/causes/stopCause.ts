import type { EvictionRuleName } from './evictionRule.ts';

/**
 * Why Mezzo stops a running Pod by its own decision. `operator/src/tasks/rules/stopCauses.ts` says
 * how it then stops the Pod, and `common/explain/stops.ts` words the event.
 */
export type StopCause =
  | 'kill'
  | 'restart'
  | 'gangStop'
  | 'drain'
  | 'preemption'
  | 'revocation'
  | 'move'
  | 'rollout'
  | 'pinned'
  | 'incompleteGang'
  | 'quotaNeeded'
  | 'taskOverLimit'
  | 'guestOverLimit'
  | 'outageExcess'
  | 'runLimit';

/**
 * The stops that a later decision must tell from others of the same intent, also under a new leader.
 * For example, a job takes back an interrupted kill only if it was for scaling down. The annotation
 * `mezzo.dev/kill-cause` stores them, so a released code keeps its name.
 */
export const KILL_CAUSES = [
  'ScaledDown',
  'Moved',
  'DeletedByOthers',
  'AgentUnreachable',
  'LaunchFailed',
] as const;

export type KillCause = (typeof KILL_CAUSES)[number];

/** Why a workload has lost a Pod to other work. `status.preempted[].cause` stores it. */
export type LossCause =
  /** `preemptor` names the waiting work for users: a PodSet by its owner, for example. */
  | { code: 'Preemption'; preemptor: string; rules: EvictionRuleName[] }
  | { code: 'Revocation' }
  | { code: 'KubeScheduler' };

/** A `LossCause` as it is read back. A later release may have stored other codes and rules. */
export interface StoredLossCause {
  readonly code: string;
  readonly preemptor?: string | undefined;
  readonly rules?: readonly string[] | undefined;
}
