import { readFile, rename, rm, writeFile } from 'node:fs/promises';

/** Stores the framework id, so that a restarted scheduler keeps its tasks. */
export interface FrameworkIdStore {
  load(): Promise<string | undefined>;
  save(id: string): Promise<void>;
  clear(): Promise<void>;
}

/**
 * Stores the id in a file. The file is replaced atomically, so after a crash it contains either the
 * old id or the new id.
 */
export function createFileIdStore(path: string): FrameworkIdStore {
  return {
    async load() {
      try {
        const id = (await readFile(path, 'utf8')).trim();
        return id === '' ? undefined : id;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
        throw new Error(`the framework id cannot be read from ${path}: make it readable`, {
          cause: error,
        });
      }
    },
    async save(id) {
      await writeFile(`${path}.new`, `${id}\n`);
      await rename(`${path}.new`, path);
    },
    clear: () => rm(path, { force: true }),
  };
}

/** Stores the id in memory: it survives reconnects, but not a process restart. */
export function createMemoryIdStore(id?: string): FrameworkIdStore {
  let kept = id;
  return {
    load: () => Promise.resolve(kept),
    save(next) {
      kept = next;
      return Promise.resolve();
    },
    clear() {
      kept = undefined;
      return Promise.resolve();
    },
  };
}
