import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { minorVersion, OLDEST_KUBERNETES } from '../../local-cluster/assets/kubernetesVersions.ts';
import { BUSYBOX_IMAGE } from '../../local-cluster/images/baseImages.ts';
import { startFakeNodes } from '../../local-cluster/nodes/fakeNodes.ts';
import { admitNamespace } from '../../local-cluster/up/gate.ts';
import { deployment, podTemplate } from '../integration/operator/kubeScheduler/workloads.ts';
import { runMezzo } from '../support/mezzoCommand.ts';
import { CHART, type ChartCluster, installChart, startChartCluster } from './chart/cluster.ts';
import { listOf, quotaOf, roleOf, sleepers } from './chart/manifests.ts';
import { realNodesSuite } from './realNodes.ts';

// This test needs the old Kubernetes binaries. A newer API server with --emulated-version accepts
// CRDs that the old server rejects.

const MINUTE = 60_000;

realNodesSuite('on the oldest Kubernetes that the chart allows', () => {
  let cluster: ChartCluster;
  beforeAll(async () => {
    cluster = await startChartCluster({ realNodes: 1, assets: { kubernetes: OLDEST_KUBERNETES } });
  }, 10 * MINUTE);
  afterAll(() => cluster?.stop(), 2 * MINUTE);

  test('the API server and kubelet run the oldest Kubernetes version that Chart.yaml allows', async () => {
    const chart = load(await readFile(join(CHART, 'Chart.yaml'), 'utf8'));
    const oldest = minorVersion((chart as { kubeVersion: string }).kubeVersion);
    const server = JSON.parse(await cluster.kubectl(['get', '--raw', '/version'])) as object;
    expect(server).toMatchObject({ minor: String(oldest) });
    const kubelet = ['get', 'nodes', '-o', 'jsonpath={..nodeInfo.kubeletVersion}'];
    expect(minorVersion(await cluster.kubectl(kubelet))).toBe(oldest);
  });

  test(
    'helm installs the chart, and a job runs under a quota',
    async () => {
      await installChart(cluster, '--set=operator.replicas=1');
      const job = sleepers('ServiceJob', { name: 'web', role: 'eng', instances: 2 });
      await cluster.apply(listOf(roleOf('eng'), quotaOf('eng', { limits: { cpus: '1' } }), job));
      await cluster.kubectl(['wait', '--for=condition=Ready', 'sj/web', '--timeout=110s']);
      const phases = ['pods', '-l', 'mezzo.dev/job=web', '-o', 'jsonpath={.items[*].status.phase}'];
      expect(await cluster.kubectl(['get', ...phases])).toBe('Running Running');
    },
    8 * MINUTE,
  );

  test(
    "ordered processes run in an image without libraries, under the runner from the chart's image",
    async () => {
      await cluster.apply(
        await readFile(join(CHART, '../../examples/jobs/processes.yaml'), 'utf8'),
      );
      await cluster.kubectl(['wait', '--for=condition=Ready', 'sj/site', '--timeout=110s']);
      const status = await runMezzo(cluster.kubeconfigPath, ['task', 'status', 'site']);
      expect(status).toMatch(/fetch +0 +Succeeded .*\nserve +0 +Running /);
      await cluster.kubectl(['delete', 'sj/site', '--wait=false']);
    },
    3 * MINUTE,
  );

  test(
    "the webhook gates new Pods, through the chart's Service and certificate",
    async () => {
      await admitNamespace(cluster, 'default');
      const run = ['run', 'guest', '--image=guest', '--dry-run=server'];
      expect(await cluster.kubectl([...run, '-o=jsonpath={..schedulingGates[*].name}'])).toBe(
        'mezzo.dev/admission',
      );
    },
    2 * MINUTE,
  );

  test(
    'a released Pod runs on the kubelet',
    async () => {
      await cluster.kubectl([
        'run',
        'guest',
        `--image=${BUSYBOX_IMAGE}`,
        '--command',
        'sleep',
        '600',
      ]);
      await cluster.kubectl(['wait', '--for=condition=Ready', 'pod/guest', '--timeout=110s']);
      expect(await cluster.kubectl(['get', 'pods', '-l=mezzo.dev/admitted', '-o=name'])).toBe(
        'pod/guest\n',
      );
    },
    2 * MINUTE,
  );

  test(
    'kube-scheduler binds each Pod to the nominated one of three equal nodes',
    async () => {
      const nodes = await startFakeNodes(cluster, { count: 3 });
      try {
        const spec = { nodeSelector: { 'mezzo.dev/fake-node': 'true' } };
        await cluster.apply(listOf(deployment(podTemplate('shop', { cpu: '100m', spec }), 10)));
        await cluster.kubectl(['rollout', 'status', 'deployment/shop', '--timeout=110s']);
        const read = (path: string) =>
          cluster.kubectl(['get', 'pods', '-l=app=shop', `-o=jsonpath={.items[*].${path}}`]);
        const bound = await read('spec.nodeName');
        expect(bound.split(' ')).toHaveLength(10);
        expect(await read('metadata.annotations.mezzo\\.dev/agent')).toBe(bound);
        expect(await read('status.nominatedNodeName')).toBe(bound);
      } finally {
        await nodes.stop();
      }
    },
    3 * MINUTE,
  );
});
