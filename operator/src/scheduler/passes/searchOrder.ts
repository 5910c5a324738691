import type { Tier } from '../../../../common/model/job.ts';
import { type Contender, decideSearchOrder, headsFirst, sortPeers } from './decideSearchOrder.ts';
import type { PlanTools } from './planTools.ts';

/**
 * Orders the searches of a pass. A pass may not reach every waiting group (`Contender`),
 * so this class remembers who has searched when, and lets the groups take turns.
 */
export class SearchOrder {
  readonly #tools: Pick<PlanTools, 'scheduler'>;
  readonly #isPromising: (contender: Contender) => boolean;
  /** For each queue that `queuesOf` names, the last pass in which one of its groups searched. */
  readonly #lastSearches = new Map<string, number>();
  /** For each tier, the number of a pass that ignores the shares of users. See `noteCutOff`. */
  readonly #passIgnoringUsers = new Map<Tier, number>();
  #passNumber = 0;

  constructor(tools: Pick<PlanTools, 'scheduler'>, isPromising: (contender: Contender) => boolean) {
    this.#tools = tools;
    this.#isPromising = isPromising;
  }

  beginPass(): void {
    this.#passNumber += 1;
  }

  /**
   * The groups that are likely to get a plan go first, so that many failing ones do not delay them.
   * Groups of one role, tier and priority are then sorted among themselves, by rank and by user.
   * Last, `headsFirst` sorts the workloads of each backlog by urgency.
   */
  sort(contenders: readonly Contender[], tier: Tier): readonly Contender[] {
    const { userShares, backlogs } = this.#tools.scheduler;
    const byIsPromising = Map.groupBy(contenders, this.#isPromising);
    const inTurns = [
      ...decideSearchOrder(byIsPromising.get(true) ?? [], this.#lastSearches),
      ...decideSearchOrder(byIsPromising.get(false) ?? [], this.#lastSearches),
    ];
    const ordered = sortPeers(inTurns, this.#ignoresUsers(tier) ? undefined : userShares());
    return headsFirst(ordered, (key) => backlogs.of(key));
  }

  noteSearch({ queues }: Contender): void {
    for (const queue of queues) this.#lastSearches.set(queue, this.#passNumber);
  }

  /**
   * Notes that this pass has not reached all groups of the tier. The user with the lowest share could
   * use up every pass with failing searches. So while passes are cut off, every second one ignores users.
   */
  noteCutOff(tier: Tier): void {
    if (!this.#ignoresUsers(tier)) this.#passIgnoringUsers.set(tier, this.#passNumber + 1);
  }

  /** Forgets the queues in which no group waits any more. */
  keepOnly(queues: ReadonlySet<string>): void {
    for (const queue of this.#lastSearches.keys())
      if (!queues.has(queue)) this.#lastSearches.delete(queue);
  }

  #ignoresUsers(tier: Tier): boolean {
    return this.#passIgnoringUsers.get(tier) === this.#passNumber;
  }
}
