import { STALE_WATCH_SECONDS } from '../../../common/model/staleWatch.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import {
  EXPIRY_WARNING_MS,
  JOURNAL_LOSS_SHOWN_SECONDS,
  type OperatorHealth,
} from '../../../common/schema/http/operatorHealth.ts';
import type { Problem } from '../../wire.ts';
import { countText } from '../../words/numbers.ts';
import { durationText } from '../../words/times.ts';

/** How long the overview reports that the ledger was corrected. */
const DRIFT_SHOWN_MS = 3_600_000;
const ABOUT = { text: 'About', path: 'about' };
/** A shorter delay is normal while the journal restarts. */
const JOURNAL_BEHIND_SECONDS = 15;

const journalProblem = (behindMs: number, nowMs: number): Problem => ({
  mark: 'lost',
  title: 'Journal is not written',
  about: 'mezzo',
  text: `the journal has accepted no entries for ${durationText(behindMs)}; they wait in the operator's memory, and its log says why`,
  since: nowMs - behindMs,
  link: ABOUT,
});

type Checks = Partial<Pick<OperatorHealth, 'unreadable' | 'selfChecks' | 'journalLostSecondsAgo'>>;

function failedChecks(
  { unreadable = {}, selfChecks, journalLostSecondsAgo = Infinity }: Checks,
  nowMs: number,
): readonly Problem[] {
  const problem = (title: string, about: string, text: string): Problem => ({
    mark: 'failed',
    title,
    about,
    text: `${text}; mezzo doctor has the remedy`,
    since: null,
    link: ABOUT,
  });
  return [
    ...(journalLostSecondsAgo < JOURNAL_LOSS_SHOWN_SECONDS
      ? [problem('Journal lost entries', 'mezzo', 'a part of the history is missing')]
      : []),
    ...(selfChecks?.gate === 'failed'
      ? [problem('Gate fails', 'mezzo', 'a new Pod of a managed namespace did not get the gate')]
      : []),
    ...Object.entries(selfChecks?.certificates ?? {})
      .filter(([, endMs]) => endMs <= nowMs + EXPIRY_WARNING_MS)
      .map(([server, endMs]) =>
        problem(
          endMs <= nowMs ? 'Certificate expired' : 'Certificate expires',
          `${server} server`,
          `valid until ${isoTime(endMs)}`,
        ),
      ),
    ...Object.entries(unreadable)
      .filter(([, count]) => count > 0)
      .map(([kind, count]) =>
        problem(
          'Unreadable objects',
          kind,
          `the operator cannot read ${countText(count, 'object')}`,
        ),
      ),
  ];
}

/** Returns the problems of the operator itself, also those from which it has recovered. */
export function decideHealthProblems(
  {
    watches,
    drifts,
    journalBehindSeconds = 0,
    ...checks
  }: Pick<OperatorHealth, 'watches' | 'drifts' | 'journalBehindSeconds'> & Checks,
  nowMs: number,
): readonly Problem[] {
  const stale = Object.entries(watches)
    .filter(([, seconds]) => seconds > STALE_WATCH_SECONDS)
    .toSorted(([, left], [, right]) => right - left);
  const [oldest] = stale;
  const { count, lastAtMs } = drifts;
  return [
    ...failedChecks(checks, nowMs),
    ...(oldest === undefined
      ? []
      : [
          {
            mark: 'lost' as const,
            title: 'Operator has old data',
            about: stale.map(([kind]) => kind).join(', '),
            text: `no updates from the API server for ${durationText(oldest[1] * 1_000)}: decisions are based on stale data`,
            since: nowMs - oldest[1] * 1_000,
            link: ABOUT,
          },
        ]),
    ...(journalBehindSeconds < JOURNAL_BEHIND_SECONDS
      ? []
      : [journalProblem(journalBehindSeconds * 1_000, nowMs)]),
    ...(lastAtMs === undefined || nowMs - lastAtMs > DRIFT_SHOWN_MS
      ? []
      : [
          {
            mark: 'failed' as const,
            title: 'Ledger was corrected',
            about: 'mezzo',
            text: `the ledger differed from the Pods in ${countText(count, 'place')}; limits may have been wrong until then. This is a bug: report it with the log of the operator`,
            since: lastAtMs,
            link: ABOUT,
          },
        ]),
  ];
}
