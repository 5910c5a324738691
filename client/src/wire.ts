import type { MesosCapability, MesosTaskState } from '../../common/schema/mesos/words.ts';

/**
 * Message types. Both encodings use these types, which are the JSON form of the protos.
 * Source: Mesos `include/mesos/v1/mesos.proto` and `scheduler/scheduler.proto`.
 */

export interface Id {
  readonly value: string;
}

export interface FrameworkInfo {
  readonly user: string;
  readonly name: string;
  /**
   * Seconds for which a disconnected framework keeps its tasks. With 0 (the default), the tasks are
   * killed immediately.
   */
  readonly failover_timeout?: number;
  readonly checkpoint?: boolean;
  /** The framework's role, if it lacks the MULTI_ROLE capability. */
  readonly role?: string;
  /** The framework's roles, if it has the MULTI_ROLE capability. */
  readonly roles?: readonly string[];
  readonly capabilities?: readonly { readonly type: MesosCapability }[];
  readonly hostname?: string;
  readonly principal?: string;
  readonly webui_url?: string;
  readonly labels?: Labels;
  readonly offer_filters?: {
    readonly [role: string]: {
      readonly min_allocatable_resources?: { readonly quantities: readonly object[] };
    };
  };
}

export interface Labels {
  readonly labels: readonly { readonly key: string; readonly value?: string }[];
}

export interface ReservationInfo {
  readonly type: 'STATIC' | 'DYNAMIC';
  readonly role: string;
  readonly principal?: string;
  readonly labels?: Labels;
}

export interface DiskInfo {
  readonly persistence?: { readonly id: string; readonly principal?: string };
  readonly volume?: { readonly container_path: string; readonly mode: 'RO' | 'RW' };
  readonly source?: object;
}

export interface Resource {
  readonly name: string;
  readonly type: 'SCALAR' | 'RANGES' | 'SET';
  readonly scalar?: { readonly value: number };
  readonly ranges?: { readonly range: readonly Range[] };
  readonly set?: { readonly item: readonly string[] };
  readonly role?: string;
  readonly allocation_info?: { readonly role?: string };
  readonly reservations?: readonly ReservationInfo[];
  readonly disk?: DiskInfo;
  readonly revocable?: object;
  readonly shared?: object;
}

export interface Range {
  readonly begin: number;
  readonly end: number;
}

export interface Attribute {
  readonly name: string;
  readonly type: 'SCALAR' | 'RANGES' | 'SET' | 'TEXT';
  readonly text?: Id;
  readonly scalar?: { readonly value: number };
}

export interface Unavailability {
  readonly start: { readonly nanoseconds: number };
  readonly duration?: { readonly nanoseconds: number };
}

export interface Offer {
  readonly id: Id;
  readonly framework_id: Id;
  readonly agent_id: Id;
  readonly hostname: string;
  readonly resources?: readonly Resource[];
  readonly attributes?: readonly Attribute[];
  readonly executor_ids?: readonly Id[];
  readonly unavailability?: Unavailability;
  readonly allocation_info?: { readonly role?: string };
}

export interface InverseOffer {
  readonly id: Id;
  readonly framework_id: Id;
  readonly agent_id?: Id;
  readonly unavailability: Unavailability;
  readonly resources?: readonly Resource[];
}

/** A task to launch; all other fields of the proto are allowed too. */
export interface TaskInfo {
  readonly name: string;
  readonly task_id: Id;
  readonly agent_id: Id;
  readonly resources: readonly Resource[];
  readonly command?: object;
  readonly container?: object;
  readonly executor?: object;
  readonly health_check?: object;
  readonly check?: object;
  readonly kill_policy?: KillPolicy;
  readonly max_completion_time?: { readonly nanoseconds: number };
  readonly labels?: Labels;
  /** Base64. */
  readonly data?: string;
  readonly [field: string]: unknown;
}

export interface KillPolicy {
  readonly grace_period?: { readonly nanoseconds: number };
}

/**
 * One operation in an ACCEPT call. If `id` is set and the agent supports it, an
 * UPDATE_OPERATION_STATUS event reports the outcome.
 */
export type Operation = { readonly id?: Id } & (
  | { readonly type: 'LAUNCH'; readonly launch: { readonly task_infos: readonly TaskInfo[] } }
  | {
      readonly type: 'LAUNCH_GROUP';
      readonly launch_group: {
        readonly executor: object;
        readonly task_group: { readonly tasks: readonly TaskInfo[] };
      };
    }
  | { readonly type: 'RESERVE'; readonly reserve: { readonly resources: readonly Resource[] } }
  | { readonly type: 'UNRESERVE'; readonly unreserve: { readonly resources: readonly Resource[] } }
  | { readonly type: 'CREATE'; readonly create: { readonly volumes: readonly Resource[] } }
  | { readonly type: 'DESTROY'; readonly destroy: { readonly volumes: readonly Resource[] } }
  | {
      readonly type: 'GROW_VOLUME';
      readonly grow_volume: { readonly volume: Resource; readonly addition: Resource };
    }
  | {
      readonly type: 'SHRINK_VOLUME';
      readonly shrink_volume: {
        readonly volume: Resource;
        readonly subtract: { readonly value: number };
      };
    }
);

export interface Filters {
  readonly refuse_seconds?: number;
}

/** One waiting task in a REQUEST call. */
export interface ResourceRequest {
  readonly agent_id?: Id;
  readonly resources: readonly Resource[];
}

/** A role is offered an agent only if the agent meets all constraints of at least one group. */
export interface OfferConstraints {
  readonly role_constraints: {
    readonly [role: string]: {
      readonly groups: readonly {
        readonly attribute_constraints: readonly AttributeConstraint[];
      }[];
    };
  };
}

export interface AttributeConstraint {
  readonly selector:
    | { readonly attribute_name: string }
    | { readonly pseudoattribute_type: 'HOSTNAME' | 'REGION' | 'ZONE' };
  readonly predicate:
    | { readonly exists: object }
    | { readonly not_exists: object }
    | { readonly text_equals: { readonly value: string } }
    | { readonly text_not_equals: { readonly value: string } }
    | { readonly text_matches: { readonly regex: string } }
    | { readonly text_not_matches: { readonly regex: string } };
}

export interface TaskRef {
  readonly task_id: Id;
  readonly agent_id?: Id;
}

export interface TaskStatus {
  readonly task_id: Id;
  readonly state: MesosTaskState;
  readonly source?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly agent_id?: Id;
  readonly executor_id?: Id;
  /** Seconds since the epoch. */
  readonly timestamp?: number;
  /** Base64 of 16 bytes; present when the update must be acknowledged. */
  readonly uuid?: string;
  readonly healthy?: boolean;
  readonly container_status?: {
    readonly network_infos?: readonly {
      readonly ip_addresses?: readonly { readonly ip_address?: string }[];
    }[];
  };
}

export interface OperationStatus {
  readonly operation_id?: Id;
  readonly state: string;
  readonly message?: string;
  readonly uuid?: { readonly value: string };
  readonly agent_id?: Id;
  readonly resource_provider_id?: Id;
}

export type SchedulerEvent =
  | {
      readonly type: 'SUBSCRIBED';
      readonly subscribed: {
        readonly framework_id: Id;
        readonly heartbeat_interval_seconds?: number;
      };
    }
  | { readonly type: 'OFFERS'; readonly offers: { readonly offers?: readonly Offer[] } }
  | { readonly type: 'RESCIND'; readonly rescind: { readonly offer_id: Id } }
  | {
      readonly type: 'INVERSE_OFFERS';
      readonly inverse_offers: { readonly inverse_offers?: readonly InverseOffer[] };
    }
  | {
      readonly type: 'RESCIND_INVERSE_OFFER';
      readonly rescind_inverse_offer: { readonly inverse_offer_id: Id };
    }
  | { readonly type: 'UPDATE'; readonly update: { readonly status: TaskStatus } }
  | {
      readonly type: 'UPDATE_OPERATION_STATUS';
      readonly update_operation_status: { readonly status: OperationStatus };
    }
  | {
      readonly type: 'MESSAGE';
      readonly message: {
        readonly agent_id: Id;
        readonly executor_id: Id;
        /** Base64. */
        readonly data: string;
      };
    }
  | {
      readonly type: 'FAILURE';
      readonly failure: {
        readonly agent_id?: Id;
        readonly executor_id?: Id;
        readonly status?: number;
      };
    }
  | { readonly type: 'ERROR'; readonly error: { readonly message: string } }
  | { readonly type: 'HEARTBEAT' };

export type EventOf<Type extends SchedulerEvent['type']> = Extract<
  SchedulerEvent,
  { readonly type: Type }
>;
