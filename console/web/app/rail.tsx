import type { MaintenanceWindowObject } from '../../../common/schema/mezzoKinds.ts';
import type { Counts, Overview } from '../../wire.ts';
import { numberText } from '../../words/numbers.ts';
import { useObjects } from '../data/kube.ts';
import { useOverview } from '../data/overview.ts';
import { route } from '../route/navigation.ts';
import { hrefOf, type Page } from '../route/route.ts';

interface Item {
  readonly page: Page;
  readonly title: string;
  readonly count?: keyof Counts;
  /** A detail page on which this navigation entry is also highlighted. */
  readonly with?: Page;
}

const ITEMS: readonly Item[] = [
  { page: 'overview', title: 'Overview' },
  { page: 'jobs', title: 'Jobs', count: 'jobs', with: 'job' },
  { page: 'tasks', title: 'Tasks', count: 'tasks', with: 'task' },
  { page: 'stages', title: 'Preview environments' },
  { page: 'roles', title: 'Roles', count: 'roles', with: 'role' },
  { page: 'pools', title: 'Pools' },
  { page: 'agents', title: 'Nodes', count: 'agents', with: 'agent' },
  { page: 'frameworks', title: 'Frameworks', count: 'frameworks', with: 'framework' },
  { page: 'activity', title: 'Activity' },
  { page: 'waste', title: 'Waste' },
  { page: 'maintenance', title: 'Maintenance' },
  { page: 'about', title: 'About' },
];

function countOf(data: Overview | undefined, name: keyof Counts | undefined): string {
  const count = name === undefined ? undefined : data?.counts[name];
  return count === undefined || count === null ? '' : numberText(count);
}

const COUNTED_MS = 60_000;

/** Number of active maintenance windows. Renders nothing for users who may not list them. */
function OpenWindows() {
  const { data } = useObjects<MaintenanceWindowObject>(
    { kind: 'MaintenanceWindow' },
    { everyMs: COUNTED_MS },
  );
  const open = data?.items.filter(({ status }) => status?.phase === 'Active').length ?? 0;
  return open === 0 ? null : <>{numberText(open)}</>;
}

export function Rail(props: { readonly isOpen: boolean; readonly close: () => void }) {
  const { data } = useOverview();
  const { page } = route.value;
  const pools = useObjects({ kind: 'Pool' }, { everyMs: COUNTED_MS }).data?.items ?? [];
  const items = ITEMS.filter((item) => item.page !== 'pools' || pools.length > 0);
  return (
    <nav class={props.isOpen ? 'rail open' : 'rail'} aria-label="Pages" onClick={props.close}>
      {items.map((item) => (
        <a
          key={item.page}
          href={hrefOf(item.page === 'overview' ? '' : item.page)}
          aria-current={page === item.page || page === item.with ? 'page' : undefined}
        >
          <span>{item.title}</span>
          <span class="count">
            {item.page === 'maintenance' ? <OpenWindows /> : countOf(data, item.count)}
          </span>
        </a>
      ))}
    </nav>
  );
}
