import { type Column, formatTable, type TableStyle } from '../table.ts';
import { wrap } from '../terminal.ts';
import type { Harm } from './decideHarms.ts';
import { pathOf } from './facts.ts';

const columnsWith = (reason: string): readonly Column<Harm>[] => [
  ['KIND', ({ kind }) => kind],
  ['NAME', pathOf],
  [reason, (harm) => harm.reason],
  ['TASKS', ({ tasks }) => tasks?.length, 'minor'],
  ['PODS', ({ tasks }) => tasks?.join(','), 'wide'],
  ['CAUSE', ({ why, fields }) => why ?? fields.join(', '), 'text'],
];

export interface RollbackAnswer {
  readonly version: string;
  readonly harms: readonly Harm[];
  readonly cautions: readonly string[];
}

/** Prints the known harms, then what the command cannot know, each with its remedies, and then the cautions. */
export function describeAnswer(
  { version, harms, cautions }: RollbackAnswer,
  style: TableStyle | undefined,
): string {
  const paragraph = (...lines: readonly string[]): string =>
    lines.flatMap((line) => wrap(line, style?.width ?? Infinity)).join('\n');
  const section = (isKnown: boolean, title: string, column: string): readonly string[] => {
    const rows = harms.filter((harm) => harm.isKnown === isKnown);
    if (rows.length === 0) return [];
    const advice = rows.map(({ reason, effect, remedy }) =>
      paragraph(`${reason}: ${effect}`, `Remedy: ${remedy}`),
    );
    const table = formatTable(columnsWith(column), rows, style);
    return [`${paragraph(title)}\n${table}`, ...new Set(advice)];
  };
  const clean = `${version} knows every kind and setting that this cluster uses, and would stop no running task`;
  return [
    ...(harms.length === 0 ? [paragraph(clean)] : []),
    ...section(true, `A rollback to ${version} would harm these:`, 'HARM'),
    ...section(false, `This command cannot know what ${version} would do to these:`, 'RISK'),
    ...cautions.map((line) => paragraph(line)),
  ].join('\n\n');
}
