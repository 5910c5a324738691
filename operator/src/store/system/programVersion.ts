import { readFileSync } from 'node:fs';
import { findPackageJSON } from 'node:module';

/** The version of this release: that of the nearest package.json, which the image and the npm package have too. */
export function programVersion(): string {
  const manifest = findPackageJSON(import.meta.url);
  // Without one, Node returns the path of the program itself.
  if (manifest?.endsWith('package.json') !== true)
    return 'unknown: this program lacks its package.json';
  return (JSON.parse(readFileSync(manifest, 'utf8')) as { readonly version: string }).version;
}
