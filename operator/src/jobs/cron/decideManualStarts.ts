import { isManualRun } from '../../../../common/schema/cronRun.ts';
import type { CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import type { RunView } from './gatherCronRuns.ts';

/**
 * Returns the manual runs that the CronJob's status does not reflect yet. Their events let the
 * journal name them after the history limit has deleted them.
 */
export function decideManualStarts(
  { status }: CronJobObject,
  runs: readonly RunView[],
): readonly RunView[] {
  const lastMs = timeOf(status?.lastRunTime) ?? 0;
  const { active = [], activeCount = 0 } = status ?? {};
  // Creation times have whole seconds. Within one second, only a complete list shows what is new.
  const isUnlisted = ({ id, state }: RunView): boolean =>
    state !== 'ended' && activeCount <= active.length && !active.includes(id);
  return runs.filter(
    (run) =>
      isManualRun(run.id) &&
      (run.createdMs > lastMs || (run.createdMs === lastMs && isUnlisted(run))),
  );
}
