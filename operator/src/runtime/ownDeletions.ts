import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { KubeApi, KubeObject, ObjectKey } from '../../../common/ports/kubeApi.ts';
import { GROUP } from '../../../common/schema/apiGroup.ts';

/**
 * Maximum number of remembered deletions. If the process loses leadership before it reads an entry,
 * that entry is never consumed, so the oldest entries are evicted.
 */
const MAX_ENTRIES = 10_000;

const nameOf = (kind: string, { namespace = '', name }: ObjectKey): string =>
  `${kind}/${namespace}/${name}`;

/**
 * Tracks the Mezzo objects that this process has deleted, until they are gone. Watch events do not
 * show who deleted an object.
 */
export class OwnDeletions {
  readonly #names = new BoundedMap<string, true>(MAX_ENTRIES);

  /** Wraps the API so that deletions made through it are remembered. */
  through(api: KubeApi): KubeApi {
    return {
      ...api,
      delete: async (ref, key, options) => {
        if (ref.group !== GROUP || options?.dryRun === true) {
          await api.delete(ref, key, options);
          return;
        }
        const name = nameOf(ref.kind, key);
        // Record the deletion before sending the request, because the object may be gone before the
        // response arrives.
        this.#names.set(name, true);
        try {
          await api.delete(ref, key, options);
        } catch (error) {
          this.#names.delete(name);
          throw error;
        }
      },
    };
  }

  /** Returns whether this process deleted the object, and forgets the entry. */
  take({ kind = '', metadata }: KubeObject): boolean {
    return this.#names.delete(nameOf(kind, metadata));
  }
}
