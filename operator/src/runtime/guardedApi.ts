import {
  isKubeError,
  type KubeApi,
  type KubeObject,
  type ResourceRef,
  type WriteOptions,
} from '../../../common/ports/kubeApi.ts';
import { OperatorError } from '../../../common/system/errors.ts';
import type { Leadership } from './leaderElection.ts';

export interface GuardedApiOptions {
  readonly api: KubeApi;
  readonly leadership: Leadership;
  /** Called with each object that a write returned, so that the next decision sees it. */
  readonly observe: (ref: ResourceRef, written: KubeObject) => void;
}

/**
 * A KubeApi that writes only while this process leads.
 *
 * Guarantees: leadership is checked when a write is requested and again before it is sent; a write
 * in progress is aborted when the term ends (its outcome is then unknown); a written object is in
 * the cache before the call returns.
 * Errors: the errors of `KubeApi`, and `OperatorError` `notLeader`.
 */
export function createGuardedApi(options: GuardedApiOptions): KubeApi {
  const { api, leadership, observe } = options;

  const guarded = async <T, O extends WriteOptions>(
    what: string,
    given: O | undefined,
    write: (options: O) => Promise<T>,
  ): Promise<T> => {
    if (!leadership.isLeader())
      throw new OperatorError(
        'notLeader',
        `${what}: this process is not the leader, so nothing was sent`,
      );
    const term = leadership.termSignal();
    const signal = given?.signal === undefined ? term : AbortSignal.any([term, given.signal]);
    const stillWanted = (): boolean => leadership.isLeader() && given?.stillWanted?.() !== false;
    try {
      return await write({ ...given, signal, stillWanted } as O);
    } catch (error) {
      if (isKubeError(error, 'unavailable') && !leadership.isLeader())
        throw new OperatorError('notLeader', `${what}: leadership ended before it was sent`, {
          cause: error,
        });
      throw error;
    }
  };

  const seen = <T extends KubeObject>(
    ref: ResourceRef,
    written: T,
    given: (WriteOptions & { readonly subresource?: string }) | undefined,
  ): T => {
    // A dry run stored nothing, and the scale subresource answers with a Scale.
    if (given?.dryRun !== true && given?.subresource !== 'scale') observe(ref, written);
    return written;
  };

  return {
    get: (ref, key, signal) => api.get(ref, key, signal),
    list: (ref, listOptions, signal) => api.list(ref, listOptions, signal),
    watch: (ref, watchOptions, onEvent, signal) => api.watch(ref, watchOptions, onEvent, signal),
    create: async (ref, object, given) =>
      seen(
        ref,
        await guarded(`create ${ref.kind} ${object.metadata.name}`, given, (all) =>
          api.create(ref, object, all),
        ),
        given,
      ),
    update: async (ref, object, given) =>
      seen(
        ref,
        await guarded(`update ${ref.kind} ${object.metadata.name}`, given, (all) =>
          api.update(ref, object, all),
        ),
        given,
      ),
    async patch<T extends KubeObject>(
      ...[ref, key, type, body, given]: Parameters<KubeApi['patch']>
    ) {
      const written = await guarded(`patch ${ref.kind} ${key.name}`, given, (all) =>
        api.patch<T>(ref, key, type, body, all),
      );
      return seen(ref, written, given);
    },
    delete: (ref, key, given) =>
      guarded(`delete ${ref.kind} ${key.name}`, given, (all) => api.delete(ref, key, all)),
    deleteAll: (ref, which, given) =>
      guarded(`delete ${ref.kind}s of namespace ${which.namespace}`, given, (all) =>
        api.deleteAll(ref, which, all),
      ),
    evict: (pod, given) => guarded(`evict Pod ${pod.name}`, given, (all) => api.evict(pod, all)),
    bind: (pod, nodeName, given) =>
      guarded(`bind Pod ${pod.name}`, given, (all) => api.bind(pod, nodeName, all)),
  };
}
