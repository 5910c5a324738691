import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { loadAll } from 'js-yaml';
import { readObjects } from '../../cli/src/import/fileFormat.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { startTestCluster, type TestCluster } from '../../local-cluster/testCluster.ts';
import { type OperatorEndpoints, startOperator } from '../../local-cluster/up/hostProcesses.ts';
import { installRelease } from '../../local-cluster/up/release.ts';
import { startPodCallers } from '../e2e/podCallers.ts';
import { until } from '../e2e/until.ts';
import { runMezzo } from '../support/mezzoCommand.ts';
import { type Drill, type Finding, none } from './drill.ts';
import { lackOf, neededBy } from './neededObjects.ts';
import { type Deployment, doorOf, standInsOf } from './standIns.ts';
import { updateAll } from './updateAll.ts';

const CALLS = 10_000;

export const move: Drill = {
  judges: `three or more Deployments, from the manifests whose paths follow, become jobs and get updates, while a Pod calls one of them by name: ${CALLS} calls, none fails`,
  async run(say, files = []) {
    const deployments = files.flatMap((file) => standInsOf(documentsOf(file)));
    const called = deployments.find((deployment) => doorOf(deployment) !== undefined)?.metadata
      .name;
    if (called === undefined)
      throw new Error(
        'name manifests, such as npm run drill -- move web.yaml; one Deployment must have a readiness probe and no claim',
      );
    const lacks = lackOf(deployments);
    if (lacks.length > 0) say(`this does not show all it should: they lack ${lacks.join(', ')}`);
    const cluster = await startTestCluster({
      realNodes: 2,
      dns: true,
      volumes: true,
      scheduler: true,
    });
    let operator: OperatorEndpoints | undefined;
    try {
      const { dir } = cluster;
      const { operator: kubeconfigPath } = await installRelease(cluster);
      operator = await startOperator({ dir, kubeconfigPath, lifetime: 'parent' });
      const findings = await moveAll(cluster, { deployments, called, say });
      return [none('what the Deployments lack to show it', lacks), ...findings];
    } finally {
      await operator?.process.stop();
      await cluster.stop();
    }
  },
};

/** Resolves `file` against the original directory, because npm changes to the package folder. */
function documentsOf(file: string): readonly unknown[] {
  const path = resolve(process.env['INIT_CWD'] ?? '', file);
  return readObjects(path);
}

const listOf = (items: readonly object[]): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'List', items });

async function moveAll(
  cluster: TestCluster,
  {
    deployments,
    called,
    say,
  }: {
    readonly deployments: readonly Deployment[];
    /** Name of the Deployment that receives the calls. */
    readonly called: string;
    readonly say: (line: string) => void;
  },
): Promise<readonly Finding[]> {
  const { kubectl } = cluster;
  await cluster.apply(listOf([...neededBy(deployments), ...deployments.flatMap(serviceOf)]));
  await cluster.apply(listOf(deployments));
  for (const { metadata } of deployments)
    await kubectl(['rollout', 'status', `deployment/${metadata.name}`, '--timeout=110s']);
  await answers(cluster, called);
  say(`${deployments.length} Deployments run; a Pod calls ${called} from now on`);
  const callers = await startPodCallers(kubectl, `http://${called}/`);

  const file = join(cluster.dir, 'deployments.json');
  await writeFile(file, listOf(deployments));
  const importing = ['import', 'deployment', file, '--role', '*', '--take-over'];
  const written = await runMezzo(cluster.kubeconfigPath, importing);
  const jobs = loadAll(written).map((job) => (job as KubeObject).metadata.name);
  say(`${jobs.join(', ')} are jobs`);
  // Keep rolling out updates, because calls only count while instances are being replaced.
  for (let version = 2; version === 2 || (await callers.calls()) < CALLS; version += 1) {
    say(`each job gets version ${version}`);
    await updateAll(cluster, jobs, version);
  }
  const left = (await kubectl(['get', 'deployments', '-o', 'name'])).split('\n').filter(Boolean);
  return [
    ...judge(await callers.stop(CALLS), called),
    none('Deployments that did not become jobs', left),
  ];
}

function serviceOf(deployment: Deployment): readonly object[] {
  const targetPort = doorOf(deployment);
  if (targetPort === undefined) return [];
  const { metadata, spec } = deployment;
  const selector = spec.template.metadata?.labels;
  const ports = [{ port: 80, targetPort }];
  return [{ apiVersion: 'v1', kind: 'Service', metadata, spec: { selector, ports } }];
}

/** Resolves once the Service responds. A short delay at the start is not a failure. */
async function answers({ kubectl }: TestCluster, service: string): Promise<void> {
  const address = await kubectl(['get', 'service', service, '-o', 'jsonpath={.spec.clusterIP}']);
  const call = (): Promise<Response | undefined> =>
    fetch(`http://${address}/`).catch(() => undefined);
  await until(`${service} to answer`, async () => (await call())?.ok === true);
}

const FAILED = /^failed with \d+$/;

/** `page` is the response body of a successful call. */
function judge(counts: ReadonlyMap<string, number>, page: string): readonly Finding[] {
  const reasons = [...counts.keys()].filter((answer) => answer !== page && !FAILED.test(answer));
  const failed = [...counts]
    .filter(([answer]) => FAILED.test(answer))
    .reduce((sum, [, count]) => sum + count, 0);
  const calls = (counts.get(page) ?? 0) + failed;
  return [
    { what: 'calls', seen: `${calls}`, right: `at least ${CALLS}`, isRight: calls >= CALLS },
    {
      what: 'calls that failed',
      seen: failed === 0 && reasons.length === 0 ? 'none' : `${failed}: ${reasons.join('; ')}`,
      right: 'none',
      isRight: failed === 0 && reasons.length === 0,
    },
  ];
}
