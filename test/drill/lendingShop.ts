import { readLimit } from '../../agent-daemonset/src/actuator/cpuLimit.ts';
import { createNodeHostFiles } from '../../agent-daemonset/src/adapters/nodeHostFiles.ts';
import {
  type CgroupLayout,
  findCgroupLayout,
  listPodCgroups,
  type PodCgroup,
} from '../../agent-daemonset/src/usage/cgroupLayout.ts';
import { readPodCpu } from '../../agent-daemonset/src/usage/podCounters.ts';
import { LABEL } from '../../common/model/labels.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  AGENTS,
  type AgentObject,
  API_VERSION,
} from '../../common/schema/mezzoKinds.ts';
import { BUSYBOX_IMAGE } from '../../local-cluster/images/baseImages.ts';
import { cgroupProcesses } from '../../local-cluster/nodes/cgroups.ts';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import type { LendingNode } from '../../test/support/lendingNode.ts';

const NAMESPACE = 'default';
const BORROWERS = 2;
const WAIT_OPTIONS = { timeoutMs: 300_000, pollMs: 500 };

/**
 * The production job, called the shop. It requests most of the node's two CPUs but idles. It has no
 * limit, so it can use both CPUs fully.
 */
const SHOP = {
  apiVersion: API_VERSION,
  kind: 'ServiceJob',
  metadata: { name: 'shop', namespace: NAMESPACE },
  spec: {
    role: '*',
    tier: 'production',
    podTemplate: {
      spec: {
        terminationGracePeriodSeconds: 1,
        containers: [
          {
            name: 'main',
            image: BUSYBOX_IMAGE,
            command: ['sleep', '86400'],
            resources: { requests: { cpu: '1500m', memory: '32Mi' } },
          },
        ],
      },
    },
  },
};

/**
 * The revocable job. Its Pods request little CPU so that they start early, and use all the CPU they
 * can get.
 */
const BORROWER = {
  apiVersion: API_VERSION,
  kind: 'AdhocJob',
  metadata: { name: 'borrower', namespace: NAMESPACE },
  spec: {
    role: '*',
    tier: 'revocable',
    instances: BORROWERS,
    template: {
      image: BUSYBOX_IMAGE,
      command: ['sh', '-c', 'for cpu in $(seq $(nproc)); do while :; do :; done & done; wait'],
      resources: { cpus: '100m', mem: '16Mi' },
      killGraceSeconds: 1,
    },
  },
};

/**
 * A shell script that counts for `$1` seconds in parallel loops, and prints each loop's count.
 * There are more loops than CPUs, so one loop is always waiting. The clock is read after every
 * thousand steps.
 */
const COUNT = `
clock() { IFS='. ' read seconds hundredths rest </proc/uptime; now=$((seconds * 100 + 1$hundredths - 100)); }
clock
end=$((now + $1 * 100))
for loop in $(seq $(($(nproc) + 1))); do
  ( n=0
    while clock; [ $now -lt $end ]; do
      i=0
      while [ $i -lt 1000 ]; do i=$((i + 1)); done
      n=$((n + 1))
    done
    echo $n ) &
done
wait`;

export interface Loan {
  /**
   * Seconds since the production Pod started. `lentAfterSeconds` is when its idle CPU was lent.
   * `borrowedAfterSeconds` is when all borrowers were running.
   */
  readonly lentAfterSeconds: number;
  readonly borrowedAfterSeconds: number;
}

export interface Eviction {
  readonly by: string;
  readonly rule: string;
  readonly message: string | undefined;
}

const files = createNodeHostFiles();

/**
 * The benchmark's workloads: an idle production Pod (the shop), and borrowers that use its idle
 * CPU.
 */
export class Tenants {
  readonly loan: Loan;
  readonly #node: LendingNode;
  readonly #layout: CgroupLayout;
  readonly #shop: string;
  readonly #shopCgroup: PodCgroup;
  readonly #borrowers: readonly PodCgroup[];

  private constructor(
    node: LendingNode,
    pods: { readonly shop: Pod; readonly borrowers: readonly Pod[] },
    loan: Loan,
  ) {
    const layout = findCgroupLayout(files, '/sys', node.node.cgroupRoot);
    if (layout === undefined) throw new Error('the node has no cgroups of Pods');
    const all = listPodCgroups(files, layout);
    const cgroupOf = ({ metadata: { name, uid } }: Pod): PodCgroup => {
      const found = all.find((cgroup) => cgroup.uid === uid);
      if (found === undefined) throw new Error(`Pod ${name} has no cgroup`);
      return found;
    };
    this.loan = loan;
    this.#node = node;
    this.#layout = layout;
    this.#shop = pods.shop.metadata.name;
    this.#shopCgroup = cgroupOf(pods.shop);
    this.#borrowers = pods.borrowers.map(cgroupOf);
  }

  /** Starts the shop and the borrowers; resolves when all are running. */
  static async on(node: LendingNode): Promise<Tenants> {
    await node.cluster.apply(JSON.stringify(SHOP));
    const [shop] = await running(node, 'shop', 1);
    if (shop === undefined) throw new Error('the production job (the shop) has no Pod');
    const fromMs = performance.now();
    const seconds = (): number => Math.round((performance.now() - fromMs) / 1000);
    await node.cluster.apply(JSON.stringify(BORROWER));
    const isLent = async (): Promise<true | undefined> => (await lentMillis(node)) > 0 || undefined;
    await waitFor('idle CPU to be lent', isLent, WAIT_OPTIONS);
    const lentAfterSeconds = seconds();
    const borrowers = await running(node, 'borrower', BORROWERS);
    return new Tenants(
      node,
      { shop, borrowers },
      { lentAfterSeconds, borrowedAfterSeconds: seconds() },
    );
  }

  /** Resolves when at least `cpuMillis` is lent. The lent amount grows slowly. */
  async untilLent(cpuMillis: number): Promise<void> {
    const isLent = async (): Promise<true | undefined> =>
      (await lentMillis(this.#node)) >= cpuMillis || undefined;
    await waitFor(`${cpuMillis}m to be lent`, isLent, WAIT_OPTIONS);
  }

  /** Makes the shop count as fast as it can for `seconds`. Returns its count in thousands. */
  async work(seconds: number): Promise<number> {
    const exec = ['exec', '-n', NAMESPACE, this.#shop, '--'];
    const count = ['sh', '-c', COUNT, 'count', String(seconds)];
    const text = await this.#node.cluster.kubectl([...exec, ...count]);
    return text.split('\n').reduce((sum, line) => sum + Number(line), 0);
  }

  /** CPU time of the shop so far. */
  shopUsec(): number {
    return readPodCpu(files, this.#layout, this.#shopCgroup).cpuUsageUsec ?? 0;
  }

  /** Suspends the borrowers, so that they use no CPU but stay on the node. */
  async pauseBorrowers(): Promise<void> {
    await signal(this.#borrowers, 'SIGSTOP');
  }

  async resumeBorrowers(): Promise<void> {
    await signal(this.#borrowers, 'SIGCONT');
  }

  /** Kills all processes of the shop. */
  async closeShop(): Promise<void> {
    await signal([this.#shopCgroup], 'SIGKILL');
  }

  /**
   * Whether every borrower has a CPU quota set by the actuator (`ours`), or no borrower has a quota
   * (`none`).
   */
  areBorrowers(limited: 'ours' | 'none'): boolean {
    return this.#borrowers.every(
      ({ path }) => readLimit(files, this.#layout, path)?.kind === limited,
    );
  }

  /**
   * Returns the last eviction recorded in the borrower job's status. Returns undefined while all
   * borrowers are running.
   */
  async evicted(): Promise<Eviction | undefined> {
    const key = { name: 'borrower', namespace: NAMESPACE };
    const { status } = await this.#node.kube.get<AdhocJobObject>(ADHOC_JOBS, key);
    const record = status?.preempted?.at(-1);
    if (record === undefined) return undefined;
    const pods = await podsOf(this.#node, 'borrower');
    const isThere = pods.some(
      ({ metadata: { name, deletionTimestamp } }) =>
        record.pod === `${NAMESPACE}/${name}` && deletionTimestamp === undefined,
    );
    return isThere ? undefined : { by: record.by, rule: record.rule, message: record.message };
  }
}

async function signal(cgroups: readonly PodCgroup[], name: NodeJS.Signals): Promise<void> {
  for (const { path } of cgroups)
    for (const pid of await cgroupProcesses(path))
      try {
        process.kill(pid, name);
      } catch {
        // The process has already exited.
      }
}

async function lentMillis(node: LendingNode): Promise<number> {
  const { status } = await node.kube.get<AgentObject>(AGENTS, { name: node.node.name });
  return status?.revocable?.cpuMillis ?? 0;
}

async function podsOf(node: LendingNode, job: string): Promise<readonly Pod[]> {
  const labelSelector = `${LABEL.job}=${job}`;
  return (await node.kube.list<Pod>(PODS, { namespace: NAMESPACE, labelSelector })).items;
}

async function running(node: LendingNode, job: string, count: number): Promise<readonly Pod[]> {
  const check = async (): Promise<readonly Pod[] | undefined> => {
    const pods = (await podsOf(node, job)).filter(({ status }) => status?.phase === 'Running');
    return pods.length === count ? pods : undefined;
  };
  return await waitFor(`${count} Pods of ${job} to run`, check, WAIT_OPTIONS).catch(
    async (cause: unknown) => {
      const seen = await node.cluster.kubectl(['get', 'sj,aj,pods,magent', '-o', 'wide']);
      throw new Error(`${job} does not run:\n${seen}`, { cause });
    },
  );
}
