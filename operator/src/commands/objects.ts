import {
  isKubeError,
  type KubeApi,
  type KubeObject,
  type ListOptions,
  type ResourceRef,
} from '../../../common/ports/kubeApi.ts';

const PAGE_SIZE = 500;
const CONCURRENCY = 16;

/** A list of namespaces, or undefined for all namespaces. */
export type Namespaces = readonly string[] | undefined;

/**
 * Lists the objects of a namespaced kind in the given namespaces, or in all namespaces if
 * `namespaces` is undefined.
 */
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

/**
 * Lists all objects of a kind. Returns an empty list if the kind is not installed, because then
 * there is nothing to clean up.
 */
export async function listAll<T extends KubeObject>(
  api: KubeApi,
  ref: ResourceRef,
  labelSelector?: string,
  namespace?: string,
): Promise<readonly T[]> {
  const items: T[] = [];
  const options = {
    limit: PAGE_SIZE,
    ...(labelSelector === undefined ? {} : { labelSelector }),
    ...(namespace === undefined ? {} : { namespace }),
  };
  try {
    for await (const page of pagesOf<T>(api, ref, options)) items.push(...page);
  } catch (error) {
    if (isKubeError(error, 'notFound')) return [];
    throw error;
  }
  return items;
}

export async function* pagesOf<T extends KubeObject>(
  api: KubeApi,
  ref: ResourceRef,
  options: ListOptions,
): AsyncGenerator<readonly T[]> {
  let next = options;
  for (;;) {
    const { items, continueToken } = await api.list<T>(ref, next);
    yield items;
    if (continueToken === undefined) return;
    next = { ...options, continueToken };
  }
}

/**
 * Ignores NotFound and Conflict errors. If the object is gone or has changed, the call is no longer
 * needed.
 */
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
