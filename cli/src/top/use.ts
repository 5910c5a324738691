import {
  add,
  amountOf,
  isEmpty,
  type Resources,
  subtract,
} from '../../../common/model/resources.ts';
import { formatQuantity, parseResources } from '../../../common/schema/quantity.ts';
import { type Column, formatTable, type TableStyle } from '../table.ts';

export type Amounts = { readonly [resource: string]: string };

/** Allocation and usage of a set of tasks: a row of an operator view, or a role's status. */
export interface ResourceUsage {
  readonly allocated?: Amounts;
  /** Borrowed capacity, which `allocated` does not include. */
  readonly revocable?: Amounts;
  /** Absent where nothing was measured. */
  readonly used?: Amounts;
  /** Requests of the tasks that `used` leaves out. */
  readonly unmeasured?: Amounts;
}

interface Use<T> {
  readonly of: T;
  readonly request: Resources;
  readonly used: Resources | undefined;
  readonly unmeasured: Resources;
}

/** Sort key for each value of `--sort`. Rows are sorted in descending order. */
const ORDERS = {
  cpu: (used, _request) => amountOf(used, 'cpus'),
  mem: (used, _request) => amountOf(used, 'mem'),
  unused: (used, request) => amountOf(request, 'cpus') - amountOf(used, 'cpus'),
  'unused-mem': (used, request) => amountOf(request, 'mem') - amountOf(used, 'mem'),
} as const satisfies { readonly [order: string]: (used: Resources, request: Resources) => number };

export type Order = keyof typeof ORDERS;
export const isOrder = (text: unknown): text is Order =>
  typeof text === 'string' && Object.hasOwn(ORDERS, text);

/**
 * Sorts rows in descending order. Rows without measurements come last, sorted by their requests.
 */
export function usesOf<T>(
  rows: readonly T[],
  heldBy: (row: T) => ResourceUsage,
  order: Order,
): readonly Use<T>[] {
  const sortKey = ({ request, used, unmeasured }: Use<T>): number =>
    used === undefined
      ? ORDERS[order](request, request)
      : ORDERS[order](used, subtract(request, unmeasured));
  return rows
    .map((row): Use<T> => {
      const { allocated, revocable, used, unmeasured } = heldBy(row);
      const request = add(parseResources(allocated), parseResources(revocable));
      return {
        of: row,
        request,
        used: used && parseResources(used),
        unmeasured: parseResources(unmeasured),
      };
    })
    .toSorted(
      (a, b) =>
        Number(a.used === undefined) - Number(b.used === undefined) || sortKey(b) - sortKey(a),
    );
}

const NOT_MEASURED = 'not measured';
const NOT_MEASURED_NOTE =
  'not measured: no node agent has reported their use in the last minute; this is normal right after a start, or where no node agent runs';

const PARTLY_MEASURED_NOTE =
  '*: some tasks are not measured; USED and % cover only the measured tasks';

const isPartlyMeasured = ({ used, unmeasured }: Use<unknown>): boolean =>
  used !== undefined && !isEmpty(unmeasured);

function usedText(name: string, use: Use<unknown>): string {
  if (use.used === undefined) return NOT_MEASURED;
  return `${textOf(name, use.used)}${isPartlyMeasured(use) ? '*' : ''}`;
}

const columnsFor = <T>(title: string, name: string): readonly Column<Use<T>>[] => [
  [`${title} USED`, (use) => usedText(name, use)],
  [`${title} REQUEST`, ({ request }) => textOf(name, request)],
  [
    `${title} %`,
    ({ used, request, unmeasured }) =>
      used && percentOf(amountOf(used, name), amountOf(subtract(request, unmeasured), name)),
  ],
];

const percentOf = (part: number, whole: number): number | undefined =>
  whole === 0 ? undefined : Math.round((100 * part) / whole);

const MIB = 2 ** 20;

/** Rounds memory and disk up to whole MiB. */
export function textOf(name: string, amounts: Resources): string {
  const amount = amountOf(amounts, name);
  return formatQuantity(
    name,
    name === 'mem' || name === 'disk' ? Math.ceil(amount / MIB) * MIB : amount,
  );
}

/** Formats the usage table. `columns` are the leading columns that identify each row. */
export function formatUses<T>(
  columns: readonly Column<T>[],
  uses: readonly Use<T>[],
  style?: TableStyle,
): string {
  const whose = columns.map(
    ([title, cell, trait]): Column<Use<T>> => [title, ({ of }) => cell(of), trait],
  );
  const table = formatTable(
    [...whose, ...columnsFor<T>('CPU', 'cpus'), ...columnsFor<T>('MEM', 'mem')],
    uses,
    style,
  );
  if (style?.hasHeaders === false) return table;
  return [
    table,
    ...(uses.some(({ used }) => used === undefined) ? [NOT_MEASURED_NOTE] : []),
    ...(uses.some(isPartlyMeasured) ? [PARTLY_MEASURED_NOTE] : []),
  ].join('\n\n');
}
