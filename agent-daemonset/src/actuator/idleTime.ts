import { parseIndexList } from '../inventory/hostText.ts';
import type { HostPaths } from '../inventory/types.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { type CgroupLayout, containersIn, type PodCgroup } from '../usage/cgroupLayout.ts';
import { USEC_PER_TICK } from '../usage/nodeCounters.ts';
import type { IdleReading } from './types.ts';

/**
 * Reads the idle time of the CPUs on which a borrower may run. CPUs that the kubelet has pinned to
 * other Pods, or reserved, do not count: they can be idle while all the others are contested.
 */
export function readIdleTime(
  files: HostFiles,
  paths: HostPaths,
  layout: CgroupLayout,
  borrower: PodCgroup,
): IdleReading | undefined {
  const root = layout.kind === 'v1' ? layout.cpusetRoot : layout.root;
  // The kubelet does not restrict the pause container, so the shortest list is the one that binds.
  const [allowed] = containersIn(files, `${root}${borrower.path}`)
    .map((directory) => parseIndexList(files.readText(`${directory}/cpuset.cpus`)))
    .filter((list) => list.length > 0)
    .toSorted((a, b) => a.length - b.length);
  const stat = files.readText(`${paths.proc}/stat`) ?? '';
  const cpus: number[] = [];
  let ticks = 0;
  // The fourth and fifth counter are idle and iowait. Source: proc_stat(5).
  for (const [, cpu, idle, iowait] of stat.matchAll(/^cpu(\d+)(?: \d+){3} (\d+) (\d+)/gm)) {
    if (allowed !== undefined && !allowed.includes(Number(cpu))) continue;
    cpus.push(Number(cpu));
    ticks += Number(idle) + Number(iowait);
  }
  return cpus.length === 0 ? undefined : { cpus, usec: ticks * USEC_PER_TICK };
}
