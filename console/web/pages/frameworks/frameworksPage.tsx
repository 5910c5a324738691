import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { amountText } from '../../../words/amounts.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { frameworkShown } from '../../../words/states.ts';
import { useFiltered } from '../../data/filtered.ts';
import { FilterBar } from '../../parts/filterBar.tsx';
import { Head } from '../../parts/layout.tsx';
import { LoadingRows } from '../../parts/loadingRows.tsx';
import { State } from '../../parts/mark.tsx';
import { Partly } from '../../parts/partly.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { Empty } from '../../parts/states.tsx';
import { TableHead } from '../../parts/tableHead.tsx';
import { inQuery } from '../../route/navigation.ts';
import { hrefOf } from '../../route/route.ts';
import { OutcomeLegend, Outcomes } from './outcomes.tsx';

export type FrameworkRow = FeedRows['frameworks'];

const Row = ({ row }: { readonly row: FrameworkRow }) => (
  <tr>
    <td>
      {row.namespace === undefined || row.object === undefined ? (
        <span class="strong" title="Mezzo's built-in job scheduler">
          {row.name}
        </span>
      ) : (
        <RowLink href={hrefOf(`frameworks/${row.namespace}/${row.object}`)}>{row.name}</RowLink>
      )}
    </td>
    <td>
      <State {...frameworkShown(row)} />
    </td>
    <td class="muted at-900">{row.roles.slice(0, 4).join(', ')}</td>
    <td class="right">{numberText(row.tasks)}</td>
    <td class="right">{row.waiting === undefined ? null : numberText(row.waiting)}</td>
    <td class="right at-600">{amountText('cpus', row.allocated['cpus'] ?? 0)}</td>
    <td class="right at-900">{amountText('mem', row.allocated['mem'] ?? 0)}</td>
    <td class="wide at-600">
      <Outcomes offers={row.offers} />
    </td>
  </tr>
);

export function FrameworksPage() {
  const { rows, all, faults } = useFiltered('frameworks');
  return (
    <>
      <Head
        title="Frameworks"
        about={rows === undefined ? undefined : countText(all, 'framework')}
      />
      <FilterBar example="state:disconnected spark" faults={faults} />
      <Partly table="frameworks" />
      {rows === undefined ? (
        <LoadingRows what="Loading frameworks" />
      ) : rows.length === 0 ? (
        <Empty
          title={
            inQuery('q') === ''
              ? 'No framework has subscribed, or none that you may see'
              : 'No framework matches the filter'
          }
        >
          A framework is a program that is offered resources, over the Mesos v1 scheduler API. Jobs
          need none.
        </Empty>
      ) : (
        <section>
          <table>
            <TableHead
              of={{
                Framework: '',
                State: '',
                Roles: 'at-900',
                Tasks: 'right',
                Waiting: 'right',
                CPU: 'right at-600',
                Memory: 'right at-900',
                'Offer outcomes': 'at-600',
              }}
            />
            <tbody>
              {rows
                .toSorted(
                  (left, right) => right.tasks - left.tasks || (left.name < right.name ? -1 : 1),
                )
                .map((row) => (
                  <Row key={row.framework} row={row} />
                ))}
            </tbody>
          </table>
          <OutcomeLegend />
        </section>
      )}
    </>
  );
}
