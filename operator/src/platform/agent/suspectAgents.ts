import { type CancelTimer, type Clock, repeat } from '../../../../common/ports/clock.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { Channel } from '../../runtime/controller.ts';
import type { World } from '../../runtime/world.ts';
import { decideSuspects, MIN_SILENCE_MS } from './decideSuspects.ts';

export interface SuspectAgentsOptions {
  readonly world: Pick<World, 'nodes'>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

interface Reports {
  readonly agent: string;
  lastMs: number;
  intervalMs: number | undefined;
}

const CHECK_MS = 1_000;
/** Maximum number of agents named in one log entry. */
const MAX_AGENTS_IN_LOG = 10;

/**
 * Detects node agents that stop reporting. The state is only in memory, so a new leader needs two
 * reports before it can suspect an agent.
 */
export class SuspectAgents {
  /** Names of the agents that became suspect or are no longer suspect. */
  readonly changes = new Channel();
  readonly #options: SuspectAgentsOptions;
  /** Report times by agent, only for agents whose nodes exist. */
  readonly #reports = new Map<string, Reports>();
  #suspects: ReadonlySet<string> = new Set();
  #outageMs = Number.NEGATIVE_INFINITY;
  /** No agent can be overdue before this time. */
  #calmUntilMs = Number.NEGATIVE_INFINITY;
  #stopChecks: CancelTimer | undefined;

  constructor(options: SuspectAgentsOptions) {
    this.#options = options;
    options.world.nodes.subscribeToChanges(({ kind, object }) => {
      if (kind === 'deleted') this.#reports.delete(object.metadata.name);
    });
  }

  /** The agents that get no new tasks now. */
  list(): ReadonlySet<string> {
    return this.#suspects;
  }

  /** Records that a node agent has reported. */
  heard(agent: string): void {
    const { clock, world } = this.#options;
    const lastMs = clock.monotonicMs();
    const known = this.#reports.get(agent);
    if (known !== undefined) {
      known.intervalMs = lastMs - known.lastMs;
      known.lastMs = lastMs;
    } else if (world.nodes.get({ name: agent }) === undefined) return;
    else this.#reports.set(agent, { agent, lastMs, intervalMs: undefined });
    this.#stopChecks ??= repeat(clock, CHECK_MS, () => this.#check());
    if (!this.#suspects.has(agent)) return;
    const others = new Set(this.#suspects);
    others.delete(agent);
    this.#suspects = others;
    this.changes.send(agent);
  }

  #check(): void {
    const { clock, signal } = this.#options;
    if (this.#reports.size === 0 || signal.aborted) {
      this.#stopChecks?.();
      this.#stopChecks = undefined;
    }
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#calmUntilMs) return;
    const reports = [...this.#reports.values()];
    const oldestMs = reports.reduce((least, { lastMs }) => Math.min(least, lastMs), nowMs);
    this.#calmUntilMs = oldestMs + MIN_SILENCE_MS;
    const { suspects, isOutage } = decideSuspects({
      heard: reports.map(({ agent, lastMs, intervalMs }) => {
        return { agent, silentMs: nowMs - lastMs, intervalMs };
      }),
      sinceOutageMs: nowMs - this.#outageMs,
    });
    if (isOutage) this.#outageMs = nowMs;
    this.#replace(new Set(suspects));
  }

  #replace(suspects: ReadonlySet<string>): void {
    const { log } = this.#options;
    const added = [...suspects].filter((agent) => !this.#suspects.has(agent));
    const removed = [...this.#suspects].filter((agent) => !suspects.has(agent));
    if (added.length + removed.length === 0) return;
    this.#suspects = suspects;
    if (added.length > 0)
      log.warn('node agents stopped reporting; no new tasks start on their nodes for now', {
        count: added.length,
        agents: added.slice(0, MAX_AGENTS_IN_LOG),
      });
    for (const agent of [...added, ...removed]) this.changes.send(agent);
  }
}
