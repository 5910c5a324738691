import type { AgentId, FrameworkId, RolePath } from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import type { RoleConstraints } from '../../../common/model/offerConstraints.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { TierAmounts } from '../../../operator/src/allocator/types.ts';

/** Port numbers as inclusive ranges: `[first, last]`. */
export type PortRanges = readonly (readonly [first: number, last: number])[];

/**
 * The capacity of one reservation. `stack` lists the roles from the outermost role to the owner,
 * such as `['a', 'a/b']` for a refined reservation. A plain reservation has one entry.
 */
export interface ReservedPart {
  readonly stack: readonly RolePath[];
  readonly resources: Resources;
  readonly ports?: PortRanges;
}

/**
 * A volume within a set of resources. Its size is not included in `disk`. It is offered, held and
 * declined as a whole, by its ID.
 */
export interface VolumePart {
  readonly id: string;
  readonly sizeBytes: number;
}

/**
 * Resources, split by sort of capacity. An absent part is empty. Amounts use the units of
 * `Resources`: milli-CPU, bytes, and thousandths for other resources.
 */
export interface Parts {
  /** Unreserved and not revocable. */
  readonly resources?: Resources;
  readonly ports?: PortRanges;
  readonly reserved?: readonly ReservedPart[];
  readonly revocable?: Resources;
  readonly volumes?: readonly VolumePart[];
}

export interface Unavailability {
  readonly startMs: number;
  /** If absent, the unavailability lasts forever. */
  readonly durationMs?: number;
}

/** Resources that a framework already uses on an agent when the agent is added or updated. */
export interface AgentUse extends Parts {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  /** Tier of the tasks that use the resources. Default: production. */
  readonly tier?: Tier;
}

export type FrameworkCapability =
  | 'REVOCABLE_RESOURCES'
  | 'GPU_RESOURCES'
  | 'SHARED_RESOURCES'
  | 'MULTI_ROLE'
  | 'RESERVATION_REFINEMENT'
  | 'REGION_AWARE';

export interface AgentFields {
  /**
   * Unreserved scalar resources. Reserved and revocable capacity is listed separately, and is not
   * included.
   */
  readonly total?: Resources;
  readonly ports?: PortRanges;
  readonly reserved?: readonly ReservedPart[];
  readonly revocable?: Resources;
  /**
   * Disks that are offered whole or not at all (Mesos's MOUNT and BLOCK). They are not included in
   * `total`.
   */
  readonly volumes?: readonly VolumePart[];
  readonly attributes?: Readonly<Record<string, string>>;
  /**
   * Names of attributes that are scalars, ranges or sets. Such attributes satisfy every equality
   * and pattern constraint.
   */
  readonly notText?: readonly string[];
  /**
   * The agent's Mesos capabilities. Only MULTI_ROLE and HIERARCHICAL_ROLE are checked. Default:
   * all.
   */
  readonly capabilities?: readonly string[];
  readonly region?: string;
  readonly zone?: string;
  /** If false, the agent is not offered, but its tasks still count. */
  readonly schedulable?: boolean;
  /** Resources to mark as used, even if they exceed the agent's capacity. */
  readonly used?: readonly AgentUse[];
}

export interface FrameworkFields {
  readonly roles?: readonly RolePath[];
  readonly suppressed?: readonly RolePath[];
  /** Mesos capability names. Default: MULTI_ROLE and RESERVATION_REFINEMENT. */
  readonly capabilities?: readonly string[];
  /** Minimum offer sizes for all roles. An empty list accepts any non-empty offer. */
  readonly minAllocatable?: readonly Resources[];
  /**
   * Tiers that the framework's tasks may use. Defaults to all tiers, but `revocable` also requires
   * the REVOCABLE_RESOURCES capability.
   */
  readonly tiers?: readonly Tier[];
  /** Replaces `minAllocatable` in one role. */
  readonly minAllocatableByRole?: Readonly<Record<string, readonly Resources[]>>;
  readonly constraints?: Readonly<Record<string, RoleConstraints>>;
}

interface OnAgent {
  readonly agent: AgentId;
  /**
   * If set, the operation applies to this framework's resources in `role`. If absent, it is an
   * operator's operation on free resources.
   */
  readonly framework?: FrameworkId;
  readonly role?: RolePath;
}

export interface Holder {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly agent: AgentId;
}

/** Everything that can happen in a cluster. */
export type ClusterEvent =
  | ({
      readonly kind: 'addAgent';
      readonly id: AgentId;
      readonly unavailability?: Unavailability;
    } & AgentFields)
  | ({ readonly kind: 'updateAgent'; readonly id: AgentId } & AgentFields)
  | { readonly kind: 'removeAgent'; readonly id: AgentId }
  | ({
      readonly kind: 'addFramework';
      readonly id: FrameworkId;
      readonly active?: boolean;
    } & FrameworkFields)
  | ({ readonly kind: 'updateFramework'; readonly id: FrameworkId } & FrameworkFields)
  | { readonly kind: 'removeFramework'; readonly id: FrameworkId }
  | { readonly kind: 'activate'; readonly id: FrameworkId }
  | { readonly kind: 'deactivate'; readonly id: FrameworkId }
  | {
      readonly kind: 'setQuota';
      readonly role: RolePath;
      readonly guarantees: Resources;
      /** A resource that is not listed is unlimited. An explicit 0 forbids the resource. */
      readonly limits: Resources;
      readonly tierLimits?: TierAmounts;
      /** Sets the limits even if they are below current consumption. */
      readonly force?: boolean;
    }
  | { readonly kind: 'removeQuota'; readonly role: RolePath }
  | { readonly kind: 'setWeight'; readonly role: RolePath; readonly weightMilli: number }
  | { readonly kind: 'setSorter'; readonly role: RolePath; readonly sorter: 'drf' | 'random' }
  | ({ readonly kind: 'reserve' } & OnAgent & ReservedPart)
  | ({ readonly kind: 'unreserve' } & OnAgent & ReservedPart)
  | ({
      readonly kind: 'createVolume';
      readonly id: string;
      readonly sizeBytes: number;
      readonly shared: boolean;
      /** The reservation that the disk is taken from. Empty for unreserved disk. */
      readonly stack: readonly RolePath[];
    } & OnAgent)
  | ({ readonly kind: 'destroyVolume'; readonly id: string } & OnAgent)
  /**
   * Recovers a framework's resources. Without `parts`, recovers everything that is offered.
   * `refuseMs` > 0 adds a decline filter. `tier` is the tier of the tasks that used the resources.
   * If it is absent, production is released first.
   */
  | ({
      readonly kind: 'recover';
      readonly parts?: Parts;
      readonly refuseMs?: number;
      readonly tier?: Tier;
    } & Holder)
  /**
   * Moves resources from offered to used. Without `parts`, moves everything that is offered. `tier`
   * defaults to production.
   */
  | ({ readonly kind: 'use'; readonly parts?: Parts; readonly tier?: Tier } & Holder)
  /**
   * Holds capacity for a framework and role, and charges it immediately. The capacity may be free
   * already or become free later.
   */
  | ({ readonly kind: 'hold'; readonly parts: Parts } & Holder)
  /** Ends the holds of a framework and role on an agent. */
  | ({ readonly kind: 'unhold' } & Holder)
  | {
      readonly kind: 'suppress' | 'revive';
      readonly framework: FrameworkId;
      readonly roles?: readonly RolePath[];
    }
  | {
      readonly kind: 'setUnavailability';
      readonly agent: AgentId;
      readonly unavailability?: Unavailability;
    }
  /** Restricts allocation to these agents. If `agents` is absent, all agents take part. */
  | { readonly kind: 'whitelist'; readonly agents?: readonly AgentId[] };

export type EventOf<Kind extends ClusterEvent['kind']> = Extract<ClusterEvent, { kind: Kind }>;

/**
 * The result of an event, including the offers that it rescinded. A rejected event changes nothing.
 */
export type Applied =
  | { readonly kind: 'ok'; readonly rescinds: readonly Holder[] }
  | { readonly kind: 'refused'; readonly message: string };

/** Everything one framework gets in one role on one agent in one run. */
export interface MesosOffer extends Holder, Required<Parts> {}
