import { SchedulerClient, scalar, shellTask } from '../../client/index.ts';

/** An HTTP API framework that launches tasks on request and records which of them ran. */
export class WireFramework {
  /** Tasks that were reported as running and that the framework has not stopped since. */
  readonly running = new Set<string>();
  /** Tasks that ended without being stopped by the framework, and how they ended. */
  readonly lost: string[] = [];
  readonly #client: SchedulerClient;
  readonly #stopped = new Set<string>();
  #wanted = 0;
  #made = 0;

  constructor(url: string, role: string) {
    this.#client = new SchedulerClient({
      url,
      framework: { user: 'root', name: 'drill', role, failover_timeout: 3_600 },
      knownTasks: () => [...this.running].map((id) => ({ task_id: { value: id } })),
      handlers: {
        onOffers: async (offers) => {
          const [first, ...others] = offers;
          if (others.length > 0) await this.#client.decline(others);
          if (first === undefined) return;
          if (this.#wanted === 0) {
            await this.#client.decline([first], { refuse_seconds: 1 });
            return;
          }
          this.#wanted -= 1;
          this.#made += 1;
          const resources = [scalar('cpus', 0.1), scalar('mem', 32)];
          const id = `wire-${this.#made}`;
          const task = shellTask({ id, offer: first, resources, command: 'sleep 1d' });
          await this.#client.launch([first], [task], { refuse_seconds: 1 }).catch(() => {
            // A status update will show whether the task was launched. Request another task.
            this.#wanted += 1;
          });
        },
        onUpdate: ({ task_id: { value: id }, state, message }) => {
          // After an operator is killed, its successor resends any update whose acknowledgement was
          // not stored.
          if (state === 'TASK_STARTING') return;
          if (state === 'TASK_RUNNING' && !this.#stopped.has(id)) this.running.add(id);
          else if (this.running.delete(id)) this.lost.push(`${id} ${state} ${message ?? ''}`);
        },
      },
    });
    this.#client.run().catch((error: unknown) => this.lost.push(`the framework: ${String(error)}`));
  }

  get isSubscribed(): boolean {
    return this.#client.isSubscribed;
  }

  startOne(): void {
    this.#wanted += 1;
  }

  /** Kills the oldest task. The outcome is unknown if the operator dies in the meantime. */
  async stopOldest(): Promise<void> {
    const [oldest] = this.running;
    if (oldest === undefined) return;
    this.#stopped.add(oldest);
    this.running.delete(oldest);
    await this.#client.kill(oldest).catch(() => undefined);
  }

  stop(): void {
    this.#client.stop();
  }
}
