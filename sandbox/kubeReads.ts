import type { ResourceRef } from '../common/ports/kubeApi.ts';
import { kindEntryOf } from '../common/schema/schemaFault.ts';
import { CORE_EVENTS, coreEventsIn } from './coreEvents.ts';
import type { MemoryApiServer } from './fakeApi/memoryApiServer.ts';
import { apiVersionOf, KINDS } from './manifests.ts';
import { Refusal } from './refusal.ts';

const SERVED = [...KINDS, CORE_EVENTS];

const PATH =
  /^\/(?:api|apis(?=\/[^/]+\/))\/(v1|[^/]+\/[^/]+)(?:(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?)?$/;

interface KubeRead {
  readonly method: string | undefined;
  readonly path: string;
  readonly query: URLSearchParams;
}

/** Answers what `kubectl get` asks an API server: discovery, objects and lists. */
export function readKube(api: MemoryApiServer, { method, path, query }: KubeRead): object {
  const { labelSelector = '', fieldSelector = '', watch } = Object.fromEntries(query);
  if (method !== 'GET' || watch !== undefined)
    throw new Refusal(
      405,
      'the sandbox lets kubectl only get and list; send changes to POST /sandbox/apply',
    );
  if (path === '/api') return { kind: 'APIVersions', versions: ['v1'] };
  if (path === '/apis') return { apiVersion: 'v1', kind: 'APIGroupList', groups: groups() };
  const [, apiVersion, namespace, plural, name] = PATH.exec(path) ?? [];
  const refs = SERVED.filter((known) => apiVersionOf(known) === apiVersion);
  if (refs.length > 0 && plural === undefined)
    return { kind: 'APIResourceList', groupVersion: apiVersion, resources: refs.map(resourceOf) };
  const ref = refs.find((known) => known.plural === plural);
  if (ref === undefined) throw new Refusal(404, `the sandbox does not serve ${path}`);
  const type = { apiVersion, kind: ref.kind };
  const scope = namespace === undefined ? {} : { namespace };
  const store = ref === CORE_EVENTS ? coreEventsIn(api) : api;
  if (name !== undefined) return { ...type, ...store.get(ref, { name, ...scope }) };
  const { items, resourceVersion } = store.list(ref, { labelSelector, fieldSelector, ...scope });
  return {
    apiVersion,
    kind: `${ref.kind}List`,
    metadata: { resourceVersion },
    items: items.map((item) => ({ ...type, ...item })),
  };
}

function groups(): readonly object[] {
  const refs = new Map(KINDS.filter(({ group }) => group !== '').map((ref) => [ref.group, ref]));
  return [...refs].map(([name, ref]) => {
    const version = { groupVersion: apiVersionOf(ref), version: ref.version };
    return { name, versions: [version], preferredVersion: version };
  });
}

const resourceOf = (ref: ResourceRef): object => ({
  name: ref.plural,
  singularName: ref.kind.toLowerCase(),
  shortNames: [kindEntryOf(ref)?.shortName ?? []].flat(),
  kind: ref.kind,
  namespaced: ref.namespaced,
  verbs: ['get', 'list'],
});

/** Returns a kubeconfig for the API server at `url`. */
export const kubeconfigOf = (url: string): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'sandbox', cluster: { server: url } }],
    contexts: [{ name: 'sandbox', context: { cluster: 'sandbox' } }],
    'current-context': 'sandbox',
  });
