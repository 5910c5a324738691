import type { Request, Response } from 'express';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { ReadHealth } from '../about/operatorHealth.ts';
import type { FeedFollower } from '../feed/feedFollower.ts';
import type { OperatorClient } from '../feed/operatorClient.ts';
import type { HistoryBook } from '../history/historyBook.ts';
import type { Cluster, Upgrades } from '../kube/cluster.ts';
import type { LivePages } from '../live/livePages.ts';
import type { Prometheus } from '../prometheus/prometheus.ts';
import type { LoginCode } from '../session/loginCode.ts';
import type { Session, Sessions } from '../session/sessions.ts';
import type { VisibilityCache } from '../visibility/visibilityCache.ts';

/** Dependencies of the routes. */
export interface ApiContext {
  readonly clock: Clock;
  readonly log: Logger;
  readonly cluster: Cluster & Upgrades;
  readonly operator: Pick<OperatorClient, 'text'>;
  readonly feed: FeedFollower;
  readonly sessions: Sessions;
  readonly visibilities: VisibilityCache;
  readonly live: LivePages;
  readonly history: HistoryBook;
  /** Absent: charts have only what the console measured itself. */
  readonly prometheus?: Prometheus | undefined;
  /** The state of the operator that leads. */
  readonly health: ReadHealth;
  /** Absent: a token is needed. */
  readonly loginCode?: LoginCode | undefined;
  /** Shown on the pages. */
  readonly clusterName: string;
  readonly version?: string | undefined;
  /** False: the console is read-only. */
  readonly allowsActions: boolean;
}

/** A request of a person who is logged in. */
export interface Asked {
  readonly session: Session;
  readonly query: URLSearchParams;
  readonly request: Request;
  readonly response: Response;
}
export type Handler = (asked: Asked) => Promise<void> | void;
