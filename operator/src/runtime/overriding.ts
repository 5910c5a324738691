import type { KubeApi } from '../../../common/ports/kubeApi.ts';

/** Returns a client with some calls replaced. A spread would lose the methods of a class. */
export const overriding = (api: KubeApi, calls: Partial<KubeApi>): KubeApi =>
  new Proxy(api, { get: (_api, name: keyof KubeApi) => calls[name] ?? api[name]?.bind(api) });
