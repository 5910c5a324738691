import { dirname } from 'node:path';
import { findOnPath } from '../support/paths.ts';

/** How to use the cluster's own kubectl; undefined where there is one on the PATH. */
export function kubectlHint(own: string, path?: string): string | undefined {
  return findOnPath('kubectl', path) === undefined
    ? `export PATH=$PATH:${dirname(own)}`
    : undefined;
}
