import { type JobGraph, jobGraphs } from '../../../../../common/model/dependencies/jobGraph.ts';
import type { LinkedJob } from '../../../../../common/model/dependencies/linkedJob.ts';
import { type Round, roundAnnotations } from '../../../../../common/model/dependencies/round.ts';
import { parseJobKey } from '../../../../../common/model/keys.ts';
import { LABEL } from '../../../../../common/model/labels.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { FeedRows } from '../../../../../common/schema/http/feed.ts';

type JobRow = FeedRows['jobs'];

/** Identifies a round in the address of a page. */
export const roundKey = (round: Round): string =>
  round.kind === 'scheduled' ? isoTime(round.atMs) : round.run;

/** Restores the fields that a graph reads, so that the page follows the feed and lists no objects. */
function linkedJob({
  job,
  run,
  parents,
  parentStates = [],
  counts,
  result,
  after,
  why,
}: JobRow): LinkedJob {
  const { kind, name } = parseJobKey(job);
  const ofRun = run && {
    creationTimestamp: isoTime(run.created),
    labels: { [LABEL.cronJob]: parseJobKey(run.of).name },
    annotations: roundAnnotations(run.round),
  };
  return {
    kind,
    metadata: { name, ...ofRun },
    spec: { after: parents },
    status: {
      counts,
      result,
      after: { state: after ?? 'Met', parents: parentStates },
      conditions: [
        {
          type: 'Ready',
          status: why === undefined ? 'True' : 'False',
          reason: '',
          message: why ?? '',
        },
      ],
    },
  };
}

/**
 * Returns the graph of a job, in the round with the given key. If there is no such round, a run
 * shows its own round and any other job the newest.
 */
export function graphOfRows(
  rows: Iterable<JobRow>,
  job: string,
  key: string,
): JobGraph | undefined {
  const { kind, namespace, name } = parseJobKey(job);
  const jobs = [...rows]
    .filter((row) => row.guests === undefined && parseJobKey(row.job).namespace === namespace)
    .map(linkedJob);
  const focus = jobs.find((linked) => linked.kind === kind && linked.metadata.name === name);
  const graph = focus && jobGraphs(jobs, focus)[0];
  const chosen = graph?.rounds.find(({ round }) => roundKey(round) === key);
  return chosen === undefined ? graph : jobGraphs(jobs, chosen.run)[0];
}
