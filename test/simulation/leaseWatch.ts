import type { Clock } from '../../common/ports/clock.ts';
import type { KubeApi, KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Oracles } from './oracles.ts';

interface LeaseSpec {
  readonly holderIdentity?: string;
  readonly leaseDurationSeconds?: number;
}

export interface LeaseWatchOptions {
  readonly identity: string;
  readonly clock: Clock;
  readonly oracles: Oracles;
  /** Called right after a Pod write is sent, which is the riskiest moment for a crash. */
  readonly onPodWrite: () => void;
}

/**
 * Wraps a process's client and tracks when the process's lease expires. The lease is timed by the
 * process's own clock, from when it sent its last successful renewal. Any write to Pods or Mezzo
 * objects after the expiry is a violation, even if the server would accept it.
 */
export function watchLease(
  kube: KubeApi,
  { identity, clock, oracles, onPodWrite }: LeaseWatchOptions,
): KubeApi {
  let validUntilMs = -Infinity;
  const judge = (verb: string, ref: ResourceRef, name: string): void => {
    if (ref.plural === 'pods') onPodWrite();
    const isGuarded = ref.plural === 'pods' || ref.group === 'mezzo.dev';
    if (!isGuarded || clock.monotonicMs() <= validUntilMs) return;
    const late = Math.round(clock.monotonicMs() - validUntilMs);
    oracles.fail(
      'lease',
      `${identity} sends ${verb} ${ref.plural} ${name} ${late} ms after its lease ended`,
    );
  };
  const renewed = async <T extends KubeObject>(
    ref: ResourceRef,
    send: () => Promise<T>,
  ): Promise<T> => {
    const sentMs = clock.monotonicMs();
    const result = await send();
    if (ref.plural === 'leases') {
      const { spec } = result as { spec?: LeaseSpec };
      const isHeld = (spec?.holderIdentity ?? '') !== '';
      validUntilMs = isHeld ? sentMs + (spec?.leaseDurationSeconds ?? 0) * 1000 : -Infinity;
    }
    return result;
  };
  return {
    get: (ref, key, signal) => kube.get(ref, key, signal),
    list: (ref, options, signal) => kube.list(ref, options, signal),
    watch: (ref, options, onEvent, signal) => kube.watch(ref, options, onEvent, signal),
    create: (ref, object, options) => {
      judge('create', ref, object.metadata.name);
      return renewed(ref, () => kube.create(ref, object, options));
    },
    update: (ref, object, options) => {
      judge('update', ref, object.metadata.name);
      return renewed(ref, () => kube.update(ref, object, options));
    },
    patch: (ref, key, type, body, options) => {
      judge('patch', ref, key.name);
      return renewed(ref, () => kube.patch(ref, key, type, body, options));
    },
    delete: (ref, key, options) => {
      judge('delete', ref, key.name);
      return kube.delete(ref, key, options);
    },
    deleteAll: (ref, which, options) => {
      judge('delete', ref, which.labelSelector);
      return kube.deleteAll(ref, which, options);
    },
    evict: (pod, options) => {
      judge('evict', PODS, pod.name);
      return kube.evict(pod, options);
    },
    bind: (pod, nodeName, options) => {
      judge('bind', PODS, pod.name);
      return kube.bind(pod, nodeName, options);
    },
  };
}
