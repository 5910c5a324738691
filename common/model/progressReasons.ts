/**
 * What a reason of an object's main condition means to a tool that waits for the object.
 * `continues`: the operator is still working on it. `rests`: the object is not ready because its
 * spec or an administrator asks for that. Otherwise the object is stalled once the reason has
 * lasted `stallsAfterMs`.
 */
export type Outlook = 'continues' | 'rests' | { readonly stallsAfterMs: number };

/** Only a change of the object itself helps. */
const FAILED = { stallsAfterMs: 0 } as const;
/**
 * The fault depends on another object, which may be applied a moment later. The time covers one
 * expiry of a cached refusal (15 s).
 */
const NEEDS_OBJECT = { stallsAfterMs: 30_000 } as const;
/** The fault may end when Pods or nodes have started or stopped, such as those of a webhook. */
const NEEDS_TIME = { stallsAfterMs: 120_000 } as const;

type Outlooks = { readonly [reason: string]: Outlook };

const JOB_FAULTS = {
  InvalidImage: FAILED,
  InvalidImageName: FAILED,
  InvalidQuantity: FAILED,
  InvalidProcesses: FAILED,
  UnknownPort: FAILED,
  PodInvalid: FAILED,
  RoleNotFound: NEEDS_OBJECT,
  NamespaceNotAllowed: NEEDS_OBJECT,
  TierNotAllowed: NEEDS_OBJECT,
  QuotaExceeded: NEEDS_OBJECT,
  Forbidden: NEEDS_OBJECT,
  PodForbidden: NEEDS_OBJECT,
  PodNotBestEffort: NEEDS_OBJECT,
  RunnerNotConfigured: NEEDS_OBJECT,
  PodAlreadyExists: NEEDS_TIME,
  PodUnavailable: NEEDS_TIME,
  GangAboveInstances: FAILED,
  GangTooLarge: NEEDS_TIME,
  TopologyKeyNotFound: NEEDS_TIME,
  ParentNotFound: NEEDS_OBJECT,
  InvalidParent: NEEDS_OBJECT,
  DependencyCycle: NEEDS_OBJECT,
} as const satisfies Outlooks;

/** The outlook of each reason while the main condition is not True. Any other reason continues. */
export const OUTLOOKS = {
  ServiceJob: {
    ...JOB_FAULTS,
    PerAgentConflict: FAILED,
    ParentTimedOut: FAILED,
    ParentFailed: NEEDS_OBJECT,
    RollingBack: FAILED,
    RolledBack: FAILED,
    UpdateFailed: FAILED,
    UpdateAborted: FAILED,
    RevisionNotFound: FAILED,
    AgentsFailing: FAILED,
    TemplateHeldBack: FAILED,
    RevisionRefused: NEEDS_OBJECT,
    // An AdhocJob continues instead: its instances take turns within a ResourceQuota.
    PodQuotaExceeded: NEEDS_TIME,
  },
  AdhocJob: {
    RestoredFromBackup: FAILED,
    ...JOB_FAULTS,
    InstancesFailed: FAILED,
    AgentsUnavailable: FAILED,
    AgentListLost: FAILED,
    RanTooLong: FAILED,
    NeverStarted: FAILED,
    Stopped: FAILED,
    Skipped: FAILED,
    Suspended: 'rests',
  },
  CronJob: {
    ...JOB_FAULTS,
    InvalidSchedule: FAILED,
    NeverFires: FAILED,
    Refused: NEEDS_OBJECT,
    NoCommonTime: NEEDS_OBJECT,
    InvalidParameter: FAILED,
    MissingParameter: NEEDS_OBJECT,
  },
  Role: { DuplicatePath: NEEDS_OBJECT },
  Quota: {
    GuaranteeAboveLimit: FAILED,
    DuplicatePath: NEEDS_OBJECT,
    RoleNotFound: NEEDS_OBJECT,
    PoolNotFound: NEEDS_OBJECT,
    GuaranteesAboveParent: NEEDS_OBJECT,
    BelowGuaranteesOfChildren: NEEDS_OBJECT,
    LimitBelowConsumption: NEEDS_TIME,
    TierLimitBelowConsumption: NEEDS_TIME,
    GuaranteesAboveCapacity: NEEDS_TIME,
  },
  Pool: { NodesTaken: NEEDS_TIME, TooManyPools: NEEDS_OBJECT },
  Reservation: {
    RoleNotFound: NEEDS_OBJECT,
    ParentMissing: NEEDS_OBJECT,
    ParentNotAbove: NEEDS_OBJECT,
    NoAgentMatches: NEEDS_TIME,
    LargerThanAgents: NEEDS_TIME,
    Expired: 'rests',
  },
  MaintenanceWindow: {
    EndedUndrained: FAILED,
    AgentNotFound: NEEDS_OBJECT,
    NoAgents: NEEDS_TIME,
    Scheduled: 'rests',
    Over: 'rests',
  },
  Agent: {
    AgentFrozen: 'rests',
    InMaintenance: 'rests',
    NodeCordoned: 'rests',
    NodeTainted: 'rests',
    PodLimitReached: 'rests',
  },
  Stage: {
    JobStalled: FAILED,
    NamespaceTaken: FAILED,
    NamespaceNotFound: NEEDS_OBJECT,
    NamespaceNotAllowed: NEEDS_OBJECT,
    NameReserved: NEEDS_OBJECT,
    RoleNotFound: NEEDS_OBJECT,
    BaseNotFound: NEEDS_OBJECT,
    BaseNotProvisioned: NEEDS_TIME,
    BaseExpired: NEEDS_OBJECT,
    BaseCycle: NEEDS_OBJECT,
    TooManyBases: NEEDS_OBJECT,
    TooManyServices: NEEDS_OBJECT,
    MissingParameter: NEEDS_OBJECT,
    ConfigMapTaken: NEEDS_OBJECT,
    OverrideMissing: NEEDS_TIME,
    Refused: NEEDS_TIME,
  },
  Framework: { Completed: 'rests' },
} as const satisfies { readonly [kind: string]: Outlooks };

export type ReportingKind = keyof typeof OUTLOOKS;

/** Looks a reason up in the table of its kind. */
export function outlookOf(kind: ReportingKind, reason: string): Outlook {
  const outlooks: Outlooks = OUTLOOKS[kind];
  return outlooks[reason] ?? 'continues';
}
