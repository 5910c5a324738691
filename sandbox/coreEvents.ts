import type { KubeObject, ResourceRef } from '../common/ports/kubeApi.ts';
import { EVENTS } from '../common/schema/kubeKinds.ts';
import { valueAt } from './fakeApi/json.ts';
import type { MemoryApiServer } from './fakeApi/memoryApiServer.ts';
import { fieldMatcher } from './fakeApi/selectors.ts';

/**
 * The events in their older API, which `kubectl get` and `kubectl describe` use. An API server stores
 * each event once, and serves it in both forms.
 */
export const CORE_EVENTS: ResourceRef = { ...EVENTS, group: '' };

/** The fields that have another name in the older API. */
const CORE_NAMES: Readonly<Record<string, string>> = {
  regarding: 'involvedObject',
  note: 'message',
  reportingController: 'reportingComponent',
};

const asCoreEvent = (event: KubeObject): KubeObject => {
  const fields = Object.entries(event).map(([name, value]) => [CORE_NAMES[name] ?? name, value]);
  return { ...Object.fromEntries(fields), metadata: event.metadata, apiVersion: 'v1' };
};

/** Source: Kubernetes `pkg/registry/core/event/strategy.go`. */
const SELECTABLE = [
  ...['kind', 'namespace', 'name', 'uid', 'apiVersion', 'resourceVersion', 'fieldPath'].map(
    (name) => `involvedObject.${name}`,
  ),
  'reason',
  'reportingComponent',
  'type',
];

const READERS = Object.fromEntries(
  SELECTABLE.map((path) => [
    path,
    (event: KubeObject) => (valueAt(event, path.split('.')) as string | undefined) ?? '',
  ]),
);

/** Reads the stored events in that form. Errors: `badRequest` for a field that is not selectable. */
export const coreEventsIn = (api: MemoryApiServer): Pick<MemoryApiServer, 'get' | 'list'> => ({
  get: (_ref, key) => asCoreEvent(api.get(EVENTS, key)),
  list(_ref, { fieldSelector, ...selection } = {}) {
    const list = api.list(EVENTS, selection);
    const matches = fieldMatcher(fieldSelector, READERS);
    return { ...list, items: list.items.map(asCoreEvent).filter(matches) };
  },
});
