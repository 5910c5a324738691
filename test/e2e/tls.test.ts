import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { MEZZO_IMAGE } from '../../images/build.ts';
import { addressIn } from '../../local-cluster/nodes/addressPlan.ts';
import type { Prometheus } from '../../local-cluster/prometheus.ts';
import { LAST_CHART, LAST_RELEASE, LAST_VERSION } from '../compat/release.ts';
import { runMezzo } from '../support/mezzoCommand.ts';
import {
  CHART,
  type ChartCluster,
  eventually,
  importLastImage,
  killInPod,
  lastWords,
  NAMESPACE,
  RELEASE,
  secretOf,
  startChartCluster,
} from './chart/cluster.ts';
import { listOf, roleOf, sleepers } from './chart/manifests.ts';
import { startMonitoring } from './chart/monitors.ts';
import { realNodesSuite } from './realNodes.ts';
import { TeamPods } from './tls/teamPods.ts';

// One release with the README's values and two operators, applied without Helm's help. Each test
// continues from the one before.

const STEP_MS = 10 * 60_000;
const README_VALUES = '--set=operator.sharing.reclaim=FairShare';

let cluster: ChartCluster;
let team: TeamPods;
let prometheus: Prometheus | undefined;
let service: string;
let ca: string;

const kubectl = (...args: readonly string[]) => cluster.kubectl(['-n', NAMESPACE, ...args]);
const until = (what: string, check: () => Promise<true | string>): Promise<void> =>
  eventually(what, 180_000, check, () => lastWords(cluster));

async function podsOf(component: string): Promise<readonly Pod[]> {
  const selector = `--selector=app.kubernetes.io/component=${component}`;
  return (await cluster.get<{ items: Pod[] }>('pods', '-n', NAMESPACE, selector)).items;
}

const addressesOf = async (component: string): Promise<readonly string[]> =>
  (await podsOf(component)).flatMap(({ status }) => status?.podIP ?? []);

const leaseField = (path: string): Promise<string> =>
  kubectl('get', 'lease/mezzo-operator', `-o=jsonpath={${path}}`);

/** `helm template | kubectl apply`. Resolves when only the new Pods are left. */
async function applyChart(chart: string, ...flags: readonly string[]): Promise<void> {
  const file = join(cluster.scratch, 'release.yaml');
  const template = [
    'template',
    RELEASE,
    chart,
    '-n',
    NAMESPACE,
    '--no-hooks',
    '--kube-version=1.34.3',
  ];
  await writeFile(
    file,
    await cluster.helm('helm', ...template, ...cluster.values, README_VALUES, ...flags),
  );
  await cluster.kubectl(['apply', '-f', file]);
  for (const part of ['deployment/mezzo-operator', 'daemonset/mezzo-agent'])
    await until(`the rollout of ${part}`, () =>
      kubectl('rollout', 'status', part, '--timeout=20s').then(() => true, String),
    );
  await until('the old operators to end', async () => {
    const { length } = await podsOf('operator');
    return length === 2 || `${length} operators`;
  });
}

/** The values for the journal and the console, in a cluster without DNS. */
const optionalParts = (): readonly string[] => [
  '--set=journal.store.enabled=true,journal.store.size=1Gi',
  `--set=journal.store.clusterIP=${addressIn(cluster.serviceCidr, 201)}`,
  `--set=console.enabled=true,console.extraArgs={--operator-url,https://${service}:8443}`,
];

realNodesSuite('TLS and tokens under default values', () => {
  beforeAll(async () => {
    cluster = await startChartCluster();
    service = addressIn(cluster.serviceCidr, 200);
    await importLastImage(cluster);
    await cluster.kubectl(['create', 'namespace', NAMESPACE]);
    const report = `agent.reportUrl=http://${service}:8080/agent/v1/report`;
    await applyChart(LAST_CHART, `--set=image.tag=${LAST_RELEASE},${report}`);
    team = new TeamPods(cluster);
    await team.prepare();
  }, 2 * STEP_MS);

  afterAll(async () => {
    await prometheus?.stop();
    await cluster?.stop();
  }, STEP_MS);

  test(
    `a framework on http:// keeps its tasks through the upgrade from ${LAST_VERSION}`,
    async () => {
      await team.startFramework('plain', `http://${service}:8080`);
      await team.run('plain', 'before');
      const before = await team.runs();
      expect(Object.keys(before)).toHaveLength(2);
      await applyChart(CHART);
      for (const { spec } of await podsOf('operator'))
        expect(spec.containers[0]?.image).toBe(`${MEZZO_IMAGE.repository}:${MEZZO_IMAGE.tag}`);
      await team.run('plain', 'after');
      expect(await team.runs()).toMatchObject(before);
      expect(await team.logOf('plain')).not.toContain('ended');
    },
    STEP_MS,
  );

  test(
    "a framework's Pod in another namespace runs a task over TLS",
    async () => {
      ca = await team.copyCa();
      await team.startFramework('secure', `https://${service}:8443`);
      await team.run('secure', 'first');
    },
    STEP_MS,
  );

  test(
    'a Pod without a token reads nothing from operators or node agents',
    async () => {
      const [operators, agents] = [await addressesOf('operator'), await addressesOf('agent')];
      const urls = (hosts: readonly string[], ...ends: readonly string[]) =>
        hosts.flatMap((host) => ends.map((end) => end.replace('HOST', host)));
      const api = [
        '/state',
        '/metrics/snapshot',
        '/flags',
        '/api/roles',
        '/api/tasks',
        '/api/health',
      ];
      // The standby redirects these, and Node verifies the leader for the address of its Pod.
      const reads = urls(
        operators,
        ...api.flatMap((path) => [`http://HOST:8080${path}`, `https://HOST:8443${path}`]),
      );
      const scrapes = [
        ...urls(operators, 'http://HOST:8080/metrics', 'http://HOST:8081/metrics'),
        ...urls(operators, 'https://HOST:8443/metrics', 'https://HOST:8444/metrics'),
        ...urls(agents, 'http://HOST:9102/metrics', 'http://HOST:9102/usage'),
      ];
      const health = [
        ...urls(operators, 'https://HOST:8443/version', 'http://HOST:8081/readyz'),
        ...urls(agents, 'http://HOST:9102/healthz'),
      ];
      const expectAll = async (asked: readonly string[], answer: RegExp): Promise<void> =>
        expect(await team.get('secure', asked)).toEqual(
          asked.map(() => expect.stringMatching(answer)),
        );
      expect([operators.length, agents.length]).toEqual([2, 2]);
      await expectAll(scrapes, /^401 .*-metrics-token/);
      await expectAll(health, /^200 /);
      await expectAll(reads, /^401 /);
      // A node agent's certificate is not valid for any address, nor for the operator's name.
      await expectAll(urls(agents, 'https://HOST:9103/metrics'), /ERR_TLS_CERT_ALTNAME_INVALID/);
    },
    STEP_MS,
  );

  test('the token of the monitors opens neither the API nor the API server', async () => {
    const token = await secretOf(cluster, 'mezzo-metrics-token', 'token');
    const leader = await leaseField('.metadata.annotations.mezzo\\.dev/leader-address');
    const statusOf = async (path: string): Promise<number> =>
      (await fetch(`http://${leader}${path}`, { headers: { authorization: `Bearer ${token}` } }))
        .status;
    expect(await statusOf('/metrics')).toBe(200);
    // The operator asks the API server about every other token.
    expect(await statusOf('/api/roles')).toBe(401);
  });

  test(
    'Prometheus, configured from the monitors, fires AllocatedCpuUnused',
    async () => {
      const idle = sleepers('ServiceJob', {
        name: 'idle',
        role: 'idle',
        instances: 2,
        cpus: '600m',
      });
      await cluster.apply(listOf(roleOf('idle'), idle));
      const started = await startMonitoring(cluster);
      prometheus = started;
      await until('two operators and two node agents to be scraped', async () => {
        const up = await started.valueOf('sum(up)');
        return up === 4 || `${up} up`;
      });
      await until('the alert', async () => {
        const alerts = await started.alerts('AllocatedCpuUnused');
        const firing = alerts.filter(({ state }) => state === 'firing');
        return (
          firing.map(({ labels }) => labels['role']).join() === 'idle' || JSON.stringify(alerts)
        );
      });
    },
    STEP_MS,
  );

  test(
    'after the leader is killed, the framework, the node agents and the command reach the next one',
    async () => {
      const before = await team.runs();
      const holder = await leaseField('.spec.holderIdentity');
      const leader = (await podsOf('operator')).find(({ metadata }) =>
        holder.startsWith(metadata.name),
      );
      await killInPod(cluster, leader?.metadata.uid ?? '', 'operator.mjs');
      await team.run('secure', 'second');
      expect(await leaseField('.spec.holderIdentity')).not.toBe(holder);
      expect(await team.runs()).toMatchObject(before);
      // A new leader knows usage only from new reports.
      await until('measured usage', async () => {
        const top = await runMezzo(cluster.kubeconfigPath, ['top', '-n', 'default']).catch(String);
        return /idle .* 1200m +\d+ +[1-9]\S* +64Mi/.test(top) || top;
      });
    },
    STEP_MS,
  );

  test(
    'one value closes the plain port, and applying the chart again keeps the CA',
    async () => {
      const before = await team.runs();
      await applyChart(CHART, '--set=tls.plainPort=false', ...optionalParts());
      const plain = (await addressesOf('operator')).map((host) => `http://${host}:8080/version`);
      expect(await team.get('secure', plain)).toEqual(['ECONNREFUSED', 'ECONNREFUSED']);
      await team.run('secure', 'third');
      expect(await team.runs()).toMatchObject(before);
      expect(await kubectl('get', 'configmap/mezzo-ca', '-o=jsonpath={.data.ca\\.crt}')).toBe(ca);
    },
    STEP_MS,
  );

  test(
    'the command reads from the journal, with TLS on both legs',
    async () => {
      await cluster.apply(
        listOf(sleepers('AdhocJob', { name: 'noted', role: 'idle', seconds: 1 })),
      );
      await until("the job's history", async () => {
        const history = ['task', 'history', 'noted', '-n', 'default'];
        const text = await runMezzo(cluster.kubeconfigPath, history).catch(String);
        return text.includes('FINISHED') || text;
      });
    },
    STEP_MS,
  );
});
