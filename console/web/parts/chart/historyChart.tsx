import { useEffect, useRef, useState } from 'preact/hooks';
import type { Resources } from '../../../../common/model/resources.ts';
import { HISTORY_RANGES, type History, type HistoryRange } from '../../../wire.ts';
import { amountText, resourceName } from '../../../words/amounts.ts';
import { shownTheme } from '../../app/theme.ts';
import { session } from '../../data/api.ts';
import { useLoaded } from '../../data/loaded.ts';
import { now } from '../../data/now.ts';
import { isUtc } from '../../data/timeZone.ts';
import { inQuery } from '../../route/navigation.ts';
import { Chip } from '../filterBar.tsx';
import { Block } from '../layout.tsx';
import { Answer, Empty } from '../states.tsx';
import { suggestReload } from '../suggestReload.ts';
import { TableHead } from '../tableHead.tsx';
import { Clock } from '../time.tsx';
import { figuresOf } from './figuresOf.ts';
import { knownFrom } from './knownFrom.ts';

const RANGE_WORDS = { '1h': 'hour', '24h': 'day', '7d': 'week', '30d': 'month' } as const;
/**
 * The range that requires Prometheus, because the console itself stores at most a week of history.
 */
const ONLY_PROMETHEUS = '30d';

function Chart(props: {
  readonly history: History;
  readonly resource: string;
  readonly limit: number | undefined;
}) {
  const { history, resource, limit } = props;
  const place = useRef<HTMLDivElement>(null);
  /** Index of the value under the pointer. */
  const [point, setPoint] = useState<number>();
  const colours = shownTheme();
  useEffect(() => {
    let end = (): void => undefined;
    let isHere = true;
    const draw = async (): Promise<void> => {
      const { plot } = await import('./plot.ts');
      if (isHere && place.current)
        end = plot(place.current, { history, resource, limit, setPoint });
    };
    draw().catch(suggestReload);
    return () => {
      isHere = false;
      end();
    };
  }, [history, resource, limit, colours, isUtc.value]);
  // Both figures are of one moment, so that an old measurement does not pass for the present use.
  const index =
    point ??
    history.series[`allocated.${resource}`]?.findLastIndex((value) => value !== null) ??
    -1;
  const text = (series: string, missing: string): string => {
    const value = history.series[`${series}.${resource}`]?.[index];
    return typeof value === 'number' ? `${amountText(resource, value)} ${series}` : missing;
  };
  const requested = text('requested', '');
  return (
    <figure class="chart">
      <figcaption>
        {resourceName(resource)}{' '}
        <span class="muted">
          {text('used', 'use not measured')}, {text('allocated', 'allocation not recorded')}
          {requested && ` to roles, ${requested} by all Pods`}
          {point === undefined ? null : (
            <>
              {' at '}
              <Clock at={history.from + point * history.stepMs} short />
            </>
          )}
        </span>
      </figcaption>
      <div ref={place} aria-hidden="true" />
      <Figures history={history} resource={resource} />
    </figure>
  );
}

/** Notes when the data begin, if the chart covers less than the selected range. */
function DataStartNote({
  history,
  range,
}: {
  readonly history: History;
  readonly range: HistoryRange;
}) {
  const from = knownFrom(history, range, now.value);
  return from === undefined ? null : (
    <p class="muted">
      There are no measurements before <Clock at={from} short />
      {history.fault === undefined ? '' : `: ${history.fault}`}.
    </p>
  );
}

/**
 * Chart of usage and allocation. Covers the time since the console started, or up to a month with
 * Prometheus.
 */
export function HistoryChart(props: {
  readonly of: string;
  /** The limit, which is drawn as a line. */
  readonly limit?: Resources;
}) {
  const { of, limit = {} } = props;
  const chosen = inQuery('range', '1h');
  const range = HISTORY_RANGES.find((candidate) => candidate === chosen) ?? '1h';
  const answer = useLoaded<History>(`api/history?of=${encodeURIComponent(of)}&range=${range}`, {
    everyMs: 60_000,
  });
  return (
    <Block
      title={
        <span class="chips">
          {HISTORY_RANGES.filter(
            (candidate) => candidate !== ONLY_PROMETHEUS || session.value?.prometheus === true,
          ).map((option) => (
            <Chip key={option} name="range" value={option} usual="1h">
              Last {RANGE_WORDS[option]}
            </Chip>
          ))}
        </span>
      }
    >
      <Answer of={answer} missing={<Empty title="No measurements yet" />}>
        {(history) => (
          <>
            <div class="charts">
              {['cpus', 'mem'].map((resource) => (
                <Chart
                  key={resource}
                  history={history}
                  resource={resource}
                  limit={limit[resource]}
                />
              ))}
            </div>
            <DataStartNote history={history} range={range} />
          </>
        )}
      </Answer>
    </Block>
  );
}

/** The data of a chart as a table, for screen readers and for copying. */
const Figures = (props: { readonly history: History; readonly resource: string }) => {
  const text = (amount: number | undefined): string =>
    amount === undefined ? 'not measured' : amountText(props.resource, Math.round(amount));
  return (
    <details>
      <summary>Figures</summary>
      <table>
        <TableHead of={{ From: '', Used: 'right', Allocated: 'right' }} />
        <tbody>
          {figuresOf(props.history, props.resource).map(({ fromMs, used, allocated }) => (
            <tr key={fromMs}>
              <td>
                <Clock at={fromMs} short />
              </td>
              <td class="right">{text(used)}</td>
              <td class="right">{text(allocated)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  );
};
