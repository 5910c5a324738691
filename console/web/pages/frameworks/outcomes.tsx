import { numberText, percentText } from '../../../words/numbers.ts';

const OUTCOMES = [
  ['accepted', 'used'],
  ['declined', 'plain'],
  ['rescinded', 'held'],
  ['outstanding', 'offered'],
] as const;

type Offers = { readonly [outcome: string]: number } | undefined;

const WORDS = {
  accepted: 'accepted',
  declined: 'declined',
  rescinded: 'rescinded',
  outstanding: 'not answered',
} as const;

/** Bar that shows each outcome as a fraction of a framework's offers. */
export function Outcomes({ offers }: { readonly offers: Offers }) {
  const sent = offers?.['sent'] ?? 0;
  if (offers === undefined) return <span class="muted">–</span>;
  if (sent === 0) return <span class="muted">none yet</span>;
  const text = OUTCOMES.map(
    ([outcome]) => `${numberText(offers?.[outcome] ?? 0)} ${WORDS[outcome]}`,
  ).join(', ');
  return (
    <div class="bar outcomes" role="img" aria-label={text} title={text}>
      {OUTCOMES.map(([outcome, kind]) => (
        <i
          key={outcome}
          class={kind}
          style={{ width: `${(100 * (offers?.[outcome] ?? 0)) / sent}%` }}
        />
      ))}
    </div>
  );
}

export const OutcomeLegend = () => (
  <div class="legend at-600" aria-hidden="true">
    {OUTCOMES.map(([outcome, kind]) => (
      <span key={outcome}>
        <span class="bar swatch">
          <i class={kind} style={{ width: '100%' }} />
        </span>
        {WORDS[outcome]}
      </span>
    ))}
  </div>
);

export const OutcomeTable = ({ offers }: { readonly offers: Offers }) => {
  const sent = offers?.['sent'] ?? 0;
  return (
    <table class="why">
      <tbody>
        {OUTCOMES.map(([outcome, kind]) => {
          const count = offers?.[outcome] ?? 0;
          return (
            <tr key={outcome}>
              <td>{WORDS[outcome]}</td>
              <td class="right">{numberText(count)}</td>
              <td class="right muted">{sent === 0 ? '' : percentText(count / sent)}</td>
              <td class="part">
                <div class="bar" aria-hidden="true">
                  <i class={kind} style={{ width: `${(100 * count) / Math.max(1, sent)}%` }} />
                </div>
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
};
