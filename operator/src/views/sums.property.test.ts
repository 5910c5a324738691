import { expect, test } from '@jest/globals';
import { dominantShare, formatShare } from '../../../common/model/dominantShare.ts';
import { sumOf } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import { FEED_COLUMNS, type FeedTable } from '../../../common/schema/http/feed.ts';
import { ROLES, type RoleObject, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../test/support/controllers.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import { ended, OperatorWorld, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import type { Sums } from '../capacity/sums.ts';
import { agentViews, jobViews, roleViews } from './gatherViews.ts';

const PATHS = ['eng', 'eng/web', 'engine'] as const;
const AGENTS = ['node-1', 'node-2'] as const;
const TOTAL = { cpus: 32_000, mem: 8 * 2 ** 30 };
/** The feed reads the usage on every agent within this time. */
const FEED_ROUND_MS = 10_000;

const jobName = (role: string): string => role.replace('/', '-');

const taskShape = fc.record({
  role: fc.constantFrom(...PATHS),
  agent: fc.constantFrom(...AGENTS),
  cpus: fc.integer({ min: 1, max: 2 }),
  /**
   * Usage in two consecutive reports; 0 means no measurement. The values are small enough that the
   * feed does not round them.
   */
  usedMillis: fc.tuple(fc.integer({ min: 0, max: 5 }), fc.integer({ min: 0, max: 5 })),
  ends: fc.constantFrom(false, true),
});

interface Task {
  readonly role: string;
  readonly agent: string;
  readonly cpus: number;
  readonly usedMillis: readonly [number, number];
  readonly ends: boolean;
}

const requestsOf = (tasks: readonly Task[]) =>
  sumOf(tasks.map(({ cpus }) => ({ cpus: cpus * 1000, mem: 64 * 2 ** 20 })));

/** The oracle: a plain recount from the generated input. */
function recount(tasks: readonly Task[], offers: readonly { resources: Sums['offered'] }[]): Sums {
  const measured = tasks.map(({ usedMillis }) => usedMillis[1]).filter((cpus) => cpus > 0);
  const unmeasured = tasks.filter(({ usedMillis }) => usedMillis[1] === 0);
  return {
    tasks: tasks.length,
    allocated: requestsOf(tasks),
    unmeasured: unmeasured.length === 0 ? undefined : requestsOf(unmeasured),
    revocable: {},
    used:
      tasks.length > 0 && measured.length === 0
        ? undefined
        : sumOf(measured.map((cpus) => ({ cpus }))),
    offered: sumOf(offers.map(({ resources }) => resources)),
  };
}

/**
 * Starts the tasks, measures their usage twice, and ends some of them. The remaining capacity of
 * the cluster stays in outstanding offers.
 */
async function runCluster(tasks: readonly Task[], offeredRole: string) {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const template = { image: 'app:1', resources: { cpus: '1' } };
  for (const agent of AGENTS) all.node(agent, { cpu: '16', memory: '4Gi' });
  for (const path of PATHS) {
    all.make(ROLES, jobName(path), { path });
    all.make(SERVICE_JOBS, jobName(path), { role: path, instances: 0, template });
  }
  const operator = new ControllersByHand(all, clock);
  const { run } = operator.set.feed.follow(() => undefined);
  const started = tasks.map((task, instance) => {
    const shape = { ...task, job: jobName(task.role), instance, cpus: `${task.cpus}` };
    return { ...task, metadata: all.pod(taskPod({ ...shape, status: RUNNING })).metadata };
  });
  const measure = async (report: 0 | 1): Promise<void> => {
    const pods = started.map(({ metadata: { uid = '' }, usedMillis }) => ({
      uid,
      cpuMillis: usedMillis[report],
      memoryBytes: 0,
    }));
    for (const agent of AGENTS)
      operator.usage.report(
        agent,
        pods.filter(({ cpuMillis }, at) => cpuMillis > 0 && started[at]?.agent === agent),
      );
    await clock.advance(FEED_ROUND_MS);
  };
  await measure(0);
  for (const { ends, metadata } of started) if (ends) all.report(metadata.name, ended(0));
  await operator.hoard(clock, offeredRole);
  await measure(1);
  const feedRow = (table: FeedTable, key: string): object => {
    const values = JSON.parse(run.tables.row(table, key)?.text ?? '[]') as readonly unknown[];
    return Object.fromEntries(
      FEED_COLUMNS[table].map((column, index) => [column, values[index] ?? undefined]),
    );
  };
  return { all, operator, feedRow };
}

test('the totals in views, statuses and the feed match totals recomputed from tasks and offers', async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.array(taskShape, { maxLength: 7 }),
      fc.constantFrom(...PATHS),
      async (tasks, offeredRole) => {
        const { all, operator, feedRow } = await runCluster(tasks, offeredRole);
        const live = tasks.filter(({ ends }) => !ends);
        const offers = operator.set.allocation.offers();
        const sumsWhere = (matches: (owner: { role: string; agent: string }) => boolean): Sums =>
          recount(live.filter(matches), offers.filter(matches));
        const input = operator.set.viewInput();
        expect(offers).not.toEqual([]);

        for (const agent of AGENTS) {
          const expected = sumsWhere((owner) => owner.agent === agent);
          const view = agentViews(input).find((row) => row.agent === agent);
          expect(view).toEqual({ ...view, ...expected });
          expect(feedRow('agents', agent)).toEqual({ ...feedRow('agents', agent), ...expected });
        }
        for (const path of PATHS) {
          const own = sumsWhere(({ role }) => role === path);
          const tree = sumsWhere(({ role }) => isWithin(role, path));
          const { share } = dominantShare(tree.allocated, TOTAL);
          const view = roleViews(input).find(({ role }) => role === path);
          expect(view).toEqual({ ...view, ...own, dominantSharePpm: Math.round(share * 1e6) });
          expect(feedRow('roles', path)).toEqual({ ...feedRow('roles', path), ...tree });

          await operator.reconcile('role', jobName(path));
          const { status } = all.api.get(ROLES, { name: jobName(path) }) as RoleObject;
          expect(status).toMatchObject({ tasks: tree.tasks, dominantShare: formatShare(share) });

          expect(status?.unmeasured !== undefined).toBe(tree.unmeasured !== undefined);

          const { offered: _offered, ...job } = own;
          const jobRow = feedRow('jobs', `ServiceJob/apps/${jobName(path)}`);
          const jobView = jobViews(input).find(({ role }) => role === path);
          expect(jobRow).toEqual({ ...jobRow, ...job });
          expect(jobView).toEqual(job.tasks === 0 ? undefined : { ...jobView, ...job });
        }
        operator.kill();
      },
    ),
    { numRuns: 25 },
  );
});
