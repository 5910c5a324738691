import { expect, jest, test } from '@jest/globals';
import { taskId } from '../../../common/model/ids.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { ended, OperatorWorld, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import { scopeKey } from '../capacity/limits.ts';
import { createLauncher, type Launch } from '../tasks/launcher.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { LimitSums } from './limitSums.ts';

const { role, tier } = taskViewOf(taskPod({}));
const limits = { cpus: '3' };

/** A launcher whose role has this Quota, and a live task `shop` with 1 CPU. */
function launcherUnder(quota: object) {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const { world, kube } = all;
  all.node('node-1', { cpu: '16' });
  all.make(QUOTAS, 'limit', { role, ...quota });
  all.pod(taskPod({ job: 'shop', cpus: '1' }));
  const launcher = createLauncher({
    kube,
    clock,
    log: silentLog,
    epoch: () => 1,
    signal: new AbortController().signal,
    observe: () => undefined,
    cached: ({ metadata }) => world.pods.get(metadata),
    retentionMs: 120_000,
    whyOverLimit: (pod, inherits) => sums.whyOverLimit(pod, inherits),
  });
  const agentCache = { records: new Map(), follow: () => () => undefined };
  const sums: LimitSums = new LimitSums({ world, launcher, agentCache });
  const launch = (job: string, cpus: string, more?: Partial<Launch>) =>
    new Promise<string>((resolve) => {
      launcher.launch({ task: taskId(job), pod: taskPod({ job, cpus }), ...more }, (result) =>
        resolve(result.kind === 'failed' ? result.failure.message : result.kind),
      );
    });
  return { all, sums, launch };
}

test.each([
  { quota: { limits }, passed: `role \`${role}\` to cpus 4` },
  {
    quota: { tierLimits: [{ tier, limits }] },
    passed: `tier ${tier} of role \`${role}\` to cpus 4`,
  },
  {
    quota: { pools: [{ name: 'default', limits }] },
    passed: `role \`${role}\` to cpus 4 in pool default`,
  },
])(
  'the launcher counts launches in flight, and refuses to take $passed',
  async ({ quota, passed }) => {
    const { all, launch } = launcherUnder(quota);
    expect(await Promise.all([launch('mail', '2'), launch('cart', '1')])).toEqual([
      'created',
      `the task takes ${passed}, above its limit of 3; raise the Quota, or stop other tasks`,
    ]);
    expect([...all.api.all(PODS)]).toHaveLength(2);
  },
);

test('a launch that fails frees its quota', async () => {
  const { launch } = launcherUnder({ limits });
  const instead = () => Promise.resolve({ reason: 'Invalid', message: 'refused' } as const);
  await Promise.all([launch('mail', '2', { instead }), launch('cart', '2')]);
  expect(await launch('cart', '2')).toBe('created');
});

test.each([
  { force: true, wasOverCommitted: false, cpus: '3', starts: true },
  { force: false, wasOverCommitted: true, cpus: '3', starts: true },
  { force: false, wasOverCommitted: false, cpus: '3', starts: false },
  { force: true, wasOverCommitted: true, cpus: '4', starts: false },
])(
  'a successor of a task with 3 CPUs, above the limit: %j',
  async ({ force, wasOverCommitted, cpus, starts }) => {
    const { launch } = launcherUnder({ limits, force });
    const inherits = {
      role,
      tier,
      resources: { cpus: 3000 },
      mayPassLimit: true,
      wasOverCommitted,
    };
    expect((await launch('mail', cpus, { inherits })) === 'created').toBe(starts);
  },
);

test('the sums count each live or launching task once, without listing the Pods again', async () => {
  const { all, sums, launch } = launcherUnder({ limits });
  const launched = launch('mail', '2');
  const list = jest.spyOn(all.world.pods, 'list');
  const shop = { namespace: 'apps', name: 'shop-0-0' };
  const used = [];
  for (const change of [
    () => all.report(shop.name, RUNNING),
    () => launched,
    () => all.report('mail-0-0', ended(0)),
    () => all.api.patch(PODS, shop, 'merge', { metadata: { finalizers: null } }),
    () => all.api.delete(PODS, shop, { gracePeriodSeconds: 0 }),
  ]) {
    await Promise.resolve(change());
    used.push(sums.used({ key: scopeKey({ role }) })['cpus'] ?? 0);
  }
  expect(used).toEqual([3000, 3000, 1000, 1000, 0]);
  expect(list).not.toHaveBeenCalled();
});
