import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { type ExecResult, tryExec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { describeLaterRelease } from './laterRelease.ts';

/**
 * Tests Helm releases on a cluster without nodes. No Pod ever starts, just as when an image cannot
 * be pulled.
 */

const CHART = join(REPOSITORY, 'charts', 'mezzo');

let cluster: TestCluster;
let binaries: Awaited<ReturnType<typeof loadBinaries>>;

const loadBinaries = () => ensureAssets(['helm', 'helm3']);

beforeAll(async () => {
  binaries = await loadBinaries();
  cluster = await startTestCluster({
    controllerManagerArgs: ['--use-service-account-credentials=true'],
  });
}, 20 * 60_000);

afterAll(async () => {
  await cluster?.stop();
});

const helm = (version: 'helm' | 'helm3', ...args: readonly string[]): Promise<ExecResult> =>
  tryExec(binaries[version], [
    ...args,
    `--kubeconfig=${cluster.kubeconfigPath}`,
    '--namespace=mezzo-system',
  ]);
const install = (version: 'helm' | 'helm3', name: string, ...flags: readonly string[]) =>
  helm(
    version,
    'install',
    name,
    CHART,
    '--create-namespace',
    '--set=uninstall.startTimeoutSeconds=3',
    ...flags,
  );
const deployments = () => cluster.kubectl(['get', 'deployments', '-A', '-o', 'name']);

test.each(['helm', 'helm3'] as const)(
  'a release whose Pods never start can be uninstalled, and %s can then install a release with a new name',
  async (version) => {
    const first = await install(version, 'first', '--take-ownership');
    expect(first).toMatchObject({ code: 0 });
    const gone = await helm(version, 'uninstall', 'first');
    expect(gone.stderr).toContain('uninstallation completed with 1 error');
    expect(await deployments()).toBe('');

    expect((await install(version, 'second')).stderr).toContain('invalid ownership metadata');
    const second = await install(version, 'second', '--take-ownership');
    expect(second).toMatchObject({ code: 0 });
    expect(second.stdout).toContain('--take-ownership');
    await helm(version, 'uninstall', 'second', '--no-hooks');
  },
  120_000,
);

test('values may name a missing namespace: helm warns, and the next upgrade grants the permissions', async () => {
  const values = [
    '--set=operator.watchNamespaces={default,late},rbac.taskPrivileges.late={host-path}',
    '--set=rbac.followConfig.late.secrets={db},rbac.noticeSecrets.late={chat}',
    '--set=crds.enabled=false',
  ];
  const bindingsIn = async (namespace: string) =>
    (await cluster.kubectl(['get', 'rolebindings', '-n', namespace, '-o', 'name'])).match(/.+/g);
  const installed = await install('helm', 'early', ...values);
  expect(installed).toMatchObject({ code: 0 });
  expect(installed.stdout).toContain('namespaces that do not exist: late.');
  expect(await bindingsIn('default')).toHaveLength(2);
  await cluster.kubectl(['create', 'namespace', 'late']);
  const upgraded = await helm('helm', 'upgrade', 'early', CHART, ...values);
  expect(upgraded.stdout).not.toContain('do not exist');
  expect(await bindingsIn('late')).toHaveLength(5);
  await helm('helm', 'uninstall', 'early', '--no-hooks');
}, 120_000);

describeLaterRelease(() => cluster, helm);

test('the kubectl commands in the notes that helm install prints all work', async () => {
  const { stdout } = await install('helm', 'noted', '--take-ownership');
  const commands = [...stdout.matchAll(/^ +kubectl (get .+?)(?: +#.*)?$/gm)];
  expect(commands.length).toBeGreaterThan(1);
  for (const [, words = ''] of commands) await cluster.kubectl(words.split(' '));
}, 120_000);
