import { readdirSync } from 'node:fs';
import { WALKS, type Walk } from './walks.ts';

/**
 * Returns the walks of `walks.ts`, and then those of every `*Walks.ts` in this folder, by file name.
 * Such a file exports nothing but lists of walks.
 */
export async function loadWalks(): Promise<readonly Walk[]> {
  const files = readdirSync(import.meta.dirname).filter((file) => file.endsWith('Walks.ts'));
  const modules = await Promise.all(
    files.toSorted().map((file) => import(`./${file}`) as Promise<{ [list: string]: Walk[] }>),
  );
  return [...WALKS, ...modules.flatMap((lists) => Object.values(lists).flat())];
}
