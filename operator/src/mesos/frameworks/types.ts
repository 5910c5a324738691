import type { FrameworkId, RolePath } from '../../../../common/model/ids.ts';
import type { FrameworkAuthorizer } from '../../../../common/ports/access.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { IdSource } from '../../../../common/ports/idSource.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { Metrics } from '../../../../common/ports/metrics.ts';
import type { Rng } from '../../../../common/ports/rng.ts';
import type { Call } from '../../../../common/schema/mesos/call.ts';
import type {
  MesosReason,
  MesosTaskState,
  SchedulerEvent,
} from '../../../../common/schema/mesos/event.ts';
import type { MesosCapability } from '../../../../common/schema/mesos/framework.ts';
import type { Scheduling } from '../../offers/frameworkCalls.ts';
import type { ReservationOperation } from '../../reservations/planOperation.ts';
import type { VolumeOperation } from '../../reservations/planVolume.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import type { World } from '../../runtime/world.ts';
import type { RequestedTask } from '../../scheduler/frameworks/needs.ts';
import type { FetcherConfig } from '../../tasks/fetcherContainer.ts';
import type { PortRange } from './pod/podConfig.ts';
import type { OfferRules } from './registration/offerRules.ts';

/** The open stream of one subscribed framework. Methods never throw and never block. */
export interface EventSink {
  send(event: SchedulerEvent): void;
  /** Closes the stream after everything sent so far. */
  end(): void;
  /**
   * Closes the connection without the final chunk, so that the client assumes that the master
   * failed and reconnects.
   */
  cut(reason: string): void;
}

/**
 * The description that a framework sent in its last subscription. It is stored in the Framework
 * object's spec.
 */
export interface FrameworkProfile {
  readonly name: string;
  readonly user: string;
  readonly principal: string;
  readonly roles: readonly RolePath[];
  readonly capabilities: ReadonlySet<MesosCapability>;
  readonly failoverTimeoutMs: number;
  /**
   * Undefined for a framework recovered from its object, because the object does not store this
   * field.
   */
  readonly checkpoint?: boolean;
  /** Host name reported by the framework's scheduler. */
  readonly hostname?: string | undefined;
  readonly webuiUrl?: string | undefined;
  /** Not persisted, because each subscription sends the rules again. */
  readonly offerRules: OfferRules;
}

/** Identity and location of a framework's object. */
export interface FrameworkPlace {
  readonly id: FrameworkId;
  readonly namespace: string;
  readonly objectName: string;
  readonly objectUid: string;
}

export interface FrameworkHubConfig {
  /** Number of lease transitions so far. It is part of every new framework id. */
  readonly epoch: number;
  /** Namespace for frameworks whose principal has no namespace of its own. */
  readonly defaultNamespace: string;
  /** Namespaces where frameworks never run: the operator's own, `kube-*`. */
  readonly forbiddenNamespaces: readonly string[];
  /** Image for tasks that specify no image, unless their Framework object sets a default. */
  readonly defaultImage: string;
  /**
   * Configuration of the fetcher that downloads task URIs. If unset, tasks with URIs are refused.
   */
  readonly fetcher?: FetcherConfig;
  /** Port range that is offered to frameworks on every agent. If unset, no ports are offered. */
  readonly agentPorts?: PortRange;
  /** Port of the agents' HTTP endpoints, used by old clients. Default: 5051. */
  readonly agentPort?: number;
  /** User id of task containers. */
  readonly runAsUser: number | undefined;
  /** Create Pods as the framework's principal instead of as the operator. */
  readonly impersonate: boolean;
  /** Address at which frameworks reach this master. */
  readonly advertised: { readonly hostname: string; readonly ip: string; readonly port: number };
  /** Heartbeat interval. Must be below 10 s, because old clients time out after that. */
  readonly heartbeatMs: number;
  /**
   * Minimum time that a framework gets to reconnect after a restart, even if its failover timeout
   * has passed.
   */
  readonly recoveryGraceMs: number;
  /**
   * For this long after a restart, requests about unknown tasks get no answer, because those tasks'
   * Pods may not be in the cache yet.
   */
  readonly reconcileQuietMs: number;
}

/** Mesos master metrics that count valid and invalid calls separately. */
export type JudgedCalls =
  | 'status_update_acknowledgements'
  | 'operation_status_update_acknowledgements'
  | 'framework_to_executor_messages';

/** Receives the events that a Mesos master counts. */
export interface CallCounts {
  call(call: Call): void;
  /**
   * Counts whether an acknowledgement matched an update, or whether a message reached its executor.
   */
  judged(what: JudgedCalls, isValid: boolean): void;
  sent(event: SchedulerEvent): void;
  refused(state: MesosTaskState, reason: MesosReason): void;
}

/** A call that ends a task, an executor or a framework. */
export type ActingCall = Extract<Call, { readonly kind: 'KILL' | 'SHUTDOWN' | 'TEARDOWN' }>;

/** Any action by a framework, except launching tasks. */
export type FrameworkAction =
  | { readonly kind: 'call'; readonly call: ActingCall }
  | {
      readonly kind: 'operation';
      readonly agent: string;
      readonly operation: ReservationOperation | VolumeOperation;
      /** Why the operation was refused or could not be written. */
      readonly fault?: string;
    };

export interface ActingFramework {
  readonly place: FrameworkPlace;
  readonly profile: Pick<FrameworkProfile, 'principal'>;
}

export interface FrameworkHubOptions {
  readonly scheduling: Scheduling;
  readonly kube: KubeApi;
  /** These caches must be synced, because missing objects are treated as deleted. */
  readonly world: Pick<
    World,
    'agents' | 'frameworks' | 'namespaces' | 'nodes' | 'pods' | 'quotas' | 'reservations' | 'roles'
  >;
  readonly authorizer: FrameworkAuthorizer;
  readonly clock: Clock;
  readonly ids: IdSource;
  readonly rng: Rng;
  readonly log: Logger;
  readonly config: FrameworkHubConfig;
  /** Receiver of call metrics. If unset, nothing is counted. */
  readonly counts?: CallCounts | undefined;
  /** Receivers of the counts and events of refused tasks. */
  readonly metrics?: Pick<Metrics, 'taskRefused'>;
  readonly recorder?: Recorder;
  /** Called with the tasks that a REQUEST announces. */
  readonly onRequest?:
    | ((framework: FrameworkId, tasks: readonly RequestedTask[]) => void)
    | undefined;
  /** Called after each action of a framework. Must not throw or block. */
  readonly onAction?: ((framework: ActingFramework, action: FrameworkAction) => void) | undefined;
  /**
   * Returns true while launches are waiting for the API server. Non-urgent writes are then delayed.
   * Default: never busy.
   */
  readonly isBusy?: () => boolean;
  /** Whether failed Pods may stay for their logs. */
  readonly keepsPods?: boolean | undefined;
}

/** A message between a framework and one of its executors. Delivery is not guaranteed. */
export interface ExecutorMessage {
  readonly framework: FrameworkId;
  readonly agent: string;
  readonly executor: string;
  /** Base64-encoded payload. */
  readonly data: string;
}

export interface FrameworkSummary {
  readonly id: string;
  readonly name: string;
  readonly namespace: string;
  readonly principal: string;
  readonly roles: readonly string[];
  readonly connected: boolean;
  readonly completed: boolean;
  /** Returns the state that was last sent for a task, as of the call. */
  readonly sentStateOf: (task: string) => MesosTaskState | undefined;
}
