import type { KubeObject } from '../../../common/ports/kubeApi.ts';

/** GitOps programs, by their names in `managedFields`. */
const MANAGERS: readonly (readonly [RegExp, string])[] = [
  [/^argocd/, 'Argo CD'],
  [/^(kustomize|helm)-controller$/, 'Flux'],
  [/^helm$/i, 'Helm'],
];

interface Managed {
  readonly managedFields?: readonly { readonly manager?: string; readonly subresource?: string }[];
}

/**
 * Returns the GitOps program that manages an object, if any. Such a program may revert a manual
 * change.
 */
export function managerOf({ metadata }: KubeObject): string | undefined {
  const { managedFields = [] } = metadata as KubeObject['metadata'] & Managed;
  for (const { manager: writer = '', subresource } of managedFields) {
    if (subresource === 'status') continue;
    const manager = MANAGERS.find(([pattern]) => pattern.test(writer));
    if (manager !== undefined) return manager[1];
  }
  return undefined;
}
