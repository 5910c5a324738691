import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { amountText, orderedResources, resourceName } from '../../../words/amounts.ts';
import { durationText } from '../../../words/times.ts';
import { Block } from '../../parts/layout.tsx';
import { Empty } from '../../parts/states.tsx';
import { TableHead } from '../../parts/tableHead.tsx';

type Sizing = NonNullable<NonNullable<ServiceJobObject['status']>['sizing']>;

const CONFIDENCE_TEXTS = {
  Low: 'Low confidence: the measurements may have missed a daily peak.',
  Medium: 'Medium confidence: the measurements may have missed a weekly peak.',
  High: 'High confidence.',
} as const satisfies Record<NonNullable<Sizing['confidence']>, string>;

/** The highest use of each day, compared with the request of an instance. */
function Days({ sizing, resource }: { readonly sizing: Sizing; readonly resource: string }) {
  const days = sizing.peaks.map(({ used }) => parseResources(used)[resource] ?? 0).toReversed();
  const requested = parseResources(sizing.requested)[resource] ?? 0;
  const most = Math.max(requested, ...days) * 1.08;
  const height = (amount: number) => ({ height: `${(100 * amount) / Math.max(1, most)}%` });
  return (
    <div class="days" aria-hidden="true">
      {days.map((amount, index) => (
        <i
          key={days.length - index}
          style={height(amount)}
          title={`${days.length - 1 - index} days ago: ${amountText(resource, amount)}`}
        />
      ))}
      <span class="requested" style={{ bottom: `${(100 * requested) / Math.max(1, most)}%` }} />
    </div>
  );
}

/** The request of an instance, compared with its use. */
export function RightSize({ sizing }: { readonly sizing: Sizing | undefined }) {
  if (sizing === undefined)
    return (
      <Empty title="Not measured yet">
        The node agents measure what instances use; a first suggestion takes an hour.
      </Empty>
    );
  const requested = parseResources(sizing.requested);
  const usual = parseResources(sizing.usual);
  const suggested = parseResources(sizing.suggested);
  const saves = parseResources(sizing.saves);
  const text = (resource: string, amount: number | undefined) =>
    amount === undefined ? <span class="muted">not known</span> : amountText(resource, amount);
  const names = orderedResources(requested).filter((name) => name === 'cpus' || name === 'mem');
  return (
    <Block title={`One instance, measured for ${durationText(sizing.measuredSeconds * 1_000)}`}>
      <table class="sizes">
        <TableHead
          of={{
            '': '',
            Request: 'right',
            '95th percentile use': 'right at-600',
            Suggested: 'right',
            'Total savings': 'right at-600',
            'Daily peak use': '',
          }}
        />
        <tbody>
          {names.map((name) => (
            <tr key={name}>
              <td class="strong">{resourceName(name)}</td>
              <td class="right">{text(name, requested[name])}</td>
              <td class="right at-600">{text(name, usual[name])}</td>
              <td class="right strong">{text(name, suggested[name])}</td>
              <td class="right at-600">
                {saves[name] === undefined ? '–' : text(name, saves[name])}
              </td>
              <td class="wide">
                <Days sizing={sizing} resource={name} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {sizing.confidence && <p class="legend">{CONFIDENCE_TEXTS[sizing.confidence]}</p>}
      {sizing.note && <p class="legend">{sizing.note}.</p>}
      <p class="muted legend">The line is the request of an instance.</p>
    </Block>
  );
}
