/** Path on the operator where the console reads the state of the process that leads. */
export const HEALTH_PATH = '/api/health';

/** Times are milliseconds since 1970. */
export interface OperatorHealth {
  readonly version?: string | undefined;
  /** Its address, `host:port`. */
  readonly leader: string;
  readonly leaderSince?: number | undefined;
  /** Leader changes since the lease was created. */
  readonly leaderChanges?: number | undefined;
  /** Seconds since the newest event or bookmark of each watch, by kind. */
  readonly watches: { readonly [kind: string]: number };
  /** Differences found between its ledger and the Pods; each is a bug, and was corrected. */
  readonly drifts: { readonly count: number; readonly lastAtMs?: number };
  /** Number of objects that it cannot read, by kind. */
  readonly unreadable: { readonly [kind: string]: number };
  /** Time left in which no task is stopped, after the API server was restored from a backup. */
  readonly quarantineSeconds: number;
}
