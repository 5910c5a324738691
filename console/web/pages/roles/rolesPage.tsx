import { orderedResources, resourceName } from '../../../words/amounts.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { clusterShareText, FAIR_SHARE_HINT } from '../../../words/shares.ts';
import { useClusterTotal } from '../../data/clusterTotal.ts';
import { useFiltered } from '../../data/filtered.ts';
import { useRows } from '../../data/live.ts';
import { BarLegend } from '../../parts/bar.tsx';
import { Chip, FilterBar } from '../../parts/filterBar.tsx';
import { Head } from '../../parts/layout.tsx';
import { LoadingRows } from '../../parts/loadingRows.tsx';
import { Partly } from '../../parts/partly.tsx';
import { ResourceChips } from '../../parts/resourceChips.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { Empty } from '../../parts/states.tsx';
import { Waits } from '../../parts/waits.tsx';
import { inQuery } from '../../route/navigation.ts';
import { hrefOf, withQuery } from '../../route/route.ts';
import { ROLE_VIEWS } from './roleColumns.tsx';
import { type RoleNode, roleTree } from './roleTree.ts';
import { toggled } from './toggled.ts';

const Toggle = ({ node, open }: { readonly node: RoleNode; readonly open: string }) =>
  node.hasChildren ? (
    <a
      class="toggle"
      aria-label={`${node.isOpen ? 'Close' : 'Open'} ${node.role.role}`}
      aria-expanded={node.isOpen}
      href={`${location.pathname}${withQuery(location.search, { open: toggled(open, node.role.role) })}`}
    >
      {node.isOpen ? '▾' : '▸'}
    </a>
  ) : (
    <span class="toggle" />
  );

interface TableProps {
  readonly resource: string;
  readonly view: string;
}

const columnsOf = ({ view }: TableProps) => ROLE_VIEWS[view] ?? [];

/**
 * One row of the role tree. A share above the fair share is not flagged, because only what a
 * role borrows is wanted by others.
 */
const Row = (props: TableProps & { readonly node: RoleNode; readonly open: string }) => {
  const { node, open, resource } = props;
  const { role, waits } = node;
  return (
    <tr class="target">
      <td>
        <span class="indent" style={{ width: `${node.depth * 18}px` }} />
        <Toggle node={node} open={open} />
        <RowLink href={hrefOf(`roles/${role.role}`)}>{node.name}</RowLink>
      </td>
      <td class="right at-600">{numberText(role.weight)}</td>
      <td class="right at-600">{clusterShareText(role.shares?.entitled)}</td>
      <td class="right">{clusterShareText(role.shares?.held)}</td>
      <td class="muted at-600">{role.shares && resourceName(role.shares.resource)}</td>
      {columnsOf(props).map((column) => (
        <td key={column.title} class={column.class}>
          {column.cell(node, resource)}
        </td>
      ))}
      <td class="right">
        <Waits count={waits} />
      </td>
    </tr>
  );
};

const Titles = (props: TableProps) => (
  <thead>
    <tr>
      <th scope="col">Role</th>
      <th scope="col" class="right at-600">
        Weight
      </th>
      <th scope="col" class="right at-600" title={FAIR_SHARE_HINT}>
        Fair share
      </th>
      <th scope="col" class="right" title="Its largest share of any resource">
        Share
      </th>
      <th scope="col" class="at-600" title="The resource of both shares">
        of
      </th>
      {columnsOf(props).map(({ title, class: of }) => (
        <th key={title} scope="col" class={of}>
          {of === 'wide' ? `${resourceName(props.resource)}, ${title}` : title}
        </th>
      ))}
      <th scope="col" class="right">
        Pending
      </th>
    </tr>
  </thead>
);

const NoRoles = ({ hasFilter }: { readonly hasFilter: boolean }) =>
  hasFilter ? (
    <Empty title="No role matches the filter">
      <a class="link" href={hrefOf('roles')}>
        Show all
      </a>
    </Empty>
  ) : (
    <Empty title="There are no roles yet, or none that you may see">
      A Role object creates one with a weight, a Quota sets its limits:{' '}
      <code>kubectl explain mezzorole.spec</code>
    </Empty>
  );

export function RolesPage() {
  const { rows: found, all, faults } = useFiltered('roles');
  const roles = useRows('roles');
  const jobs = useRows('jobs');
  const total = useClusterTotal();
  const open = inQuery('open');
  const resource = inQuery('resource', 'cpus');
  const view = inQuery('view', 'bars');
  const hasFilter = inQuery('q') !== '';
  const nodes =
    roles &&
    jobs &&
    roleTree({
      roles: roles.values(),
      jobs: jobs.values(),
      resource,
      open: new Set(open.split(',')),
      found: hasFilter ? found : undefined,
    });
  const shown = { resource, view: Object.hasOwn(ROLE_VIEWS, view) ? view : 'bars' };
  return (
    <>
      <Head
        title="Roles"
        about={
          found === undefined
            ? undefined
            : hasFilter
              ? `${numberText(found.length)} of ${numberText(all)}`
              : countText(all, 'role')
        }
      >
        <ResourceChips label="Resource shown in the bars" of={orderedResources(total)} />
      </Head>
      <FilterBar example="role:eng web" faults={faults}>
        <nav class="chips" aria-label="View">
          <Chip name="view" value="bars" usual="bars">
            Bars
          </Chip>
          <Chip name="view" value="figures" usual="bars">
            Figures
          </Chip>
        </nav>
      </FilterBar>
      <Partly table="roles" />
      {nodes === undefined ? (
        <LoadingRows what="Loading roles" />
      ) : nodes.length === 0 ? (
        <NoRoles hasFilter={hasFilter} />
      ) : (
        <section>
          <table class="roles">
            <Titles {...shown} />
            <tbody>
              {nodes.map((node) => (
                <Row key={node.role.role} node={node} open={open} {...shown} />
              ))}
            </tbody>
          </table>
          {shown.view === 'bars' ? <BarLegend marks /> : null}
        </section>
      )}
    </>
  );
}
