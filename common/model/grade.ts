/**
 * A task's grade says how much its owner would lose if the task were evicted. Within a role, tier
 * and priority, a higher grade is entitled first and evicted last. For example, one of ten replicas
 * of a web server is `spare`, and the only replica is `essential`. `tasks/essential.ts` assigns the
 * grades.
 */
export const GRADE = {
  spare: 0,
  /** Spare, but its author allows no second try. */
  withoutRetries: 1,
  /** Its loss ends a service, or destroys work for good. */
  essential: 2,
  /** Essential, and exempt from reclaim for a fair share. */
  exempt: 3,
} as const;
export type Grade = (typeof GRADE)[keyof typeof GRADE];

/** All grades, the lowest first. */
export const GRADES: readonly Grade[] = Object.values(GRADE);

export const isEssential = (grade: Grade = GRADE.spare): boolean => grade >= GRADE.essential;

/** For each grade above `spare`, the number of tasks that have at least this grade. */
export type GradeCounts = { readonly [grade in Grade]?: number };

/** Returns the counts with `by` more tasks of one grade. */
export function withGraded(counts: GradeCounts | undefined, grade: Grade | undefined, by: number) {
  if (!grade) return counts;
  const sums = { ...counts };
  for (const each of GRADES.slice(1, grade + 1)) sums[each] = (sums[each] ?? 0) + by;
  return sums;
}
