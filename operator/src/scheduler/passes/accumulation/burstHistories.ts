import { z } from 'zod';
import { BoundedMap } from '../../../../../common/model/boundedMap.ts';
import { LeaderNote, type NoteTools } from '../../../runtime/leaderNote.ts';
import { type BurstHistory, NO_HISTORY } from './decideBurstStep.ts';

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
 * The histories by pool and by the highest branch whose share a burst exceeds. A pause outlasts
 * `status.burst`, and even the workload, so it is saved for the next leader.
 */
export class BurstHistories {
  readonly #histories = new BoundedMap<string, BurstHistory>(MAX_REMEMBERED);
  readonly #note: LeaderNote<z.infer<typeof Pause>>;
  /** The branches that have had a burst since the last `save`, and before it. */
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
   * Saves the pauses if a burst takes a step, or has gone with its workload. In between, each pass
   * moves the pause of a present burst, but a new leader computes that from the burst's record.
   */
  async save(hasStep: boolean, nowMs: number): Promise<void> {
    const [present, former] = [this.#present, this.#former];
    [this.#present, this.#former] = [new Set(), present];
    const hasGone = [...former].some((branch) => !present.has(branch));
    if (!hasStep && !hasGone && this.#note.isSaved) return;
    const pauses = [...this.#histories]
      .filter(([branch, { pausedUntilMs }]) => pausedUntilMs > nowMs || present.has(branch))
      .map(([branch, history]) => Pause.parse({ branch, ...history }));
    await this.#note.save(pauses.slice(-MAX_SAVED));
  }
}
