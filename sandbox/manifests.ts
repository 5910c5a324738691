import { CORE_SCHEMA, loadAll, mergeTag } from 'js-yaml';
import { errorMessage } from '../common/model/errorMessage.ts';
import type { KubeObject, ResourceRef } from '../common/ports/kubeApi.ts';
import { NAMESPACES, NODES } from '../common/schema/kubeKinds.ts';
import { laterSettingsOf } from '../common/schema/laterSettings.ts';
import { API_VERSION, FRAMEWORKS } from '../common/schema/mezzoKinds.ts';
import { kindEntryOf, schemaFaultOf } from '../common/schema/schemaFault.ts';
import { valueAt } from './fakeApi/json.ts';
import { BUILT_IN_KINDS } from './fakeApi/kinds.ts';
import { type MemoryApiServer, tolerant } from './fakeApi/memoryApiServer.ts';
import { MEZZO_KINDS } from './fakeApi/mezzoKinds.ts';
import { Refusal } from './refusal.ts';

/** The kinds that the sandbox stores. */
export const KINDS: readonly ResourceRef[] = [...BUILT_IN_KINDS, ...MEZZO_KINDS].map(
  ({ ref }) => ref,
);

export const apiVersionOf = ({ group, version }: ResourceRef): string =>
  group === '' ? version : `${group}/${version}`;

export interface Manifest {
  readonly entries: readonly { readonly ref: ResourceRef; readonly object: KubeObject }[];
  /** The objects of other kinds, as `Kind/name`. */
  readonly skipped: readonly string[];
}

const titleOf = ({ kind, metadata }: KubeObject): string => `${kind}/${metadata.name}`;

/** Reads YAML or JSON. Each document is an object, an array of objects or a `List`. */
export function parseManifest(text: string): Manifest {
  const entries: Manifest['entries'][number][] = [];
  const skipped: string[] = [];
  for (const object of objectsIn(text)) {
    const { apiVersion, kind } = object;
    const ref = KINDS.find((known) => known.kind === kind && apiVersionOf(known) === apiVersion);
    if (ref !== undefined) entries.push({ ref, object: scoped(ref, object) });
    else if (apiVersion?.startsWith(FRAMEWORKS.group))
      throw new Refusal(
        400,
        `${apiVersion} has no kind ${kind}; ${API_VERSION} has ${MEZZO_KINDS.map((it) => it.ref.kind).join(', ')}`,
      );
    else skipped.push(titleOf(object));
  }
  return { entries, skipped };
}

function objectsIn(text: string): readonly KubeObject[] {
  let documents: readonly unknown[];
  try {
    documents = loadAll(text, { schema: CORE_SCHEMA.withTags(mergeTag) });
  } catch (error) {
    throw new Refusal(400, `the manifest is neither YAML nor JSON: ${errorMessage(error)}`);
  }
  const objects = documents.flatMap((document) => valueAt(document, ['items']) ?? document ?? []);
  if (objects.length === 0) throw new Refusal(400, 'the manifest has no object');
  for (const [index, object] of objects.entries())
    for (const field of ['apiVersion', 'kind', 'metadata.name'])
      if (typeof valueAt(object, field.split('.')) !== 'string')
        throw new Refusal(400, `object ${index + 1} of the manifest has no ${field}`);
  return objects as KubeObject[];
}

function scoped(ref: ResourceRef, object: KubeObject): KubeObject {
  const { namespace = 'default', ...metadata } = object.metadata;
  return { ...object, metadata: { ...metadata, ...(ref.namespaced && { namespace }) } };
}

/** Applies all objects, or throws and applies none. Returns them as `Kind/name`. */
export function applyManifest(api: MemoryApiServer, { entries }: Manifest): readonly string[] {
  for (const dryRun of [true, false])
    for (const { ref, object } of entries) {
      refuseUnknownFields(ref, object);
      const { namespace } = object.metadata;
      const options = { fieldManager: 'sandbox', by: 'sandbox', force: true, dryRun };
      if (namespace !== undefined && api.peek(NAMESPACES, { name: namespace }) === undefined)
        api.create(NAMESPACES, { metadata: { name: namespace } }, options);
      const applied = api.patch(ref, object.metadata, 'apply', object, options);
      if (ref === FRAMEWORKS) refuseTemplatesForNobody(applied);
      const status = valueAt(object, ['status']);
      if (ref === NODES && status !== undefined && !dryRun)
        api.patch(ref, object.metadata, 'merge', { status }, { subresource: 'status' });
    }
  return entries.map(({ object }) => titleOf(object));
}

/** On a cluster, a policy of the chart does this. */
function refuseUnknownFields(ref: ResourceRef, object: KubeObject): void {
  const entry = kindEntryOf(ref);
  const unknown = entry && laterSettingsOf(entry, object)?.settings;
  if (entry === undefined || unknown === undefined) return;
  // For an unknown choice, the schema lists the valid ones.
  const fault = schemaFaultOf(entry, object);
  throw new Refusal(
    422,
    `${titleOf(object)}: Mezzo does not know ${unknown.join(', ')}${fault ? `; ${fault.message}` : ''}`,
  );
}

/** On a cluster, a CEL rule does this. No subscriber would ever get such a Framework. */
function refuseTemplatesForNobody(object: KubeObject): void {
  const has = (field: string): boolean => valueAt(object, ['spec', field]) !== undefined;
  if (has('templates') && !has('principal'))
    throw new Refusal(
      422,
      `${titleOf(object)}: spec.principal must name who may use the templates, such as system:serviceaccount:NAMESPACE:NAME`,
    );
}

/** Deletes all objects, or throws if one does not exist. Returns them as `Kind/name`. */
export function deleteManifest(api: MemoryApiServer, { entries }: Manifest): readonly string[] {
  for (const { ref, object } of entries) api.get(ref, object.metadata);
  for (const { ref, object } of entries) tolerant(() => api.delete(ref, object.metadata));
  return entries.map(({ object }) => titleOf(object));
}
