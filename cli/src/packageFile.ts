import { existsSync } from 'node:fs';

/**
 * Finds the nearest package.json in a parent folder. A search is needed because sources and
 * compiled files are at different depths.
 */
function manifest(): URL {
  let file = new URL('../package.json', import.meta.url);
  while (!existsSync(file)) {
    const above = new URL('../package.json', file);
    if (above.href === file.href)
      throw new Error('the package.json of mezzo is missing; reinstall mezzo');
    file = above;
  }
  return file;
}

/** A file of the package, or of the checkout. */
export const packageFile = (path: string): URL => new URL(path, manifest());
