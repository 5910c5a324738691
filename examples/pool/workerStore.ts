import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { z } from 'zod';

const Worker = z.object({ id: z.string(), address: z.string().optional() });

/** A task of the pool. Its address is stored because answers to RECONCILE do not repeat it. */
export type Worker = z.infer<typeof Worker>;

/** The workers that may exist, in a file that is replaced atomically on each change. */
export class WorkerStore {
  readonly #path: string;
  #workers: readonly Worker[] = [];

  constructor(path: string) {
    this.#path = path;
    if (!existsSync(path)) return;
    try {
      this.#workers = z.array(Worker).parse(JSON.parse(readFileSync(path, 'utf8')));
    } catch (cause) {
      throw new Error(`${path} is unreadable; delete it to adopt the running workers`, { cause });
    }
  }

  get all(): readonly Worker[] {
    return this.#workers;
  }

  find(id: string): Worker | undefined {
    return this.#workers.find((worker) => worker.id === id);
  }

  put(worker: Worker): void {
    this.#write([...this.#workers.filter(({ id }) => id !== worker.id), worker]);
  }

  remove(id: string): void {
    this.#write(this.#workers.filter((worker) => worker.id !== id));
  }

  #write(workers: readonly Worker[]): void {
    writeFileSync(`${this.#path}.new`, JSON.stringify(workers), { flush: true });
    renameSync(`${this.#path}.new`, this.#path);
    this.#workers = workers;
  }
}
