import { isIPv6 } from 'node:net';
import { BUSYBOX_IMAGE } from '../../../local-cluster/images/baseImages.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import {
  type ChartCluster,
  installChart,
  NAMESPACE,
  RELEASE,
  scraperOf,
  startChartCluster,
} from '../../e2e/chart/cluster.ts';
import { type Drill, equal, type Finding, none } from '../drill.ts';
import { checkFramework, type Operators } from './framework.ts';
import { becomes, call, podsOf, tokenOf } from './reading.ts';

const VALUES = [
  // These are the chart's defaults, with which the parts find each other by name.
  'service.clusterIP=,agent.reportUrl=,helmTest.operatorUrl=',
  'console.enabled=true,journal.store.enabled=true,journal.store.size=1Gi',
  'agent.mesosApi.enabled=true,agent.mesosApi.hostPort=true,agent.executorApi.enabled=true',
];

const OBJECTS = `
apiVersion: v1
kind: ServiceAccount
metadata: {name: drill}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: drill}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: drill, namespace: default}]
---
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: web}
spec: {path: web}
---
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: shop}
spec:
  role: web
  instances: 2
  discovery: {enabled: true}
  template:
    image: ${BUSYBOX_IMAGE}
    command: [sh, -c, 'cd /tmp; echo shop > index.html; exec httpd -f -p 8080']
    ports: [{name: http, containerPort: 8080}]
    health: {http: {path: /, port: http}, initialDelaySeconds: 1}
    resources: {cpus: 50m, mem: 32Mi}
`;

const COMPONENT = 'app.kubernetes.io/component';

async function metricOf(
  cluster: ChartCluster,
  ip: string,
  name: string,
): Promise<readonly number[]> {
  const headers = await scraperOf(cluster);
  const text = await (await call(`http://[${ip}]:8081/metrics`, { headers })).text();
  return [...text.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (.+)$`, 'gm'))].map(([, value]) =>
    Number(value),
  );
}

async function findOperators(cluster: ChartCluster): Promise<Operators | undefined> {
  const pods = await podsOf(cluster, '-n', NAMESPACE, '-l', `${COMPONENT}=operator`);
  const [first = '', second = ''] = pods.map(({ status }) => status?.podIP);
  for (const [leader, standby] of [
    [first, second],
    [second, first],
  ] as const)
    if ((await metricOf(cluster, leader, 'mezzo_leader')).includes(1)) return { leader, standby };
  return undefined;
}

async function checkJob(cluster: ChartCluster, leader: string): Promise<readonly Finding[]> {
  const { kubectl } = cluster;
  const ready = '--output=jsonpath={.status.conditions[?(@.type=="Ready")].status}';
  const wget = ['wget', '-qO-', 'http://shop:8080'];
  return [
    await becomes('the job with a health check is Ready', 'True', () =>
      kubectl(['get', 'sj/shop', ready]),
    ),
    await becomes('its answer to a Pod that calls it by name', 'shop', () =>
      kubectl(['exec', 'service/shop', '--', ...wget]),
    ),
    await becomes(
      'agents that report usage',
      2,
      async () => (await metricOf(cluster, leader, 'mezzo_agent_used_memory_bytes')).length,
    ),
    await becomes("the job's memory is measured", 'true', async () =>
      (await metricOf(cluster, leader, 'mezzo_job_used_memory_bytes')).some((bytes) => bytes > 0),
    ),
  ];
}

/** The console asks the operator for the activity, and the operator asks the journal's Pod. */
async function checkConsole(cluster: ChartCluster): Promise<Finding> {
  const { spec } = await cluster.get<{ spec: { clusterIP: string } }>(
    'service/mezzo-console',
    '-n',
    NAMESPACE,
  );
  const api = `http://[${spec.clusterIP}]:8090/console/api`;
  const login = await call(`${api}/session`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'sec-fetch-site': 'same-origin' },
    body: JSON.stringify({ token: await tokenOf(cluster) }),
  });
  const [cookie = ''] = (login.headers.get('set-cookie') ?? '').split(';');
  return await becomes("the console's activity names the job", 'true', async () => {
    const text = await (await call(`${api}/activity`, { headers: { cookie } })).text();
    return text.includes('shop') || text;
  });
}

async function checkRelease(cluster: ChartCluster): Promise<readonly Finding[]> {
  const ready = (await podsOf(cluster, '-n', NAMESPACE))
    .filter(({ status }) =>
      status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True'),
    )
    .flatMap(({ metadata }) => metadata.labels?.[COMPONENT] ?? []);
  const fields = '{..podIPs[*].ip} {..hostIPs[*].ip} {..clusterIPs[*]}';
  const addresses = await cluster.kubectl([
    'get',
    'pods,services',
    '-A',
    `--output=jsonpath=${fields}`,
  ]);
  const { code } = await cluster.tryHelm('helm', 'test', RELEASE, '-n', NAMESPACE, '--timeout=2m');
  return [
    equal(
      'ready Pods',
      ready.toSorted().join(),
      'agent,agent,console,journal,operator,operator,watchdog',
    ),
    none(
      'addresses that are not IPv6',
      addresses
        .trim()
        .split(/\s+/)
        .filter((ip) => ip !== 'None' && !isIPv6(ip)),
    ),
    equal('the exit code of helm test', code ?? undefined, 0),
  ];
}

export const ipv6: Drill = {
  async run(say) {
    const cluster = await startChartCluster({ ipFamily: 'IPv6', dns: true });
    try {
      say(`installing the chart at ${cluster.url}`);
      await installChart(cluster, ...VALUES.map((values) => `--set=${values}`));
      await cluster.apply(OBJECTS);
      const operators = await waitFor('a leader', () => findOperators(cluster), {
        timeoutMs: 60_000,
        pollMs: 500,
      });
      const findings = [
        ...(await checkJob(cluster, operators.leader)),
        await checkConsole(cluster),
        ...(await checkFramework(cluster, operators)),
        ...(await checkRelease(cluster)),
      ];
      say(await cluster.kubectl(['get', 'nodes,pods,services', '-A', '--output=wide']));
      return findings;
    } finally {
      await cluster.stop();
    }
  },
};
