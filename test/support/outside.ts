import { delimiter, dirname } from 'node:path';

/**
 * Variables that `npm run` sets for the checkout, except the settings needed to reach the registry.
 */
const CHECKOUT_VARIABLE =
  /^(npm_(?!config_(registry|cafile|.*proxy)$)|INIT_CWD$|NODE_COMPILE_CACHE$)/i;

/**
 * Returns the environment of a user who has no checkout. It uses the given Node binary, and omits
 * the checkout's programs and settings.
 */
export function environmentOutside(
  environment: NodeJS.ProcessEnv,
  { checkout, node }: { readonly checkout: string; readonly node: string },
): NodeJS.ProcessEnv {
  const others = (environment['PATH'] ?? '')
    .split(delimiter)
    .filter((folder) => !folder.startsWith(checkout));
  return {
    ...Object.fromEntries(
      Object.entries(environment).filter(([name]) => !CHECKOUT_VARIABLE.test(name)),
    ),
    PATH: [dirname(node), ...others].join(delimiter),
  };
}

/** Parses the final report of `mezzo up`. Throws if no jobs are running. */
export function clusterIn(text: string): { readonly url: string; readonly kubeconfig: string } {
  const [, url] = /^ +scheduler API +(\S+)\/api\/v1\/scheduler$/m.exec(text) ?? [];
  const [, kubeconfig] = /^ +kubeconfig +export KUBECONFIG=(\S+)$/m.exec(text) ?? [];
  if (url === undefined || kubeconfig === undefined || !/^ServiceJob\/.* RUNNING /m.test(text))
    throw new Error(`no jobs run:\n${text}`);
  return { url, kubeconfig };
}
