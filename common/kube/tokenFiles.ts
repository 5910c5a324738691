import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { load } from 'js-yaml';
import { KubeConfig } from './kubeConfig.ts';

interface WrittenUser {
  readonly name?: string;
  readonly user?: { readonly tokenFile?: string };
}

/**
 * Returns a copy of the kubeconfig with each user's `tokenFile`, which client-node does not
 * support. A token file overrides a `token`.
 */
export function withTokenFiles(kubeConfig: KubeConfig, paths: readonly string[]): KubeConfig {
  const files = new Map<string, string | undefined>();
  for (const path of paths) {
    const { users } = (load(readFileSync(path, 'utf8')) ?? {}) as { users?: WrittenUser[] | null };
    for (const { name = '', user } of users ?? []) {
      const file = user?.tokenFile;
      if (!files.has(name))
        files.set(name, file === undefined ? undefined : resolve(dirname(path), file));
    }
  }
  const users = kubeConfig.getUsers().map((user) => {
    const tokenFile = files.get(user.name);
    if (tokenFile === undefined) return user;
    return { ...user, authProvider: { name: 'tokenFile', config: { tokenFile } } };
  });
  return copyOf(kubeConfig, users);
}

/** A new kubeconfig, without cached credentials of plug-ins. */
export function copyOf(kubeConfig: KubeConfig, users = kubeConfig.getUsers()): KubeConfig {
  const copy = new KubeConfig();
  copy.loadFromOptions({
    clusters: kubeConfig.getClusters(),
    contexts: kubeConfig.getContexts(),
    currentContext: kubeConfig.getCurrentContext(),
    users,
  });
  return copy;
}
