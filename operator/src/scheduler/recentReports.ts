import { equalJson } from '../../../common/model/hash.ts';
import type { GatheredSnapshot } from '../capacity/snapshot.ts';
import type { PendingReport } from '../placement/decidePendingReport.ts';
import { type ClusterSources, explainWaiting, type WaitingGroup } from './explainWaiting.ts';

/**
 * How long a report is reused, per agent: five minutes with 5,000 agents. There is a limit because
 * a few inputs are not part of the snapshot, such as the time and the labels of foreign Pods.
 */
const MAX_AGE_MS_PER_AGENT = 60;
/** In a smaller cluster a report is cheap, so it is always computed. */
const MIN_AGENTS = 200;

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
  const gathered = sources.snapshot();
  const byJob = reports.get(gathered) ?? new Map<string, Entry>();
  reports.set(gathered, byJob);
  const known = byJob.get(waiting.group.jobUid);
  const input = { ...waiting, preemption: waiting.preemption?.whyNot(waiting.group.jobKey) };
  const maxAgeMs = world.nodes.size * MAX_AGE_MS_PER_AGENT;
  if (known && Math.abs(nowMs - known.atMs) < maxAgeMs && equalJson(known.input, input))
    return known.report;
  const report = explainWaiting(sources, waiting);
  byJob.set(waiting.group.jobUid, { input, report, atMs: nowMs });
  return report;
}
