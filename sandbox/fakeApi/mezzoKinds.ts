import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { KIND_TABLE, type KindEntry } from '../../common/schema/kindTable.ts';
import { schemaFaultOf } from '../../common/schema/schemaFault.ts';
import { structuralSchemaOf } from '../../common/schema/structuralSchema.ts';
import { applyDefaults } from './applyDefaults.ts';
import { frozenCopy, valueAt } from './json.ts';
import { customKind, type KindOptions } from './kinds.ts';
import type { FieldReader } from './selectors.ts';

/**
 * Mezzo's kinds for the fake API server, validated by the schemas from which the CRDs are
 * generated.
 */
export const MEZZO_KINDS: readonly KindOptions[] = (KIND_TABLE as readonly KindEntry[]).map(
  (entry) =>
    customKind(entry.ref, {
      withDefaults: defaultsOf(entry),
      validate: (object) => schemaFaultOf(entry, object)?.message,
      fieldSelectors: Object.fromEntries(entry.selectableFields.map(selectable)),
      ...(entry.scale !== undefined && {
        scale: {
          specField: lastName(entry.scale.specReplicasPath),
          statusField: lastName(entry.scale.statusReplicasPath),
        },
      }),
    }),
);

/**
 * Specs and statuses whose defaults are already filled in. This saves work, because most writes
 * change only status or metadata and reuse the spec.
 */
const filled = new WeakSet<object>();

/**
 * Applies a CRD's defaults. A real server adds status defaults on read, but this fake stores them
 * immediately. The first write after creation may therefore be a no-op here, whereas on a real
 * server it would store the defaults.
 */
function defaultsOf(entry: KindEntry): (object: KubeObject) => KubeObject {
  let fillers: { readonly spec: Fill; readonly status: Fill } | undefined;
  return (object) => {
    // Build these lazily, because generating all schemas takes longer than many tests.
    fillers ??= { spec: fillerOf(entry, 'spec'), status: fillerOf(entry, 'status') };
    const { spec, status } = object as { spec?: object; status?: object };
    return { ...object, spec: fillers.spec(spec), status: fillers.status(status) } as KubeObject;
  };
}

type Fill = (part: object | undefined) => object | undefined;

function fillerOf(entry: KindEntry, name: 'spec' | 'status'): Fill {
  const child = structuralSchemaOf(entry.schema).properties?.[name];
  const isPlain = !hasDefaults(child?.properties);
  return (part) => {
    if (part !== undefined && (filled.has(part) || isPlain)) return part;
    if (child === undefined) return part;
    const whole = frozenCopy(applyDefaults(child, part ?? child.default)) as object | undefined;
    if (whole !== undefined) filled.add(whole);
    return whole;
  };
}

function hasDefaults(schema: unknown): boolean {
  return JSON.stringify(schema ?? {}).includes('"default":');
}

function lastName(path: string): string {
  return path.slice(path.lastIndexOf('.') + 1);
}

function selectable(path: string): readonly [string, FieldReader] {
  const names = path.split('.').slice(1);
  return [
    names.join('.'),
    (object) => {
      const value = valueAt(object, names);
      return typeof value === 'string' ? value : value === undefined ? '' : JSON.stringify(value);
    },
  ];
}
