import { CHANGE_CAUSE, CHANGE_CAUSE_AT } from '../../../common/model/labels.ts';
import { type KubeObject, type ObjectMeta, WRITTEN_BY } from '../../../common/ports/kubeApi.ts';
import type { CacheReader } from './cache.ts';

interface LastChange {
  readonly generation: number;
  /** The change-cause annotations at the time of the change. */
  readonly given: string;
  readonly cause: string | undefined;
}

/**
 * Two timestamps this close count as the same write. Allows for clock skew and kubectl's latency.
 */
const SAME_WRITE_MS = 60_000;

/**
 * Tracks why objects were changed, using their change-cause annotation. The annotation stays on the
 * object after later changes, so it is attributed only to the change that added it. Standby
 * replicas track the objects too, so the next leader knows when each cause was given.
 * Bound: one entry per object in the caches.
 */
export class ChangeCauses {
  readonly #last = new Map<string, LastChange>();

  constructor(caches: readonly CacheReader<KubeObject>[]) {
    for (const cache of caches)
      cache.subscribe(({ kind, object: { metadata } }) => {
        const { uid = '' } = metadata;
        if (kind === 'deleted') this.#last.delete(uid);
        else this.#last.set(uid, this.#changeOf(metadata));
      });
  }

  /**
   * Returns the cause of the last spec change: an annotation that was set with that change, or at
   * any time since the previous change. Returns undefined if no cause is known for the last change.
   */
  of(metadata: ObjectMeta): string | undefined {
    return this.#changeOf(metadata).cause;
  }

  #changeOf({
    uid = '',
    generation = 1,
    annotations = {},
    [WRITTEN_BY]: writer,
  }: ObjectMeta): LastChange {
    const last = this.#last.get(uid);
    if (last?.generation === generation) return last;
    const { [CHANGE_CAUSE]: annotation, [CHANGE_CAUSE_AT]: at = '' } = annotations;
    const given = `${at} ${annotation ?? ''}`;
    // If this process did not see the previous change, the annotation may belong to that earlier
    // change.
    const isNew =
      last === undefined
        ? generation === 1 || isSameWrite(at, writer?.time ?? '')
        : last.given !== given;
    return { generation, given, cause: isNew ? annotation : undefined };
  }
}

const isSameWrite = (givenAt: string, writtenAt: string): boolean =>
  Math.abs(Date.parse(givenAt) - Date.parse(writtenAt)) < SAME_WRITE_MS;
