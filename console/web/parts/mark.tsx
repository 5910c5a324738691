import type { Mark as MarkName } from '../../wire.ts';
import type { Shown } from '../../words/states.ts';

/** SVG paths in a 10 by 10 view box. The shapes in `LINES` are stroked rather than filled. */
const SHAPES: { readonly [Name in MarkName]: string } = {
  running: 'M5 .5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 0 0 0-9z',
  starting: 'M5 .5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 0 0 0-9zM5 1.8a3.2 3.2 0 0 1 0 6.4z',
  pending: 'M5 0l5 5l-5 5l-5-5zM5 2L2 5l3 3l3-3z',
  throttled: 'M5 0l5 5l-5 5l-5-5zM5 1.7L1.7 5L5 8.3L8.3 5zM5 3.2L6.8 5L5 6.8L3.2 5z',
  failed: 'M1.2 1.2l7.6 7.6M8.8 1.2l-7.6 7.6',
  lost: 'M2.4 3.1a2.6 2.4 0 1 1 3.9 2c-.9.5-1.3.9-1.3 1.9M5 9.1v.3',
  stopping: 'M.3 1.2h9.4L5 9.4z',
  idle: 'M1 4h8v2H1z',
  finished: 'M1 5.4l2.7 2.8L9 1.8',
};
const LINES: ReadonlySet<MarkName> = new Set(['failed', 'lost', 'finished']);

/** Icon for a state. It is hidden from screen readers, because a text label is next to it. */
export const Mark = ({ name }: { readonly name: MarkName }) => (
  <svg class={`mark ${name}`} viewBox="0 0 10 10" aria-hidden="true">
    {LINES.has(name) ? (
      <path d={SHAPES[name]} fill="none" stroke-width="1.9" stroke-linecap="round" />
    ) : (
      <path d={SHAPES[name]} fill-rule="evenodd" />
    )}
  </svg>
);

export const State = ({ mark, label }: Shown) => (
  <span class="state">
    <Mark name={mark} />
    {label}
  </span>
);
