import uPlot from 'uplot';
import { isBytes } from '../../../../common/model/resources.ts';
import type { PastSeries } from '../../../../common/model/usageHistory.ts';
import type { History } from '../../../wire.ts';
import { amountText } from '../../../words/amounts.ts';
import { wallClock } from '../../../words/times.ts';
import { isUtc } from '../../data/timeZone.ts';
import { textScale } from '../textSize.ts';
import { colourReader } from './colours.ts';
import { splitAllocation } from './splitAllocation.ts';

const HEIGHT = 150;
/** Steps of a memory scale: 4, 8, 12 GiB. */
const BYTE_STEPS = Array.from({ length: 56 }, (_, power) => 2 ** power);

const twoDigits = (value: number): string => String(value).padStart(2, '0');

/**
 * Formats a time axis label as a time of day, or as day and month if the steps are a day or longer.
 */
function timeText(seconds: number, stepSeconds: number): string {
  const at = wallClock(seconds * 1_000, isUtc.value);
  return stepSeconds >= 86_400
    ? `${at.getUTCDate()}.${at.getUTCMonth() + 1}.`
    : `${twoDigits(at.getUTCHours())}:${twoDigits(at.getUTCMinutes())}`;
}

/**
 * A limit is not drawn if it exceeds the highest allocation by more than this factor, because it
 * would flatten the curves.
 */
const MAX_LIMIT_FACTOR = 3;

interface PlotOptions {
  readonly history: History;
  readonly resource: string;
  /** Limit to draw as a line. */
  readonly limit: number | undefined;
  /** Called with the index of the value under the pointer; undefined for none. */
  readonly setPoint: (index: number | undefined) => void;
}

/**
 * Draws usage and allocation over time. The vertical axis starts at zero, and missing values appear
 * as gaps. Returns a function that removes the chart.
 */
export function plot(
  place: HTMLElement,
  { history, resource, limit, setPoint }: PlotOptions,
): () => void {
  const colour = colourReader();
  const series = (name: string): (number | null)[] => [
    ...(history.series[`${name}.${resource}`] ?? []),
  ];
  const allocated = series('allocated');
  const { measured, unmeasured } = splitAllocation(allocated, series('used'));
  const times = allocated.map((_, index) => (history.from + index * history.stepMs) / 1_000);
  const requested = times.map((_, at) => history.series[`requested.${resource}`]?.[at] ?? null);
  const held = Math.max(0, ...[...allocated, ...requested].map((value) => value ?? 0));
  const line = limit !== undefined && limit <= MAX_LIMIT_FACTOR * held ? limit : null;
  return draw(place, {
    data: [times, requested, measured, unmeasured, series('used'), times.map(() => line)],
    series: [
      {},
      { label: 'requested', fill: colour('edge'), width: 0, points: { show: false } },
      { label: 'allocated', fill: colour('held'), width: 0, points: { show: false } },
      {
        label: 'unmeasured',
        stroke: colour('used'),
        width: 2,
        dash: [2, 2],
        points: { show: false },
      },
      { label: 'used', fill: colour('used'), width: 0, points: { show: false } },
      { label: 'limit', stroke: colour('text'), width: 1, points: { show: false } },
    ],
    amounts: {
      ...(isBytes(resource) ? { incrs: BYTE_STEPS } : {}),
      values: (_, splits) => splits.map((tick) => amountText(resource, tick)),
    },
    setPoint,
  });
}

/** Draws a role's average use as an area, and what was due as a dashed line. */
export function plotUsageHistory(
  place: HTMLElement,
  { endMs, stepMs, used, due }: PastSeries,
  setPoint: PlotOptions['setPoint'],
): () => void {
  const colour = colourReader();
  const times = used.map((_, index) => (endMs - (used.length - 1 - index) * stepMs) / 1_000);
  return draw(place, {
    data: [times, [...used], [...due]],
    series: [
      {},
      { stroke: colour('used'), fill: colour('held'), width: 2, points: { show: false } },
      { stroke: colour('text'), width: 1.5, dash: [6, 4], points: { show: false } },
    ],
    amounts: { values: (_, splits) => splits.map((tick) => `${tick / 10} %`) },
    setPoint,
  });
}

interface Drawing extends Pick<PlotOptions, 'setPoint'> {
  readonly data: uPlot.AlignedData;
  readonly series: uPlot.Series[];
  /** The vertical axis. */
  readonly amounts: uPlot.Axis;
}

function draw(place: HTMLElement, { data, series, amounts, setPoint }: Drawing): () => void {
  const colour = colourReader();
  const scale = textScale();
  const axis: uPlot.Axis = {
    stroke: colour('muted'),
    font: `${12 * scale}px system-ui, sans-serif`,
    grid: { stroke: colour('line'), width: 1 },
    ticks: { show: false },
  };
  const chart = new uPlot(
    {
      width: place.clientWidth,
      height: HEIGHT * scale,
      ...(isUtc.value ? { tzDate: (at) => uPlot.tzDate(new Date(at * 1_000), 'Etc/UTC') } : {}),
      legend: { show: false },
      cursor: { points: { show: false }, drag: { x: false, y: false } },
      padding: [8 * scale, 18 * scale, 0, 0],
      scales: { y: { range: (_, __, most) => [0, Math.max(1, most * 1.1)] } },
      axes: [
        {
          ...axis,
          size: 24 * scale,
          space: 50 * scale,
          grid: { show: false },
          values: (_, splits, __, ___, step) => splits.map((at) => timeText(at, step)),
        },
        {
          ...axis,
          size: 64 * scale,
          space: 30 * scale,
          ...amounts,
        },
      ],
      series,
      hooks: { setCursor: [({ cursor }) => setPoint(cursor.idx ?? undefined)] },
    },
    data,
    place,
  );
  const watcher = new ResizeObserver(() =>
    chart.setSize({ width: place.clientWidth, height: HEIGHT * scale }),
  );
  watcher.observe(place);
  return () => {
    watcher.disconnect();
    chart.destroy();
    setPoint(undefined);
  };
}
