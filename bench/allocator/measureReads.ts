import type { Clock } from '../../common/ports/clock.ts';
import { QUOTAS, ROLES } from '../../common/schema/mezzoKinds.ts';
import { consumptionWithoutOffers } from '../../operator/src/allocator/quotaCheck.ts';
import { clusterHealth } from '../../operator/src/views/gatherHealth.ts';
import {
  agentViews,
  jobViews,
  liveFrameworks,
  roleViews,
} from '../../operator/src/views/gatherViews.ts';
import { createMetrics, type ScrapedViews } from '../../operator/src/views/metrics.ts';
import { ControllersByHand } from '../../test/support/controllers.ts';
import type { OperatorWorld } from '../../test/support/operatorWorld.ts';
import { median } from '../statistics.ts';

/** Median CPU time, in milliseconds, of operations that read the whole cluster. */
export interface ReadTimes {
  readonly quotaRefresh: number;
  readonly scrape: number;
}

const SAMPLES = 3;
/**
 * Pause between samples. It is longer than the lifetime of cached status values, so every sample
 * recomputes those values.
 */
const PAUSE_MS = 600;

/**
 * Gives `role` a Quota. Then measures how long a refresh of the Quota's status takes, and how long
 * a metrics scrape takes.
 */
export async function measureReads(
  all: OperatorWorld,
  clock: Clock,
  role: string,
): Promise<ReadTimes> {
  all.make(ROLES, role, { path: role });
  all.make(QUOTAS, role, { role, guarantees: { cpus: '1' } });
  const operator = new ControllersByHand(all, clock);
  const metrics = createMetrics();
  const views = scrapedViews(operator, clock);
  const quotaRefresh = await medianMs(clock, () => operator.reconcile('role', `Quota/${role}`));
  const scrape = await medianMs(clock, () => metrics.render(views));
  operator.kill();
  return { quotaRefresh, scrape };
}

/**
 * Builds the same cluster views that the operator's metrics use. Unlike the operator, this process
 * has no watches, queues or lease.
 */
function scrapedViews({ set }: ControllersByHand, clock: Clock): ScrapedViews {
  const { world } = set.viewInput();
  const consumption = () => consumptionWithoutOffers(set.allocation.snapshot().snapshot);
  return {
    roles: () => roleViews(set.viewInput()),
    jobs: () => jobViews(set.viewInput()),
    agents: () => agentViews(set.viewInput()),
    frameworks: () => liveFrameworks(world),
    clusterHealth: () => clusterHealth(world, consumption(), clock.nowMs()),
    watchStalenessSeconds: () => new Map(),
    isLeader: () => true,
    processHealth: () => ({
      leaderChanges: 0,
      quarantineSeconds: 0,
      connectedFrameworks: 0,
      drifts: set.audit.found(),
      unreadable: new Map(),
      queues: [],
    }),
  };
}

/** The first run warms up and is not counted. */
async function medianMs(clock: Clock, work: () => Promise<unknown>): Promise<number> {
  await work();
  const samples: number[] = [];
  while (samples.length < SAMPLES) {
    await new Promise<void>((resolve) => clock.setTimer(PAUSE_MS, resolve));
    const before = process.threadCpuUsage();
    await work();
    const { user, system } = process.threadCpuUsage(before);
    samples.push(Math.round((user + system) / 1000));
  }
  return median(samples);
}
