import uPlot from 'uplot';
import { isBytes } from '../../../../common/model/resources.ts';
import type { History } from '../../../wire.ts';
import { amountText } from '../../../words/amounts.ts';
import { wallClock } from '../../../words/times.ts';
import { isUtc } from '../../data/timeZone.ts';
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
  const held = Math.max(0, ...allocated.map((value) => value ?? 0));
  const line = limit !== undefined && limit <= MAX_LIMIT_FACTOR * held ? limit : null;
  const axis: uPlot.Axis = {
    stroke: colour('muted'),
    font: '12px system-ui, sans-serif',
    grid: { stroke: colour('line'), width: 1 },
    ticks: { show: false },
  };
  const chart = new uPlot(
    {
      width: place.clientWidth,
      height: HEIGHT,
      ...(isUtc.value ? { tzDate: (at) => uPlot.tzDate(new Date(at * 1_000), 'Etc/UTC') } : {}),
      legend: { show: false },
      cursor: { points: { show: false }, drag: { x: false, y: false } },
      padding: [8, 18, 0, 0],
      scales: { y: { range: (_, __, most) => [0, Math.max(1, most * 1.1)] } },
      axes: [
        {
          ...axis,
          size: 24,
          grid: { show: false },
          values: (_, splits, __, ___, step) => splits.map((at) => timeText(at, step)),
        },
        {
          ...axis,
          size: 64,
          ...(isBytes(resource) ? { incrs: BYTE_STEPS } : {}),
          values: (_, splits) => splits.map((tick) => amountText(resource, tick)),
        },
      ],
      series: [
        {},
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
      hooks: { setCursor: [({ cursor }) => setPoint(cursor.idx ?? undefined)] },
    },
    [times, measured, unmeasured, series('used'), times.map(() => line)],
    place,
  );
  const watcher = new ResizeObserver(() =>
    chart.setSize({ width: place.clientWidth, height: HEIGHT }),
  );
  watcher.observe(place);
  return () => {
    watcher.disconnect();
    chart.destroy();
    setPoint(undefined);
  };
}
