/** For each judge, how many cases it has decided (under `judged`), and how many each excuse has covered. */
export type CaseCounts = Record<string, Record<string, number>>;

/** Counts the cases that the judges see, so that an excuse cannot quietly cover most of them. */
export class Cases {
  readonly counts: CaseCounts = {};

  /** Counts a case. It is *excused* if the judge lets it pass without knowing that it is right. */
  note(judge: string, excuse = 'judged', count = 1): void {
    const counts = (this.counts[judge] ??= {});
    counts[excuse] = (counts[excuse] ?? 0) + count;
  }

  add(counts: CaseCounts): void {
    for (const [judge, excuses] of Object.entries(counts))
      for (const [excuse, count] of Object.entries(excuses)) this.note(judge, excuse, count);
  }

  /** Returns a line for each judge. */
  describe(): readonly string[] {
    return Object.entries(this.counts)
      .map(([judge, { judged = 0, ...excuses }]) => {
        const excused = Object.values(excuses).reduce((total, count) => total + count, 0);
        const details = Object.entries(excuses).map(([excuse, count]) => `; ${excuse}: ${count}`);
        return `${judge}: ${excused} of ${judged + excused} excused${details.join('')}`;
      })
      .toSorted();
  }
}
