import { rolePath } from '../../common/model/ids.ts';
import { median, round } from '../statistics.ts';
import { amounts, BenchCluster, timed } from './cluster.ts';
import { type BenchResult, emptyResult, rssMb, spread } from './result.ts';

/**
 * Runs the LargeAndSmallQuota benchmark, with one framework per role. Five in six roles have a
 * quota of 1 cpu, 1024 MB of memory and 1024 MB of disk. The other roles have four times as much.
 * Each agent has 2 cpus, 2048 MB of memory and 2048 MB of disk. Measures one full allocation run,
 * and then runs with nothing left to offer.
 * Source: Mesos `src/tests/hierarchical_allocator_benchmarks.cpp`.
 */
export function runQuota(size: { readonly agents: number; readonly roles: number }): BenchResult {
  const cluster = new BenchCluster();
  const large = Math.round(size.roles / 6);
  const specs = Array.from({ length: size.roles }, (_, at) => {
    const times = at < large ? 4 : 1;
    const quota = amounts(times, 1024 * times, 1024 * times);
    return { path: roleAt(at, large), weightMilli: 1000, guarantees: quota, limits: quota };
  });
  cluster.allocator.setRoles(specs);
  const addFrameworksMs = timed(() => {
    for (let at = 0; at < size.roles; at++)
      cluster.addFramework(`framework-${at}`, roleAt(at, large));
  });
  const addAgentsMs = timed(() => {
    for (let at = 0; at < size.agents; at++)
      cluster.addAgent(`agent-${at}`, amounts(2, 2048, 2048));
  });
  const full = cluster.run();
  const offers = cluster.offers.length;
  const idle: number[] = [];
  for (let at = 0; at < 5; at++) {
    cluster.nowMs += 1000;
    cluster.allocator.markAllDue();
    idle.push(cluster.run());
    if (cluster.offers.length > 0) throw new Error('an idle run made offers');
  }
  const memoryMb = rssMb();
  cluster.verify();
  return {
    ...emptyResult('quota', { ...size, frameworks: size.roles }),
    addAgentsMs: round(addAgentsMs),
    addFrameworksMs: round(addFrameworksMs),
    cycleMs: spread([full]),
    idleCycleMs: round(median(idle)),
    offers,
    rssMb: memoryMb,
  };
}

function roleAt(at: number, large: number): ReturnType<typeof rolePath> {
  return rolePath(at < large ? `large-${at}` : `small-${at}`);
}
