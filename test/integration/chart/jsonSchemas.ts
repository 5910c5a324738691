import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

interface Schema {
  readonly [keyword: string]: unknown;
}

interface GroupVersionKind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
}

export interface OpenApi {
  readonly definitions: Readonly<Record<string, Schema>>;
}

/** Where kubeconform finds a kind in the folder written by `writeJsonSchemas`. */
export const SCHEMA_LOCATION = '{{.Group}}/{{.ResourceKind}}_{{.ResourceAPIVersion}}.json';

const QUANTITY = 'io.k8s.apimachinery.pkg.api.resource.Quantity';

/**
 * Converts the API server's `/openapi/v2` to strict JSON schemas, one file per kind, including
 * CRDs. kubeconform's own schemas need the network and do not include Mezzo's kinds.
 */
export async function writeJsonSchemas(openApi: OpenApi, folder: string): Promise<number> {
  const definitions = Object.fromEntries(
    Object.entries(openApi.definitions).map(([name, schema]) => [name, strict(name, schema)]),
  );
  await mkdir(folder, { recursive: true });
  const shared = join(folder, 'definitions.json');
  await writeFile(shared, JSON.stringify({ definitions }));
  let written = 0;
  for (const [name, schema] of Object.entries(openApi.definitions)) {
    const kinds = (schema['x-kubernetes-group-version-kind'] ?? []) as readonly GroupVersionKind[];
    // List and option types belong to many kinds and are not manifests.
    const [only] = kinds;
    if (only === undefined || kinds.length > 1) continue;
    // kubeconform uses the part of apiVersion before the slash as the group, so the core group is
    // `v1`.
    const group = join(folder, only.group === '' ? only.version : only.group);
    const path = join(group, `${only.kind.toLowerCase()}_${only.version}.json`);
    await mkdir(group, { recursive: true });
    await writeFile(path, JSON.stringify({ $ref: `file://${shared}#/definitions/${name}` }));
    written++;
  }
  return written;
}

function strict(name: string, schema: Schema): Schema {
  if (name === QUANTITY) return { type: ['string', 'number'] };
  if (schema['format'] === 'int-or-string' || schema['x-kubernetes-int-or-string'] === true)
    return { type: ['string', 'integer'] };
  const inner = Object.fromEntries(
    Object.entries(schema).map(([keyword, value]) => [keyword, strictValue(keyword, value)]),
  );
  const closed =
    schema['properties'] !== undefined &&
    schema['additionalProperties'] === undefined &&
    schema['x-kubernetes-preserve-unknown-fields'] !== true &&
    // Leave a CRD's raw JSON schema fields open; the API server validates them.
    !name.includes('JSONSchemaProps');
  return closed ? { ...inner, additionalProperties: false } : inner;
}

function strictValue(keyword: string, value: unknown): unknown {
  if (keyword === '$ref') return value;
  if (keyword === 'properties')
    return Object.fromEntries(
      Object.entries(value as Record<string, Schema>).map(([field, inner]) => [
        field,
        strict('', inner),
      ]),
    );
  if (keyword === 'items' || (keyword === 'additionalProperties' && typeof value === 'object'))
    return strict('', value as Schema);
  return value;
}
