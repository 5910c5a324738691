import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import { memoize } from '../../../../common/model/memo.ts';
import type { GatheredSnapshot } from '../../capacity/snapshot.ts';
import {
  FIRST_PENDING_REPORT_MS,
  type PendingReport,
  WAITING_FOR_OFFER,
} from '../../placement/decidePendingReport.ts';
import {
  type ClusterSources,
  explainWaiting,
  hasEvidentRoom,
  type WaitingGroup,
} from './explainWaiting.ts';

/**
 * A cached report lasts this long per agent: five minutes in a cluster of 5,000 agents. Reports
 * must expire, because some of their inputs are not in the cluster snapshot. Examples are the time
 * and the labels of Pods outside Mezzo.
 */
const MAX_AGE_MS_PER_AGENT = 60;
/** In a cluster with fewer agents than this, a report is cheap and is never cached. */
const MIN_AGENTS = 200;
/**
 * Limits the agents examined per second, summed over all reports. Each report examines every agent.
 * Without a limit, a slow operator would get slower, because more tasks would wait and need
 * reports. Refreshing a report has the lower limit, so that a job's first report takes precedence.
 */
const VISITS_PER_SECOND = { first: 40_000, refresh: 10_000 };
/** Limits how long a report is postponed. The limit grows with the number of agents. */
const PATIENCE = { shortestMs: 10_000, perAgentMs: 12 };
/**
 * An overloaded operator may postpone the first report of an updating job only until the task has
 * waited this long. The update needs the report to learn that its new task does not fit.
 */
const OVERLOAD_PATIENCE_MS = 5_000;
const MAX_REPORTS = 10_000;
/** The report for a task that has not been examined. It assumes that the task fits. */
const UNEXAMINED: PendingReport = { fits: true, summary: WAITING_FOR_OFFER, heldBack: [] };

const budgetOf = memoize((_world: ClusterSources['world']) => ({
  second: 0,
  visits: 0,
  latest: new BoundedMap<string, Entry>(MAX_REPORTS),
}));

interface Entry {
  readonly input: object;
  readonly report: PendingReport;
  readonly atMs: number;
}

/** Caches the reports that were computed from each snapshot, by job uid. */
const reports = new WeakMap<GatheredSnapshot, Map<string, Entry>>();

/**
 * Returns the result of `explainWaiting`, with less work in a large cluster. It reuses a report
 * while neither the cluster nor the job changes, and postpones reports while the operator is busy.
 */
export function recentReport(sources: ClusterSources, waiting: WaitingGroup): PendingReport {
  const { world, nowMs } = sources;
  if (world.nodes.size < MIN_AGENTS) return explainWaiting(sources, waiting);
  if (nowMs - waiting.sinceMs < FIRST_PENDING_REPORT_MS) return UNEXAMINED;
  const [budget, second, { group }] = [budgetOf(world), Math.floor(nowMs / 1000), waiting];
  const key = `${group.jobUid} ${Math.floor(waiting.sinceMs / 1000)}`;
  if (budget.second !== second) Object.assign(budget, { second, visits: 0 });
  const latest = budget.latest.get(key);
  const last = latest && equalJson(latest.input, group) ? latest : undefined;
  const isOptional =
    waiting.isRoutine === true ||
    last?.report.fits === false ||
    nowMs - waiting.sinceMs < OVERLOAD_PATIENCE_MS;
  if (
    (sources.isOverloaded === true && isOptional) ||
    budget.visits >= VISITS_PER_SECOND[last ? 'refresh' : 'first']
  ) {
    const patienceMs = Math.max(PATIENCE.shortestMs, world.nodes.size * PATIENCE.perAgentMs);
    if (nowMs - (last?.atMs ?? waiting.sinceMs) < patienceMs) return last?.report ?? UNEXAMINED;
  }
  const isEvident = last === undefined && hasEvidentRoom(sources, waiting);
  budget.visits += isEvident ? MIN_AGENTS : world.nodes.size;
  const report = isEvident ? UNEXAMINED : reportOfSnapshot(sources, waiting);
  budget.latest.set(key, { input: group, report, atMs: nowMs });
  return report;
}

function reportOfSnapshot(sources: ClusterSources, waiting: WaitingGroup): PendingReport {
  const { world, nowMs } = sources;
  const gathered = sources.snapshot();
  const byJob = reports.get(gathered) ?? new Map<string, Entry>();
  reports.set(gathered, byJob);
  const known = byJob.get(waiting.group.jobUid);
  const input = { ...waiting, preemption: waiting.preemption?.whyNot(waiting.group.jobKey)?.why };
  const maxAgeMs = world.nodes.size * MAX_AGE_MS_PER_AGENT;
  if (known && Math.abs(nowMs - known.atMs) < maxAgeMs && equalJson(known.input, input))
    return known.report;
  const report = explainWaiting(sources, waiting);
  byJob.set(waiting.group.jobUid, { input, report, atMs: nowMs });
  return report;
}
