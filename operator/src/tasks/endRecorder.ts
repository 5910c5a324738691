import { keyOf, parseKey } from '../../../common/model/keys.ts';
import { ANNOTATION, TASK_FINALIZER } from '../../../common/model/labels.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { CacheEvent } from '../runtime/cache.ts';
import { type Controller, ownKey, watch } from '../runtime/controller.ts';
import type { WorkResult } from '../runtime/workQueue.ts';
import type { World } from '../runtime/world.ts';
import { isCreatedByMezzo } from './taskView.ts';
import { isGoneOrReplaced } from './taskWrites.ts';

export interface EndRecorderOptions {
  readonly world: Pick<World, 'pods'>;
  readonly kube: Pick<KubeApi, 'patch'>;
}

/**
 * Delay before recording. Pods that Mezzo deletes itself are gone by then, so they need no write.
 */
const RECORD_DELAY_MS = 1_000;

/**
 * Records on a Pod that its task ended before the Pod was deleted (`withEarlierEnds`), so that the
 * next leader knows this too. Keys are `namespace/name`.
 */
export function createEndRecorder({ world, kube }: EndRecorderOptions): Controller {
  const seen = new WeakSet<Pod>();
  return {
    name: 'taskEnd',
    watches: [watch(world.pods, (event) => (isDeletedAfterEnd(event) ? ownKey(event) : []))],
    async reconcile(key) {
      const { namespace, name } = parseKey(key);
      const pod = world.pods.get({ namespace, name });
      const endedFirst = pod?.metadata.annotations?.[ANNOTATION.endedFirst];
      if (pod === undefined || endedFirst === undefined || !isHeldTask(pod)) return DONE;
      if (!seen.has(pod)) {
        seen.add(pod);
        return { kind: 'requeueAfter', delayMs: RECORD_DELAY_MS };
      }
      const { uid } = pod.metadata;
      const annotations = { [ANNOTATION.endedFirst]: endedFirst };
      try {
        await kube.patch(PODS, keyOf(pod), 'merge', { metadata: { uid, annotations } });
      } catch (error) {
        if (!isGoneOrReplaced(error)) throw error;
      }
      return DONE;
    },
  };
}

/**
 * True for the first event that shows a Pod as being deleted, if some of its containers had already
 * ended.
 */
const isDeletedAfterEnd = (event: CacheEvent<Pod>): boolean =>
  event.object.metadata.annotations?.[ANNOTATION.endedFirst] !== undefined &&
  (event.kind === 'added' ||
    (event.kind === 'modified' && event.previous.metadata.deletionTimestamp === undefined));

const DONE: WorkResult = { kind: 'awaitChange' };

/**
 * True for a task Pod with Mezzo's finalizer. A Pod without the finalizer disappears on deletion,
 * so there is nothing to record.
 */
const isHeldTask = (pod: Pod): boolean =>
  isCreatedByMezzo(pod) && pod.metadata.finalizers?.includes(TASK_FINALIZER) === true;
