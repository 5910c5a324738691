import type { Clock } from '../../common/ports/clock.ts';
import type { KubeApi, KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { LEASES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Finding } from './model/finding.ts';

interface LeaseSpec {
  readonly holderIdentity?: string;
  readonly leaseDurationSeconds?: number;
}

export interface LeaseWatchOptions {
  readonly identity: string;
  readonly clock: Clock;
  readonly findings: Finding[];
}

const specOf = (lease: KubeObject): LeaseSpec => (lease as { spec?: LeaseSpec }).spec ?? {};

/** The lease of another process, as this process has read it. */
class RivalLease {
  readonly #identity: string;
  readonly #clock: Clock;
  #spec = '';
  #validUntilMs = -Infinity;

  constructor(identity: string, clock: Clock) {
    this.#identity = identity;
    this.#clock = clock;
  }

  async see<T extends KubeObject>(read: Promise<T>): Promise<T> {
    const lease = await read;
    const spec = specOf(lease);
    if (JSON.stringify(spec) === this.#spec) return lease;
    this.#spec = JSON.stringify(spec);
    this.#validUntilMs = ['', this.#identity].includes(spec.holderIdentity ?? '')
      ? -Infinity
      : this.#clock.monotonicMs() + (spec.leaseDurationSeconds ?? 0) * 1000;
    return lease;
  }

  /** Returns how long the rival's lease was still valid, if the write names this process as holder. */
  takenEarlyMs(written: KubeObject): number {
    if (specOf(written).holderIdentity !== this.#identity) return 0;
    return Math.max(0, Math.floor(this.#validUntilMs - this.#clock.monotonicMs()));
  }
}

/**
 * Wraps a process's client and tracks when the process's lease expires. The lease is timed by the
 * process's own clock, from when it sent its last successful renewal. Any write to Pods or Mezzo
 * objects after the expiry is a violation, even if the server would accept it. So is taking the lease
 * from another process before this process has seen it unchanged for its whole duration.
 */
export function watchLease(
  kube: KubeApi,
  { identity, clock, findings }: LeaseWatchOptions,
): KubeApi {
  let validUntilMs = -Infinity;
  const fail = (kind: string, message: string) => findings.push({ oracle: 'lease', kind, message });
  const judge = (verb: string, ref: ResourceRef, name: string): void => {
    const isGuarded = ref.plural === 'pods' || ref.group === 'mezzo.dev';
    if (!isGuarded || clock.monotonicMs() <= validUntilMs) return;
    const late = Math.round(clock.monotonicMs() - validUntilMs);
    fail(
      'a process writes without a lease',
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
      const { holderIdentity = '', leaseDurationSeconds = 0 } = specOf(result);
      validUntilMs = holderIdentity === '' ? -Infinity : sentMs + leaseDurationSeconds * 1000;
    }
    return result;
  };
  const rival = new RivalLease(identity, clock);
  return {
    get: (ref, key, signal) =>
      ref.plural === LEASES.plural
        ? rival.see(kube.get(ref, key, signal))
        : kube.get(ref, key, signal),
    list: (ref, options, signal) => kube.list(ref, options, signal),
    watch: (ref, options, onEvent, signal) => kube.watch(ref, options, onEvent, signal),
    create: (ref, object, options) => {
      judge('create', ref, object.metadata.name);
      return renewed(ref, () => kube.create(ref, object, options));
    },
    update: (ref, object, options) => {
      judge('update', ref, object.metadata.name);
      const earlyMs = ref.plural === LEASES.plural ? rival.takenEarlyMs(object) : 0;
      if (earlyMs > 0)
        fail('a valid lease is taken', `${identity} takes the lease ${earlyMs} ms before it ends`);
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
