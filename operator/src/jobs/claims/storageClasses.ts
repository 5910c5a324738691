import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import { STORAGE_CLASSES } from '../../../../common/schema/kubeKinds.ts';
import type { StorageClass } from '../../../../common/schema/kubeObjects.ts';
import { findObject } from '../../runtime/findObject.ts';

const IS_DEFAULT = 'storageclass.kubernetes.io/is-default-class';

/**
 * Returns the storage class of a claim. An undefined `name` means the default class, and an empty
 * name means no class.
 */
export async function findStorageClass(
  kube: Pick<KubeApi, 'get' | 'list'>,
  name: string | undefined,
): Promise<StorageClass | undefined> {
  if (name === '') return undefined;
  return name === undefined
    ? await defaultClass(kube)
    : await findObject(kube.get<StorageClass>(STORAGE_CLASSES, { name }));
}

/** Returns the default storage class. If there are several, the newest wins, as in Kubernetes. */
async function defaultClass(kube: Pick<KubeApi, 'list'>): Promise<StorageClass | undefined> {
  const { items } = await kube.list<StorageClass>(STORAGE_CLASSES, {});
  const bornAt = ({ metadata }: StorageClass): string => metadata.creationTimestamp ?? '';
  return items
    .filter(({ metadata }) => metadata.annotations?.[IS_DEFAULT] === 'true')
    .toSorted((left, right) => (bornAt(left) < bornAt(right) ? -1 : 1))
    .at(-1);
}
