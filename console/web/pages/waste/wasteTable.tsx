import type { ComponentChildren } from 'preact';
import { unusedOf } from '../../../decideWaste.ts';
import type { WasteRow } from '../../../wire.ts';
import { amountText } from '../../../words/amounts.ts';
import { percentText } from '../../../words/numbers.ts';
import { Bar } from '../../parts/bar.tsx';
import { TableHead } from '../../parts/tableHead.tsx';

/**
 * Table of unused resources. All bars use the same scale, so the longest bar marks the largest
 * waste.
 */
export function WasteTable(props: {
  readonly rows: readonly WasteRow[];
  readonly resource: string;
  readonly title: string;
  readonly link: (name: string) => ComponentChildren;
}) {
  const { rows, resource, title, link } = props;
  const scale = Math.max(1, ...rows.map(({ allocated }) => allocated));
  return (
    <table>
      <TableHead
        of={{
          [title]: '',
          'Not used': 'right',
          'Unused %': 'right at-600',
          'Used and allocated, same scale': '',
        }}
      />
      <tbody>
        {rows.map((row) => (
          <tr key={row.name}>
            <td>{link(row.name)}</td>
            <td class="right strong">{amountText(resource, unusedOf(row))}</td>
            <td class="right at-600">
              {percentText(unusedOf(row) / Math.max(row.allocated, unusedOf(row)))}
            </td>
            <td class="wide">
              <Bar resource={resource} total={scale} used={row.used} allocated={row.allocated} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
