import type { StoredWaitCauses } from '../../model/causes/storedWaitCause.ts';
import type { Trigger } from '../../model/cronTrigger.ts';
import type { Dependency } from '../../model/dependencies/linkedJob.ts';
import type { Round } from '../../model/dependencies/round.ts';
import type { NodeFigures } from '../../model/nodeFigures.ts';
import type { PoolShare } from '../../model/poolShare.ts';
import type { StatusProblem } from '../../model/problems/problemOf.ts';
import type { Resources } from '../../model/resources.ts';
import type { RoleBounds } from '../../model/roleBounds.ts';
import type { ServiceJobObject } from '../mezzoKinds.ts';

/** Path on the operator where the console reads all rows, followed by a stream of changes. */
export const FEED_PATH = '/console/feed';

/**
 * Resource totals of live tasks. The totals of a role include its descendant roles. Amounts are
 * integers, as in `Resources`.
 */
export interface FeedSums {
  readonly tasks: number;
  readonly allocated: Resources;
  readonly revocable: Resources;
  /** Measured usage, rounded by up to 2 %. Absent while no task is measured. */
  readonly used?: Resources | undefined;
  /** CPU and memory, revocable or not, of the tasks that `used` leaves out. Absent if none. */
  readonly unmeasured?: Resources | undefined;
  /** Resources in outstanding offers. */
  readonly offered: Resources;
}

interface VersionedRow {
  /**
   * Resource version of the row's object. A page that shows the object's details reloads them when
   * this version changes.
   */
  readonly version?: string | undefined;
}

interface ReportingRow {
  /** The problems that the status of the row's object reports. Absent if there are none. */
  readonly problems?: readonly StatusProblem[] | undefined;
}

interface RoleRow extends FeedSums, VersionedRow {
  readonly role: string;
  readonly weight: number;
  /**
   * The lowest factor by which usage history multiplies the weight in a pool. Absent without a
   * half-life.
   */
  readonly factor?: number | undefined;
  readonly guaranteed: Resources;
  /** The limits of the role's own Quota. A limit of 0 forbids the resource. */
  readonly limit: Resources;
  readonly reserved: Resources;
  readonly consumed: Resources;
  /** The limits in effect, including those of ancestors. An absent resource is unlimited. */
  readonly bounds: RoleBounds;
  /** The message of the Quota's condition OverCommitted, while that is True. */
  readonly overCommitted?: string | undefined;
  /** The first receiver in `spec.notify` that cannot be notified, and why. */
  readonly receiverFault?: string | undefined;
  readonly shares?: SharesCell | undefined;
  /** The entitlement and what is held beyond it. Absent until the leader knows the demand. */
  readonly entitlement?: Resources | undefined;
  readonly borrowed?: Resources | undefined;
  /** Whether reclaim is on at, or anywhere above, the role. Absent like `entitlement`. */
  readonly reclaims?: boolean | undefined;
  /** Absent while no agent is in a Pool. */
  readonly pools?: readonly PoolCell[] | undefined;
}

export interface PoolCell extends PoolShare {
  /** The limits in the pool, including those of ancestors. */
  readonly bounds: RoleBounds;
}

/** Fractions of the cluster, both of the same resource so that they can be compared. */
interface SharesCell {
  /** The dominant resource of the role's tasks, or of its entitlement if it holds nothing. */
  readonly resource: string;
  readonly held: number;
  readonly entitled?: number | undefined;
}

interface GangCell {
  /** The number of gangs. Only the Pods of an owner can form several. */
  readonly count: number;
  /** The number of members that must run together, in the largest gang. */
  readonly size: number;
  readonly topologyKey?: string | undefined;
}

interface JobRow extends Omit<FeedSums, 'offered'>, VersionedRow, ReportingRow {
  /** `kind/namespace/name`. */
  readonly job: string;
  readonly role: string;
  readonly tier: string;
  readonly priority: number;
  readonly gang?: GangCell | undefined;
  /** The first 32 labels of the job, as `key=value`. */
  readonly labels?: readonly string[] | undefined;
  /** Instance counts by state, as in the job's status. A CronJob counts its runs. */
  readonly counts?: { readonly [state: string]: number | undefined } | undefined;
  /** State of the job's last update. */
  readonly update?: string | undefined;
  /** Set while the update stops no further instance, for example for lack of room. */
  readonly updateHeld?: boolean | undefined;
  /** Set while the update waits for a person: the value for `spec.update.approved`. */
  readonly approval?: string | undefined;
  /** The condition Stalled of a ServiceJob, a CronJob, or an AdhocJob that waits for parents. */
  readonly stalled?: { readonly reason: string; readonly message: string } | undefined;
  /** True if the job's update is paused or its schedule is suspended. */
  readonly paused: boolean;
  /** When the job's instances became pending. Absent while `spec.parallelism` holds them back. */
  readonly waitingSince?: number | undefined;
  /** Human-readable reason why the job waits, failed or was skipped, or a CronJob is not ready. */
  readonly why?: string | undefined;
  /** `status.pending.causes`, if `why` is the summary of a wait. */
  readonly causes?: StoredWaitCauses;
  /** Result of a job that has ended. */
  readonly result?: 'Succeeded' | 'Failed' | undefined;
  /** Set for an AdhocJob that was stopped on request. Its result is `Failed`. */
  readonly stopped?: boolean | undefined;
  /** Time of the next scheduled run. */
  readonly next?: number | undefined;
  /** What starts the runs of a CronJob. */
  readonly trigger?: Trigger | undefined;
  /** The first receiver in `spec.notify` that cannot be notified, and why. */
  readonly receiverFault?: string | undefined;
  /** The newest run of a CronJob, also after its deletion. */
  readonly lastRun?: { readonly name: string; readonly result?: JobRow['result'] } | undefined;
  /** When a run of a CronJob last succeeded. */
  readonly lastSuccess?: number | undefined;
  /** Set for a run: the key of its CronJob, its creation time, and its round. */
  readonly run?:
    | { readonly of: string; readonly created: number; readonly round: Round }
    | undefined;
  /** The jobs that this job or its runs wait for. Absent for a run. */
  readonly parents?: readonly Dependency[] | undefined;
  /** The last observed state of each parent. It remains when the parent is deleted. */
  readonly parentStates?: readonly { readonly job: string; readonly state: string }[] | undefined;
  /** Set if the job waits for the jobs in its `spec.after`, or was skipped because of them. */
  readonly after?: 'Waiting' | 'Skipped' | undefined;
  /** Set if the row stands for the guests of one owner, such as a Deployment. */
  readonly guests?: GuestsCell | undefined;
}

/** An owner has no object of Mezzo, so its row carries the details for its page. */
interface GuestsCell {
  /** False if Mezzo only counts the Pods. */
  readonly isAdmitted: boolean;
  /** Names of PodSet objects of the Pods. Those with gated Pods come first. */
  readonly sets: readonly string[];
  /** A fault in the settings of a Pod, and the number of Pods that faults keep gated. */
  readonly fault?: { readonly message: string; readonly gated: number } | undefined;
  /**
   * Set while the Pods have several revisions, so that `counts.desired` may include extra Pods.
   * Without further progress, the rollout counts as stuck from `stuckAt` on.
   */
  readonly rollout?: { readonly stuckAt?: number } | undefined;
  /** Set if several roles pay for the Pods: the part of each. */
  readonly roles?: readonly Pick<JobRow, 'role' | 'allocated' | 'counts'>[] | undefined;
  readonly sizing?: NonNullable<ServiceJobObject['status']>['sizing'];
}

interface AgentRow extends FeedSums, ReportingRow {
  readonly agent: string;
  /** Location of the agent, taken from its node's labels and its own attributes. */
  readonly zone?: string | undefined;
  readonly rack?: string | undefined;
  /** Absent in the default pool. */
  readonly pool?: string | undefined;
  /** What is left for the roles. The figures have the whole node. */
  readonly capacity: Resources;
  readonly figures?: NodeFigures | undefined;
  /** Capacity that may be lent. */
  readonly lent: Resources;
  /** The part of the sums that belongs to tasks on lent CPU. Absent if there are none. */
  readonly borrowers?: Pick<FeedSums, 'used' | 'unmeasured'> | undefined;
  /** Reason why the agent is not offered. Absent while it is offered. */
  readonly closed?: string | undefined;
  /** When the agent's tasks will be declared lost and replaced, unless the node responds first. */
  readonly lostAt?: number | undefined;
  /** The number of guests among the tasks. Mezzo neither drains nor replaces them. */
  readonly guests?: number | undefined;
}

interface FrameworkRow extends FeedSums, VersionedRow, ReportingRow {
  readonly framework: string;
  /** Absent for Mezzo's own job scheduler, which has no Framework object. */
  readonly namespace?: string | undefined;
  readonly object?: string | undefined;
  readonly name: string;
  readonly roles: readonly string[];
  readonly connected: boolean;
  readonly completed: boolean;
  /** Number of offers so far by outcome, as in the Framework's status. */
  readonly offers?: { readonly [outcome: string]: number } | undefined;
  /** Number of requested tasks that it has not launched. Absent if there is none. */
  readonly waiting?: number | undefined;
  readonly waitingSince?: number | undefined;
}

interface OfferRow {
  readonly offer: string;
  readonly framework: string;
  readonly role: string;
  readonly agent: string;
  readonly resources: Resources;
  readonly revocable: Resources;
  readonly since: number;
}

interface TaskRow {
  /** `namespace/name` of the task's Pod. */
  readonly task: string;
  readonly framework: string;
  readonly role: string;
  readonly job?: string | undefined;
  /** Absent for a guest. */
  readonly instance?: number | undefined;
  readonly generation: number;
  /** Hash of the template that the task was created from, as in its job's status. */
  readonly template?: string | undefined;
  readonly agent: string;
  readonly tier: string;
  readonly priority: number;
  readonly state: string;
  readonly reason: string;
  readonly message: string;
  readonly created: number;
  readonly started?: number | undefined;
  readonly ended?: number | undefined;
  readonly resources: Resources;
  readonly revocable: Resources;
}

/**
 * The row type of each table. The first field of a row is its key. Times are milliseconds since
 * 1970.
 */
export interface FeedRows {
  readonly roles: RoleRow;
  readonly jobs: JobRow;
  readonly agents: AgentRow;
  readonly frameworks: FrameworkRow;
  readonly offers: OfferRow;
  readonly tasks: TaskRow;
}
export type FeedTable = keyof FeedRows;

const SUMS = ['tasks', 'allocated', 'revocable', 'used', 'unmeasured'] as const;

/** The order in which the values of a row are sent. */
export const FEED_COLUMNS = {
  roles: [
    'role',
    'weight',
    'guaranteed',
    'limit',
    'reserved',
    'consumed',
    'shares',
    'version',
    ...SUMS,
    'offered',
    'entitlement',
    'borrowed',
    'bounds',
    'overCommitted',
    'receiverFault',
    'pools',
    'factor',
    'reclaims',
  ],
  jobs: [
    'job',
    'role',
    'tier',
    'priority',
    'counts',
    'update',
    'paused',
    'waitingSince',
    'why',
    'result',
    'next',
    'version',
    ...SUMS,
    'approval',
    'stalled',
    'guests',
    'trigger',
    'run',
    'after',
    'parents',
    'parentStates',
    'labels',
    'gang',
    'receiverFault',
    'lastRun',
    'lastSuccess',
    'updateHeld',
    'problems',
    'stopped',
    'causes',
  ],
  agents: [
    'agent',
    'zone',
    'rack',
    'capacity',
    'figures',
    'lent',
    'closed',
    'lostAt',
    ...SUMS,
    'offered',
    'guests',
    'pool',
    'borrowers',
    'problems',
  ],
  frameworks: [
    'framework',
    'namespace',
    'object',
    'name',
    'roles',
    'connected',
    'completed',
    'offers',
    'version',
    ...SUMS,
    'offered',
    'waiting',
    'waitingSince',
    'problems',
  ],
  offers: ['offer', 'framework', 'role', 'agent', 'resources', 'revocable', 'since'],
  tasks: [
    'task',
    'framework',
    'role',
    'job',
    'instance',
    'generation',
    'template',
    'agent',
    'tier',
    'priority',
    'state',
    'reason',
    'message',
    'created',
    'started',
    'ended',
    'resources',
    'revocable',
  ],
} as const satisfies { readonly [Table in FeedTable]: readonly (keyof FeedRows[Table])[] };

export const FEED_TABLES = Object.keys(FEED_COLUMNS) as readonly FeedTable[];

/** One record of the feed. */
export type FeedRecord =
  /** Starts a full snapshot. The reader must discard all rows that it has. */
  | { readonly columns: typeof FEED_COLUMNS }
  /** New or changed rows, and the keys of deleted rows. Unknown values are null. */
  | {
      readonly table: FeedTable;
      readonly rows: readonly (readonly unknown[])[];
      readonly gone: readonly string[];
    }
  /**
   * Marks that the records so far form a consistent state. After an interruption, the reader
   * resumes from this position with `?since=`.
   */
  | { readonly position: string };
