import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { AGENT_REPORT_PATH } from '../../../common/schema/http/agentReport.ts';
import { ROLES, SERVICE_JOBS, type ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { servedMetrics } from '../../support/servedMetrics.ts';
import { eventually, OperatorCluster, type OperatorProcess, template } from './operatorCluster.ts';

let all: OperatorCluster;
let operator: OperatorProcess;

beforeAll(async () => {
  all = await OperatorCluster.start();
  await all.make(ROLES, 'web', { path: 'web' });
  operator = await all.startOperator('operator-1', ['--sizing-window-seconds', '14']);
}, 240_000);
afterAll(async () => {
  await all?.stop();
}, 60_000);

/** Sends the usage reports that the node agents would send for a job. */
async function report(job: string, cpuMillis: number): Promise<void> {
  for (const { metadata, spec } of await all.runningOf(job)) {
    const memoryBytes = 60 * 2 ** 20;
    const pod = { uid: metadata.uid, cpuMillis, memoryBytes, peakBytes: memoryBytes };
    const body = {
      node: spec.nodeName,
      atMs: Date.now(),
      nodeUsage: { cpuMillis, memoryBytes: 2 ** 30 },
      pods: [pod],
    };
    const response = await fetch(`${operator.url}${AGENT_REPORT_PATH}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
    expect(response.status).toBe(202);
  }
}

const oversized = async (): Promise<string | undefined> => {
  const { status } = await all.get<ServiceJobObject>(SERVICE_JOBS, 'shop');
  return status?.conditions?.find(({ type }) => type === 'Oversized')?.status;
};

test('a job that requests ten times its usage is reported as Oversized until its request is corrected', async () => {
  await all.make(SERVICE_JOBS, 'shop', { role: 'web', template: template('1') });
  await all.running('shop', 1);
  const reportsUntil = (wanted: string): Promise<true> =>
    eventually(`Oversized to be ${wanted}`, async () => {
      await report('shop', 100);
      return (await oversized()) === wanted ? true : undefined;
    });
  await reportsUntil('True');
  const { status } = await all.get<ServiceJobObject>(SERVICE_JOBS, 'shop');
  expect(status?.sizing).toMatchObject({ suggested: { cpus: '120m' }, saves: { cpus: '880m' } });
  const text = await (await fetch(`${operator.metricsUrl}/metrics`)).text();
  expect(text).toMatch(/^mezzo_job_saves_cpu_cores\{.*job="shop".*\} 0\.88$/m);
  const reply = await fetch(`${operator.url}/api/jobs`);
  const { jobs } = (await reply.json()) as { readonly jobs: readonly { readonly job: string }[] };
  expect(jobs.find(({ job }) => job === 'shop')).toMatchObject({
    sizing: { suggested: { cpus: '120m' }, saves: { cpus: '880m' }, oversized: true },
  });
  await all.change(SERVICE_JOBS, 'shop', { spec: { template: { resources: { cpus: '120m' } } } });
  await reportsUntil('False');
}, 180_000);

test('every metric that the operator serves is on the reference page', async () => {
  const page = await readFile(
    join(import.meta.dirname, '../../../docs/reference/metrics.md'),
    'utf8',
  );
  const served = servedMetrics(await (await fetch(`${operator.metricsUrl}/metrics`)).text());
  expect(Object.keys(served).length).toBeGreaterThan(50);
  for (const [name, { type, help }] of Object.entries(served)) {
    expect(page).toContain(`| \`${name}\` | ${type} |`);
    expect(page).toContain(help);
  }
}, 30_000);
