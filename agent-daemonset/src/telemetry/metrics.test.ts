import { expect, test } from '@jest/globals';
import { listedMetrics, servedMetrics } from '../../../test/support/servedMetrics.ts';
import type { UsageSample } from '../usage/usageSample.ts';
import { AgentMetrics } from './metrics.ts';
import { AGENT_METRICS } from './metricTable.ts';

const SAMPLE: UsageSample = {
  atMs: 1_000,
  monotonicMs: 1_000,
  node: {
    capacityMillis: 4_000,
    cpuMillis: 100,
    memoryBytes: 100,
    cpuPressurePermille: 1,
    memoryPressurePermille: 1,
  },
  pods: {
    kind: 'read',
    leftOut: 0,
    pods: [
      {
        uid: 'a',
        qos: 'burstable',
        requestMillis: 100,
        cpuMillis: 10,
        memoryBytes: 10,
        cpuPressurePermille: 0,
      },
    ],
  },
};

test('the served metrics match the metric table', async () => {
  const metrics = new AgentMetrics();
  metrics.sampled(SAMPLE, 3);
  metrics.estimated({
    revocableMillis: 100,
    limitedBy: 'machine',
    requestedMillis: 100,
    peakMillis: 10,
  });
  metrics.estimatedMemory({ bytes: 100, limitedBy: 'slack', wasTooMuch: false });
  metrics.violated();
  metrics.readFailed('EACCES');
  metrics.statusWrite('written');
  metrics.report('accepted');
  expect(servedMetrics(await metrics.registry.metrics())).toEqual(listedMetrics(AGENT_METRICS));
});

test('actuator metrics are served only if the node has an actuator', async () => {
  const metrics = new AgentMetrics();
  const served = async (): Promise<readonly string[]> =>
    (await metrics.registry.metrics())
      .split('\n')
      .filter((line) => /^mezzo_agent_(limited|lost|actuator)/.test(line));
  metrics.actuator(undefined);
  expect(await served()).toEqual([]);
  for (const lostLimits of [1, 3])
    metrics.actuator({ limitedPods: 2, lostLimits, longestGapMs: 250, limitsBorrowers: true });
  expect((await served()).toSorted()).toEqual([
    'mezzo_agent_actuator_gap_seconds 0.25',
    'mezzo_agent_limited_pods 2',
    'mezzo_agent_lost_limits_total 3',
  ]);
  metrics.actuator(undefined);
  expect(await served()).toEqual([]);
});
