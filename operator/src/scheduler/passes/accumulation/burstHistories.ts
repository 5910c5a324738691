import { z } from 'zod';
import { BoundedMap } from '../../../../../common/model/boundedMap.ts';
import { LeaderNote, type NoteTools } from '../../../runtime/leaderNote.ts';
import { type BurstHistory, NO_HISTORY } from './decideBurstHistory.ts';

const MAX_REMEMBERED = 10_000;
/** Keeps the note far below the size of a ConfigMap. */
const MAX_SAVED = 500;

const Pause = z.object({
  branch: z.string(),
  gatheredMs: z.number(),
  pausedUntilMs: z.number(),
  missedAtMs: z.number(),
  hasRun: z.boolean(),
});

/**
 * After a burst, a role must pause before its next one. This class keeps the history from which that
 * pause follows, for each pool and *branch*: the highest role whose share the burst exceeds (`path`),
 * with its sub-roles. A pause outlasts the workload, so it is saved in a ConfigMap for the next leader.
 */
export class BurstHistories {
  readonly #histories = new BoundedMap<string, BurstHistory>(MAX_REMEMBERED);
  readonly #note: LeaderNote<z.infer<typeof Pause>>;
  /** The branches that have a burst in this pass, and those that had one in the pass before. */
  #present = new Set<string>();
  #former = new Set<string>();

  constructor(tools: NoteTools) {
    this.#note = new LeaderNote(tools, 'pauses', Pause);
  }

  get(pool: string | undefined, path: string | undefined): BurstHistory {
    return this.#histories.get(`${pool} ${path}`) ?? NO_HISTORY;
  }

  /** Enters the history of a branch that has a burst now. */
  set(pool: string | undefined, path: string | undefined, history: BurstHistory): void {
    this.#histories.set(`${pool} ${path}`, history);
    this.#present.add(`${pool} ${path}`);
  }

  async inherit(): Promise<void> {
    for (const { branch, ...pause } of await this.#note.inherit())
      if (!this.#histories.has(branch)) this.#histories.set(branch, { ...NO_HISTORY, ...pause });
  }

  /**
   * Ends a pass. Saves the pauses if a burst changes its record (`hasStep`), or has gone with its
   * workload. The pause also grows while a burst lasts, but that needs no write: a new leader
   * computes it from the burst's record.
   */
  async save(hasStep: boolean, nowMs: number): Promise<void> {
    const present = this.#present;
    const former = this.#former;
    this.#present = new Set();
    this.#former = present;
    const hasGone = [...former].some((branch) => !present.has(branch));
    if (!hasStep && !hasGone && this.#note.isSaved) return;
    const pauses = [...this.#histories]
      .filter(([branch, { pausedUntilMs }]) => pausedUntilMs > nowMs || present.has(branch))
      .map(([branch, history]) => Pause.parse({ branch, ...history }));
    await this.#note.save(pauses.slice(-MAX_SAVED));
  }
}
