import { dirname } from 'node:path';
import { findOnPath } from '../support/paths.ts';

/**
 * Returns a shell command that adds the cluster's kubectl to PATH, or undefined if PATH already has
 * a kubectl.
 */
export function kubectlHint(own: string, path?: string): string | undefined {
  return findOnPath('kubectl', path) === undefined
    ? `export PATH=$PATH:${dirname(own)}`
    : undefined;
}
