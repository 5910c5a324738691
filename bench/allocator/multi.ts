import { type FrameworkId, frameworkId, rolePath } from '../../common/model/ids.ts';
import type { PlannedOffer } from '../../operator/src/allocator/types.ts';
import { round } from '../statistics.ts';
import { amounts, BenchCluster, timed } from './cluster.ts';
import { type BenchResult, emptyResult, rssMb, spread } from './result.ts';

/** The tasks that a framework still wants to launch. */
interface Demand {
  left: number;
  readonly task: Readonly<Record<string, number>>;
  readonly perOffer: number;
}

/** The operator batches events for this long, so a simulated round takes at least as long. */
const BATCH_MS = 10;
const LIMIT_MS = 30_000;

/**
 * Runs the MultiFrameworkAllocations benchmark on 80 agents, each with 64 cpus and 488,000 MB.
 * Marathon: 4 roles, each with 4,000 tasks (0.07 cpus, 400 MB), at most 100 per offer.
 * Jenkins: 500 frameworks in one role, each with 5 tasks (0.1 cpus, 4,000 MB), one per offer.
 * Spark: 50 roles, each with 20 tasks (1 cpu, 1,000 MB), 5 per offer.
 * Every framework returns the unused part of an offer without a filter, even if it has no tasks
 * left. The run ends when all 19,500 tasks are running, or after 30 s.
 * Source: Mesos `src/tests/hierarchical_allocator_benchmarks.cpp`. The original loses one offer per
 * round; that bug is not copied.
 */
export function runMulti(): BenchResult {
  const cluster = new BenchCluster();
  const demands = new Map<FrameworkId, Demand>();
  const addFrameworksMs = timed(() => {
    addFrameworks(cluster, demands);
  });
  const addAgentsMs = timed(() => {
    for (let at = 0; at < 80; at++) cluster.addAgent(`agent-${at}`, amounts(64, 488_000));
  });
  const target = [...demands.values()].reduce((sum, demand) => sum + demand.left, 0);
  const startedMs = performance.now();
  const cycles: number[] = [];
  let offers = 0;
  let launched = 0;
  while (launched < target && cluster.nowMs < LIMIT_MS) {
    if (performance.now() - startedMs > LIMIT_MS) break;
    cluster.nowMs += BATCH_MS;
    cycles.push(cluster.run());
    offers += cluster.offers.length;
    for (const offer of cluster.offers) launched += answer(cluster, demands, offer);
  }
  cluster.verify();
  return {
    ...emptyResult('multi', { agents: 80, frameworks: demands.size, roles: 55 }),
    cycleMs: spread(cycles),
    offers,
    tasksLaunched: launched,
    addAgentsMs: round(addAgentsMs),
    addFrameworksMs: round(addFrameworksMs),
    rssMb: rssMb(),
  };
}

function addFrameworks(cluster: BenchCluster, demands: Map<FrameworkId, Demand>): void {
  const add = (id: string, role: string, demand: Demand): void => {
    cluster.addFramework(id, rolePath(role));
    demands.set(frameworkId(id), demand);
  };
  for (let at = 0; at < 4; at++)
    add(`marathon-${at}`, `marathon-${at}`, {
      left: 4000,
      task: amounts(0.07, 400),
      perOffer: 100,
    });
  for (let at = 0; at < 500; at++)
    add(`jenkins-${at}`, 'jenkins', { left: 5, task: amounts(0.1, 4000), perOffer: 1 });
  for (let at = 0; at < 50; at++)
    add(`spark-${at}`, `spark-${at}`, { left: 20, task: amounts(1, 1000), perOffer: 5 });
}

/**
 * Launches as many of the framework's remaining tasks as fit in the offer, and declines the unused
 * resources. Returns the number of tasks launched.
 */
function answer(
  cluster: BenchCluster,
  demands: Map<FrameworkId, Demand>,
  offer: PlannedOffer,
): number {
  const demand = demands.get(offer.framework) as Demand;
  let count = Math.min(demand.left, demand.perOffer);
  for (const name in demand.task)
    count = Math.min(
      count,
      Math.floor((offer.resources[name] ?? 0) / (demand.task[name] as number)),
    );
  demand.left -= count;
  const used: Record<string, number> = {};
  for (const name in demand.task) used[name] = count * (demand.task[name] as number);
  cluster.answer(offer, count > 0 ? used : undefined);
  cluster.refuse(offer, 5000);
  return count;
}
