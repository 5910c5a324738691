import type { KubeApi, KubeObject, ObjectKey } from '../../../common/ports/kubeApi.ts';
import { EVENTS, NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { methodsOf, onRead, type Plant } from '../plants.ts';
import { isGated, isReleased } from './guestFacts.ts';

/** Makes one more call after each patch of a Pod that matches. */
const afterPatch =
  (matches: (pod: Pod) => boolean, call: (kube: KubeApi, key: ObjectKey) => Promise<unknown>) =>
  (kube: KubeApi): KubeApi => ({
    ...methodsOf(kube),
    patch: async <T extends KubeObject>(...request: Parameters<KubeApi['patch']>): Promise<T> => {
      const answer = await kube.patch<T>(...request);
      if (answer.kind === PODS.kind && matches(answer as KubeObject as Pod))
        await call(kube, request[1]);
      return answer;
    },
  });

const patchingReleased = (metadata: object) =>
  afterPatch(isReleased, (kube, key) => kube.patch(PODS, key, 'merge', { metadata }));

/** Bugs in the handling of guests. */
export const GUEST_PLANTS = {
  releasesTwice: {
    bug: 'a released Pod is placed again',
    caughtBy: ['release'],
    wrap: patchingReleased({ annotations: { 'mezzo.dev/agent': 'node-0' } }),
  },
  holdsGuests: {
    bug: 'a guest gets a finalizer, as a task does',
    caughtBy: ['untouched'],
    wrap: patchingReleased({ finalizers: ['mezzo.dev/task'] }),
  },
  evictsWaiting: {
    bug: 'a nominated Pod is evicted',
    caughtBy: ['eviction'],
    wrap: afterPatch(isGated, (kube, key) => kube.evict(key)),
  },
  deletesVictims: {
    bug: 'victims are deleted, which ignores their budgets',
    caughtBy: ['eviction'],
    wrap: (kube) => ({
      ...methodsOf(kube),
      evict: (key, options) => kube.delete(PODS, key, options),
    }),
  },
  evictsCounted: {
    bug: 'a counted namespace is taken for an admitted one of a contended role',
    caughtBy: ['protected'],
    wrap: (kube) =>
      onRead(kube, NAMESPACES.plural, ({ metadata, ...rest }) => ({
        ...rest,
        metadata: {
          ...metadata,
          ...(metadata.name === 'counted' && {
            labels: { 'mezzo.dev/admit': 'true' },
            annotations: { 'mezzo.dev/role': 'tight' },
          }),
        },
      })),
  },
  evictsDatabases: {
    bug: 'the label that protects the databases of a namespace is ignored',
    caughtBy: ['protected'],
    wrap: (kube) =>
      onRead(kube, NAMESPACES.plural, ({ metadata, ...rest }) => ({
        ...rest,
        metadata: {
          ...metadata,
          labels: { ...metadata.labels, 'mezzo.dev/protect-stateful': 'false' },
        },
      })),
  },
  saysNothing: {
    bug: 'no events are written',
    caughtBy: ['explained'],
    wrap: (kube) => ({
      ...methodsOf(kube),
      create: (ref, object, options) =>
        ref.plural === EVENTS.plural ? Promise.resolve(object) : kube.create(ref, object, options),
    }),
  },
  blamesMemory: {
    bug: 'the event of a guest that lacks CPUs says that memory is short',
    caughtBy: ['explained'],
    wrap: (kube) => ({
      ...methodsOf(kube),
      create: (ref, object, options) =>
        kube.create(
          ref,
          JSON.parse(JSON.stringify(object).replace('little cpus', 'little mem')) as typeof object,
          options,
        ),
    }),
  },
  tearsGangs: {
    bug: 'the members of a gang are released one by one',
    caughtBy: ['gangs'],
    wrap: (kube) =>
      onRead(kube, PODS.plural, (pod) => {
        const {
          'mezzo.dev/gang-size': _size,
          'mezzo.dev/gang-timeout-seconds': _timeout,
          ...annotations
        } = pod.metadata.annotations ?? {};
        return { ...pod, metadata: { ...pod.metadata, annotations } };
      }),
  },
} as const satisfies Record<string, Plant>;
