import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/** One piece of work: a shell command, and how often it was tried. */
export interface Item {
  readonly id: string;
  readonly command: string;
  /** Number of attempts that have started. */
  readonly tries: number;
  /** Number of attempts that were evicted. They are not the item's failures. */
  readonly evictions: number;
  readonly state: 'waiting' | 'running' | 'done' | 'failed';
}

const MAX_FAILURES = 3;

export const isOpen = ({ state }: Item): boolean => state === 'waiting' || state === 'running';

/** The attempt that runs, or else the next one. */
export const attemptOf = ({ state, tries }: Item): number =>
  state === 'running' ? tries : tries + 1;

/** A queue with one file per item. Files are replaced atomically, so a crash damages none. */
export class WorkQueue {
  readonly #folder: string;
  readonly #items = new Map<string, Item>();

  constructor(folder: string) {
    mkdirSync(folder, { recursive: true });
    this.#folder = folder;
  }

  /** Passes each new item to `onItem`. Returns the errors of the files that it will read again. */
  refresh(onItem: (item: Item) => void): readonly string[] {
    const errors: string[] = [];
    for (const name of readdirSync(this.#folder)) {
      const id = basename(name, '.json');
      if (id === name || this.#items.has(id)) continue;
      try {
        const stored = JSON.parse(readFileSync(join(this.#folder, name), 'utf8')) as Pick<
          Item,
          'command'
        >;
        if (typeof stored.command !== 'string') throw new Error('the item has no command');
        const item: Item = { tries: 0, state: 'waiting', evictions: 0, ...stored, id };
        onItem(item);
        this.#items.set(id, item);
      } catch (error) {
        errors.push(`${name}: ${String(error)}`);
      }
    }
    return errors;
  }

  count(state: Item['state']): number {
    return [...this.#items.values()].filter((item) => item.state === state).length;
  }

  /** Stores the state of an attempt, and returns the item. Ignores attempts that have ended. */
  record(
    id: string,
    attempt: number,
    result: 'running' | 'done' | 'failed' | 'evicted',
  ): Item | undefined {
    const item = this.#items.get(id);
    if (item === undefined || !isOpen(item) || attempt < attemptOf(item)) return undefined;
    const evictions = item.evictions + (result === 'evicted' ? 1 : 0);
    const mayRetry = result === 'failed' && attempt - evictions < MAX_FAILURES;
    const state = result === 'evicted' || mayRetry ? 'waiting' : result;
    const next: Item = { ...item, tries: attempt, state, evictions };
    const path = join(this.#folder, `${id}.json`);
    writeFileSync(`${path}.new`, `${JSON.stringify(next)}\n`, { flush: true });
    renameSync(`${path}.new`, path);
    this.#items.set(id, next);
    return next;
  }
}
