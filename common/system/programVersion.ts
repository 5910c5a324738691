import { existsSync, readFileSync } from 'node:fs';

/**
 * Returns the version of this release from the nearest package.json that has a `version` field. The
 * image and the npm package contain such a file. In a checkout, the package.json files of the
 * workspaces have no version.
 */
export function programVersion(): string {
  for (let manifest = new URL('package.json', import.meta.url); ; ) {
    const version = existsSync(manifest) ? versionIn(manifest) : undefined;
    if (version !== undefined) return version;
    const above = new URL('../package.json', manifest);
    if (above.href === manifest.href) return 'unknown: this program lacks its package.json';
    manifest = above;
  }
}

const versionIn = (manifest: URL): string | undefined =>
  (JSON.parse(readFileSync(manifest, 'utf8')) as { readonly version?: string }).version;
