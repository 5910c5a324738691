import {
  type KubeApi,
  KubeApiError,
  type ObjectKey,
  type ResourceRef,
} from '../../../common/ports/kubeApi.ts';

/**
 * A KubeApi that neither changes nor deletes an object that this version cannot read. A write that
 * is based on the known part of such an object would erase the rest.
 * Errors: `invalid`.
 */
export function sparingUnreadable(
  api: KubeApi,
  isUnreadable: (ref: ResourceRef, key: ObjectKey) => boolean,
): KubeApi {
  const refusal = (ref: ResourceRef, key: ObjectKey): Promise<never> | undefined =>
    isUnreadable(ref, key)
      ? Promise.reject(
          new KubeApiError(
            'invalid',
            `${ref.kind} ${key.name} is not changed, because this version of Mezzo cannot read it; its event Unreadable names the field`,
          ),
        )
      : undefined;
  return {
    ...api,
    update: (ref, object, options) =>
      refusal(ref, object.metadata) ?? api.update(ref, object, options),
    patch: (ref, key, ...rest) => refusal(ref, key) ?? api.patch(ref, key, ...rest),
    delete: (ref, key, options) => refusal(ref, key) ?? api.delete(ref, key, options),
  };
}
