import { expect, test } from '@jest/globals';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import { ADHOC_JOBS } from '../../common/schema/mezzoKinds.ts';
import { job, nodes, quota, reclaiming, role, Trial } from '../support/trial.ts';
import { sum } from './model/facts/amounts.ts';
import { readCluster } from './model/observed/cluster.ts';
import { Stage } from './stage.ts';

const LAG_MS = 300;

test('a preemptor does not start above a limit that others have filled since its plan', async () => {
  let hasPlanned = false;
  const lag = () => new Promise<void>((resolve) => void stage.clock.setTimer(LAG_MS, resolve));
  const slowServer = (kube: KubeApi): KubeApi => {
    const [evict, update] = [kube.evict.bind(kube), kube.update.bind(kube)];
    // The first eviction is the dry run between the plan and its record.
    kube.evict = async (...request) => {
      if (!hasPlanned) {
        hasPlanned = true;
        stage.apply([job('late', 2, { role: 'p/a' })]);
        await lag();
      }
      return await evict(...request);
    };
    kube.update = async (ref, object, options) => {
      const text = ref.plural === ADHOC_JOBS.plural ? JSON.stringify(object) : '';
      if (/"(Intended|Abandoned)"/.test(text)) await lag();
      return await update(ref, object, options);
    };
    return kube;
  };
  const stage: Stage = new Stage({ seed: 'limit', sabotage: slowServer }, { batchMs: 10 });
  stage.apply([
    ...nodes(2),
    role('p', { sharing: { reclaim: 'Guarantee', afterSeconds: 0, minRunSeconds: 0 } }),
    role('p/a'),
    role('p/b'),
    quota('p', { limits: { cpus: 4 } }),
    quota('b', { role: 'p/b', guarantees: { cpus: 3 } }),
    job('early', 2, { role: 'p/a' }),
  ]);
  await stage.clock.advance(10_000);
  stage.apply([job('owed', 1, { role: 'p/b', cpus: 3, isAdhoc: true })]);
  let peak = 0;
  for (let step = 0; step < 80; step++) {
    await stage.clock.advance(500);
    peak = Math.max(
      peak,
      sum(readCluster(stage.api).pods, ({ amounts }) => amounts.cpus ?? 0),
    );
  }
  expect(peak).toBe(4000);
  expect(readCluster(stage.api).pods.map(({ task }) => task?.job)).toContain('owed');
});

test.each([
  { reclaim: 'Never', guaranteed: 0, running: { low: 0, high: 1 }, summary: /^$/ },
  { reclaim: 'FairShare', guaranteed: 0, running: { low: 0, high: 1 }, summary: /^$/ },
  {
    reclaim: 'FairShare',
    guaranteed: 2,
    running: { low: 2, high: 0 },
    summary: /^role a is at its limit: .*; tasks of role a with a lower priority are not preempted/,
  },
] as const)(
  'under $reclaim and a guarantee of $guaranteed, an instance above the base share preempts by priority or says why it does not',
  async ({ reclaim, guaranteed, running, summary }) => {
    const trial = new Trial(reclaiming(reclaim));
    // The last Pod of a service would rank as if the share covered it.
    const batch = { isAdhoc: true, runSeconds: 3600 };
    // Three roles share 8 CPUs, so the base share of role a covers one task of `low`, but not `high`.
    await trial.play([
      ...nodes(1),
      ...['a', 'b', 'c'].map((path) => role(path)),
      quota('a', {
        limits: { cpus: 4 },
        ...(guaranteed > 0 && { guarantees: { cpus: guaranteed } }),
      }),
      job('low', 2, { ...batch, role: 'a', cpus: 2 }),
      job('b', 1),
      job('c', 1),
    ]);
    await trial.play([job('high', 1, { ...batch, role: 'a', cpus: 4, priority: 10 })], 120);
    expect({ low: trial.running('low'), high: trial.running('high') }).toEqual(running);
    const high = readCluster(trial.api).jobs.find(({ name }) => name === 'high');
    expect(high?.status.pending?.summary ?? '').toMatch(summary);
  },
);
