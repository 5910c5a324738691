import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { load } from 'js-yaml';
import type { ReleasedField, ReleasedFields } from '../../cli/src/rollback/releasedFields.ts';
import { KIND_TABLE } from '../../common/schema/kindTable.ts';
import type { StructuralSchema } from '../../common/schema/structuralSchema.ts';
import { rootSchemaOf } from './customResourceDefinition.ts';

const COMPAT = join(import.meta.dirname, '../../test/compat');
const OPEN = 'x-kubernetes-preserve-unknown-fields';

interface Crd {
  readonly spec: {
    readonly names: { readonly kind: string };
    readonly versions: readonly [
      { readonly schema: { readonly openAPIV3Schema: StructuralSchema } },
    ];
  };
}

/** Returns what `mezzo check-rollback` knows of each release whose chart `test/compat` keeps. */
export function releasedFields(): readonly { name: string; fields: ReleasedFields }[] {
  return globSync('*/chart.tgz', { cwd: COMPAT })
    .toSorted()
    .map((chart) => {
      const unpack = ['-xzOf', join(COMPAT, chart), 'mezzo/files/crds'];
      const text = execFileSync('tar', unpack, { encoding: 'utf8', maxBuffer: 2 ** 26 });
      return {
        name: basename(dirname(chart)),
        fields: fieldsOfCrds(text.split(/^(?=# Generated)/m)),
      };
    });
}

/** Returns the fields of a chart's CRDs, which are given as YAML. */
export function fieldsOfCrds(texts: readonly string[]): ReleasedFields {
  const crds = texts.map((text) => {
    const { names, versions } = (load(text) as Crd).spec;
    const entry = KIND_TABLE.find(({ ref }) => ref.kind === names.kind);
    const today = entry && rootSchemaOf(entry);
    return { kind: names.kind, schema: versions[0].schema.openAPIV3Schema, today };
  });
  const kinds = crds.map(({ kind, schema, today }) => {
    const fields = ['spec', 'status'].flatMap((part) =>
      fieldsBelow(part, schema.properties?.[part], today?.properties?.[part]),
    );
    return [kind, Object.fromEntries(fields)];
  });
  return {
    keepsLaterSettings: crds.every(({ schema }) => schema.properties?.['spec']?.[OPEN] === true),
    kinds: Object.fromEntries(kinds),
  };
}

/** A chart's CRDs may be open everywhere (`keepLaterFields.ts`), so `today` says where any field is valid. */
function fieldsBelow(
  path: string,
  schema: StructuralSchema | undefined,
  today: StructuralSchema | undefined,
): readonly (readonly [string, ReleasedField])[] {
  if (schema === undefined) return [];
  if (schema[OPEN] === true && today?.[OPEN] === true) return [[path, { open: true }]];
  return [
    [path, limitsOf(schema)],
    ...Object.entries(schema.properties ?? {}).flatMap(([name, child]) =>
      fieldsBelow(`${path}.${name}`, child, today?.properties?.[name]),
    ),
    ...fieldsBelow(`${path}[]`, schema.items, today?.items),
    ...fieldsBelow(`${path}.*`, schema.additionalProperties, today?.additionalProperties),
  ];
}

/** A CEL rule that is only a pattern for text. */
const PATTERN_RULE = /^(?:type\(self\) == int \? true : )?self\.matches\('((?:[^'\\]|\\.)*)'\)$/;

function limitsOf(schema: StructuralSchema): ReleasedField {
  const ruled = schema['x-kubernetes-validations']
    ?.map(({ rule }) => PATTERN_RULE.exec(rule)?.[1]?.replaceAll(/\\(.)/g, '$1'))
    .find((pattern) => pattern !== undefined);
  // An int-or-string has bounds for both forms; those of its text are left to the pattern.
  const max = schema.maximum ?? schema.maxItems ?? schema.maxProperties;
  const limits = {
    required: schema.required?.filter((name) => schema.properties?.[name]?.default === undefined),
    enum: schema.enum,
    pattern: schema.pattern ?? ruled,
    min: schema.minimum,
    max: max ?? (schema.type === 'string' ? schema.maxLength : undefined),
  };
  return Object.fromEntries(Object.entries(limits).filter(([, limit]) => limit !== undefined));
}
