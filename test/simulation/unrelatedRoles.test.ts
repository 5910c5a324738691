import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runCounted } from '../cost/measure.ts';
import type { DepartmentRun } from '../cost/roles/runDepartments.ts';

// The counts are exact. See test/cost/README.md.

const WORKER = join(import.meta.dirname, '../cost/roles/worker.ts');
/** The code that chooses the next task, and compares its rank with those of others. */
const ORDERING = /\/(queue\/(placeTasks|poolQueues|precedence)|sharing\/(taker|levels|rank))\.ts /;

const orderingPerStart = ({ steps, started }: DepartmentRun): number =>
  Object.entries(steps).reduce((sum, [key, count]) => sum + (ORDERING.test(key) ? count : 0), 0) /
  started;

test('the roles that cannot reclaim from a task add nothing to the cost of its turn', async () => {
  const [few, many] = await runCounted<[DepartmentRun, DepartmentRun]>(WORKER, [2, 16]);
  expect([few.started, many.started]).toEqual([8, 64]);
  expect(Object.keys(few.steps)).toContain('operator/src/sharing/taker.ts ruleOnceStarted');
  expect(orderingPerStart(many)).toBeLessThan(1.05 * orderingPerStart(few));
}, 300_000);
