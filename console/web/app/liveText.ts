import type { OperatorState } from '../../wire.ts';
import { durationText } from '../../words/times.ts';
import { zonedText } from '../data/timeZone.ts';

export interface LiveInput {
  readonly nowMs: number;
  readonly operator: OperatorState | undefined;
  /** Time at which the console stopped responding. */
  readonly lostSince: number | undefined;
  readonly failure: string | undefined;
}

export interface LiveText {
  readonly isLive: boolean;
  readonly short: string;
  /** Why rows are not updated, and how old they are. */
  readonly text: string;
}

/** Shorter interruptions are not shown. */
const MIN_OUTAGE_MS = 3_000;

/** Returns the status texts that show whether the page is up to date. */
export function liveText({ nowMs, operator, lostSince, failure }: LiveInput): LiveText {
  if (lostSince !== undefined && nowMs - lostSince > MIN_OUTAGE_MS)
    return {
      isLive: false,
      short: `as of ${zonedText(lostSince, nowMs)}`,
      text: `The console has not answered for ${durationText(nowMs - lostSince)}. Data from ${zonedText(lostSince, nowMs)}; the page reconnects by itself.`,
    };
  if (operator?.operator === 'away' && nowMs - operator.since > MIN_OUTAGE_MS)
    return {
      isLive: false,
      short: `as of ${zonedText(operator.since, nowMs)}`,
      text: `The operator has not answered since ${zonedText(operator.since, nowMs)}${operator.cause === undefined ? '' : `: ${operator.cause}`}. Running tasks continue; nothing new is placed.`,
    };
  if (failure !== undefined) return { isLive: false, short: 'not live', text: failure };
  return operator === undefined
    ? { isLive: true, short: 'connecting', text: 'Loading data.' }
    : { isLive: true, short: 'live', text: 'The page is updated once a second.' };
}
