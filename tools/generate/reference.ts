import type { KindEntry } from '../../common/schema/kindTable.ts';
import type { StructuralSchema } from '../../common/schema/structuralSchema.ts';
import { rootSchemaOf } from './customResourceDefinition.ts';
import { type FieldRow, meaningOf, rowsOf, specTable, statusTable } from './fieldTables.ts';
import { cell, code, codeBlock, generatedMark, pageOf } from './markdown.ts';
import { MANIFESTS, outlineOf } from './outlines.ts';
import { linkOf, type SharedPage } from './sharedFields.ts';
import { usualFirst } from './usualFirst.ts';

/** The field path at which a rule is reported, and the rule's message. */
type Rule = readonly [path: string, message: string];

const GENERATED = generatedMark('common/schema or tools/generate');

/** The reference page of one kind: an example, the usual fields, and then all the rest. */
export function referencePageOf(entry: KindEntry): string {
  const schema = rootSchemaOf(entry);
  const { ref } = entry;
  const page = ref.kind.toLowerCase();
  const { spec = {}, status = {} } = schema.properties ?? {};
  const [specRows, statusRows] = [rowsOf(spec, 'spec'), rowsOf(status, 'status')];
  return pageOf([
    `# ${ref.kind}`,
    '',
    GENERATED,
    '',
    schema.description ?? '',
    '',
    ...opening(page, [...specRows, ...statusRows]),
    `\`apiVersion: ${ref.group}/${ref.version}\`, \`kind: ${ref.kind}\`, ${ref.namespaced ? 'namespaced' : 'cluster-wide'}. ` +
      `Short name \`${entry.shortName}\`, in full \`${ref.plural}.${ref.group}\`.`,
    `Selectable fields: ${entry.selectableFields.map((field) => `\`${field.slice(1)}\``).join(', ')}.`,
    '',
    '## Spec',
    '',
    `${spec.description} The [usual fields](#usual-fields) are above.`,
    '',
    ...specTable(remaining(page, specRows)),
    ...rulesSection(schema),
    '## Status',
    '',
    `${status.description} [Reasons](reasons.md) explains the conditions.`,
    '',
    ...statusTable(remaining(page, statusRows)),
    ...bookkeepingSection(page, statusRows),
  ]);
}

/** Returns a reference page for fields that several kinds share. */
export function sharedPageOf({ file, title, introduction, fields }: SharedPage): string {
  const page = file.replace('.md', '');
  const rows = fields.flatMap(({ name, schema }) => rowsOf(schema, name));
  return pageOf([
    `# ${title}`,
    '',
    GENERATED,
    '',
    introduction,
    '',
    ...opening(page, rows),
    // Other pages link to these sections, so each one has its usual fields too.
    ...fields.flatMap(({ name, schema, isStatus }) => [
      `## ${name}`,
      '',
      schema.description ?? '',
      '',
      ...(isStatus ? statusTable : specTable)(withoutBookkeeping(page, rowsOf(schema, name))),
      ...ruleList(rulesOf(schema, name)),
    ]),
    ...bookkeepingSection(page, rows),
  ]);
}

/** The table of contents of the reference. */
export function referenceIndex(entries: readonly KindEntry[]): string {
  return [
    '# Reference of the objects',
    '',
    GENERATED,
    '',
    'To begin, you need five kinds. [Role](role.md) and [Quota](quota.md) divide the cluster. [ServiceJob](servicejob.md), [AdhocJob](adhocjob.md) and',
    '[CronJob](cronjob.md) run workloads on it. Each page starts with an example and the usual fields.',
    'Some fields are named after terms of Apache Mesos: for example, an `agent` is a node. [The glossary](glossary.md) explains these names.',
    '',
    '| kind | short name | scope | purpose |',
    '|---|---|---|---|',
    ...entries.map((entry) => {
      const { kind, namespaced } = entry.ref;
      const purpose = cell(rootSchemaOf(entry).description ?? '');
      return `| [${kind}](${kind.toLowerCase()}.md) | \`${entry.shortName}\` | ${namespaced ? 'namespace' : 'cluster'} | ${purpose} |`;
    }),
    '',
    'Several kinds have [the template of a task](tasktemplate.md) and [other fields](common.md) in common.',
    '',
    'Other pages: [the command `mezzo`](mezzo.md), [flags of the programs](flags.md), [metrics](metrics.md), [labels and annotations](labels.md), [timeouts and defaults](timeouts.md), [reasons](reasons.md), [the checks of `doctor`](doctor.md), [known limits](limits.md). The [manual](../README.md) lists all pages.',
    '',
  ].join('\n');
}

function opening(page: string, rows: readonly FieldRow[]): string[] {
  const { reading, usual: paths } = outlineOf(page);
  const { usual } = usualFirst(
    rows.map((row) => [row.path, row] as const),
    paths,
  );
  const example = reading
    ? [reading.note, '', ...codeBlock('sh', reading.commands)]
    : codeBlock('yaml', MANIFESTS.get(page) ?? '');
  return [...example, '## Usual fields', '', ...specTable(usual.map(([, row]) => row))];
}

function withoutBookkeeping(page: string, rows: readonly FieldRow[]): FieldRow[] {
  const prefixes = (outlineOf(page).bookkeeping ?? []).flatMap((path) => [`${path}.`, `${path}[`]);
  return rows.filter(({ path }) => !prefixes.some((prefix) => `${path}.`.startsWith(prefix)));
}

const remaining = (page: string, rows: readonly FieldRow[]): FieldRow[] =>
  withoutBookkeeping(page, rows).filter(({ path }) => !outlineOf(page).usual.includes(path));

function bookkeepingSection(page: string, rows: readonly FieldRow[]): string[] {
  const { bookkeeping } = outlineOf(page);
  if (bookkeeping === undefined) return [];
  return [
    '## Bookkeeping',
    '',
    'Mezzo keeps these status fields for itself, and you can ignore them. `kubectl explain` shows their subfields.',
    '',
    ...rows
      .filter(({ path }) => bookkeeping.includes(path))
      .map(({ path, schema }) => `- ${code(path)}: ${meaningOf(schema)}`),
  ];
}

function rulesSection(root: StructuralSchema): string[] {
  const fields = Object.entries(root.properties ?? {});
  const list = ruleList([
    ...ownRules(root, ''),
    ...fields.flatMap(([name, field]) => rulesOf(field, name)),
  ]);
  return list.length === 0 ? [] : ['## Rules', '', ...list];
}

/**
 * Lists each rule once, together with all the fields that it applies to. Fields of the same type
 * share rules, so this avoids repetition.
 */
function ruleList(rules: readonly Rule[]): string[] {
  const found = new Map<string, string[]>();
  for (const [path, message] of rules) {
    const paths = found.get(message) ?? [];
    found.set(message, [...paths, path === '' ? 'the object' : `\`${path}\``]);
  }
  if (found.size === 0) return [];
  return [
    'The API server refuses an object that breaks one of these rules.',
    '',
    ...[...found].map(([message, paths]) => `- ${paths.join(', ')}: ${message}.`),
    '',
  ];
}

const ownRules = (schema: StructuralSchema, path: string): Rule[] =>
  (schema['x-kubernetes-validations'] ?? []).map(({ message, fieldPath = '' }) => [
    `${path}${fieldPath}`.replace(/^[.]/, ''),
    message,
  ]);

/**
 * Returns the rules of a field and its nested fields. Skips fields that are documented on a shared
 * page.
 */
function rulesOf(schema: StructuralSchema, path: string): Rule[] {
  const { properties, items, additionalProperties } = schema;
  const children = Object.entries(properties ?? {}).filter(
    ([, child]) => linkOf(child) === undefined,
  );
  return [
    ...ownRules(schema, path),
    ...children.flatMap(([name, child]) => rulesOf(child, `${path}.${name}`)),
    ...(items ? rulesOf(items, `${path}[]`) : []),
    ...(additionalProperties ? rulesOf(additionalProperties, `${path}.*`) : []),
  ];
}
