import { beforeAll, expect, test } from '@jest/globals';
import { POD_AUTOSCALERS } from '../../../common/schema/kubeKinds.ts';
import type { Pod, PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { tryExec } from '../../../local-cluster/support/exec.ts';
import type { Deployment } from '../../simulation/guests/controllers.ts';
import { GuestWorld } from '../../simulation/guests/guestWorld.ts';
import { autoscalerOf } from '../../support/autoscalerOf.ts';
import { runbookCommands, ScrapedCluster } from './scrapedCluster.ts';

// The whole operator runs in simulated time, promtool evaluates the chart's rules over its metrics,
// and the commands come from the runbooks. With MEZZO_TRANSCRIPT=1 the test prints them.

const ASSETS_TIMEOUT_MS = 20 * 60_000;
const CPU_MILLIS: Readonly<Record<string, number>> = { web: 300, api: 200, crunch: 900 };

/** `web` has its peak before the rollout and before the change of leader. */
function usageOf({ metadata }: Pod, minute: number) {
  const app = metadata.labels?.['app'] ?? '';
  const cpuMillis = app === 'web' && minute === 30 ? 340 : (CPU_MILLIS[app] ?? 0);
  return { cpuMillis, memoryBytes: 200 * 2 ** 20, peakBytes: 200 * 2 ** 20 };
}

const requesting = (cpu: string, memory: string) => ({
  podSpec: {
    containers: [{ name: 'main', image: 'app:1', resources: { requests: { cpu, memory } } }],
  },
});

let binaries: Readonly<Record<'promtool' | 'kubectl', string>>;
let cluster: ScrapedCluster;

beforeAll(async () => {
  binaries = await ensureAssets(['promtool', 'kubectl']);
}, ASSETS_TIMEOUT_MS);

function print(text: string): void {
  if (process.env['MEZZO_TRANSCRIPT'] === '1') process.stdout.write(`${text}\n\n`);
}

async function expectAlerts(when: string, states: Readonly<Record<string, string>>): Promise<void> {
  const alerts = Object.entries(states).map(
    ([name, state]) => `{alertname="${name}",alertstate="${state}",role="shop"}`,
  );
  expect(await cluster.checkAlerts(binaries.promtool, alerts)).toBe('');
  print(`# ${when}, promtool finds exactly these alerts on waste:\n${alerts.join('\n')}`);
}

/** Runs a command of a runbook for the role `shop`. Returns its text, and its rows by column. */
async function follow(command: string) {
  const line = command.replace('ROLE', 'shop');
  const text = await cluster.run(line);
  print(`$ ${line}\n${text}`);
  const [table = ''] = text.split('\n\n');
  const [titles = [], ...rows] = table.split('\n').map((row) => row.split(/ {2,}/));
  return {
    text,
    rows: rows.map((cells) => Object.fromEntries(titles.map((title, at) => [title, cells[at]]))),
  };
}

/** kubectl cannot reach the simulated API server, so it edits the manifest, which is rolled out. */
async function applyRemedy(command: string, deployment: Deployment, cpus = ''): Promise<void> {
  const { name, namespace, template } = deployment;
  const line = command
    .replace('NAMESPACE', namespace)
    .replace('NAME', name)
    .replace('CONTAINER', 'main')
    .replace('SUGGESTED', cpus);
  print(`$ ${line}`);
  const words = line.replace(`deployment/${name}`, '--local -f - -o json').split(' ').slice(1);
  const manifest = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace },
    spec: { template },
  };
  const { stdout, stderr } = await tryExec(binaries.kubectl, [...words, '--kubeconfig=/dev/null'], {
    input: JSON.stringify(manifest),
  });
  expect(stderr).toBe('');
  deployment.rollOut((JSON.parse(stdout) as { spec: { template: PodTemplateSpec } }).spec.template);
}

test('a team of Deployments follows the runbooks at the moment when the alerts fire', async () => {
  const world = await GuestWorld.start({ nodes: [16, 16], roles: { shop: {}, batch: {} } });
  const web = await world.deploy('shop/web', 4, requesting('2', '1Gi'));
  const api = await world.deploy('shop/api', 2, requesting('1', '2Gi'));
  await world.deploy('batch/crunch', 1, requesting('1', '256Mi'));
  world.api.create(POD_AUTOSCALERS, autoscalerOf('Deployment/shop/api', 40));
  cluster = new ScrapedCluster(world, usageOf);
  await cluster.passMinutes(120);
  web.rollOut();
  await cluster.passMinutes(220);
  world.leader.clock.kill();
  world.startOperator();
  print('# web was rolled out after 2h, and the leader was killed after 5h40m.');
  await cluster.passMinutes(30);
  await expectAlerts('After 6h9m', {
    AllocatedCpuUnused: 'pending',
    AllocatedMemoryUnused: 'pending',
  });
  await cluster.passMinutes(1);
  await expectAlerts('After 6h10m', {
    AllocatedCpuUnused: 'firing',
    AllocatedMemoryUnused: 'firing',
  });

  const [, list = '', suggest = '', ...others] = runbookCommands('AllocatedCpuUnused');
  const remedy = others.find((command) => command.startsWith('kubectl set resources deployment/'));
  if (remedy === undefined) throw new Error('the runbook no longer resizes a Deployment');
  expect((await follow(list)).rows).toMatchObject([{ JOB: 'web' }, { JOB: 'api' }]);
  const { rows, text } = await follow(suggest);
  const early = { KIND: 'Deployment', CONFIDENCE: 'Low', MEASURED: '6h' };
  expect(rows).toMatchObject([
    { ...early, JOB: 'web', 'CPU PEAK': '340m', 'CPU SUGGESTED': '510m' },
    { ...early, JOB: 'api', 'CPU PEAK': '200m', 'CPU SUGGESTED': '500m' },
  ]);
  expect(text).toContain('Deployment shop/api: HorizontalPodAutoscaler api aims at 40 %');
  await applyRemedy(remedy, web, rows[0]?.['CPU SUGGESTED']);
  await applyRemedy(remedy, api, rows[1]?.['CPU SUGGESTED']);
  await cluster.passMinutes(15);
  expect([web.running.length, api.running.length]).toEqual([4, 2]);
  await expectAlerts('A quarter of an hour after the remedy', { AllocatedMemoryUnused: 'firing' });

  const [listMemory = '', suggestMemory = ''] = runbookCommands('AllocatedMemoryUnused');
  expect((await follow(listMemory)).rows).toMatchObject([{ JOB: 'api' }, { JOB: 'web' }]);
  const memory = await follow(suggestMemory);
  expect(memory.rows).toMatchObject([
    { 'CPU REQUEST': '500m', 'MEM SUGGESTED': '2Gi', CONFIDENCE: 'Low', MEASURED: '6h' },
    { 'CPU REQUEST': '510m', 'MEM SUGGESTED': '1Gi', CONFIDENCE: 'Low', MEASURED: '6h' },
  ]);
  expect(memory.text).toContain('shop/web: 300Mi of memory would have been enough so far');
}, 900_000);
