import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { KubeApi, KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { Cache } from '../../../operator/src/runtime/cache.ts';
import { Reflector } from '../../../operator/src/runtime/reflector.ts';
import { clock, MemoryLog } from '../../integration/kube/harness.ts';
import { OWNER_REFS } from './manifests.ts';

/** Watches Nodes, Pods and their owners once for all stories, so that no story polls the server. */
export class ClusterWatch {
  /** Objects by kind and namespace, then by name. */
  readonly #objects = new Map<string, Map<string, KubeObject>>();
  readonly #listeners = new Map<string, () => void>();
  readonly #reflectors: readonly Reflector<KubeObject>[];

  constructor(api: KubeApi) {
    this.#reflectors = [NODES, PODS, ...Object.values(OWNER_REFS)].map((ref) => {
      const log = new MemoryLog();
      const cache = new Cache<KubeObject>({ log });
      cache.subscribe(({ kind, object }) => this.#see(ref, object, kind === 'deleted'));
      const reflector = new Reflector({
        api,
        ref,
        cache,
        clock,
        rng: createSeededRng('drill'),
        log,
      });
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
