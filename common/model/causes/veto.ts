/** The reasons for which an agent is closed to new tasks, as in `unschedulableReason`. */
const CLOSED_REASONS = [
  'NodeDeleting',
  'NodeNotReady',
  'NodeCordoned',
  'AgentFrozen',
  'InMaintenance',
  'AgentSuspect',
  'AwaitingDaemonSets',
  'NodeTainted',
  'PodLimitReached',
] as const;

/** Users see these codes in the status field `heldBack`. `common/explain/vetoes.ts` words them. */
export type VetoCode =
  | (typeof CLOSED_REASONS)[number]
  | 'AgentUnschedulable'
  | 'Constraint'
  | 'NotOffered'
  | 'GangDomain'
  | 'PoolNotOpenYet'
  | 'OtherAgent'
  | 'HasInstance'
  | 'PoolNotListed'
  | 'Claim'
  | 'VolumeLimit'
  | 'Devices'
  | 'NodeSelector'
  | 'OperatingSystem'
  | 'HostPort'
  | 'TopologySpread'
  | 'PodAffinity'
  | 'PodAntiAffinity'
  | 'AvoidedByPods'
  | 'TooManyTerms'
  | 'DevicesPaused'
  | 'TaskRefused'
  | 'TaskFailed'
  | 'Insufficient'
  | 'InsufficientRevocable'
  // The next five say why resources are `Insufficient`; see `shortageOn`.
  | 'ForeignPods'
  | 'ReservedForRole'
  | 'HeldForThisJob'
  | 'HeldForOtherJob'
  | 'StuckTerminating'
  // The quota checks return the next four.
  | 'KeptForRollback'
  | 'RoleLimit'
  | 'TierLimit'
  | 'HeldForGuarantee'
  // A pending report uses the next two for all agents of a pool.
  | 'PoolTooSmall'
  | 'PoolLimit'
  // Only the search for victims returns this one.
  | 'BreaksNeededGang';

/** Why an agent does not take a task. */
export interface Veto {
  readonly code: VetoCode;
  /** The subject of the veto, such as a resource, a taint, a topology key or a role. */
  readonly detail?: string;
}

/** Returns the veto for an agent's `unschedulableReason`. An unknown reason becomes the detail. */
export function closedVeto(reason: string): Veto {
  const code = CLOSED_REASONS.find((known) => known === reason);
  return code === undefined ? { code: 'AgentUnschedulable', detail: reason } : { code };
}

/** Drops the further fields of a veto, which may keep a whole simulation alive. */
export const plainVeto = ({ code, detail }: Veto): Veto =>
  detail === undefined ? { code } : { code, detail };

/** Returns `Code` or `Code:detail`, the form in which a status shows a veto. */
export function vetoText({ code, detail }: Veto): string {
  if (detail === undefined) return code;
  return code === 'AgentUnschedulable' ? detail : `${code}:${detail}`;
}
