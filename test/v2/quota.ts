import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { limitOnPod } from '../../agent-daemonset/src/actuator/cpuLimit.ts';
import { createNodeHostFiles } from '../../agent-daemonset/src/adapters/nodeHostFiles.ts';
import { findCgroupLayout, listPodCgroups } from '../../agent-daemonset/src/usage/cgroupLayout.ts';
import { readPodCpu } from '../../agent-daemonset/src/usage/podCounters.ts';
import type { Kubectl } from '../../local-cluster/kubectl.ts';
import { clusterCgroup } from '../../local-cluster/nodes/clusterCgroup.ts';
import type { CgroupDriver } from '../../local-cluster/nodes/systemdSlices.ts';
import { exec } from '../../local-cluster/support/exec.ts';
import { clusterDir, REPOSITORY } from '../../local-cluster/support/paths.ts';
import { waitFor } from '../../local-cluster/support/waitFor.ts';

const NODE = 'mezzo-node-1';
const WAIT_OPTIONS = { timeoutMs: 15 * 60_000, pollMs: 1_000 };
const HOLDS_MS = 20_000;
/**
 * Maximum usage accepted for a quota. This kernel accounts CPU time in 10 ms ticks, and one extra
 * tick may fall into the measured interval.
 */
const maxUsageFor = (quotaMillis: number): number => quotaMillis * 1.1 + 2;

const files = createNodeHostFiles();

/**
 * Checks that the actuator sets a CPU quota on a borrower while an owner needs the CPU. Also checks
 * that the quota is enforced, and is removed afterwards.
 */
export async function expectQuota(
  kubectl: Kubectl,
  driver: CgroupDriver,
  say: (text: string) => void,
): Promise<void> {
  const dir = clusterDir(driver);
  const cgroupRoot = `${clusterCgroup(dir).nodes}/${NODE}`;
  const apply = (name: string): Promise<string> =>
    kubectl(['apply', '--validate=ignore', '-f', join(REPOSITORY, 'test', 'v2', `${name}.yaml`)]);
  await apply('lent');
  const borrower = await waitFor(
    'the borrower to run',
    () => find(kubectl, cgroupRoot),
    WAIT_OPTIONS,
  );
  await apply('rush');
  const set = await waitFor('a quota', () => borrower.limitMillis(), WAIT_OPTIONS);
  say(`✓ ${driver}: the borrower has a quota of ${set}m while an owner needs the CPU`);
  if (driver === 'systemd') {
    await exec('systemctl', ['daemon-reload']);
    await waitFor(
      'the quota after a reload of systemd',
      () => borrower.limitMillis(),
      WAIT_OPTIONS,
    );
  }
  await expectToHold(borrower, driver, say);
  // Delete both jobs. The VM has a single CPU, so even `busy` alone would contend with the
  // borrower.
  await kubectl(['delete', 'servicejob', 'rush', 'busy']);
  const isFree = (): true | undefined => borrower.limitMillis() === undefined || undefined;
  await waitFor('the quota to be lifted', isFree, WAIT_OPTIONS);
  say(`✓ ${driver}: the quota is lifted when no owner needs the CPU`);
}

interface Borrower {
  /** Returns the CPU limit in millicores, or undefined if there is no limit. */
  limitMillis(): number | undefined;
  usedUsec(): number;
}

async function expectToHold(
  borrower: Borrower,
  driver: CgroupDriver,
  say: (text: string) => void,
): Promise<void> {
  const [fromMs, fromUsec] = [performance.now(), borrower.usedUsec()];
  let highest = 0;
  while (performance.now() - fromMs < HOLDS_MS) {
    const limit = borrower.limitMillis();
    if (limit === undefined) throw new Error(`${driver}: the quota was lifted too early`);
    highest = Math.max(highest, limit);
    await sleep(250);
  }
  const usedMillis = Math.round((borrower.usedUsec() - fromUsec) / (performance.now() - fromMs));
  if (usedMillis > maxUsageFor(highest))
    throw new Error(`${driver}: the borrower used ${usedMillis}m with a quota of ${highest}m`);
  say(`✓ ${driver}: it used ${usedMillis}m with a quota of at most ${highest}m`);
}

async function find(kubectl: Kubectl, cgroupRoot: string): Promise<Borrower | undefined> {
  const fields = '{.items[0].metadata.uid} {.items[0].status.phase}';
  const words = ['get', 'pod', '-l', 'mezzo.dev/job=borrower', '-o', `jsonpath=${fields}`];
  const [uid, phase] = (await kubectl(words)).split(' ');
  const layout = findCgroupLayout(files, '/sys', cgroupRoot);
  if (phase !== 'Running' || layout === undefined) return undefined;
  const pod = listPodCgroups(files, layout).find((cgroup) => cgroup.uid === uid);
  if (pod === undefined) return undefined;
  return {
    limitMillis: () => limitOnPod(files, layout, pod),
    usedUsec: () => readPodCpu(files, layout, pod).cpuUsageUsec ?? 0,
  };
}
