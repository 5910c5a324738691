import type { ComponentChildren } from 'preact';
import type { WasteRow } from '../../../wire.ts';
import { amountText } from '../../../words/amounts.ts';
import { percentText } from '../../../words/numbers.ts';
import { Bar } from '../../parts/bar.tsx';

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
      <thead>
        <tr>
          <th scope="col">{title}</th>
          <th scope="col" class="right">
            Not used
          </th>
          <th scope="col" class="right at-600">
            Unused %
          </th>
          <th scope="col">Used and allocated, same scale</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ name, allocated, used }) => (
          <tr key={name}>
            <td>{link(name)}</td>
            <td class="right strong">{amountText(resource, allocated - used)}</td>
            <td class="right at-600">{percentText((allocated - used) / allocated)}</td>
            <td class="wide">
              <Bar resource={resource} total={scale} used={used} allocated={allocated} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
