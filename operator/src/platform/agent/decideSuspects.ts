/** Report times of one node agent, in milliseconds. */
export interface HeardAgent {
  readonly agent: string;
  /** Time since the node agent's last report. */
  readonly silentMs: number;
  /** Time between the last two reports; undefined if there has been only one. */
  readonly intervalMs: number | undefined;
}

export interface SuspectsInput {
  readonly heard: readonly HeardAgent[];
  /**
   * Time since a majority of agents were last overdue at the same time; infinite if that never
   * happened.
   */
  readonly sinceOutageMs: number;
}

export interface Suspicion {
  /** Agents that get no new tasks, since their nodes may be down. */
  readonly suspects: readonly string[];
  /**
   * True if a majority of agents is overdue. That suggests the operator is unreachable, not that
   * their nodes are down.
   */
  readonly isOutage: boolean;
}

/**
 * An agent is overdue after it has missed this many reports, but never before `MIN_SILENCE_MS` has
 * passed.
 */
const MISSED_REPORTS = 4;
export const MIN_SILENCE_MS = 20_000;
/**
 * Maximum time for which an agent is suspect. Kubernetes marks a dead node NotReady within 40 to 50
 * s. If the node is still ready after this time, only its node agent is down: the condition becomes
 * `NodeAgentSilent`, and tasks start on the node as usual.
 */
export const MAX_SUSPICION_MS = 120_000;
/**
 * Grace period after an outage. Node agents that could not reach the operator retry within a
 * minute.
 */
const RECOVERY_MS = 70_000;

/**
 * Finds agents that have just stopped reporting, long before Kubernetes marks their nodes NotReady.
 */
export function decideSuspects({ heard, sinceOutageMs }: SuspectsInput): Suspicion {
  const recent = heard.filter(({ silentMs }) => silentMs < MAX_SUSPICION_MS);
  const overdue = recent.filter(isOverdue).map(({ agent }) => agent);
  const isOutage = overdue.length * 2 > recent.length;
  return { suspects: isOutage || sinceOutageMs < RECOVERY_MS ? [] : overdue, isOutage };
}

/** An agent that has reported only once has no known interval, and is never overdue. */
const isOverdue = ({ silentMs, intervalMs }: HeardAgent): boolean =>
  intervalMs !== undefined && silentMs >= Math.max(MISSED_REPORTS * intervalMs, MIN_SILENCE_MS);
