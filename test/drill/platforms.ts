import { join } from 'node:path';
import { load } from 'js-yaml';
import { ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { queriesOf } from '../../console/server/prometheus/queriesOf.ts';
import { ensureAssets } from '../../local-cluster/assets/ensure.ts';
import { Prometheus } from '../../local-cluster/prometheus.ts';
import { exec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import {
  eventually,
  NAMESPACE,
  OperatorCluster,
  type OperatorProcess,
  template,
} from '../integration/operator/operatorCluster.ts';
import { type Drill, equal, type Finding, none } from './drill.ts';

const [LINUX, WINDOWS, FARGATE] = ['mezzo-fake-1', 'mezzo-fake-2', 'mezzo-fake-3'] as const;
const FARGATE_MARK = 'eks.amazonaws.com/compute-type=fargate';
const FLAGS = ['--http-host=0.0.0.0', '--advertise-ip=::1', '--cluster-picks-user'];

const onIpv6 = (url: string): URL => new URL(url.replace('127.0.0.1', '[::1]'));

/** Renders one template of the chart for OpenShift. */
async function render(file: string): Promise<string> {
  const { helm } = await ensureAssets(['helm']);
  return await exec(helm, [
    'template',
    'mezzo',
    join(REPOSITORY, 'charts/mezzo'),
    '--namespace=mezzo-system',
    '--set=openshift.enabled=true,prometheusRule.enabled=true,dashboard.enabled=true',
    `--show-only=templates/${file}.yaml`,
  ]);
}

async function checkPods(all: OperatorCluster): Promise<readonly Finding[]> {
  await all.make(ROLES, 'web', { path: 'web' });
  await all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 4, template: template('250m') });
  const tasks = (await all.running('shop', 4)).map(({ spec }) => spec);
  for (const file of ['rbac/agent', 'agent/daemonset']) await all.cluster.apply(await render(file));
  const agents = await eventually('the status of the DaemonSet', async () => {
    const field = '--output=jsonpath={.status.desiredNumberScheduled}';
    return (
      Number(await all.cluster.kubectl(['get', 'ds/mezzo-agent', '-n', 'mezzo-system', field])) ||
      undefined
    );
  });
  return [
    equal('tasks on the Linux node', tasks.filter(({ nodeName }) => nodeName === LINUX).length, 4),
    equal(
      'tasks that name a user',
      tasks.filter(({ securityContext = {} }) => 'runAsUser' in securityContext).length,
      0,
    ),
    equal('nodes that are to run the agent', agents, 1),
  ];
}

/** Source: OpenShift's cluster-monitoring-operator, `assets/prometheus-user-workload`. */
async function checkMonitoring(
  all: OperatorCluster,
  leader: OperatorProcess,
): Promise<readonly Finding[]> {
  const { spec } = load(await render('monitoring/prometheusrule')) as { spec: object };
  const { data } = load(await render('monitoring/dashboard')) as { data: Record<string, string> };
  const [, panel = '""'] =
    /"expr": ("max by [^)]*\) \(mezzo_job_allocated_cpu.*")/.exec(data['mezzo-job.json'] ?? '') ??
    [];
  const ofPanel = String(JSON.parse(panel))
    .replace('$namespace', NAMESPACE)
    .replace('$job', 'shop');
  const chart = queriesOf(`job:ServiceJob/${NAMESPACE}/shop`).find(
    ({ series }) => series === 'allocated.cpus',
  );
  const authorization = { credentials: await all.scraperToken() };
  const jobs = { mezzo: { honor_labels: false, authorization } };
  const prometheus = await Prometheus.start(all.cluster.dir, JSON.stringify(spec), { jobs });
  try {
    await prometheus.scrape([
      { address: onIpv6(leader.metricsUrl).host, labels: { namespace: 'mezzo-system' } },
    ]);
    await eventually(
      'a scrape',
      async () => (await prometheus.valueOf('mezzo_job_allocated_cpu_cores')) === 1 || undefined,
    );
    return [
      equal("the job's CPUs in the console", await prometheus.valueOf(chart?.promql ?? ''), 1),
      equal("the job's CPUs in its dashboard", await prometheus.valueOf(ofPanel), 1),
      none(
        'rules that fail',
        (await prometheus.ruleHealth()).filter((health) => health === 'err'),
      ),
    ];
  } finally {
    await prometheus.stop();
  }
}

export const platforms: Drill = {
  async run() {
    const all = await OperatorCluster.start({ fakeNodes: 3 });
    try {
      const { kubectl } = all.cluster;
      await kubectl(['label', 'node', WINDOWS, 'kubernetes.io/os=windows', '--overwrite']);
      await kubectl(['label', 'node', FARGATE, FARGATE_MARK]);
      await kubectl(['taint', 'node', FARGATE, `${FARGATE_MARK}:NoSchedule`]);
      const leader = await all.startOperator('leader', FLAGS, { checksCallers: true });
      return [...(await checkPods(all)), ...(await checkMonitoring(all, leader))];
    } finally {
      await all.stop();
    }
  },
};
