import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { NAMESPACE_ROLE } from '../../common/model/guest.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { BUSYBOX_IMAGE } from '../../local-cluster/images/baseImages.ts';
import { admitNamespace } from '../../local-cluster/up/gate.ts';
import { runMezzo } from '../support/mezzoCommand.ts';
import {
  type ChartCluster,
  eventually,
  installChart,
  lastWords,
  startChartCluster,
} from './chart/cluster.ts';
import { listOf, quotaOf, roleOf, sleepers } from './chart/manifests.ts';
import { realNodesSuite } from './realNodes.ts';

// What Mezzo is for, as one story on one node. Each test continues from the one before.

const MINUTE = 60_000;

realNodesSuite('teams share a real node through the chart', () => {
  let cluster: ChartCluster;
  beforeAll(async () => {
    cluster = await startChartCluster({ realNodes: 1, volumes: false });
    await installChart(cluster, '--set=operator.replicas=1');
  }, 10 * MINUTE);
  afterAll(() => cluster?.stop(), 2 * MINUTE);

  const until = (what: string, check: () => Promise<true | string>): Promise<void> =>
    eventually(what, 2 * MINUTE, check, () => lastWords(cluster));

  const phasesOf = async (selector: string): Promise<string> =>
    (await cluster.reader.list<Pod>(PODS, selector)).map(({ status }) => status?.phase).join();

  const expectPhases = (selector: string, wanted: string): Promise<void> =>
    until(`the Pods with ${selector} to be "${wanted}"`, async () => {
      const phases = await phasesOf(selector);
      return phases === wanted || phases;
    });

  const limit = (cpus: string): object => quotaOf('eng', { limits: { cpus } });
  const WEB = 'mezzo.dev/job=web';

  test(
    'a job runs as many instances as its quota allows, and says why the others wait',
    async () => {
      const job = sleepers('ServiceJob', { name: 'web', role: 'eng', instances: 3, cpus: '100m' });
      await cluster.apply(listOf(roleOf('eng'), limit('250m')));
      await cluster.kubectl([
        'wait',
        '--for=condition=Ready',
        'quotas.mezzo.dev/eng',
        '--timeout=110s',
      ]);
      await cluster.apply(listOf(job));
      await expectPhases(WEB, 'Running,Running');
      await until('the reason', async () => {
        const why = await runMezzo(cluster.kubeconfigPath, ['job', 'why', 'web']);
        return why.includes('1 waits: role eng is at its limit') || why;
      });
      expect(await phasesOf(WEB)).toBe('Running,Running');
    },
    6 * MINUTE,
  );

  test('the waiting instance starts when the limit is raised', async () => {
    await cluster.apply(listOf(limit('300m')));
    await expectPhases(WEB, 'Running,Running,Running');
  });

  test(
    'an ordinary Pod waits under the same limit, and runs when the job makes room',
    async () => {
      await cluster.kubectl(['annotate', 'namespace', 'default', `${NAMESPACE_ROLE}=eng`]);
      await admitNamespace(cluster, 'default');
      const container = { name: 'main', image: BUSYBOX_IMAGE, command: ['sleep', '600'] };
      const spec = { containers: [{ ...container, resources: { requests: { cpu: '100m' } } }] };
      const metadata = { name: 'guest', namespace: 'default', labels: { app: 'guest' } };
      await cluster.apply(listOf({ apiVersion: 'v1', kind: 'Pod', metadata, spec }));
      await until('the reason', async () => {
        const why = await runMezzo(cluster.kubeconfigPath, ['job', 'why', 'pod/guest']);
        return why.includes('role eng is at its limit') || why;
      });
      expect(await phasesOf('app=guest')).toBe('Pending');
      await cluster.kubectl(['scale', 'sj/web', '--replicas=2']);
      await expectPhases('app=guest', 'Running');
    },
    6 * MINUTE,
  );

  test('deleting the job stops its tasks', async () => {
    await cluster.kubectl(['delete', 'sj/web', '--wait=false']);
    await expectPhases(WEB, '');
  });
});
