import type { Resources } from '../../../../common/model/resources.ts';
import type { MesosTaskState } from '../../../../common/schema/mesos/event.ts';
import type { ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import type { QuotaValues } from '../../capacity/quotaValues.ts';
import type { PortRange } from '../../mesos/frameworks/pod/podConfig.ts';

/** The cluster in Mesos's terms, for the read endpoints and the operator API. Times in ms. */
export interface ClusterView {
  readonly agents: readonly ViewedAgent[];
  readonly frameworks: readonly ViewedFramework[];
  /** All tasks whose Pod exists, including ended ones. */
  readonly tasks: readonly ViewedTask[];
  /** All executors that are running or starting, with or without tasks. Default: none. */
  readonly executors?: readonly ViewedExecutor[];
  readonly roles: readonly ViewedRole[];
  readonly windows: readonly ViewedWindow[];
  readonly inverseAnswers: readonly ViewedInverseAnswer[];
  /**
   * Counters since this process became the leader, keyed as in Mesos's `/metrics/snapshot`.
   * Default: none.
   */
  readonly counts?: { readonly [key: string]: number } | undefined;
  /** Reservations and volumes by name, excluding destroyed volumes and reservations. */
  readonly reservations?: ReadonlyMap<string, ReservationObject>;
}

/** Leaves out the parts of a view that its reader does not need. */
export interface ViewScope {
  /** Only this agent and its tasks. The sums of frameworks then cover only these tasks. */
  readonly agent?: string;
  readonly withoutRoles?: true;
}

/** Builds a view. Its first step decides which agents, frameworks, offers and tasks the view has. */
export type ClusterViewer = (scope?: ViewScope) => Generator<void, ClusterView>;

export interface ViewedExecutor extends Pick<ViewedTask, 'framework' | 'namespace' | 'agent'> {
  readonly id: string;
  readonly type: 'CUSTOM' | 'DEFAULT';
}

/** The last answer of a framework to an inverse offer for an agent. */
export interface ViewedInverseAnswer {
  readonly framework: string;
  readonly agent: string;
  readonly answer: 'unknown' | 'accepted' | 'declined';
  /** Time of the answer. Until the framework answers, the time of the inverse offer. */
  readonly atMs: number;
}

/** Non-revocable and revocable resources. */
export interface Holding {
  readonly resources: Resources;
  readonly revocable: Resources;
  /** Port ranges, sorted and disjoint. Omitted if there are none. */
  readonly ports?: readonly PortRange[];
}

export interface ViewedReservation extends Pick<Holding, 'resources'> {
  readonly role: string;
  /** Name of the Reservation object. */
  readonly name: string;
  readonly principal: string | undefined;
  readonly labels: { readonly [key: string]: string };
  /** Resources requested in the spec. The bound resources are adjusted to match them. */
  readonly wanted: Resources;
  /** Persistence id of a persistent volume; undefined for other reservations. */
  readonly volume: string | undefined;
  /** True if the reservation is bound only to this agent. */
  readonly hereOnly: boolean;
}

export interface ViewedAgent {
  readonly id: string;
  readonly hostname: string;
  readonly ip: string;
  /** Port of the agent's HTTP endpoints for legacy clients. */
  readonly port: number;
  readonly attributes: { readonly [name: string]: string };
  /** Reachable and open for new tasks. */
  readonly active: boolean;
  /** Closed for new tasks by a user. */
  readonly deactivated: boolean;
  /** True if the agent's node is unreachable. */
  readonly unreachable: boolean;
  /** CamelCase reason why the agent accepts no new tasks. */
  readonly reason: string | undefined;
  readonly registeredMs: number | undefined;
  /**
   * Resources that Mezzo may offer: the node's allocatable resources minus the requests of foreign
   * Pods.
   */
  readonly total: Holding;
  readonly allocated: Holding;
  readonly offered: Holding;
  readonly reservations: readonly ViewedReservation[];
  /** Reservations created for this agent but not bound yet. */
  readonly pendingReservations: readonly ViewedReservation[];
  readonly drain: 'DRAINING' | 'DRAINED' | undefined;
  /** True when an Agent object exists. */
  readonly hasObject: boolean;
}

export interface ViewedOffer extends Holding {
  readonly id: string;
  readonly agent: string;
  readonly role: string;
  readonly reserved: Resources;
}

export interface ViewedFramework {
  readonly id: string;
  readonly name: string;
  readonly user: string;
  /** Hostname as sent by the framework; empty if it sent none. */
  readonly hostname: string;
  readonly webuiUrl: string;
  /** Namespace of the Framework object; undefined for Mezzo's own job scheduler. */
  readonly namespace: string | undefined;
  readonly objectName: string | undefined;
  readonly principal: string | undefined;
  readonly roles: readonly string[];
  readonly capabilities: readonly string[];
  readonly failoverTimeoutMs: number;
  readonly connected: boolean;
  readonly completed: boolean;
  readonly registeredMs: number | undefined;
  readonly reregisteredMs: number | undefined;
  readonly unregisteredMs: number | undefined;
  readonly allocated: Holding;
  readonly offered: Holding;
  readonly offers: readonly ViewedOffer[];
  /** Counts of the framework's offers by outcome; undefined if they are not counted. */
  readonly counts:
    | {
        readonly sent: number;
        readonly accepted: number;
        readonly declined: number;
        readonly rescinded: number;
      }
    | undefined;
}

export interface ViewedStatus {
  readonly state: MesosTaskState;
  readonly atMs: number;
  /** Result of the task's health check, if it has a check. */
  readonly healthy?: boolean;
}

/**
 * Called on every change in the cluster. `departed` lists the tasks that left the view, if any, in
 * their final state.
 */
export type ClusterListener = (departed?: readonly ViewedTask[]) => void;

export interface ViewedTask extends Holding {
  readonly podUid: string;
  readonly podName: string;
  readonly namespace: string;
  /** Name of the task's container. The tasks of a group share one Pod. */
  readonly container: string;
  /** Task labels as sent by the framework. */
  readonly labels: readonly object[] | undefined;
  readonly discovery: object | undefined;
  readonly id: string;
  readonly name: string;
  readonly framework: string;
  /** Id of the task's executor; undefined if it has no executor. */
  readonly executor: string | undefined;
  readonly agent: string;
  readonly role: string;
  readonly reserved: Resources;
  /** Names of the task's persistent volumes, which are part of the reserved resources. */
  readonly volumes: readonly string[];
  readonly state: MesosTaskState;
  /** Describes the state of the task's Pod; empty while the task has another state. */
  readonly message: string;
  /** Past statuses that are known from the task's Pod, oldest first. */
  readonly statuses: readonly ViewedStatus[];
  readonly image: string | undefined;
  readonly podIp: string | undefined;
  /** Container id as sent to the framework; undefined until the container exists. */
  readonly containerId?: string | undefined;
  /** True if another controller created its Pod. A drain does not stop it. */
  readonly isGuest?: true;
}

/** A role in the cluster view. Amounts include all sub-roles. */
export interface ViewedRole {
  readonly role: string;
  readonly weight: number;
  /** Name of the Role object that sets the weight. */
  readonly roleObject: string | undefined;
  /** Name of the role's Quota object. */
  readonly quotaObject: string | undefined;
  /** The spec of the Quota object, whether or not it is in effect. */
  readonly quotaAsked?: QuotaValues | undefined;
  readonly guarantees: Resources;
  /** Limits by resource. A missing resource is unlimited; a limit of 0 forbids it. */
  readonly limits: Resources;
  /**
   * Resources of tasks and of reservations, including unused reservations. Offers are not included.
   */
  readonly consumed: Resources;
  readonly allocated: Resources;
  readonly offered: Resources;
  readonly reserved: Resources;
  /** The share by which the allocator orders roles. As in Mesos, it includes offers. */
  readonly sorterSharePpm: number;
  readonly frameworks: readonly string[];
}

export interface ViewedWindow {
  readonly name: string;
  readonly agents: readonly string[];
  readonly startMs: number;
  readonly durationMs: number;
  readonly mode: 'Freeze' | 'Drain';
  readonly active: boolean;
  /** True if the MaintenanceWindow selects agents by label. */
  readonly bySelector: boolean;
  /**
   * True if a DRAIN_AGENT call created the window. Such a window is not part of the maintenance
   * schedule.
   */
  readonly isAgentDrain: boolean;
}

export type TaskBucket = 'live' | 'unreachable' | 'completed';

/** The list in which Mesos shows a task of each state. */
export const BUCKETS = {
  TASK_STAGING: 'live',
  TASK_STARTING: 'live',
  TASK_RUNNING: 'live',
  TASK_KILLING: 'live',
  TASK_FINISHED: 'completed',
  TASK_FAILED: 'completed',
  TASK_KILLED: 'completed',
  TASK_ERROR: 'completed',
  TASK_LOST: 'completed',
  TASK_DROPPED: 'completed',
  TASK_UNREACHABLE: 'unreachable',
  TASK_GONE: 'completed',
  TASK_GONE_BY_OPERATOR: 'completed',
  TASK_UNKNOWN: 'live',
} as const satisfies Record<MesosTaskState, TaskBucket>;
