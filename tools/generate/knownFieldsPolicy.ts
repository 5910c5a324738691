import { GROUP } from '../../common/schema/apiGroup.ts';
import { KIND_TABLE, type KindEntry } from '../../common/schema/kindTable.ts';
import type { StructuralSchema } from '../../common/schema/structuralSchema.ts';
import { rootSchemaOf } from './customResourceDefinition.ts';

/**
 * The spec of a ValidatingAdmissionPolicy that refuses unknown fields in the spec of Mezzo's kinds,
 * which the chart's CRDs would store (`keepLaterFields.ts`). A field that the stored object already
 * has is accepted, so that an object of a later release can still be edited and deleted.
 */
export function knownFieldsPolicy(): object {
  const entries: readonly KindEntry[] = KIND_TABLE;
  const choice = entries.map(
    ({ ref }) => `request.resource.resource == '${ref.plural}' ? variables.${ref.plural} : `,
  );
  return {
    failurePolicy: 'Fail',
    matchConstraints: {
      resourceRules: [
        {
          apiGroups: [GROUP],
          apiVersions: ['*'],
          operations: ['CREATE', 'UPDATE'],
          resources: entries.map(({ ref }) => ref.plural),
        },
      ],
    },
    // The API server evaluates a variable only if it is used.
    variables: [
      ...entries.map((entry) => ({ name: entry.ref.plural, expression: unknownBySide(entry) })),
      { name: 'unknown', expression: `${choice.join('')}[[''], ['']]` },
      { name: 'added', expression: 'variables.unknown[0].filter(p, !(p in variables.unknown[1]))' },
    ],
    validations: [
      {
        expression: 'size(variables.added) == 0',
        reason: 'Invalid',
        messageExpression:
          `variables.added.map(p, 'unknown field "' + p + '"').join(', ') + ` +
          `'; correct or remove it: kubectl explain ' + request.resource.resource + '.${GROUP} --recursive lists the fields'`,
      },
    ],
  };
}

/** CEL for the paths of unknown fields in the new and in the stored object. Both lists end with ''. */
function unknownBySide(entry: KindEntry): string {
  const spec = rootSchemaOf(entry).properties?.['spec'] ?? {};
  const paths = unknownIn(spec, { value: 'o.spec', path: 'spec', depth: 0 }) ?? "''";
  return `[dyn(object), dyn(oldObject)].map(o, (o != null && has(o.spec) ? ${paths} : '').split('\\n'))`;
}

interface Place {
  /** CEL for the value. */
  readonly value: string;
  readonly path: string;
  /** The number of lists and maps around the value. */
  readonly depth: number;
}

/**
 * CEL for a text with one line for each unknown field in a value; undefined if there can be none.
 * It is a text because CEL cannot flatten lists in Kubernetes 1.31.
 */
function unknownIn(schema: StructuralSchema, place: Place): string | undefined {
  const { properties, items, additionalProperties } = schema;
  if (schema['x-kubernetes-preserve-unknown-fields'] === true) return undefined;
  if (properties !== undefined) return unknownInObject(properties, place);
  const entry = items ?? additionalProperties;
  const name = `e${place.depth}`;
  const inEach =
    entry &&
    unknownIn(entry, {
      value: items === undefined ? `${place.value}[${name}]` : name,
      path: `${place.path}${items === undefined ? '.*' : '[]'}`,
      depth: place.depth + 1,
    });
  return inEach && `${place.value}.map(${name}, ${inEach}).join()`;
}

function unknownInObject(
  properties: NonNullable<StructuralSchema['properties']>,
  { value, path, depth }: Place,
): string {
  const known = Object.keys(properties).map((name) => `'${name}'`);
  const own = `${value}.map(k, !(k in [${known.join(', ')}]), '${path}.' + k + '\\n').join()`;
  const inner = Object.entries(properties).flatMap(([name, child]) => {
    const found = unknownIn(child, {
      value: `${value}['${name}']`,
      path: `${path}.${name}`,
      depth,
    });
    return found === undefined ? [] : [`'${name}' in ${value} ? ${found} : ''`];
  });
  return inner.length === 0 ? own : `[${[own, ...inner].join(', ')}].join()`;
}
