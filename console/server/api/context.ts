import type { Request, Response } from 'express';
import type { OperatorClient } from '../../../common/http/operatorClient.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { ReadHealth } from '../about/operatorHealth.ts';
import type { FeedFollower } from '../feed/feedFollower.ts';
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
  /** If absent, charts show only the console's own measurements. */
  readonly prometheus?: Prometheus | undefined;
  /** Reads the leader's health. */
  readonly health: ReadHealth;
  /** One-time login code. If absent, users must log in with a token. */
  readonly loginCode?: LoginCode | undefined;
  /** Cluster name shown in the UI. */
  readonly clusterName: string;
  readonly version?: string | undefined;
  /** False: the console is read-only. */
  readonly allowsActions: boolean;
}

/** A request from a logged-in user. */
export interface UserRequest {
  readonly session: Session;
  readonly query: URLSearchParams;
  readonly request: Request;
  readonly response: Response;
}
export type Handler = (asked: UserRequest) => Promise<void> | void;
