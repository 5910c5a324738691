import type { RolePath } from '../../../common/model/ids.ts';
import type { PriorityClasses } from '../../../common/model/job.ts';
import type { Sharing } from '../../../common/model/sharing.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import type { InverseRequest } from '../allocator/inverseOfferBook.ts';
import type { Unavailability } from '../allocator/offerBook.ts';
import type { AgentReservation, AllocateOptions, AllocatorFramework } from '../allocator/types.ts';
import type { Hold } from '../capacity/hold.ts';
import type { PromisedStart } from '../capacity/quotaLedger.ts';
import type { FrameworkReservations } from '../reservations/frameworkReservations.ts';
import type { World } from '../runtime/world.ts';
import type { Launcher } from '../tasks/launcher.ts';
import type { BackOff } from './offerBackOffs.ts';
import type { DemandListener } from './types.ts';

/** Dependencies and settings of the allocation cycle. */
export interface SchedulingOptions {
  readonly world: World;
  readonly launcher: Launcher;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly epoch: () => number;
  /** Returns false while this process is not allowed to act. No cycle runs during that time. */
  readonly mayAct: () => boolean;
  /** Returns another list whenever a hold has changed. */
  readonly holds: () => readonly Hold[];
  /** The instances to which quota is promised apart from their holds, by source. Defaults to none. */
  readonly promisedStarts?: () => readonly (readonly PromisedStart[])[];
  readonly reservations: () => ReadonlyMap<string, readonly AgentReservation[]>;
  /** Binds Reservations that lack capacity to what is free now. Returns true if a binding has changed. */
  readonly bindReservations?: () => boolean;
  /** Executes the reservation operations of frameworks. */
  readonly frameworkReservations: FrameworkReservations;
  readonly inMaintenance: () => ReadonlySet<string>;
  /** Agents whose nodes may be down. Defaults to none. */
  readonly suspects?: (() => ReadonlySet<string>) | undefined;
  /** Agents that a maintenance window makes unavailable, now or later. */
  readonly unavailable: () => ReadonlyMap<string, Unavailability>;
  /** The agents on which tasks of frameworks are about to be reclaimed. Defaults to none. */
  readonly evictionWarnings?: () => readonly InverseRequest[];
  readonly demand?: DemandListener;
  /** Returns `AllocatorFramework.protectedRoles`. Defaults to none. */
  readonly protectedRoles?: (member: AllocatorFramework) => readonly RolePath[];
  /** Called when a framework enters a back-off because it repeatedly let its offers time out. */
  readonly onBackOff: (backOff: BackOff) => void;
  readonly batchMs: number;
  /** A cycle yields to the event loop after about this long. With 0, it yields at every step. */
  readonly sliceMs: number;
  readonly safetyNetMs: number;
  readonly offerTimeoutMs: number;
  /**
   * Priority class for each tier. If omitted, tasks use their template's priority class, if any.
   */
  readonly priorityClasses?: PriorityClasses | undefined;
  /** How the top-level roles share occupied capacity. By default they reclaim nothing. */
  readonly sharing?: Sharing | undefined;
  readonly allocate: Omit<AllocateOptions, 'nowMs' | 'seed'>;
}
