import { type Round, roundOf } from '../../../../../common/model/dependencies/round.ts';
import { stableJson } from '../../../../../common/model/hash.ts';
import { runParameters } from '../../../../../common/model/runParameters.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { inheritedValues } from './owedRuns.ts';
import type { OpenRound } from './rounds.ts';

/**
 * Divides the due manual rounds of a follower into those that start and those that queue.
 *
 * Manual runs of two parents make their join due twice at the same moment. Each round keeps its run,
 * because its descendants and clean-up need it. But twins, which come from different CronJobs and
 * have the same parameters, would do the same work, so they take turns unless collisions are allowed.
 */
export function separateTwins(
  cron: CronJobObject,
  due: readonly OpenRound[],
  live: readonly AdhocJobObject[],
): { readonly start: readonly OpenRound[]; readonly queued: readonly OpenRound[] } {
  if (cron.spec.collisionPolicy === 'Allow' || due.length === 0) return { start: due, queued: [] };
  const originByWork = new Map<string, string>();
  const claim = (round: Round, parameters: readonly object[] = []): boolean => {
    if (round.kind !== 'manual') return true;
    const work = stableJson({ parameters, atMs: round.isTimed && round.atMs });
    if (!originByWork.has(work)) originByWork.set(work, round.cron);
    return originByWork.get(work) === round.cron;
  };
  for (const run of live) claim(roundOf(run), run.spec.parameters);
  const { start = [], queued = [] } = Object.groupBy(due, (open) =>
    claim(open.round, runParameters(cron.spec, inheritedValues(cron, open))) ? 'start' : 'queued',
  );
  return { start, queued };
}
