import type { Directory, FilePart } from '../common/model/inspect/openPath.ts';
import type { NodeFigures } from '../common/model/nodeFigures.ts';
import type { FeedRows, FeedTable } from '../common/schema/http/feed.ts';
import type { FrameworkWaits } from '../common/schema/http/frameworkWaits.ts';
import type { OperatorHealth } from '../common/schema/http/operatorHealth.ts';

/**
 * Types of the JSON that the console's server and pages exchange below `/console/api/`. Times are
 * milliseconds since 1970, amounts are integers as in the feed (thousandths of a CPU, bytes), and
 * shares are fractions of 1. Unknown values are null, never 0.
 */

/**
 * Body of every error response that the console itself produces. Under `api/kube/`, API server
 * errors are passed on unchanged as `Status` objects.
 */
export interface Refusal {
  /** Error message: what is wrong, where, and what to do. */
  readonly error: string;
}

/**
 * Response of `GET api/session` and `POST api/session`. `GET` returns 401 if there is no session.
 * `DELETE api/session` returns 204.
 */
export interface Session {
  readonly user: string;
  readonly groups: readonly string[];
  /** Display name of the cluster. */
  readonly cluster: string;
  /** Address of the cluster's API server, as in a kubeconfig. */
  readonly address: string;
  /** False if this console is read-only, in which case pages offer no actions. */
  readonly actions: boolean;
  /** True if Prometheus is configured, so that charts can show a month of history. */
  readonly prometheus: boolean;
}
/**
 * Body of `POST api/session`: a token that the API server accepts, or the single-use code from the
 * link that `npm run up` prints (`/console/#code=CODE`). The page sends the code immediately and
 * removes it from the URL.
 */
export type SessionRequest = { readonly token: string } | { readonly code: string };

/** `GET api/snapshot?of=TABLE,TABLE`. */
export interface Snapshot {
  /** Position to pass to `api/live?since=`. */
  readonly position: string;
  readonly tables: { readonly [Table in FeedTable]?: TableRows };
  /**
   * For each table with hidden rows, the permission that the user lacks, such as
   * `list roles.mezzo.dev`. Tables with no hidden rows have no entry.
   */
  readonly missing: { readonly [Table in FeedTable]?: string };
}
export interface TableRows {
  /** Field names of each row, as in `FeedRows`. The key comes first. */
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
}
/** Values in the order of the columns; null is unknown. */
export type Row = readonly unknown[];

/**
 * Server-sent events of `GET api/live?of=TABLE,TABLE&since=POSITION`. With `of=tasks`, the request
 * may add `&q=FILTER`; a task that no longer matches the filter is reported as gone. A browser that
 * reconnects sends `Last-Event-ID`, which takes precedence over `since`.
 */
export interface LiveEvents {
  /**
   * Sent at most once a second; the event id is the new position. An empty list only updates the
   * position.
   */
  readonly change: readonly TableChange[];
  /**
   * Sent when the page's data is too old or the user's permissions have changed. The page must
   * fetch a new snapshot, then reconnect.
   */
  readonly reset: Record<string, never>;
  /** State of the operator; sent first, and whenever it changes. */
  readonly state: OperatorState;
}
export interface TableChange {
  readonly table: FeedTable;
  /** New or changed rows. */
  readonly rows: readonly Row[];
  /** Keys of deleted rows. The list may include rows that the page never had. */
  readonly gone: readonly string[];
}
export interface OperatorState {
  /**
   * `away` means that the operator has stopped answering. `since` is then the time at which it
   * stopped, and the rows date from that time.
   */
  readonly operator: 'live' | 'away';
  readonly since: number;
  /** Human-readable reason why the operator does not respond. */
  readonly cause?: string;
}

/**
 * Name of a status icon, which has a shape and a colour. Pages always show a text label next to it.
 */
export type Mark =
  | 'running'
  | 'starting'
  | 'pending'
  | 'throttled'
  | 'failed'
  | 'lost'
  | 'stopping'
  | 'finished'
  | 'idle';

/**
 * A link to a console page. The path is relative to `/console/` and has no leading slash:
 * `jobs/ServiceJob/shop/checkout`.
 */
export interface Link {
  readonly text: string;
  readonly path: string;
}

/**
 * `GET api/overview`: data of the first page, at most 20 KiB. Sums include only objects that the
 * user may see.
 */
export interface Overview {
  /** True if the operator reports that it has a journal, even one that does not answer. */
  readonly hasJournal?: boolean;
  readonly state: OperatorState;
  /** Up to 50 problems, most severe first. */
  readonly problems: readonly Problem[];
  /** Number of further problems. */
  readonly moreProblems: number;
  /** False if there may be objects and problems that the user is not allowed to see. */
  readonly isWhole: boolean;
  /** The kinds whose problems are unknown, because they could not be listed for this user. */
  readonly unread: readonly string[];
  /**
   * Capacity per resource, ordered cpus, mem, gpus, disk, then others by name. Omits resources that
   * the cluster lacks.
   */
  readonly capacity: readonly Capacity[];
  /** Null while no CPU is lent or borrowed. */
  readonly lending: Lending | null;
  /** Top-level roles; largest share first, at most 12. */
  readonly roles: readonly RoleShare[];
  readonly moreRoles: number;
  readonly counts: Counts;
  /** Recent events, newest first; null if the journal cannot be read. */
  readonly events: readonly ActivityEntry[] | null;
}
export interface Problem {
  readonly mark: Mark;
  /** Short title, such as `Update failed`. */
  readonly title: string;
  /** The affected objects, such as `shop/checkout` or `9 agents`. */
  readonly about: string;
  readonly text: string;
  readonly since: number | null;
  readonly link: Link;
}
export interface Capacity extends NodeFigures<number> {
  readonly resource: string;
  /** The amount of which roles have their shares. */
  readonly forRoles: number;
  /** Measured for cpus and mem only. */
  readonly used: number | null;
  /** Held by the tasks that `used` leaves out. */
  readonly unmeasured?: number | undefined;
  readonly allocated: number;
  readonly offered: number;
  /** The `used`, `allocated` and `requested` series of the last hour; only for cpus and mem. */
  readonly lastHour: History | null;
}
/** Revocable CPU, in milli-CPUs. */
export interface Lending {
  /** What the agents lend, whether it is borrowed or not. */
  readonly lent: number;
  /** Held by revocable tasks. It is more than `lent` after owners have taken CPU back. */
  readonly borrowed: number;
  /** Used by these tasks, and part of `Capacity.used`. Null if none of them is measured. */
  readonly used: number | null;
  /** Borrowed by the tasks that `used` leaves out. */
  readonly unmeasured: number;
}
export interface RoleShare {
  readonly role: string;
  /** The role's largest share of any resource. */
  readonly share: number;
  /** The role's entitlement, as a share of the same resource. Null until the operator knows it. */
  readonly due: number | null;
  /** Number of pending instances in the role and its sub-roles. */
  readonly waits: number;
  /** The role's dominant resource; the amounts below refer to it. */
  readonly resource: string;
  readonly total: number;
  readonly used: number | null;
  /** Held by the tasks that `used` leaves out. */
  readonly unmeasured?: number | undefined;
  readonly allocated: number;
  readonly offered: number;
  readonly guaranteed: number;
  /** Null means unlimited. */
  readonly limit: number | null;
}
/**
 * Object counts for the navigation. A count is null if the user sees no such objects and lacks the
 * permission to list them everywhere.
 */
export type Counts = {
  readonly [Table in Exclude<FeedTable, 'offers'>]: number | null;
};

/**
 * Response of `GET api/tasks?q=FILTER&after=NEXT`. Tasks are filtered, sorted newest first, and
 * then split into pages of 5,000 rows.
 */
export interface TasksPage {
  /** Position to pass to `api/live?of=tasks&q=FILTER&since=`. */
  readonly position: string;
  /** Number of all matching tasks, on all pages. */
  readonly total: number;
  readonly byState: { readonly [state: string]: number };
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  /** Cursor to pass as `after=`; null on the last page, and after 100,000 rows. */
  readonly next: string | null;
  /**
   * The missing permission that hides some tasks from the user, such as `list pods`. Null if all
   * tasks are shown.
   */
  readonly missing: string | null;
}

/**
 * Response of `GET api/task/NAMESPACE/POD`. The status is 404 if neither the feed nor the journal
 * has the task.
 */
export interface TaskDetails {
  /** Null once the task's Pod has been deleted. */
  readonly row: FeedRows['tasks'] | null;
  /** The key of the task's job, also after the Pod has been deleted. */
  readonly job?: string | undefined;
  /** All attempts of the same instance, including this one, newest first. */
  readonly attempts: readonly Attempt[];
  /** The task's states from the journal, oldest first. */
  readonly steps: readonly Step[];
  /** The last lines of the task's log, or its termination message; null if there is neither. */
  readonly lastWords: string | null;
  /** The task's address in the user's log store, if the operator has a template for it. */
  readonly logUrl?: string | undefined;
}
export interface Step {
  readonly state: string;
  readonly time: number;
}
export interface Attempt {
  /** `namespace/name` of the attempt's Pod. */
  readonly task: string;
  readonly generation: number | null;
  readonly state: string;
  readonly time: number;
  readonly agent: string | null;
  readonly message: string;
}

/**
 * `GET api/why-no-offers?framework=ID`, for a connected framework; 404 if no framework with this id
 * is visible to the user.
 */
export interface OfferReasons {
  readonly connected: boolean;
  readonly roles: readonly (Partial<FrameworkWaits> & {
    readonly role: string;
    /** One sentence, without the final full stop. */
    readonly why: string;
  })[];
}

/**
 * Server-sent events of `GET
 * api/logs?pod=NAMESPACE/NAME[/CONTAINER]&pod=…&since=MS&tail=LINES&follow=false`, for at most 20
 * Pods.
 * The page must close the stream after all logs have ended. The server leaves it open, because the
 * browser would otherwise reconnect.
 */
export interface LogEvents {
  /**
   * Lines in order of arrival. Lines longer than 16 KiB are truncated and marked with `cut`. A
   * browser that reconnects continues with the next line.
   */
  readonly lines: readonly LogLine[];
  /** Number of lines that were dropped because the browser had too much unread data. */
  readonly dropped: { readonly pod: string; readonly lines: number };
  /** Sent for each Pod when its log opens, ends or cannot be read. */
  readonly pod: LogPod;
}
export interface LogLine {
  readonly pod: string;
  readonly time: number | null;
  readonly line: string;
  /** Bytes that were cut off. */
  readonly cut?: number;
}
export interface LogPod {
  readonly pod: string;
  readonly state: 'open' | 'ended' | 'refused';
  /** Error message if the log cannot be read. */
  readonly text?: string;
}

/**
 * Body of `POST api/exec`, which runs a command with `sh` in a task, with the user's permissions.
 * The response is a stream of server-sent events. Closing the stream disconnects from the command,
 * which may keep running in its container.
 */
export interface RunRequest {
  /** `namespace/name`. */
  readonly pod: string;
  /** If absent, the default container is used. */
  readonly container?: string;
  readonly command: string;
}
export interface RunEvents {
  readonly output: { readonly text: string; readonly of: 'output' | 'errors' };
  /**
   * Sent last. `code` is the exit code, or null if the command did not start or was stopped; `text`
   * then gives the reason.
   */
  readonly end: { readonly code: number | null; readonly text?: string };
}

/**
 * `GET api/files?pod=&container=&path=`. With the same parameters, `api/download` returns the whole
 * file as an attachment, and `api/process-usage` returns `ProcessUsage`.
 */
export type TaskFiles = Directory | FileTail;
export interface FileTail extends Pick<FilePart, 'kind' | 'path' | 'linkTarget' | 'sizeBytes'> {
  /** The end of the file; null if it is binary. */
  readonly text: string | null;
  readonly isPartial: boolean;
}

/**
 * `GET api/activity`: takes the parameters of the operator's `GET /api/journal`, plus `about`, a
 * search, and `only=trouble` for problems or `only=people` for changes by users. Returns 404 if there
 * is no journal. Entries omit task log lines; use `api/task` for those.
 */
export interface Activity {
  /** Newest first. */
  readonly entries: readonly ActivityEntry[];
  /** Cursor to pass as `after=`; absent on the last page. */
  readonly next?: string;
}
export interface ActivityEntry {
  readonly id: string;
  /** ISO 8601. */
  readonly timestamp: string;
  /** `task`, `job`, `preemption`, `cron`, `agent`, `framework`, `cluster`, `use`, `gap`. */
  readonly kind: string;
  readonly namespace: string;
  readonly subject: string;
  /** `kind/namespace/name`, or empty. */
  readonly job: string;
  readonly role: string;
  readonly status: string;
  readonly message: string;
  readonly details: { readonly [name: string]: string | number };
}

export const HISTORY_RANGES = ['1h', '24h', '7d', '30d'] as const;
export type HistoryRange = (typeof HISTORY_RANGES)[number];
const HOUR = 3_600_000;
export const RANGE_MS: { readonly [Range in HistoryRange]: number } = {
  '1h': HOUR,
  '24h': 24 * HOUR,
  '7d': 7 * 24 * HOUR,
  '30d': 30 * 24 * HOUR,
};
/**
 * Response of `GET api/history?of=OBJECT&range=1h|24h|7d|30d`. OBJECT is `cluster`, or a key such
 * as `role:eng/web`, `job:ServiceJob/shop/checkout` or `agent:node-7`.
 * Series have names such as `used.cpus` and `allocated.mem`. In the overview's `lastHour`, they are
 * named just `used` and `allocated`.
 */
export interface History {
  /** Time of the first value. */
  readonly from: number;
  readonly stepMs: number;
  /** Values by series name; null means not measured. */
  readonly series: { readonly [name: string]: readonly (number | null)[] };
  /** When the measurements began. */
  readonly knownSince: number;
  /** The error that prevented reading earlier values from Prometheus, if any. */
  readonly fault?: string;
}

/** `GET api/about`. */
export interface About {
  /** Version of the console. */
  readonly version: string | null;
  /** Null if the operator does not respond, or its version is too old to report health. */
  readonly operator: OperatorHealth | null;
}

/**
 * Response of `GET api/usage?pod=UID`, as Kubernetes quantities. `used` is absent if the Pod is not
 * measured or the user may not see it.
 */
export interface PodUsage {
  readonly used?: { readonly [resource: string]: string };
}

/**
 * `GET api/task-usage?task=NAMESPACE/POD&task=…`: usage of up to 200 tasks as Kubernetes
 * quantities. Omits tasks that are not measured or that the user may not see.
 */
export type TaskUsage = { readonly [task: string]: { readonly [resource: string]: string } };

/**
 * `GET api/waste?days=1|7&resource=cpus|mem`: measured amounts multiplied by hours.
 */
export interface Waste {
  /** The console's own measurements cover only the time since it started. */
  readonly source: 'journal' | 'console';
  readonly jobs: WastePart;
  /** From the journal, each role without its sub-roles. Otherwise the top-level roles. */
  readonly roles: WastePart;
}
export interface WastePart {
  /** The rows with the most unused resources, largest first; at most 25. */
  readonly rows: readonly WasteRow[];
  /** Sum over all rows. */
  readonly unused: number;
}
export interface WasteRow {
  /** Job key or role, such as `ServiceJob/shop/checkout` or `eng`. */
  readonly name: string;
  readonly allocated: number;
  readonly used: number;
  /** Set if it is not the difference: a job that uses more than it requests hides no other's waste. */
  readonly unused?: number;
}

/**
 * `api/kube/PATH` proxies `/PATH` of the API server, using the user's token. Only these calls are
 * allowed: calls on `mezzo.dev` objects and their `scale` subresource; reading the previous
 * templates of jobs; `GET` of Pods, and `DELETE` of a Pod with a uid; `POST` of a
 * SelfSubjectAccessReview. Writes must be JSON and must come from the console's own pages. Other
 * requests are rejected with 403.
 */
export const KUBE_PREFIX = 'api/kube/';
