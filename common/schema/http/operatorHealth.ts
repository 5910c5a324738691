/** Path on the operator where the console reads the health of the leader. */
export const HEALTH_PATH = '/api/health';

/** A certificate that expires within this time is a problem, as in the chart's alert. */
export const EXPIRY_WARNING_MS = 14 * 86_400_000;

/** Doctor and the console report lost entries of the journal for this long. */
export const JOURNAL_LOSS_SHOWN_SECONDS = 86_400;

/** Health of the leading operator. Times are milliseconds since 1970. */
export interface OperatorHealth {
  readonly version?: string | undefined;
  /** Address of the leader, as `host:port`. */
  readonly leader: string;
  readonly leaderSince?: number | undefined;
  /** Leader changes since the lease was created. */
  readonly leaderChanges?: number | undefined;
  /** Seconds since the newest event or bookmark of each watch, by kind. */
  readonly watches: { readonly [kind: string]: number };
  /**
   * Differences found between the ledger and the Pods. Each indicates a bug and has been corrected.
   */
  readonly drifts: { readonly count: number; readonly lastAtMs?: number };
  /** Number of objects that the operator cannot parse, by kind. */
  readonly unreadable: { readonly [kind: string]: number };
  /**
   * Remaining quarantine after the API server was restored from a backup. No task is stopped during
   * it.
   */
  readonly quarantineSeconds: number;
  /** How long entries have waited for the journal. Absent if there is no journal. */
  readonly journalBehindSeconds?: number | undefined;
  /** When the journal last lost entries. Absent if this process knows of no loss. */
  readonly journalLostSecondsAgo?: number | undefined;
  /** Absent in the sandbox. */
  readonly selfChecks?: SelfChecks | undefined;
  /** The template of `--log-url`. */
  readonly logUrl?: string | undefined;
}

/** The latest results of the tests that an operator runs on itself. */
export interface SelfChecks {
  /** The last dry run of a Pod in an admitted namespace. Absent if there was none. */
  gate?: 'gated' | 'failed' | 'inconclusive';
  /** True if all kinds of work get placeholder Pods. */
  readonly hasPlaceholders?: boolean;
  /** True if at least managed Pods get them. */
  readonly hasManagedPlaceholders?: boolean;
  /** When the certificate of each server (`api`, `webhook`) expires. */
  readonly certificates: { [server: string]: number };
}
