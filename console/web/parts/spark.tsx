import type { History } from '../../wire.ts';
import { splitAllocation } from './chart/splitAllocation.ts';
import { sparkPath } from './sparkPath.ts';

const WIDTH = 170;
const HEIGHT = 28;

/** A small chart of use and allocation, scaled to the total. */
export function Spark(props: { readonly history: Pick<History, 'series'>; readonly most: number }) {
  const { used, allocated, requested } = props.history.series;
  const { measured, unmeasured } = splitAllocation(allocated, used);
  const path = (values: History['series'][string] = []): string =>
    sparkPath(values, props.most, WIDTH, HEIGHT);
  return (
    <svg
      class="spark"
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      <path class="requested" d={path(requested)} />
      <path class="held" d={path(measured)} />
      <path class="unmeasured" d={path(unmeasured)} />
      <path class="used" d={path(used)} />
    </svg>
  );
}
