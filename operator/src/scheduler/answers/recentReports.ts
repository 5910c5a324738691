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
 * How long a report is reused, per agent: five minutes with 5,000 agents. There is a limit because
 * a few inputs are not part of the snapshot, such as the time and the labels of foreign Pods.
 */
const MAX_AGE_MS_PER_AGENT = 60;
/** In a smaller cluster a report is cheap, so it is always computed. */
const MIN_AGENTS = 200;
/**
 * All reports share this many visits of agents per second. Otherwise a delay would cause reports,
 * which would add to the delay. Refreshes leave most of them to a job's first report.
 * A report is put off for no longer than `PATIENCE`.
 */
const VISITS_PER_SECOND = { first: 40_000, refresh: 10_000 };
const PATIENCE = { shortestMs: 10_000, perAgentMs: 12 };
/** How long overload may delay the report that a task does not fit. Updates depend on that report. */
const OVERLOAD_PATIENCE_MS = 5_000;
const MAX_REPORTS = 10_000;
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

/** The latest report of each job, by job uid. The entries are dropped with their snapshot. */
const reports = new WeakMap<GatheredSnapshot, Map<string, Entry>>();

/** Like `explainWaiting`, but reuses the report while neither the cluster nor the job changes. */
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
