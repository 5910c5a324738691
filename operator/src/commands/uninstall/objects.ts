import {
  isKubeError,
  type KubeApi,
  type KubeObject,
  type ResourceRef,
} from '../../../../common/ports/kubeApi.ts';

const PAGE_SIZE = 500;
const CONCURRENCY = 16;

/** Undefined: everywhere. */
export type Namespaces = readonly string[] | undefined;

/** Objects of a namespaced kind in these namespaces, or everywhere. */
export async function listIn(
  api: KubeApi,
  ref: ResourceRef,
  namespaces: Namespaces,
  labelSelector?: string,
): Promise<readonly KubeObject[]> {
  if (namespaces === undefined) return await listAll(api, ref, labelSelector);
  const lists = namespaces.map((namespace) => listAll(api, ref, labelSelector, namespace));
  return (await Promise.all(lists)).flat();
}

/** An empty list when the kind is not installed: then nothing of it can be in the way. */
export async function listAll<T extends KubeObject>(
  api: KubeApi,
  ref: ResourceRef,
  labelSelector?: string,
  namespace?: string,
): Promise<readonly T[]> {
  const items: T[] = [];
  let continueToken: string | undefined;
  try {
    do {
      const page = await api.list<T>(ref, {
        limit: PAGE_SIZE,
        ...(labelSelector === undefined ? {} : { labelSelector }),
        ...(namespace === undefined ? {} : { namespace }),
        ...(continueToken === undefined ? {} : { continueToken }),
      });
      items.push(...page.items);
      continueToken = page.continueToken;
    } while (continueToken !== undefined);
  } catch (error) {
    if (isKubeError(error, 'notFound')) return [];
    throw error;
  }
  return items;
}

/** Ignores that the object is gone or has changed: then the call is not needed. */
export async function ignoreMissing(call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!isKubeError(error, 'notFound', 'conflict')) throw error;
  }
}

export async function inParallel<T>(
  items: readonly T[],
  act: (item: T) => Promise<unknown>,
): Promise<void> {
  for (let start = 0; start < items.length; start += CONCURRENCY)
    await Promise.all(items.slice(start, start + CONCURRENCY).map(act));
}
