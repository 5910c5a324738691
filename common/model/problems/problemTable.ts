import type { Reason } from '../reason.ts';

interface ProblemRule {
  /** If set, the reasons have this meaning only for these kinds. */
  readonly kinds?: readonly string[];
  readonly reasons: readonly Reason[];
}

/**
 * The problems that conditions report, with their reasons. `mezzo doctor` and the web console both
 * read this table. The first row that matches applies. A check of doctor has the name of its row.
 */
export const PROBLEMS = {
  NotInEffect: {
    kinds: ['Role', 'Quota'],
    reasons: [
      'RoleNotFound',
      'DuplicatePath',
      'GuaranteeAboveLimit',
      'LimitBelowConsumption',
      'TierLimitBelowConsumption',
      'GuaranteesAboveParent',
      'BelowGuaranteesOfChildren',
      'GuaranteesAboveCapacity',
    ],
  },
  OverCommitted: { reasons: ['AboveBounds'] },
  GuaranteeOccupied: { reasons: ['ReclaimOff', 'HeldByProduction'] },
  UnlimitedProduction: { reasons: ['AboveWeightedShare'] },
  PoolWithoutNodes: {
    reasons: ['PoolNotFound', 'PoolEmpty', 'NoNodesYet', 'NodesTaken', 'TooManyPools'],
  },
  ReservationUnbound: {
    kinds: ['Reservation'],
    reasons: [
      'RoleNotFound',
      'NoAgentMatches',
      'LargerThanAgents',
      'RefusedByPoolQuota',
      'AwaitingQuota',
      'NotEnoughFree',
      'AgentsClosed',
      'AgentNotReady',
      'AgentAway',
      'ParentMissing',
      'ParentNotAbove',
    ],
  },
  MaintenanceBlocked: { reasons: ['TasksStay', 'EndedUndrained', 'AgentNotFound', 'NoAgents'] },
  StageStalled: {
    kinds: ['Stage'],
    reasons: [
      'RoleNotFound',
      'NamespaceNotAllowed',
      'NamespaceNotFound',
      'NamespaceTaken',
      'NameReserved',
      'BaseNotFound',
      'BaseNotProvisioned',
      'BaseExpired',
      'BaseCycle',
      'TooManyBases',
      'TooManyServices',
      'MissingParameter',
      'OverrideMissing',
      'ConfigMapTaken',
      'Refused',
    ],
  },

  NodeNotReady: { reasons: ['NodeNotReady'] },
  AgentSuspect: { reasons: ['AgentSuspect'] },
  NodeAgentSilent: { reasons: ['NodeAgentSilent', 'UsageNotReported'] },
  NodeRejectsPods: { reasons: ['DevicesPaused'] },
  NodeNotDedicated: { reasons: ['OtherPods'] },
  ActuatorFails: { reasons: ['NoActuator', 'NoCgroups', 'NoSignal', 'CannotLimit'] },
  LendingFails: {
    reasons: [
      'ClockAhead',
      'StaleData',
      'ProcUnreadable',
      'NoPodCgroups',
      'CgroupsUnreadable',
      'NoOperator',
      'SecondAgent',
      'LimitsLeft',
    ],
  },

  /** The work waits until a person corrects its settings. */
  WorkRefused: {
    reasons: [
      'RoleNotFound',
      'NamespaceNotAllowed',
      'TierNotAllowed',
      'InvalidSetting',
      'InvalidQuantity',
      'InvalidImage',
      'InvalidProcesses',
      'InvalidSchedule',
      'InvalidParameter',
      'InvalidParent',
      'ParentNotFound',
      'PerAgentConflict',
      'QueueNotFound',
      'RevocableHasRequests',
      'RevocableHasDevices',
      'GangTooLarge',
      'QuotaExceeded',
      'PodForbidden',
      'PodInvalid',
    ],
  },
  CannotStart: {
    reasons: [
      'UnknownPort',
      'RunnerNotConfigured',
      'Forbidden',
      'PodQuotaExceeded',
      'PodNotBestEffort',
      'PodAlreadyExists',
      'PodUnavailable',
      'GangAboveInstances',
      'TopologyKeyNotFound',
      'RestoredFromBackup',
      'NeverFires',
      'NoCommonTime',
      'MissingParameter',
      'Refused',
      'RunCannotStart',
      'ParentFailed',
      'ParentTimedOut',
      'DependencyCycle',
    ],
  },
  JobFailed: {
    reasons: [
      'InstancesFailed',
      'AgentsUnavailable',
      'AgentListLost',
      'RanTooLong',
      'NeverStarted',
    ],
  },
  JobSkipped: { reasons: ['Skipped'] },
  /** This is also the problem for a reason of the kubelet, such as `ImagePullBackOff`. */
  InstancesFailing: { reasons: ['InstancesFailing', 'ProgressDeadlineExceeded'] },
  ProcessFailing: { reasons: ['ProcessFailing'] },
  TaskSizeTooLarge: { reasons: ['TaskSizeTooLarge'] },
  GangStuck: { reasons: ['GangIncomplete', 'GangBackOff'] },
  UpdateFailed: {
    reasons: [
      'UpdateAborted',
      'AgentsFailing',
      'RollingBack',
      'RolledBack',
      'UpdateFailed',
      'TemplateHeldBack',
      'RevisionNotFound',
      'RevisionRefused',
    ],
  },
  /** It becomes a problem after `WAIT_MS`. */
  RolloutStuck: { reasons: ['UpdateHeld'] },
  FrameworkDisconnected: { reasons: ['Disconnected'] },
  ReceiverFailing: { reasons: ['ReceiverFailing'] },
  /** The work may run, but not quite as written. It includes every condition of `jobWarnings`. */
  Warning: {
    reasons: [
      'PortNotFound',
      'NameTaken',
      'ServiceRefused',
      'ServiceNotUpdated',
      'ServiceTerminating',
      'OtherBudget',
      'BudgetRefused',
      'BudgetChanged',
      'ClaimUnusable',
      'ClaimNotUpdated',
      'NodeUnreachable',
      'FieldsDropped',
      'KueueSettingIgnored',
    ],
  },
} as const satisfies { readonly [name: string]: ProblemRule };

export type ProblemName = keyof typeof PROBLEMS;

export const PROBLEM_RULES = Object.entries(PROBLEMS) as readonly (readonly [
  ProblemName,
  ProblemRule,
])[];
