import type { AccessReviewer } from '../../../common/access/accessReview.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Journal } from '../../../common/ports/journal.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { AgentReport, MemoryShares } from '../../../common/schema/http/agentReport.ts';
import type { LendingAnswer, LendingReport } from '../../../common/schema/http/lendingReport.ts';
import type { UsageBoard } from '../capacity/usage.ts';
import type { ImaginedJob, WhatIf } from '../jobs/whatIf/types.ts';
import type { FrameworkHub } from '../mesos/frameworks/hub.ts';
import type { Feed } from '../views/feed/feed.ts';
import type { Views } from '../views/types.ts';
import type { Authenticator } from './auth/types.ts';
import type { OperatorApiOptions } from './mesos/operatorApi/options.ts';

/** The current leader, as far as this process knows. */
export type Leadership =
  /** This process; `hub` is undefined until its caches are synced. */
  | { readonly kind: 'self'; readonly hub: FrameworkHub | undefined }
  | { readonly kind: 'other'; readonly address: string }
  | { readonly kind: 'unknown' };

export interface ProbeResult {
  readonly ok: boolean;
  /** Result of each check; public, so without secrets. */
  readonly detail: { readonly [check: string]: string };
}

export interface ApiLimits {
  readonly bodyBytes: number;
  readonly streamBufferBytes: number;
  /** Most records that wait for the reader of one stream; each offer of an event counts. */
  readonly streamRecords: number;
  readonly maxStreams: number;
  /** Most streams of one principal, so that it cannot use all of them. */
  readonly maxStreamsPerPrincipal: number;
  /** Subscriptions per second of one principal; limited, since each may create an object. */
  readonly subscriptionsPerSecond: number;
  readonly subscriptionBurst: number;
  /** Calls per second of one principal, and of one framework. */
  readonly callsPerSecond: number;
  readonly burst: number;
  /** Failed authentications per second of one address. */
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

/** The reader of a stream; `operatorApi`: subscribers of that API. */
export type StreamedTo = 'framework' | 'operatorApi' | 'console' | 'agent';

export interface AppOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly leadership: () => Leadership;
  readonly authenticator: Authenticator;
  /** Version of the program; absent: not stated. */
  readonly version?: string;
  /** Address of this process, `host:port`; the target of `/redirect` while it leads. */
  readonly advertisedAddress: string;
  readonly probes: { readonly live: () => ProbeResult; readonly ready: () => ProbeResult };
  readonly metrics: () => Promise<{ readonly contentType: string; readonly body: string }>;
  /** Reviews the permission `get /metrics`; absent: metrics need no credentials. */
  readonly metricsAccess?: AccessReviewer | undefined;
  /** Called when a stream opens or closes; absent: streams are not counted. */
  readonly onStream?: (reader: StreamedTo, change: 1 | -1) => void;
  readonly views: Views;
  /** Absent: there is no journal. */
  readonly journal?: Pick<Journal, 'read'>;
  /** Evaluates a job that does not exist yet; absent: not supported. */
  readonly whatIf?: (imagined: ImaginedJob) => Promise<WhatIf>;
  /** Absent: usage is not available. */
  readonly usage?: Pick<UsageBoard, 'usedBy'>;
  /** Absent: there is no feed for the console. */
  readonly feed?: Feed;
  readonly operatorApi: OperatorApiOptions;
  readonly agents: {
    /** Name of the service account of the node agents, `system:serviceaccount:ns:name`. */
    readonly serviceAccount: string;
    /** Accept reports without a token; only for a listener on loopback. */
    readonly allowAnonymous: boolean;
    readonly onReport: (report: AgentReport) => void;
    readonly onLending: (report: LendingReport) => LendingAnswer;
    /** Returns how the memory of a node is divided, for its agent; absent, or undefined: none is lent there. */
    readonly memoryOn?: (node: string) => MemoryShares | undefined;
  };
  readonly limits?: Partial<ApiLimits>;
}

/** Options of the routes, with a value for every limit. */
export interface RouteContext extends Omit<AppOptions, 'limits'> {
  readonly limits: ApiLimits;
}
