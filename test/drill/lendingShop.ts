import { LABEL } from '../../common/model/labels.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { API_VERSION } from '../../common/schema/mezzoKinds.ts';
import { BUSYBOX_IMAGE } from '../../local-cluster/images/baseImages.ts';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import type { LendingNode } from '../support/lendingNode.ts';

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

/** The revocable job. Its Pods borrow enough that a busy shop needs some of it. */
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
      resources: { cpus: '300m', mem: '16Mi' },
      killGraceSeconds: 1,
    },
  },
};

/** A shell script that keeps every CPU busy for `$1` seconds. */
const SPIN =
  'for loop in $(seq $(($(nproc) + 1))); do timeout $1 sh -c "while :; do :; done" & done; wait';

/** Starts an idle production Pod, the shop, and borrowers. Resolves when all are running. */
export async function lendFromShop(
  node: LendingNode,
): Promise<{ work(seconds: number): Promise<unknown> }> {
  await node.cluster.apply(JSON.stringify(SHOP));
  const [shop] = await running(node, 'shop', 1);
  await node.cluster.apply(JSON.stringify(BORROWER));
  await running(node, 'borrower', BORROWERS);
  const exec = ['exec', '-n', NAMESPACE, shop?.metadata.name ?? '', '--', 'sh', '-c', SPIN, 'spin'];
  return { work: (seconds) => node.cluster.kubectl([...exec, String(seconds)]) };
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
