import { formatShare } from '../../common/model/dominantShare.ts';
import { withoutNamespace } from '../../common/model/whatIfText.ts';
import type {
  ChangePreview,
  PreviewedPod,
  RoleFigures,
  Victim,
} from '../../common/schema/changePreview.ts';
import { type Column, formatTable, type TableStyle } from './table.ts';
import { withOneLineTexts } from './terminal.ts';

const POD_COLUMNS: readonly Column<PreviewedPod>[] = [
  ['POD', ({ pod }) => pod],
  ['WORKLOAD', ({ workload }) => withoutNamespace(workload), 'minor'],
  ['ROLE', ({ role }) => role],
  ['NODE', ({ node }) => node, 'minor'],
];

const VICTIM_COLUMNS: readonly Column<Victim>[] = [
  ...POD_COLUMNS,
  ['RULE', ({ rule }) => rule],
  ['WHY', ({ why }) => why, 'wide'],
];

type RoleRow = NonNullable<ChangePreview['roles']>[number];

const compared =
  (read: (figures: RoleFigures) => string | number | undefined) =>
  ({ before, after }: RoleRow): string =>
    [...new Set([before, after].map((figures) => (figures ? (read(figures) ?? '0') : '-')))].join(
      ' -> ',
    );

const ROLE_COLUMNS: readonly Column<RoleRow>[] = [
  ['ROLE', ({ role }) => role],
  ['SHARE', compared(({ share }) => formatShare(share))],
  ['PODS', compared(({ pods }) => pods)],
  ['CPUS', compared(({ allocated }) => allocated['cpus'])],
  ['CPU FAIR SHARE', compared(({ fairShare }) => fairShare['cpus'])],
];

const podsIn = ({ length }: readonly unknown[]): string =>
  length === 0 ? 'No Pod' : `${length} ${length === 1 ? 'Pod' : 'Pods'}`;

export function describePreview(data: ChangePreview, style?: TableStyle): string {
  const preview = withOneLineTexts(data);
  const { victims, starts = [], roles = [], evictedAnyway, refused, notSimulated } = preview;
  const table = <T>(title: string, columns: readonly Column<T>[], rows: readonly T[]) =>
    rows.length === 0 ? `${title}.` : `${title}:\n${formatTable(columns, rows, style)}`;
  const gaps = (title: string, mayEvict: boolean) => {
    const some = notSimulated.filter((gap) => gap.mayEvict === mayEvict);
    return some[0] && [title, ...some.map(({ what }) => what)].join('\n  - ');
  };
  const verdict =
    victims?.length === 0 && notSimulated.some(({ mayEvict }) => mayEvict)
      ? 'Pods could be evicted by something that was not simulated'
      : `${podsIn(victims ?? []).replace('Pod', evictedAnyway ? 'further Pod' : 'Pod')} would be evicted`;
  return [
    ...refused.map(
      ({ object, reason, message }) => `Mezzo would refuse ${object} (${reason}): ${message}`,
    ),
    victims && table(verdict, VICTIM_COLUMNS, victims),
    evictedAnyway && `Evictions that would also happen without the change: ${evictedAnyway}.`,
    preview.spared && `Evictions that the change would prevent: ${preview.spared}.`,
    victims && table(`${podsIn(starts)} would start`, POD_COLUMNS, starts),
    preview.keptWaiting && `Pods that would start only without the change: ${preview.keptWaiting}.`,
    roles[0] && table('Roles, without -> with the change', ROLE_COLUMNS, roles),
    gaps('Not simulated, and could evict Pods:', true),
    gaps('Not simulated:', false),
  ]
    .filter(Boolean)
    .join('\n\n');
}
