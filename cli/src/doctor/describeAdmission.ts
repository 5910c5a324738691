import type { ReclaimVictim } from '../../../common/schema/http/whatIf.ts';
import { type Column, formatTable, type TableStyle } from '../table.ts';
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
  ['SPARE', ({ evictable, essential }) => evictable.length - essential.length, 'minor'],
  ['ESSENTIAL', ({ essential }) => essential.length],
];

const VICTIM_COLUMNS: readonly Column<ReclaimVictim>[] = [
  ['TASK', ({ pod }) => pod],
  ['ROLE', ({ role }) => role],
  ['AGENT', ({ agent }) => agent],
  ['FOR JOB', ({ forJob }) => forJob],
  ['RULE', ({ rule }) => rule],
];

const ABOUT_ESSENTIAL =
  'Essential Pods are evicted last. A fair share takes them only if they or their namespace name the tier preemptible. Even then it leaves each PodDisruptionBudget one disruption.';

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

function describeStops({ namespaces, victims, hiddenVictims = 0, truncated }: Admission): string {
  const length = victims.length + hiddenVictims;
  const where = namespaces.length === 1 ? 'in it or for it' : 'in them or for them';
  return [
    length === 0
      ? `No Pod would be stopped ${where} at the present demand.`
      : `${countPods({ length })} would be stopped ${where} at the present demand, once the delays of reclaim are over.`,
    ...(hiddenVictims > 0 ? [`This service account may not list ${hiddenVictims} of them.`] : []),
    ...(truncated ? ['The search ended at its limit, so more Pods may be stopped.'] : []),
    'Admitting further namespaces can change this, so name all that you will label after --admit.',
  ].join('\n');
}

export function describeAdmission(admission: Admission, style: TableStyle = {}): string {
  const { namespaces, isAdmitted, owners, victims } = admission;
  const [plural, verb] = namespaces.length === 1 ? ['', 'is'] : ['s', 'are'];
  const names = namespaces.join(', ');
  const count = countPods(owners.flatMap(({ evictable }) => evictable));
  return [
    isAdmitted
      ? `Namespace${plural} ${names} ${verb} admitted already, and ${count} can be evicted for other roles.`
      : `With mezzo.dev/admit=true on namespace${plural} ${names}, ${count} could be evicted for other roles.`,
    ...shortTable(OWNER_COLUMNS, owners, style),
    ...(owners.some(({ essential }) => essential.length > 0) ? [ABOUT_ESSENTIAL] : []),
    describeStops(admission),
    ...shortTable(VICTIM_COLUMNS, victims, style),
    describeReport(admission, style),
  ].join('\n\n');
}
