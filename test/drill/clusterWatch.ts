import { createSeededRng } from '../../common/model/seededRng.ts';
import type { KubeApi, KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { Cache } from '../../operator/src/runtime/cache.ts';
import { Reflector } from '../../operator/src/runtime/reflector.ts';
import { clock, MemoryLog } from '../integration/kube/harness.ts';
import type { Snapshot } from './guests/podHistory.ts';

/** Watches all Pods, and the objects of `otherKinds`, so that a drill need not poll the server. */
export class ClusterWatch {
  /** Objects by kind and namespace, then by name. */
  readonly #objects = new Map<string, Map<string, KubeObject>>();
  readonly #listeners = new Map<string, () => void>();
  readonly #pods = new Cache<KubeObject>({ log: new MemoryLog() });
  readonly #reflectors: readonly Reflector<KubeObject>[];

  constructor(api: KubeApi, otherKinds: readonly ResourceRef[] = []) {
    this.#reflectors = [PODS, ...otherKinds].map((ref) => {
      const log = new MemoryLog();
      const cache = ref === PODS ? this.#pods : new Cache<KubeObject>({ log });
      cache.subscribe(({ kind, object }) => this.#see(ref, object, kind === 'deleted'));
      const rng = createSeededRng('drill');
      const reflector = new Reflector({ api, ref, cache, clock, rng, log });
      reflector.start();
      return reflector;
    });
  }

  list({ kind }: ResourceRef, namespace = ''): readonly KubeObject[] {
    return [...(this.#objects.get(`${kind}/${namespace}`)?.values() ?? [])];
  }

  podsIn(namespace: string): readonly Pod[] {
    return this.list(PODS, namespace) as readonly Pod[];
  }

  /** Returns a history that grows by one snapshot with each change of a Pod. */
  recordPods(): readonly Snapshot[] {
    const history: Snapshot[] = [];
    this.#pods.subscribe(() =>
      history.push({ atMs: performance.now(), pods: [...this.#pods.list()] as Pod[] }),
    );
    return history;
  }

  /** Calls the listener after every change in the namespace. */
  listen(namespace: string, listener: () => void): void {
    this.#listeners.set(namespace, listener);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#reflectors.map((reflector) => reflector.stop()));
  }

  #see({ kind }: ResourceRef, object: KubeObject, isGone: boolean): void {
    const { name, namespace = '' } = object.metadata;
    const key = `${kind}/${namespace}`;
    const objects = this.#objects.get(key) ?? new Map<string, KubeObject>();
    this.#objects.set(key, objects);
    if (isGone) objects.delete(name);
    else objects.set(name, object);
    this.#listeners.get(namespace)?.();
  }
}
