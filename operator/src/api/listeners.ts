import {
  ListenError,
  type RunningServer,
  type ServerOptions,
  startServer,
} from '../../../common/http/server.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { sleep } from '../../../common/ports/clock.ts';

type Tools = Pick<ServerOptions, 'clock' | 'log'>;

/** Servers, by the flag of their port. */
export type ListenerOptions = { [flag: string]: Omit<ServerOptions, keyof Tools> };

const RETRY_MS = 1_000;
/** The operator's own certificate is missing for a moment at every start. */
const WARN_AT_TRY = 15;

/** The servers of a process. One whose certificate is missing starts when that arrives, and delays no other. */
export class Listeners {
  readonly #tools: Tools;
  readonly #running: RunningServer[] = [];
  readonly #faults = new Map<string, string>();
  readonly #failure = Promise.withResolvers<never>();
  /** Rejects if a server that started late cannot bind its address. */
  readonly failed = this.#failure.promise;

  constructor(tools: Tools) {
    this.#tools = tools;
  }

  /** Returns the servers that run. Rejects if an address cannot be bound. */
  async start(listeners: ListenerOptions): Promise<readonly RunningServer[]> {
    for (const [flag, options] of Object.entries(listeners))
      await this.#listen({ ...options, ...this.#tools, flag }, 1);
    return this.#running;
  }

  /** Why the servers of these flags do not listen yet. */
  faultsOf(...flags: readonly string[]): readonly string[] {
    return flags.flatMap((flag) => this.#faults.get(flag) ?? []);
  }

  async close(graceMs: number): Promise<void> {
    await Promise.all(this.#running.map((server) => server.close(graceMs)));
  }

  async #listen(options: ServerOptions & { readonly flag: string }, tries: number): Promise<void> {
    const { flag, clock, log } = options;
    try {
      this.#running.push(await startServer(options));
      this.#faults.delete(flag);
    } catch (error) {
      if (error instanceof ListenError) throw error;
      this.#faults.set(flag, `${flag} is closed: ${errorMessage(error)}`);
      if (tries === WARN_AT_TRY)
        log.warn('a port stays closed until it has a certificate; check its Secret', {
          flag,
          error,
        });
      sleep(clock, RETRY_MS)
        .then(() => this.#listen(options, tries + 1))
        .catch(this.#failure.reject);
    }
  }
}
