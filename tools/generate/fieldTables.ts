import type { StructuralSchema } from '../../common/schema/structuralSchema.ts';
import { cell, code } from './markdown.ts';
import { linkOf } from './sharedFields.ts';

export interface FieldRow {
  readonly path: string;
  readonly schema: StructuralSchema;
  readonly required: boolean;
}

/** Returns a table of fields that users write, with their defaults and bounds. */
export const specTable = (rows: readonly FieldRow[]): string[] =>
  rows.length === 0
    ? []
    : [
        '| field | type | default | allowed | meaning |',
        '|---|---|---|---|---|',
        ...rows.map(specRow),
        '',
      ];

/** Returns a table of fields that users only read. */
export const statusTable = (rows: readonly FieldRow[]): string[] =>
  rows.length === 0
    ? []
    : ['| field | type | meaning |', '|---|---|---|', ...rows.map(statusRow), ''];

export const meaningOf = (schema: StructuralSchema): string =>
  cell([schema.description, linkOf(schema)].filter(Boolean).join(' '));

/** Returns all fields below a field, except those that a shared page describes. */
export function rowsOf(schema: StructuralSchema, path: string): FieldRow[] {
  return childrenOf(schema, path).flatMap((child) =>
    linkOf(child.schema) === undefined ? [child, ...rowsOf(child.schema, child.path)] : [child],
  );
}

function childrenOf(schema: StructuralSchema, path: string): FieldRow[] {
  // Kubernetes documents these fields.
  if (schema['x-kubernetes-preserve-unknown-fields'] === true) return [];
  const required = new Set(schema.required ?? []);
  const named = Object.entries(schema.properties ?? {}).map(([name, child]) => ({
    path: `${path}.${name}`,
    schema: child,
    required: required.has(name),
  }));
  const { items, additionalProperties } = schema;
  if (items?.properties) return named.concat(childrenOf(items, `${path}[]`));
  if (additionalProperties?.properties) {
    return named.concat(childrenOf(additionalProperties, `${path}.*`));
  }
  return named;
}

function specRow({ path, schema, required }: FieldRow): string {
  const fallback = schema.default === undefined ? '' : `\`${JSON.stringify(schema.default)}\``;
  return (
    `| \`${path}\` | ${typeName(schema)}${required ? ', required' : ''} | ${fallback} | ` +
    `${allowed(schema)} | ${meaningOf(schema)} |`
  );
}

function statusRow({ path, schema }: FieldRow): string {
  const type = schema.enum?.map(code).join(', ') ?? typeName(schema);
  const length = schema.maxItems === undefined ? '' : `, up to ${schema.maxItems}`;
  return `| ${code(path)} | ${type}${length} | ${meaningOf(schema)} |`;
}

function typeName(schema: StructuralSchema): string {
  if (schema['x-kubernetes-int-or-string']) return 'quantity';
  if (schema.items) return `list of ${plural(typeName(schema.items))}`;
  if (schema.additionalProperties) return `map of ${plural(typeName(schema.additionalProperties))}`;
  return schema.type ?? '';
}

const plural = (word: string): string => (word === 'quantity' ? 'quantities' : `${word}s`);

function allowed(schema: StructuralSchema): string {
  if (schema.enum) return schema.enum.map((value) => `\`${value}\``).join(', ');
  if (schema.items)
    return [range(schema.minItems, schema.maxItems, 'entries'), itemsAllowed(schema.items)]
      .filter(Boolean)
      .join(', each ');
  if (schema.additionalProperties)
    return range(schema.minProperties, schema.maxProperties, 'entries');
  if (schema.type === 'string') return range(schema.minLength, schema.maxLength, 'characters');
  if (schema.type === 'integer') return range(schema.minimum, schema.maximum, '');
  return '';
}

function itemsAllowed(items: StructuralSchema): string {
  return items.type === 'object' || items.type === undefined ? '' : allowed(items);
}

function range(min: number | undefined, max: number | undefined, what: string): string {
  if (max === undefined) return min === undefined ? '' : `at least ${min} ${what}`.trimEnd();
  const text =
    min === undefined || (min === 0 && what !== '') ? `up to ${max}` : `${min} to ${max}`;
  return `${text} ${what}`.trimEnd();
}
