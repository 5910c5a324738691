import { checkObject, type ManifestEntry } from '../common/manifests/parseManifest.ts';
import { errorMessage } from '../common/model/errorMessage.ts';
import { isKubeError, type KubeObject, type ResourceRef } from '../common/ports/kubeApi.ts';
import { shapeFaultOf } from '../common/schema/builtInShapes.ts';
import { NAMESPACES, NODES } from '../common/schema/kubeKinds.ts';
import { laterSettingsOf } from '../common/schema/laterSettings.ts';
import { API_VERSION, FRAMEWORKS } from '../common/schema/mezzoKinds.ts';
import { kindEntryOf, schemaFaultOf } from '../common/schema/schemaFault.ts';
import { structuralSchemaOf } from '../common/schema/structuralSchema.ts';
import { isMap, valueAt } from './fakeApi/json.ts';
import { BUILT_IN_KINDS } from './fakeApi/kinds.ts';
import { type MemoryApiServer, tolerant } from './fakeApi/memoryApiServer.ts';
import { MEZZO_KINDS } from './fakeApi/mezzoKinds.ts';
import { quoteFractions } from './quoteFractions.ts';
import { Refusal } from './refusal.ts';

/** The kinds that the sandbox stores. */
export const KINDS: readonly ResourceRef[] = [...BUILT_IN_KINDS, ...MEZZO_KINDS].map(
  ({ ref }) => ref,
);

export const apiVersionOf = ({ group, version }: ResourceRef): string =>
  group === '' ? version : `${group}/${version}`;

interface Entry {
  readonly ref: ResourceRef;
  readonly object: KubeObject;
  /** Its file and line. */
  readonly place: string;
}

export interface Manifest {
  readonly entries: readonly Entry[];
  /** The objects of other kinds, as `Kind/name`. */
  readonly skipped: readonly string[];
}

const titleOf = ({ kind, metadata }: KubeObject): string => `${kind}/${metadata.name}`;

/** Selects the objects that the sandbox stores. Errors: `Refusal` or `ManifestError`. */
export function manifestOf(read: readonly ManifestEntry[]): Manifest {
  if (read.length === 0) throw new Refusal(400, 'the manifest has no object');
  const entries: Entry[] = [];
  const skipped: string[] = [];
  for (const entry of read) {
    const { place } = entry;
    const object = withoutNulls(checkObject(entry)) as KubeObject;
    const { apiVersion, kind, metadata } = object;
    if (metadata.name === undefined)
      throw new Refusal(400, `${place}: the object has no metadata.name, which apply needs`);
    const ref = KINDS.find((known) => known.kind === kind && apiVersionOf(known) === apiVersion);
    if (ref !== undefined) entries.push({ ref, object: asWritten(ref, object), place });
    else if (apiVersion?.startsWith(FRAMEWORKS.group))
      throw new Refusal(
        400,
        `${place}: ${apiVersion} has no kind ${kind}; ${API_VERSION} has ${MEZZO_KINDS.map((it) => it.ref.kind).join(', ')}`,
      );
    else skipped.push(titleOf(object));
  }
  return { entries, skipped };
}

/** For `kubectl apply`, a field without a value is one that is not set. */
function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isMap(value)) return value;
  const fields = Object.entries(value).filter(([, field]) => field !== null);
  return Object.fromEntries(fields.map(([name, field]) => [name, withoutNulls(field)]));
}

/** The metadata that an object exported by `kubectl get` has from its former cluster. */
const OF_A_SERVER = new Set([
  'uid',
  'resourceVersion',
  'generation',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
  'managedFields',
  'selfLink',
]);

/** Returns an object in its namespace, without what another API server has added. */
function asWritten(ref: ResourceRef, object: KubeObject): KubeObject {
  const { namespace, name, ...others } = object.metadata;
  const kept = Object.entries(others).filter(([field]) => !OF_A_SERVER.has(field));
  const scope = ref.namespaced && { namespace: namespace || 'default' };
  const entry = kindEntryOf(ref);
  const quoted = quoteFractions(entry && structuralSchemaOf(entry.schema), object) as KubeObject;
  return { ...quoted, metadata: { ...Object.fromEntries(kept), name, ...scope } };
}

/** Applies all objects, or throws a `Refusal` and applies none. Returns them as `Kind/name`. */
export function applyManifest(api: MemoryApiServer, { entries }: Manifest): readonly string[] {
  for (const dryRun of [true, false])
    for (const entry of entries)
      try {
        applyEntry(api, entry, dryRun);
      } catch (error) {
        if (!(error instanceof Refusal || isKubeError(error))) throw error;
        throw new Refusal(error.status, `${entry.place}: ${errorMessage(error)}`);
      }
  return entries.map(({ object }) => titleOf(object));
}

function applyEntry(api: MemoryApiServer, { ref, object }: Entry, dryRun: boolean): void {
  const fault = shapeFaultOf(ref.kind, object);
  if (fault !== undefined) throw new Refusal(422, `${titleOf(object)}: ${fault}`);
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

/** On a cluster, a policy of the chart does this. */
export function refuseUnknownFields(ref: ResourceRef, object: KubeObject): void {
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
