import { expect, test } from '@jest/globals';
import { ADHOC_JOBS, type AdhocJobObject } from '../../common/schema/mezzoKinds.ts';
import { decideProblems } from '../../console/server/overview/decideProblems.ts';
import { decideWhy } from '../../console/web/pages/job/decideWhy.ts';
import { followRows } from '../support/followRows.ts';
import { plainWorld } from './exampleWorld.ts';

// The summary of such a job begins with a count, since only some instances wait for the limit.

const AT_LIMIT =
  'cpus limit 2, consumed 2, one instance needs 1; raise the Quota or stop other work of the role';

/** Role ml has a limit of 2 CPUs, and each instance needs 1. Returns what the console shows. */
async function shownFor(spec: object, { failsFirst = false } = {}) {
  let firstPod: string | undefined;
  const world = plainWorld([8], {
    stepsOf: ({ metadata: { uid } }) =>
      failsFirst && (firstPod ??= uid) === uid ? [{ afterMs: 1_000, exitCode: 1 }] : [],
  });
  world.role('ml');
  world.quota('ml', { limits: { cpus: '2' } });
  const rowsOf = followRows(await world.startLeader());
  const template = { image: 'app', resources: { cpus: '1', mem: '64Mi' } };
  world.make(ADHOC_JOBS, 'train', { role: 'ml', instances: 10, template, ...spec });
  await world.clock.advance(8_000);
  const { pending } = (world.get(ADHOC_JOBS, 'train') as AdhocJobObject).status ?? {};
  const problems = decideProblems({
    state: { operator: 'live', since: 0 },
    jobs: rowsOf('jobs'),
    roles: rowsOf('roles'),
    agents: rowsOf('agents'),
    frameworks: [],
    objects: [],
    // The overview lists a wait only once it has lasted.
    nowMs: world.clock.nowMs() + 3_600_000,
  });
  return { page: pending && decideWhy(pending, 1), problems };
}

const LIMIT_PROBLEM = {
  title: 'Role at its limit',
  about: 'ml',
  text: '8 instances of apps/train wait; not enough cpus left',
};

test('the console shows the limit of a job whose other instances wait for spec.parallelism', async () => {
  const { page, problems } = await shownFor({ parallelism: 4 });
  expect(page).toMatchObject({
    limit: { role: 'ml', resource: 'cpus' },
    title: '8 instances wait: 2 of them: role ml is at its limit',
    text: `${AT_LIMIT}; 6 of them: spec.parallelism lets 4 run at once`,
  });
  expect(problems).toMatchObject([LIMIT_PROBLEM]);
});

test('the console shows the limit of a job with a retry in back-off', async () => {
  const { page, problems } = await shownFor({ maxRetries: 3 }, { failsFirst: true });
  expect(page).toMatchObject({
    limit: { role: 'ml', resource: 'cpus' },
    title: '8 instances wait: 7 of them: role ml is at its limit',
    text: expect.stringContaining(
      `${AT_LIMIT}; 1 of them: backing off after failed or short-lived runs; next try at `,
    ),
  });
  expect(problems).toContainEqual(expect.objectContaining(LIMIT_PROBLEM));
});
