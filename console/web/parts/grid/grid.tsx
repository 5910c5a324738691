import type { ComponentChildren, VNode } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import { countText } from '../../../words/numbers.ts';
import { inQuery, setQuery } from '../../route/navigation.ts';
import { rem, textScale } from '../textSize.ts';
import { HeldOrder } from './heldOrder.ts';
import { readSort, type Sort, type SortValue, writeSort } from './sortRows.ts';
import { type ScrolledView, useView } from './useView.ts';
import { visibleRows } from './visibleRows.ts';

export interface Column<T> {
  readonly name: string;
  readonly title: string;
  /** Width in pixels. Columns without a width share the remaining space. */
  readonly width?: number;
  /** Width on a phone. */
  readonly narrow?: number;
  readonly right?: boolean;
  /** Hidden on screens narrower than this. */
  readonly from?: 600 | 900 | 1100 | 1280 | 1500;
  /** Whether content, such as the marks of a bar, may overflow the cell. */
  readonly open?: boolean;
  readonly sort?: (row: T) => SortValue;
  /** Sorts the largest first. */
  readonly down?: boolean;
  readonly cell: (row: T) => ComponentChildren;
}

interface GridProps<T> {
  readonly label: string;
  readonly rows: ReadonlyMap<string, T> | readonly T[];
  /** Changes whenever the rows change; needed because the map is mutated in place. */
  readonly revision: unknown;
  readonly keyOf: (row: T) => string;
  readonly columns: readonly Column<T>[];
  /** The default order. */
  readonly usual: { readonly value: (row: T) => SortValue; readonly down?: boolean };
}

/** The row height in the style sheet. */
const rowHeight = (): number => (matchMedia('(pointer: coarse)').matches ? 36 : 28) * textScale();
const STEADY_FROM = 60;
/** A table of up to this many rows draws them all, so a reason may take several lines. */
const MAX_WHOLE = 100;

const classOf = ({ right, from, open }: Pick<Column<never>, 'right' | 'from' | 'open'>): string =>
  [right ? 'right' : '', from === undefined ? '' : `at-${from}`, open ? 'open' : '']
    .filter((name) => name !== '')
    .join(' ');

const showWhole = ({ currentTarget }: { readonly currentTarget: Element }): void =>
  currentTarget.classList.add('whole');

function Titles<T>({ columns, sort }: { columns: readonly Column<T>[]; sort: Sort | undefined }) {
  const choose = ({ name, down = false }: Column<T>): void => {
    const isChosen = sort?.column === name;
    setQuery({ sort: writeSort({ column: name, down: isChosen ? !sort.down : down }) });
  };
  return (
    <tr>
      {columns.map((column) => (
        <th
          key={column.name}
          class={classOf(column)}
          scope="col"
          aria-sort={
            sort?.column === column.name ? (sort.down ? 'descending' : 'ascending') : undefined
          }
        >
          {column.sort === undefined ? (
            column.title
          ) : (
            <button type="button" onClick={() => choose(column)}>
              {column.title}
              {sort?.column === column.name ? (sort.down ? ' ↓' : ' ↑') : ''}
            </button>
          )}
        </th>
      ))}
    </tr>
  );
}

/** The rows by key, and the ordered keys. */
function useOrder<T>(props: GridProps<T>, sort: Sort | undefined, view: ScrolledView) {
  const { rows, keyOf, columns, usual, revision } = props;
  const order = useRef(new HeldOrder<T>());
  const byKey = useMemo(
    () => (Array.isArray(rows) ? new Map(rows.map((row: T) => [keyOf(row), row])) : rows),
    [rows],
  ) as ReadonlyMap<string, T>;
  const column = columns.find(({ name }) => name === sort?.column);
  order.current.update({
    rows: byKey,
    revision,
    by: `${sort === undefined ? '' : writeSort(sort)} ${inQuery('q')}`,
    value: column?.sort ?? usual.value,
    down: column === undefined ? usual.down === true : sort?.down === true,
    isReading: view.top > STEADY_FROM,
    isFlying: view.isFlying,
    nowMs: Date.now(),
  });
  return { byKey, keys: order.current.keys, changed: order.current.changed };
}

/**
 * Caches the rendered elements of unchanged rows. Preact skips cached elements, so scrolling
 * renders only new rows.
 */
function useDrawnRows<T>(byKey: ReadonlyMap<string, T>, columns: readonly Column<T>[]) {
  const former = useRef(
    new Map<string, { readonly row: T; readonly place: number; readonly drawn: VNode }>(),
  );
  const known = former.current;
  const next: typeof known = new Map();
  const of = useRef(columns);
  if (of.current !== columns) known.clear();
  of.current = columns;
  former.current = next;
  return (key: string, place: number): VNode | null => {
    const row = byKey.get(key);
    if (row === undefined) return null;
    const before = known.get(key);
    if (before !== undefined && before.row === row && before.place === place) {
      next.set(key, before);
      return before.drawn;
    }
    const drawn = (
      <tr key={key} class="target" aria-rowindex={place + 2} onClick={showWhole}>
        {columns.map((column) => (
          <td key={column.name} class={classOf(column)}>
            {column.cell(row)}
          </td>
        ))}
      </tr>
    );
    next.set(key, { row, place, drawn });
    return drawn;
  };
}

/**
 * Placeholder row for fast scrolling. It shows only the first cell and reuses its element, because
 * full rows would take longer than a frame to render.
 */
function passingRow<T>(row: T | undefined, [first]: readonly Column<T>[], slot: number): VNode {
  return (
    <tr key={slot}>
      <td>{row === undefined ? null : first?.cell(row)}</td>
    </tr>
  );
}

/**
 * Spacer row that takes up the height of the rows that are not rendered. It has a single cell,
 * because `colspan` would make hidden columns reappear.
 */
const Spacer = ({ rows, height }: { rows: number; height: number }) =>
  rows <= 0 ? null : (
    <tr class="spacer" aria-hidden="true">
      <td style={{ height: `${rows * height}px` }} />
    </tr>
  );

/** A table of any length, which draws only the visible rows. */
export function Grid<T>(props: GridProps<T>) {
  const { columns, label } = props;
  const body = useRef<HTMLTableSectionElement>(null);
  const height = rowHeight();
  const view = useView(body, height * 6);
  const sort = readSort(inQuery('sort'));
  const { byKey, keys, changed } = useOrder(props, sort, view);
  const isWhole = keys.length <= MAX_WHOLE;
  const isFlying = view.isFlying && !isWhole;
  const { from, to } = isWhole
    ? { from: 0, to: keys.length }
    : visibleRows(keys.length, height, view);
  const drawRow = useDrawnRows(byKey, columns);
  const toTop = (): void => body.current?.closest('.page')?.scrollTo(0, 0);
  return (
    <>
      {changed === 0 ? null : (
        <button type="button" class="button steady" onClick={toTop}>
          {countText(changed, 'row has', 'rows have')} changed: show
        </button>
      )}
      <table
        class={isWhole ? 'fixed whole' : 'fixed'}
        aria-label={label}
        aria-rowcount={keys.length + 1}
      >
        <colgroup>
          {columns.map(({ name, width, narrow, from: minWidth }) => (
            <col
              key={name}
              class={minWidth === undefined ? '' : `at-${minWidth}`}
              style={{ '--width': width && rem(width), '--narrow': narrow && rem(narrow) }}
            />
          ))}
        </colgroup>
        <thead>
          <Titles columns={columns} sort={sort} />
        </thead>
        <tbody ref={body} aria-busy={isFlying}>
          <Spacer rows={from} height={height} />
          {keys
            .slice(from, to)
            .map((key, index) =>
              isFlying ? passingRow(byKey.get(key), columns, index) : drawRow(key, from + index),
            )}
          <Spacer rows={keys.length - to} height={height} />
        </tbody>
      </table>
    </>
  );
}
