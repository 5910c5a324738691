import { createSeededRng } from '../../common/model/seededRng.ts';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import type { PodLogs } from '../../common/ports/podLogs.ts';
import type { Webhook } from '../../common/ports/webhook.ts';
import { DEFAULT_CONFIG } from '../../operator/src/manager/operatorConfig.ts';
import type { FakeClock, ProcessClock } from '../support/fakeClock.ts';
import { type ConfigChanges, createTestOperator, seededIds } from '../support/testOperator.ts';

export const NETWORK_CONFIG: ConfigChanges = {
  // A fifth of the default, plus 4 s for clock skew. The simulated network's limits are scaled the
  // same way: the deadline is 6 s instead of 30 s, and the time in flight is 12 s instead of 60 s.
  retentionMs: DEFAULT_CONFIG.retentionMs / 5 + 4000,
  // Yield at every opportunity in a cycle, so that every possible interleaving can occur.
  sliceMs: 0,
};

/** Starts an operator for an example test. The clock that it returns can pause and kill it. */
export function startRealOperator(
  world: FakeClock,
  { identity, ...ports }: { identity: string; kube: KubeApi; webhook?: Webhook; podLogs?: PodLogs },
): ProcessClock {
  const [clock, rng] = [world.forProcess(), createSeededRng(identity)];
  const config: ConfigChanges = {
    ...NETWORK_CONFIG,
    identity,
    // Fewer, larger cycles make the same decisions in less time.
    batchMs: 200,
    safetyNetMs: 20_000,
    runner: { image: 'mezzo:1', maxBytes: 2 ** 30, volume: 'copy' },
    updateWebhooks: ['https://gate.test'],
    noticeWebhooks: ['https://gate.test'],
  };
  void createTestOperator({ ...ports, clock, rng, ids: seededIds(rng), config }).start();
  return clock;
}

/** In 2 of 25 seeds, and from 1,000 to 1,999, every status waits as long as in a busy cluster. */
export const statusDelayOf = (seed: string): ConfigChanges =>
  [9, 22].includes(Number(seed) % 25) || /^1\d{3}$/.test(seed) ? { fewChangingJobs: -100 } : {};
