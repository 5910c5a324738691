import { parseIndexList } from '../inventory/hostText.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { type CgroupLayout, containersIn, type PodCgroup } from './cgroupLayout.ts';

/** With cgroup v2, rounding can make a CPU request appear lower by up to this amount. */
const ROUNDING_MILLIS = 30;

/**
 * Returns the number of CPUs that the kubelet's static CPU manager assigned exclusively to this
 * Pod's containers, or 0. An unpinned Pod gets all remaining CPUs as its cpuset. That is more than
 * the Pod requested, and does not count as pinning.
 */
export function pinnedCpus(
  files: HostFiles,
  layout: CgroupLayout,
  { qos, path }: PodCgroup,
  { requestMillis = 0, capacityMillis }: PodShare,
): number {
  if (qos !== 'guaranteed') return 0;
  const root = layout.kind === 'v1' ? layout.cpusetRoot : layout.root;
  const maxMillis = Math.min(requestMillis + ROUNDING_MILLIS, capacityMillis - 1);
  const pinned = containersIn(files, `${root}${path}`)
    .map((directory) => parseIndexList(files.readText(`${directory}/cpuset.cpus`)))
    .filter((cpus) => cpus.length * 1000 <= maxMillis);
  return new Set(pinned.flat()).size;
}

interface PodShare {
  readonly requestMillis: number | undefined;
  /** CPUs of the machine × 1000. */
  readonly capacityMillis: number;
}
