import { type BarAmounts, barText, decideBar } from './decideBar.ts';

const width = (percent: number) => ({ width: `${percent}%` });

/**
 * Resource bar shared by all pages. Shows used, unused, unmeasured, offered and idle amounts,
 * with marks for the guarantee and the limit.
 */
export function Bar({ resource, ...amounts }: BarAmounts & { readonly resource: string }) {
  const { used, held, unmeasured, offered, guarantee, limit } = decideBar(amounts);
  const text = barText(resource, amounts);
  return (
    <div class="bar" role="img" aria-label={text} title={text}>
      <i class="used" style={width(used)} />
      <i class="held" style={width(held)} />
      <i class="unmeasured" style={width(unmeasured)} />
      <i class="offered" style={width(offered)} />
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

const Swatch = (props: { readonly kind: string; readonly text: string }) => (
  <span>
    <span class={props.kind === 'offered' ? 'bar swatch' : `swatch ${props.kind}`}>
      {props.kind === 'offered' ? <i class="offered" style={width(100)} /> : null}
    </span>
    {props.text}
  </span>
);

export const BarLegend = ({ marks = false }: { readonly marks?: boolean }) => (
  <div class="legend" aria-hidden="true">
    <Swatch kind="new" text="used" />
    <Swatch kind="old" text="allocated, not used" />
    <Swatch kind="unmeasured" text="allocated, use not measured" />
    <Swatch kind="offered" text="offered" />
    <Swatch kind="idle" text="idle" />
    {marks ? <Swatch kind="guarantee" text="guaranteed" /> : null}
    {marks ? <Swatch kind="limit" text="limit" /> : null}
  </div>
);
