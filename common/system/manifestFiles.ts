import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { ReadOptions } from '../manifests/parseDocuments.ts';
import { type ManifestEntry, parseManifest } from '../manifests/parseManifest.ts';
import { readUserFile, sourceNameOf } from './userFile.ts';

export interface FileOptions extends ReadOptions {
  /** Whether the subfolders of a folder are read too. */
  readonly recursive?: boolean;
}

/** Returns the objects of a file, a folder, a pattern such as `*.yaml`, or of `-`, the standard input. */
export const readManifestFiles = (path: string, options: FileOptions): readonly ManifestEntry[] =>
  manifestFilesOf(path, options).flatMap((file) =>
    parseManifest(readUserFile(file), sourceNameOf(file), options),
  );

/** Returns the files that `kubectl apply -f path` reads, in its order. */
export function manifestFilesOf(path: string, { recursive = false } = {}): readonly string[] {
  const matches = path === '-' ? [] : matchesOf(path);
  // Reading a path that does not exist reports it.
  if (matches.length === 0) return [path];
  const files = matches.flatMap((match) => (isFolder(match) ? filesIn(match, recursive) : match));
  if (files.length === 0)
    throw new Error(`${path}: the folder has no file that ends with .yaml, .yml or .json`);
  return files;
}

const isFolder = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

function filesIn(folder: string, recursive: boolean): readonly string[] {
  return readdirSync(folder, { withFileTypes: true })
    .sort((one, other) => (one.name < other.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return recursive ? filesIn(path, recursive) : [];
      return /\.(ya?ml|json)$/.test(entry.name) ? [path] : [];
    });
}

/**
 * Expands `*`, `?` and `[a-z]`, which the shell leaves alone in quotes and on Windows. tinyglobby
 * would silently omit files that kubectl finds: those of the current folder if the pattern begins
 * above it, and those of a symbolic link to a folder. `fs.globSync` needs Node 22.
 */
function matchesOf(pattern: string): readonly string[] {
  if (existsSync(pattern)) return [pattern];
  if (!/[*?[]/.test(pattern)) return [];
  const name = expressionOf(basename(pattern));
  return matchesOf(dirname(pattern))
    .filter(isFolder)
    .flatMap((folder) =>
      readdirSync(folder)
        .filter((entry) => name.test(entry))
        .sort()
        .map((entry) => join(folder, entry)),
    );
}

const WILDCARDS: { readonly [sign: string]: string } = { '*': '.*', '?': '.' };

function expressionOf(pattern: string): RegExp {
  const source = pattern.replace(/\[[^\]]+\]|[^\w]/g, (sign) =>
    sign.length > 1 ? sign : (WILDCARDS[sign] ?? `\\${sign}`),
  );
  return new RegExp(`^${source}$`);
}
