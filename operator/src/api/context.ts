import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AccessReviewer } from '../../../common/access/accessReview.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Journal, JournalEntry } from '../../../common/ports/journal.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { AgentReport, AgentReportAnswer } from '../../../common/schema/http/agentReport.ts';
import type { LendingAnswer, LendingReport } from '../../../common/schema/http/lendingReport.ts';
import type { SelfChecks } from '../../../common/schema/http/operatorHealth.ts';
import type { AdmissionPreview } from '../../../common/schema/http/whatIf.ts';
import type { UsageBoard } from '../capacity/usage.ts';
import type { FrameworkHub } from '../mesos/frameworks/hub.ts';
import type { Feed } from '../views/feed/feed.ts';
import type { Views } from '../views/types.ts';
import type {
  ImaginedJob,
  ImaginedManifest,
  ImaginedOwner,
  ManifestAnswer,
  WhatIf,
} from '../whatIf/types.ts';
import type { Authenticator } from './auth/types.ts';
import type { OperatorApiOptions } from './mesos/operatorApi/options.ts';

/** Where clients reach an operator. */
export interface Replica {
  /** Its `host:port`. */
  readonly address: string;
  /** Its port with the operator's own certificate, which is the same on all replicas. */
  readonly httpsPort?: number | undefined;
}

/** The current leader, as far as this process knows. */
export type Leadership =
  /** This process is the leader. `hub` is undefined until its caches are synced. */
  | { readonly kind: 'self'; readonly hub: FrameworkHub | undefined }
  | ({ readonly kind: 'other' } & Replica)
  | { readonly kind: 'unknown' };

export interface ProbeResult {
  readonly ok: boolean;
  /** Result of each check. This is public, so it must not contain secrets. */
  readonly detail: { readonly [check: string]: string };
}

export interface ApiLimits {
  readonly bodyBytes: number;
  readonly streamBufferBytes: number;
  /**
   * Maximum number of records queued for the reader of a stream. Each offer in an event counts as a
   * record.
   */
  readonly streamRecords: number;
  readonly maxStreams: number;
  /** Maximum number of streams per principal, so that one principal cannot use up `maxStreams`. */
  readonly maxStreamsPerPrincipal: number;
  /**
   * Maximum subscriptions per second per principal. Each subscription may create a Kubernetes
   * object.
   */
  readonly subscriptionsPerSecond: number;
  readonly subscriptionBurst: number;
  /** Maximum calls per second, per principal and per framework. */
  readonly callsPerSecond: number;
  readonly burst: number;
  /** Maximum failed authentications per second per client address. */
  readonly failuresPerSecond: number;
}

export const DEFAULT_LIMITS: ApiLimits = {
  bodyBytes: 4 * 1024 * 1024,
  streamBufferBytes: 1024 * 1024,
  streamRecords: 32_768,
  maxStreams: 4_000,
  maxStreamsPerPrincipal: 3_000,
  subscriptionsPerSecond: 50,
  subscriptionBurst: 3_000,
  callsPerSecond: 2_000,
  burst: 4_000,
  failuresPerSecond: 20,
};

/**
 * The type of client that reads a stream. `operatorApi` means a subscriber of the Mesos operator
 * API.
 */
export type StreamedTo = 'framework' | 'operatorApi' | 'console' | 'agent';

export interface AppOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly leadership: () => Leadership;
  readonly authenticator: Authenticator;
  /** Version of the program. If absent, no version is reported. */
  readonly version?: string;
  /**
   * This process's `host:port`. `/redirect` points to this address while this process is the
   * leader.
   */
  readonly advertisedAddress: string;
  readonly httpsPort?: Replica['httpsPort'];
  readonly probes: { readonly live: () => ProbeResult; readonly ready: () => ProbeResult };
  readonly metrics: () => Promise<{ readonly contentType: string; readonly body: string }>;
  /** Checks the `get /metrics` permission. Absent only on loopback, where metrics are open. */
  readonly metricsAccess?: AccessReviewer | undefined;
  /** Returns the token of the release's scrapers. It opens `/metrics`, and nothing else. */
  readonly metricsToken?: (() => string) | undefined;
  /** Called when a stream opens or closes. If absent, streams are not counted. */
  readonly onStream?: (reader: StreamedTo, change: 1 | -1) => void;
  readonly views: Views;
  /** Absent if the journal is disabled. */
  readonly journal?: Pick<Journal, 'read' | 'sumUsage'> | undefined;
  /** Returns the usage that the leader has metered and the journal may lack. */
  readonly unwrittenUsage?: () => readonly JournalEntry[];
  /** Evaluates a hypothetical workload. If absent, what-if requests are not supported. */
  readonly whatIf?: (imagined: ImaginedJob | ImaginedOwner) => Promise<WhatIf>;
  readonly whatIfManifest?: (imagined: ImaginedManifest) => Promise<ManifestAnswer>;
  /** Returns undefined while the waiting tasks are unknown. */
  readonly whatIfAdmit?: (...namespaces: string[]) => Promise<AdmissionPreview> | undefined;
  readonly selfChecks?: SelfChecks | undefined;
  /** The template of `--log-url`. */
  readonly logUrl?: string | undefined;
  /** Absent if usage data is not available. */
  readonly usage?: Pick<UsageBoard, 'usedBy'>;
  /** Absent if there is no feed for the console. */
  readonly feed?: Feed;
  readonly operatorApi: OperatorApiOptions;
  readonly agents: {
    /** Name of the service account of the node agents, `system:serviceaccount:ns:name`. */
    readonly serviceAccount: string;
    /** Accept reports without a token; only for a listener on loopback. */
    readonly allowAnonymous: boolean;
    readonly onReport: (report: AgentReport) => void;
    readonly onLending: (report: LendingReport) => LendingAnswer;
    /** Called after `onReport`. Without an answer, the node lends no memory and sends every report. */
    readonly reportAnswerFor?: (node: string) => AgentReportAnswer | undefined;
  };
  readonly limits?: Partial<ApiLimits> | undefined;
}

/** Options of the routes, with a value for every limit. */
export interface RouteContext extends Omit<AppOptions, 'limits'> {
  readonly limits: ApiLimits;
}

/** Handles a request if the path belongs to this endpoint. Returns false for other paths. */
export type Endpoint = (request: IncomingMessage, response: ServerResponse) => boolean;
