import { ageText, durationText, utcText } from '../../words/times.ts';
import { now } from '../data/now.ts';
import { zonedText } from '../data/timeZone.ts';

interface At {
  readonly at: number;
}

/** Shows a time such as `03:11:02`, with the date if it is not today, and UTC on hover. */
export const Clock = ({ at, short = false }: At & { readonly short?: boolean }) => (
  <time dateTime={new Date(at).toISOString()} title={utcText(at)}>
    {zonedText(at, now.value, !short)}
  </time>
);

/** Time since a moment, kept up to date. */
export const Age = ({ at, exact = false }: At & { readonly exact?: boolean }) => (
  <time dateTime={new Date(at).toISOString()} title={utcText(at)}>
    {(exact ? durationText : ageText)(now.value - at)}
  </time>
);
