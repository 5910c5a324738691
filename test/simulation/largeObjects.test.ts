import { beforeAll, describe, expect, test } from '@jest/globals';
import { totalOf } from '../cost/functionSteps.ts';
import { LARGE_PARTS, type PartName } from '../cost/sizes/largeParts.ts';
import { GROWTH, measureParts, type PartRuns } from '../cost/sizes/measureParts.ts';

// A tenant fills one list or map of its Pods and of a job, and then deletes them. The counts are
// exact, so small sizes suffice: a quadratic function grows sixteenfold. See test/cost/README.md.

/** Above every bound on terms and names, and within the bounds of a job's CRD. */
const SIZE = 64;
/** Lets a function run a few times for each entry in the large run only. */
const SLACK = GROWTH * SIZE;

let runs: Record<PartName, PartRuns>;
beforeAll(async () => {
  runs = await measureParts(SIZE);
}, 600_000);

describe.each(Object.keys(LARGE_PARTS) as PartName[])('many %s', (name) => {
  test('no function grows faster than the objects', () => {
    const { small, large } = runs[name];
    const faster = Object.entries(large.during)
      .filter(([key, steps]) => steps > (GROWTH + 1) * (small.during[key] ?? 0) + SLACK)
      .map(([key, steps]) => `${key}: from ${small.during[key] ?? 0} to ${steps} steps`);
    expect(totalOf(small.during)).toBeGreaterThan(0);
    expect(faster).toEqual([]);
  });

  test("another team's Pods start", () => {
    expect(runs[name].large.othersRunning).toEqual({ beside: 2, after: 3 });
  });

  test('their size costs nothing once the objects are gone', () => {
    const { small, large } = runs[name];
    expect(totalOf(large.after)).toBeLessThan(1.01 * totalOf(small.after));
  });
});
