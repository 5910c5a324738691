import { type BarAmounts, barText, decideBar } from './decideBar.ts';

const SEGMENTS = ['used', 'held', 'unmeasured', 'outside', 'offered', 'unavailable'] as const;
const width = (percent = 0) => ({ width: `${percent}%` });

/** The resource bar of all pages, with marks for the guarantee and the limit. The rest is idle. */
export function Bar({ resource, ...amounts }: BarAmounts & { readonly resource: string }) {
  const { guarantee, limit, ...parts } = decideBar(amounts);
  const text = barText(resource, amounts);
  return (
    <div class="bar" role="img" aria-label={text} title={text}>
      {SEGMENTS.map((name) => (
        <i key={name} class={name === 'outside' ? 'plain' : name} style={width(parts[name])} />
      ))}
      {guarantee === undefined ? null : (
        <span class="tick guarantee" style={{ left: `${guarantee}%` }} />
      )}
      {limit === undefined ? null : <span class="tick" style={{ left: `calc(${limit}% - 2px)` }} />}
    </div>
  );
}

/** A bar that shows a single fraction. */
export const PartBar = (props: {
  readonly part: number;
  readonly of: number;
  readonly kind?: 'plain' | 'fits';
}) => (
  <div class="bar" aria-hidden="true">
    <i
      class={props.kind ?? 'plain'}
      style={width(props.of > 0 ? Math.min(100, (100 * props.part) / props.of) : 0)}
    />
  </div>
);

const OF_BAR = new Set(['used', 'held', 'unmeasured', 'plain', 'offered', 'unavailable']);
const Swatch = (props: { readonly kind: string; readonly text: string }) => (
  <span>
    <span class={OF_BAR.has(props.kind) ? 'bar swatch' : `swatch ${props.kind}`}>
      {OF_BAR.has(props.kind) ? <i class={props.kind} style={width(100)} /> : null}
    </span>
    {props.text}
  </span>
);

export const BarLegend = ({ marks = false }: { readonly marks?: boolean }) => (
  <div class="legend" aria-hidden="true">
    <Swatch kind="used" text="used" />
    <Swatch kind="held" text="allocated, not used" />
    <Swatch kind="unmeasured" text="allocated, use not measured" />
    {marks ? null : <Swatch kind="plain" text="requested outside roles" />}
    <Swatch kind="offered" text="offered" />
    {marks ? null : <Swatch kind="unavailable" text="unavailable" />}
    <Swatch kind="idle" text="idle" />
    {marks ? <Swatch kind="guarantee" text="guaranteed" /> : null}
    {marks ? <Swatch kind="limit" text="limit" /> : null}
  </div>
);
