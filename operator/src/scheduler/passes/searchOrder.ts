import type { Tier } from '../../../../common/model/job.ts';
import { type Contender, decideSearchOrder, headsFirst, sortPeers } from './decideSearchOrder.ts';
import type { PlanTools } from './planTools.ts';

/** Remembers the searches of earlier passes, and orders those of the present one. */
export class SearchOrder {
  /** For each queue that `queuesOf` names, the last pass in which one of its groups searched. */
  readonly last = new Map<string, number>();
  readonly #tools: Pick<PlanTools, 'scheduler'>;
  readonly #isPromising: (contender: Contender) => boolean;
  /** For each tier, the pass that ignores the shares of users. */
  readonly #rotatesIn = new Map<Tier, number>();
  #pass = 0;

  constructor(tools: Pick<PlanTools, 'scheduler'>, isPromising: (contender: Contender) => boolean) {
    this.#tools = tools;
    this.#isPromising = isPromising;
  }

  beginPass(): void {
    this.#pass += 1;
  }

  /** Promising groups go first, so that a backlog does not delay them. */
  order(contenders: readonly Contender[], tier: Tier): readonly Contender[] {
    const { userShares, backlogs } = this.#tools.scheduler;
    const parts = Map.groupBy(contenders, this.#isPromising);
    const rotated = [true, false].flatMap((part) =>
      decideSearchOrder(parts.get(part) ?? [], this.last),
    );
    const ordered = sortPeers(rotated, this.#rotates(tier) ? undefined : userShares());
    return headsFirst(ordered, (key) => backlogs.of(key));
  }

  note({ queues }: Contender): void {
    for (const queue of queues) this.last.set(queue, this.#pass);
  }

  /** While passes cannot reach all groups, every second one rotates, so that no user's searches starve another's. */
  noteCutOff(tier: Tier): void {
    if (!this.#rotates(tier)) this.#rotatesIn.set(tier, this.#pass + 1);
  }

  #rotates(tier: Tier): boolean {
    return this.#rotatesIn.get(tier) === this.#pass;
  }
}
