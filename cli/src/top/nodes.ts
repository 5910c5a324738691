import { mapFigures, type NodeFigures, sumFigures } from '../../../common/model/nodeFigures.ts';
import { type Resources, sumOf } from '../../../common/model/resources.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import { type Column, formatTable, type TableStyle } from '../table.ts';
import { type Amounts, textOf } from './use.ts';

export interface NodeRow {
  readonly figures?: NodeFigures<Amounts>;
  readonly offered?: Amounts;
}

const REQUEST_NOTE =
  'CPU REQUEST and MEM REQUEST count only Pods of roles; REQUESTED counts all Pods';

/** Formats the figures of all nodes together, which the console's overview shows too. */
export function formatNodeSums(nodes: readonly NodeRow[], style?: TableStyle): readonly string[] {
  const { total, requested, outside, unavailable, idle } = sumFigures(
    nodes.map(({ figures }) => ({ figures: figures && mapFigures(figures, parseResources) })),
  );
  const column = (title: string, amounts: Resources): Column<string> => [
    title,
    (name) => textOf(name, amounts),
  ];
  const columns: readonly Column<string>[] = [
    ['ALL NODES', (name) => name],
    column('TOTAL', total),
    column('REQUESTED', requested),
    column('OUTSIDE ROLES', outside),
    column('OFFERED', sumOf(nodes.map(({ offered }) => parseResources(offered)))),
    column('UNAVAILABLE', unavailable),
    column('IDLE', idle),
  ];
  const names = Object.keys({ ...total, ...requested }).toSorted();
  return names.length === 0 || style?.hasHeaders === false
    ? []
    : [formatTable(columns, names, style), REQUEST_NOTE];
}

export const idleText = ({ figures }: NodeRow, name: string): string | undefined =>
  figures && textOf(name, parseResources(figures.idle));
