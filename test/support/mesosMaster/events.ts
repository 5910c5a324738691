import type { AgentId, FrameworkId, RolePath } from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { RoleConstraints } from '../../../operator/src/allocator/offerConstraints.ts';
import type { TierAmounts } from '../../../operator/src/allocator/types.ts';

/** Whole ports as inclusive ranges: `[first, last]`. */
export type PortRanges = readonly (readonly [first: number, last: number])[];

/**
 * Reserved capacity of one reservation. `stack` is the refinement from the outermost role to the owner
 * (`['a', 'a/b']`); a plain reservation has one entry.
 */
export interface ReservedPart {
  readonly stack: readonly RolePath[];
  readonly resources: Resources;
  readonly ports?: PortRanges;
}

/** A volume as part of an amount; its size is not in any `disk` beside it. Offered, held and refused whole, by its id. */
export interface VolumePart {
  readonly id: string;
  readonly sizeBytes: number;
}

/** Resources by sort. Absent parts are empty; amounts as `Resources` (milli-cpu, bytes, thousandths). */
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
  /** Absent: for ever. */
  readonly durationMs?: number;
}

/** What one framework has in use on an agent when the agent is added or updated. */
export interface AgentUse extends Parts {
  readonly framework: FrameworkId;
  readonly role: RolePath;
  /** Of the tasks that use it; absent: production. */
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
  /** Unreserved scalars; reserved and revocable capacity is given beside it, never in it. */
  readonly total?: Resources;
  readonly ports?: PortRanges;
  readonly reserved?: readonly ReservedPart[];
  readonly revocable?: Resources;
  /** Disks that are offered whole or not at all (Mesos's MOUNT and BLOCK), beside `total`. */
  readonly volumes?: readonly VolumePart[];
  readonly attributes?: Readonly<Record<string, string>>;
  /** Names of attributes that are scalars, ranges or sets: they pass every equality and pattern. */
  readonly notText?: readonly string[];
  /** Of Mesos's, MULTI_ROLE and HIERARCHICAL_ROLE are checked; an agent has all unless it lists others. */
  readonly capabilities?: readonly string[];
  readonly region?: string;
  readonly zone?: string;
  /** False: nothing is offered here; what runs there still counts. */
  readonly schedulable?: boolean;
  /** Marked as used, whether or not the agent has room for it. */
  readonly used?: readonly AgentUse[];
}

export interface FrameworkFields {
  readonly roles?: readonly RolePath[];
  readonly suppressed?: readonly RolePath[];
  /** Mesos's names; without a list: MULTI_ROLE and RESERVATION_REFINEMENT. */
  readonly capabilities?: readonly string[];
  /** For all roles; an empty list accepts any offer that is not empty. */
  readonly minAllocatable?: readonly Resources[];
  /** Tiers its tasks may have; all, and `revocable` with the capability alone, when left out. */
  readonly tiers?: readonly Tier[];
  /** Replaces `minAllocatable` in one role. */
  readonly minAllocatableByRole?: Readonly<Record<string, readonly Resources[]>>;
  readonly constraints?: Readonly<Record<string, RoleConstraints>>;
}

interface OnAgent {
  readonly agent: AgentId;
  /** Given: on what this framework holds there in `role`; absent: operator-made, on what is free. */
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
      /** An absent name is unlimited; an explicit 0 forbids the resource. */
      readonly limits: Resources;
      readonly tierLimits?: TierAmounts;
      /** Also below what is consumed. */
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
      /** The reservation the disk is taken from; empty: unreserved disk. */
      readonly stack: readonly RolePath[];
    } & OnAgent)
  | ({ readonly kind: 'destroyVolume'; readonly id: string } & OnAgent)
  /**
   * Gives back what is held; without `parts` everything that is offered. `refuseMs` > 0 leaves a filter.
   * `tier`: of the tasks that used it; absent: production's part first.
   */
  | ({
      readonly kind: 'recover';
      readonly parts?: Parts;
      readonly refuseMs?: number;
      readonly tier?: Tier;
    } & Holder)
  /** Turns offered into used; without `parts` everything that is offered. `tier` absent: production. */
  | ({ readonly kind: 'use'; readonly parts?: Parts; readonly tier?: Tier } & Holder)
  /** Keeps free capacity (now or when it becomes free) for one framework and role; charged to them at once. */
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
  /** Only these agents take part; absent: all. */
  | { readonly kind: 'whitelist'; readonly agents?: readonly AgentId[] };

export type EventOf<Kind extends ClusterEvent['kind']> = Extract<ClusterEvent, { kind: Kind }>;

/** What became of an event: the offers it took back. After a refusal nothing has changed. */
export type Applied =
  | { readonly kind: 'ok'; readonly rescinds: readonly Holder[] }
  | { readonly kind: 'refused'; readonly message: string };

/** Everything one framework gets in one role on one agent in one run. */
export interface MesosOffer extends Holder, Required<Parts> {}
