import { createSeededRng } from '../../common/model/seededRng.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { DEFAULT_CONFIG } from '../../operator/src/manager/operatorConfig.ts';
import type { FakeClock, ProcessClock } from '../support/fakeClock.ts';
import { silentLog } from '../support/frameworkHarness.ts';
import { NO_METRICS } from '../support/operatorWorld.ts';
import { type ConfigChanges, createTestOperator } from '../support/testOperator.ts';
import { type ProcessPorts, seededIds } from './process.ts';

/** Runs the real operator, without its sockets, on simulated dependencies. */
export const realOperator = (
  { identity, illegalTransition, ...ports }: ProcessPorts,
  config: ConfigChanges = {},
): Operator =>
  createTestOperator({
    ...ports,
    metrics: { ...NO_METRICS, illegalTransition },
    config: {
      identity,
      // A fifth of the default, plus 4 s for clock skew. The simulated network's limits are scaled
      // the same way: the deadline is 6 s instead of 30 s, and the time in flight is 12 s instead
      // of 60 s.
      retentionMs: DEFAULT_CONFIG.retentionMs / 5 + 4000,
      // Fewer, larger cycles make the same decisions in less time.
      batchMs: 200,
      // Yield at every opportunity in a cycle, so that every possible interleaving can occur.
      sliceMs: 0,
      safetyNetMs: 20_000,
      runner: { image: 'mezzo:1', pullSecrets: [], volume: 'copy' },
      updateWebhooks: ['https://gate.test'],
      noticeWebhooks: ['https://gate.test'],
      ...config,
    },
  });

/** Starts an operator for an example test. The clock that it returns can pause and kill it. */
export function startRealOperator(
  world: FakeClock,
  ports: Pick<ProcessPorts, 'identity' | 'kube' | 'webhook'>,
): ProcessClock {
  const clock = world.forProcess();
  const rng = createSeededRng(ports.identity);
  const illegalTransition = (from: string, to: string): void => {
    throw new Error(`a task that was ${from} is ${to}`);
  };
  const given = { ...ports, clock, rng, ids: seededIds(rng), log: silentLog, illegalTransition };
  void realOperator(given).start();
  return clock;
}

/** In 2 of 25 seeds, and from 1,000 to 1,999, every status waits as long as in a busy cluster. */
export const statusDelayOf = (seed: string): ConfigChanges =>
  [9, 22].includes(Number(seed) % 25) || /^1\d{3}$/.test(seed) ? { fewChangingJobs: -100 } : {};
