import { readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import { KIND_TABLE } from '../../../common/schema/kindTable.ts';
import { flagsOf } from '../../../common/system/commandLine.ts';
import { rootSchemaOf } from '../customResourceDefinition.ts';
import { type FieldRow, rowsOf } from '../fieldTables.ts';
import { COMMANDS } from '../flagsPage.ts';
import { cell, code, generatedMark, pageOf } from '../markdown.ts';
import { SHARED_PAGES } from '../sharedFields.ts';
import { FIXED_TIMES } from './fixedTimes.ts';
import { spelledTime } from './spelledTime.ts';

const INTRODUCTION = `This page lists how long Mezzo waits, and what it assumes if you set nothing. You can change the times in [chart values](#chart-values), [flags](#flags) and
[fields](#fields). The [built-in times](#built-in-times) are fixed, unless their description names a setting. [Bounds](bounds.md) lists the largest sizes and counts.`;

const VALUES = new URL('../../../charts/mezzo/values.yaml', import.meta.url);

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string[] =>
  [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.map(cell).join(' | ')} |`);

const section = (heading: string, introduction: string, lines: readonly string[]): string[] => [
  '',
  heading,
  '',
  introduction,
  '',
  ...lines,
];

/** Returns the chart's values that are times, apart from those of Kubernetes' own probes. */
function timeValuesIn(values: object, path = ''): readonly (readonly string[])[] {
  return Object.entries(values).flatMap(([name, value]: [string, unknown]) => {
    if (name.endsWith('Probe')) return [];
    if (typeof value === 'object' && value !== null) return timeValuesIn(value, `${path}${name}.`);
    return /Seconds$|^days$/.test(name)
      ? [[code(path + name), value === null ? 'not set' : code(JSON.stringify(value))]]
      : [];
  });
}

const timeFlags = (): readonly (readonly string[])[] =>
  COMMANDS.flatMap((command) =>
    flagsOf(command)
      .filter(([name]) => /-(seconds|days)$/.test(name))
      .map(([name, flag]) => [
        command.name,
        code(`--${name}`),
        flag.default === undefined ? 'not set' : code(String(flag.default)),
        flag.help,
      ]),
  );

/** The fields that users write, each with a link to the page that describes it. */
const FIELDS: readonly (FieldRow & { readonly link: string })[] = [
  ...KIND_TABLE.flatMap((entry) =>
    rowsOf(rootSchemaOf(entry).properties?.['spec'] ?? {}, 'spec').map((row) => ({
      ...row,
      link: `[${entry.ref.kind}](${entry.ref.kind.toLowerCase()}.md)`,
    })),
  ),
  ...SHARED_PAGES.flatMap(({ file, title, fields }) =>
    fields
      .filter(({ isStatus }) => !isStatus)
      .flatMap(({ name, schema }) => rowsOf(schema, name))
      .map((row) => ({ ...row, link: `[${title}](${file})` })),
  ),
];

const isTime = ({ path }: FieldRow): boolean => path.endsWith('Seconds');

/** An empty object as a default only makes the defaults of its own fields apply. */
const hasDefault = ({ schema }: FieldRow): boolean =>
  schema.default !== undefined && schema.type !== 'object';

const defaultOf = (row: FieldRow): string =>
  hasDefault(row) ? code(JSON.stringify(row.schema.default)) : 'not set';

/** Generates the table of all timeouts and defaults from the chart, the flags, the schemas and the operator's constants. */
export const timeoutsPage = (): string =>
  pageOf([
    '# Timeouts and defaults',
    '',
    generatedMark('`tools/generate/timeouts`'),
    '',
    INTRODUCTION,
    ...section(
      '## Chart values',
      'The comments in [`values.yaml`](../../charts/mezzo/values.yaml) explain each value.',
      table(['value', 'default'], timeValuesIn(load(readFileSync(VALUES, 'utf8')) as object)),
    ),
    ...section(
      '## Flags',
      'If the chart has no value for a flag, set the flag with [`extraArgs`](flags.md).',
      table(['program', 'flag', 'default', 'meaning'], timeFlags()),
    ),
    ...section(
      '## Fields',
      "These fields of Mezzo's objects are times in seconds.",
      table(
        ['page', 'field', 'default', 'meaning'],
        FIELDS.filter(isTime).map((row) => [
          row.link,
          code(row.path),
          defaultOf(row),
          row.schema.description ?? '',
        ]),
      ),
    ),
    '',
    '## Built-in times',
    ...FIXED_TIMES.flatMap(({ title, introduction, rows }) =>
      section(
        `### ${title}`,
        introduction,
        table(
          ['time', 'meaning'],
          rows.map(([timeMs, meaning]) => [spelledTime(timeMs), meaning]),
        ),
      ),
    ),
    ...section(
      '## Other defaults',
      'The API server fills in these values if you leave the field out. The linked page explains each field.',
      table(
        ['page', 'field', 'default'],
        FIELDS.filter((row) => hasDefault(row) && !isTime(row)).map((row) => [
          row.link,
          code(row.path),
          defaultOf(row),
        ]),
      ),
    ),
  ]);
