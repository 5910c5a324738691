import { isSkipped } from '../../../../../common/model/dependencies/linkedJob.ts';
import { RESULT_KEPT_SECONDS } from '../../../../../common/schema/cronRun.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';

interface Run {
  readonly object: AdhocJobObject;
  /** 0 for a run without a scheduled time. */
  readonly scheduledMs: number;
  readonly finishedMs: number | undefined;
}

const DEFAULT_LIMIT = 3;

/**
 * Chooses the ended runs to delete, and the time at which the next one expires.
 *
 * Runs without a scheduled time have their own count, so that a burst of them does not erase the
 * history of the schedule. They are ranked by their end, and stay for `RESULT_KEPT_SECONDS`,
 * because many may end together while their users wait for the results.
 */
export function decideHistory<Kept extends Run>(
  runs: readonly Kept[],
  limits: CronJobObject['spec']['historyLimits'],
  nowMs: number,
): { readonly expired: readonly Kept[]; readonly nextExpiryMs: number } {
  const rank = ({ scheduledMs, finishedMs = 0 }: Run): number => scheduledMs || finishedMs;
  const beyond = (group: readonly Kept[], result: string, limit = DEFAULT_LIMIT): readonly Kept[] =>
    group
      .filter(
        ({ object }) =>
          object.status?.result === result && object.metadata.deletionTimestamp === undefined,
      )
      .toSorted((left, right) => rank(right) - rank(left))
      .slice(limit);
  const expiryMs = ({ scheduledMs, finishedMs = 0 }: Run): number =>
    scheduledMs === 0 ? finishedMs + RESULT_KEPT_SECONDS * 1_000 : 0;
  // Skipped runs have their own count too, so that they do not displace real failures.
  const sortOf = ({ scheduledMs, object }: Run): string =>
    `${scheduledMs === 0} ${isSkipped(object)}`;
  const surplus = [...Map.groupBy(runs, sortOf).values()].flatMap((group) => [
    ...beyond(group, 'Succeeded', limits?.succeeded),
    ...beyond(group, 'Failed', limits?.failed),
  ]);
  return {
    expired: surplus.filter((run) => expiryMs(run) <= nowMs),
    nextExpiryMs: surplus
      .map(expiryMs)
      .reduce((next, ms) => (ms > nowMs ? Math.min(next, ms) : next), Infinity),
  };
}
