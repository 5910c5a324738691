/** The unit is the cost of judging one victim of one set. */
const MAX_EFFORT = 100_000;
/** Each task that gets room returns this much, so that the last of many tasks still has a choice. */
const EFFORT_PER_TASK = 5_000;

/**
 * The work that one decision may spend on comparing sets of victims, on all agents and in all
 * attempts together. Once it is spent, the search builds only one set per agent (`chooseGreedily`).
 */
export class Effort {
  left = MAX_EFFORT;

  notePlaced(): void {
    this.left = Math.min(MAX_EFFORT, this.left + EFFORT_PER_TASK);
  }
}
