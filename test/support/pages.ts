import { globSync } from 'node:fs';

/** Returns the paths of all Markdown files below a folder, relative to that folder. */
export const pagesIn = (folder: string): readonly string[] =>
  globSync('**/*.md', { cwd: folder, exclude: ['**/node_modules', '**/dist'] });
