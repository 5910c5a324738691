import type { Resources } from '../../model/resources.ts';

/** Path on the operator where the console reads all rows, and then each change of them. */
export const FEED_PATH = '/console/feed';

/** What live tasks hold; for a role with the roles below. Amounts are integers, as in `Resources`. */
export interface FeedSums {
  readonly tasks: number;
  readonly allocated: Resources;
  readonly revocable: Resources;
  /** Rounded by up to 2 %. Absent while none of the tasks is measured. */
  readonly used?: Resources | undefined;
  /** In offers that are not answered yet. */
  readonly offered: Resources;
}

interface OfObject {
  /** Resource version of its object: a page that shows more of the object reads it again when this changes. */
  readonly version?: string | undefined;
}

interface RoleRow extends FeedSums, OfObject {
  readonly role: string;
  readonly weight: number;
  readonly guaranteed: Resources;
  /** An absent name is unlimited; 0 forbids. */
  readonly limit: Resources;
  readonly reserved: Resources;
  readonly consumed: Resources;
  /** As in the status of the Role. */
  readonly share?: string | undefined;
}

interface JobRow extends Omit<FeedSums, 'offered'>, OfObject {
  /** `kind/namespace/name`. */
  readonly job: string;
  readonly role: string;
  readonly tier: string;
  readonly priority: number;
  /** Its instances by state, as in its status. */
  readonly counts?: { readonly [state: string]: number | undefined } | undefined;
  /** Of its last update. */
  readonly update?: string | undefined;
  /** Its update is paused, or its schedule suspended. */
  readonly paused: boolean;
  /** Since when instances wait. */
  readonly waitingSince?: number | undefined;
  /** Why they wait, for people. */
  readonly why?: string | undefined;
  /** How it ended. */
  readonly result?: string | undefined;
  /** Its next scheduled start. */
  readonly next?: number | undefined;
}

interface AgentRow extends FeedSums {
  readonly agent: string;
  /** Where it stands, by the labels of its node and its own attributes. */
  readonly zone?: string | undefined;
  readonly rack?: string | undefined;
  readonly capacity: Resources;
  /** Capacity that may be lent. */
  readonly lent: Resources;
  /** Why it is not offered; absent while it is. */
  readonly closed?: string | undefined;
  /** When its tasks are declared lost and replaced, unless the node answers before. */
  readonly lostAt?: number | undefined;
}

interface FrameworkRow extends FeedSums, OfObject {
  readonly framework: string;
  /** Absent for the job scheduler of Mezzo itself, which has no object. */
  readonly namespace?: string | undefined;
  readonly object?: string | undefined;
  readonly name: string;
  readonly roles: readonly string[];
  readonly connected: boolean;
  readonly completed: boolean;
  /** Its offers so far by outcome, as in its status. */
  readonly offers?: { readonly [outcome: string]: number } | undefined;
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
  /** `namespace/name` of its Pod. */
  readonly task: string;
  readonly framework: string;
  readonly role: string;
  readonly job?: string | undefined;
  readonly instance: number;
  readonly generation: number;
  /** Hash of the template it was made from, as in the status of its job. */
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

/** The row of each table, with its key first. Times are milliseconds since 1970. */
export interface FeedRows {
  readonly roles: RoleRow;
  readonly jobs: JobRow;
  readonly agents: AgentRow;
  readonly frameworks: FrameworkRow;
  readonly offers: OfferRow;
  readonly tasks: TaskRow;
}
export type FeedTable = keyof FeedRows;

const SUMS = ['tasks', 'allocated', 'revocable', 'used'] as const;

/** The order in which the values of a row are sent. */
export const FEED_COLUMNS = {
  roles: [
    'role',
    'weight',
    'guaranteed',
    'limit',
    'reserved',
    'consumed',
    'share',
    'version',
    ...SUMS,
    'offered',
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
  ],
  agents: ['agent', 'zone', 'rack', 'capacity', 'lent', 'closed', 'lostAt', ...SUMS, 'offered'],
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
  /** All rows follow: the reader must discard what it has. */
  | { readonly columns: typeof FEED_COLUMNS }
  /** Rows that are new or changed, and the keys of those that are gone. An unknown value is null. */
  | {
      readonly table: FeedTable;
      readonly rows: readonly (readonly unknown[])[];
      readonly gone: readonly string[];
    }
  /** The records so far are one consistent state. After an interruption the reader continues here, with `?since=`. */
  | { readonly position: string };
