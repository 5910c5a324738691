import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { tryExec } from '../../../local-cluster/support/exec.ts';
import { kubeconfigOf } from '../../../sandbox/kubeReads.ts';
import { until } from '../../e2e/until.ts';
import { startTestSandbox, type TestSandbox } from '../../support/testSandbox.ts';

const MEZZO = join(import.meta.dirname, '../../../cli/mezzo.mjs');

const jobOf = (name: string): string =>
  JSON.stringify({
    apiVersion: 'mezzo.dev/v1alpha1',
    kind: 'ServiceJob',
    metadata: { name, labels: { 'mezzo.dev/priority': name } },
    spec: { role: '*', template: { image: 'busybox', resources: { cpus: 1, mem: '64Mi' } } },
  });

let sandbox: TestSandbox;
let scratch: string;
let kubectl: (...args: readonly string[]) => Promise<string>;
let mezzo: (...args: readonly string[]) => ReturnType<typeof tryExec>;

beforeAll(async () => {
  const assets = await ensureAssets(['kubectl']);
  sandbox = await startTestSandbox({ nodes: 1, manifests: [jobOf('one'), jobOf('two')] });
  scratch = mkdtempSync(join(tmpdir(), 'mezzo-kubectl-'));
  const kubeconfig = join(scratch, 'kubeconfig');
  writeFileSync(kubeconfig, kubeconfigOf(sandbox.kubeUrl));
  const flags = [`--kubeconfig=${kubeconfig}`, `--cache-dir=${scratch}`];
  kubectl = async (...args) => {
    const { stdout, stderr } = await tryExec(assets.kubectl, [...flags, ...args]);
    return stdout + stderr;
  };
  const PATH = `${dirname(assets.kubectl)}${delimiter}${process.env['PATH']}`;
  const env = { ...process.env, PATH, KUBECONFIG: kubeconfig, KUBECACHEDIR: scratch };
  mezzo = (...args) => tryExec(process.execPath, [MEZZO, ...args], { env });
  const events = `${sandbox.url}/kubernetes/apis/events.k8s.io/v1/events?fieldSelector=reason=SettingIgnored`;
  await until(
    'an event of each job',
    async () => /=one.*=two|=two.*=one/s.test(await (await fetch(events)).text()),
    10_000,
  );
}, 20 * 60_000);

afterAll(async () => {
  await sandbox?.stop();
  if (scratch !== undefined) rmSync(scratch, { recursive: true });
});

test("kubectl describe shows an object's own events", async () => {
  const shown = await kubectl('describe', 'servicejob', 'one');
  expect(shown).toMatch(/SettingIgnored .* mezzo.dev\/operator +ServiceJob one takes/);
  expect(shown).not.toContain('ServiceJob two');
});

test('kubectl get events selects by involvedObject.uid', async () => {
  const uid = await kubectl('get', 'servicejob', 'two', '--output=jsonpath={.metadata.uid}');
  const selector = `--field-selector=involvedObject.uid=${uid},reason=SettingIgnored`;
  const columns = '--output=jsonpath={.items[*].involvedObject.name}: {.items[*].message}';
  expect(await kubectl('get', 'events', selector, columns)).toMatch(/^two: ServiceJob two takes/);
});

test('mezzo job why gets an answer from the operator of the sandbox', async () => {
  const stdout = expect.stringContaining('of 1 instances run');
  expect(await mezzo('job', 'why', 'one')).toEqual({ code: 0, stdout, stderr: '' });
});
