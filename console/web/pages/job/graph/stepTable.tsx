import { State } from '../../../parts/mark.tsx';
import { TableHead } from '../../../parts/tableHead.tsx';
import { messageText } from '../../../parts/text/messageText.tsx';
import type { StepsProps } from './drawing.tsx';
import { parentsText, STEP_STATES } from './stepWords.ts';

const MAX_ROWS = 500;

/** Lists the steps with all their reasons, parents first. */
export const StepTable = ({ nodes, selected, select }: StepsProps) => (
  <div class="graph-table">
    <table>
      {nodes.length > MAX_ROWS ? (
        <caption class="muted">
          The first {MAX_ROWS} jobs; <code>mezzo job graph</code> prints all.
        </caption>
      ) : null}
      <TableHead of={{ Job: '', State: '', After: 'at-600', Reason: '' }} />
      <tbody>
        {nodes.slice(0, MAX_ROWS).map((node) => (
          <tr key={node.id}>
            <td>
              <button
                type="button"
                class="button plain"
                aria-pressed={node.id === selected}
                onClick={() => select(node.id)}
              >
                {node.name}
              </button>
            </td>
            <td>
              <State {...STEP_STATES[node.state]} />
            </td>
            <td class="at-600">{parentsText(node)}</td>
            <td>{messageText(node.message)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  </div>
);
