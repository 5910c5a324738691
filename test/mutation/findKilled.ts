/** The result of running a test with some mutants switched on. */
export interface Outcome {
  readonly hasFailed: boolean;
  /** The mutants whose code ran, whether they were on or off. */
  readonly reached: ReadonlySet<string>;
}

/** Yields the mutants to switch on for the next run, and receives the outcome of that run. */
export type Search<Result> = Generator<readonly string[], Result, Outcome>;

/**
 * Finds the mutants that make a test fail. Most mutants survive a given test, so they are tried
 * together: one passing run clears a whole group, and a failing group is halved. A mutant is killed
 * only by a run in which no other mutant took effect. Two mutants can cancel each other out, so the
 * search may miss a kill, but it invents none.
 */
export function* findKilled(group: readonly string[]): Search<readonly string[]> {
  if (group.length === 0) return [];
  const { hasFailed, reached } = yield group;
  const ran = group.filter((id) => reached.has(id));
  if (ran.length === 0) return [];
  // A mutant can end the test, or skip a branch, before another one has run.
  const killed = yield* findKilled(group.filter((id) => !reached.has(id)));
  if (!hasFailed) return killed;
  if (ran.length === 1) return [...killed, ...ran];
  const half = Math.ceil(ran.length / 2);
  return [
    ...killed,
    ...(yield* findKilled(ran.slice(0, half))),
    ...(yield* findKilled(ran.slice(half))),
  ];
}
