import type {
  KubeApi,
  KubeObject,
  ListOptions,
  ResourceRef,
} from '../../../common/ports/kubeApi.ts';

/** Lists objects page by page, so that the caller need not keep them all. */
export async function* listPages<T extends KubeObject>(
  kube: Pick<KubeApi, 'list'>,
  ref: ResourceRef,
  options: ListOptions,
  signal?: AbortSignal,
): AsyncGenerator<readonly T[]> {
  let continueToken: string | undefined;
  do {
    const page = await kube.list<T>(
      ref,
      { ...options, ...(continueToken && { continueToken }) },
      signal,
    );
    yield page.items;
    continueToken = page.continueToken;
  } while (continueToken);
}
