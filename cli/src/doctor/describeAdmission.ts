import { type Column, formatTable, type TableStyle } from '../table.ts';
import { VICTIM_COLUMNS } from '../whatIfReclaim.ts';
import { countPods } from './check.ts';
import type { Admission } from './decideAdmission.ts';
import { describeReport } from './describeReport.ts';

const MAX_ROWS = 20;

const OWNER_COLUMNS: readonly Column<Admission['owners'][number]>[] = [
  ['OWNER', ({ owner }) => owner],
  ['ROLE', ({ role }) => role],
  ['RUNNING', ({ running }) => running],
  ['WAITING', ({ waiting }) => waiting, 'minor'],
  ['EVICTABLE', ({ evictable }) => evictable.length],
];

function shortTable<T>(
  columns: readonly Column<T>[],
  rows: readonly T[],
  style: TableStyle,
): readonly string[] {
  const shown = style.isWide ? rows : rows.slice(0, MAX_ROWS);
  const rest =
    shown.length < rows.length ? `\nand ${rows.length - shown.length} more; -o wide shows all` : '';
  return rows.length === 0 ? [] : [formatTable(columns, shown, style) + rest];
}

function describeStops({ victims, hiddenVictims = 0, truncated }: Admission): string {
  const length = victims.length + hiddenVictims;
  return [
    length === 0
      ? 'No Pod would be stopped in it or for it at the present demand. Pods of other namespaces count as demand once those are admitted.'
      : `${countPods({ length })} would be stopped in it or for it at the present demand, once the delays of reclaim are over.`,
    ...(hiddenVictims > 0 ? [`This service account may not list ${hiddenVictims} of them.`] : []),
    ...(truncated ? ['The search ended at its limit, so more Pods may be stopped.'] : []),
  ].join('\n');
}

export function describeAdmission(admission: Admission, style: TableStyle = {}): string {
  const { namespace, isAdmitted, owners, victims } = admission;
  const count = countPods(owners.flatMap(({ evictable }) => evictable));
  return [
    isAdmitted
      ? `Namespace ${namespace} is admitted already, and ${count} can be evicted for other roles.`
      : `With mezzo.dev/admit=true on namespace ${namespace}, ${count} could be evicted for other roles.`,
    ...shortTable(OWNER_COLUMNS, owners, style),
    describeStops(admission),
    ...shortTable(VICTIM_COLUMNS, victims, style),
    describeReport(admission, style),
  ].join('\n\n');
}
