import { equalJson } from '../../../../common/model/hash.ts';
import { ownerKeyOf } from '../../../../common/model/ownerKey.ts';
import { kueueMarksOf } from '../../../../common/model/queues.ts';
import type { KubeApi, KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import { Cache } from '../../runtime/cache.ts';
import { Reflector, type ReflectorOptions } from '../../runtime/reflector.ts';
import { whereAllowed } from '../../runtime/whereAllowed.ts';

interface Options extends Pick<ReflectorOptions<KubeObject>, 'clock' | 'rng' | 'log'> {
  readonly api: Pick<KubeApi, 'list' | 'watch'>;
}

/** Reduces an owner to its `generation`, which shows a change of its spec, and Kueue's keys. */
function outlineOf(raw: KubeObject): KubeObject {
  const { name, namespace = '', uid = '', resourceVersion = '0', generation = 0 } = raw.metadata;
  const marks = kueueMarksOf(raw.metadata);
  return { metadata: { name, namespace, uid, resourceVersion, generation, ...marks } };
}

const essenceOf = ({ metadata }: KubeObject) => ({ ...metadata, resourceVersion: '' });

/**
 * Reports the changes of owners. A kind is watched from the first time that a Pod waits in a
 * namespace with Kueue's settings, so other clusters pay nothing for it.
 * Does not: keep the owners. A cached one could be older than its Pod, so each is read when needed.
 */
export class OwnerWatches {
  readonly #options: Options;
  readonly #onChange: (ownerKey: string) => void;
  readonly #reflectors = new Map<string, Reflector<KubeObject>>();

  constructor(options: Options, onChange: (ownerKey: string) => void) {
    this.#options = options;
    this.#onChange = onChange;
  }

  /** Starts to watch a kind, unless it is watched. The first list reports every object. */
  watch(ref: ResourceRef): void {
    if (this.#reflectors.has(ref.kind)) return;
    const { clock, rng } = this.#options;
    const log = this.#options.log.child({ kind: ref.kind });
    const cache = new Cache<KubeObject>({ log, decode: outlineOf });
    cache.subscribe((event) => {
      const { namespace = '', name } = event.object.metadata;
      const isSame =
        event.kind === 'modified' && equalJson(essenceOf(event.previous), essenceOf(event.object));
      if (event.kind !== 'deleted' && !isSame)
        this.#onChange(ownerKeyOf(namespace, { kind: ref.kind, name }));
    });
    const api = whereAllowed(this.#options.api, cache, clock); // A forbidden kind seems empty.
    // A reflector keeps all pages until the last has arrived, so shrink each to save memory.
    const list: KubeApi['list'] = async (...call) => {
      const page = await api.list(...call);
      return { ...page, items: page.items.map(outlineOf) } as never;
    };
    const reflector = new Reflector({ api: { ...api, list }, ref, cache, clock, rng, log });
    this.#reflectors.set(ref.kind, reflector);
    reflector.start();
  }

  stop(): void {
    for (const reflector of this.#reflectors.values()) void reflector.stop();
    this.#reflectors.clear();
  }
}
