import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { mutatingPolicyVersion } from '../../../local-cluster/up/apply.ts';
import {
  CHART,
  type ChartCluster,
  eventually,
  installChart,
  NAMESPACE,
  RELEASE,
} from './cluster.ts';
import { LastingJobs } from './lastingJobs.ts';

const STEP_MS = 400_000;
const WAITING = ['--namespace', NAMESPACE, '--wait', '--timeout=8m'];
/** Release name for the second installation. It differs from the first release's name. */
const AGAIN = 'again';

let cluster: ChartCluster;

/** Lists all objects with a release's labels, in any namespace. */
async function leftovers(release: string): Promise<readonly string[]> {
  const hasMutatingPolicies = (await mutatingPolicyVersion(cluster.kubectl)) !== undefined;
  const kinds =
    'deployments,daemonsets,jobs,pods,services,serviceaccounts,configmaps,poddisruptionbudgets,networkpolicies,' +
    'roles.rbac.authorization.k8s.io,rolebindings,clusterroles,clusterrolebindings,' +
    'validatingadmissionpolicies,validatingadmissionpolicybindings,mutatingwebhookconfigurations' +
    (hasMutatingPolicies ? ',mutatingadmissionpolicies,mutatingadmissionpolicybindings' : '');
  const selector = `app.kubernetes.io/instance=${release}`;
  return await names(kinds, '-A', '-l', selector);
}

async function names(...args: readonly string[]): Promise<readonly string[]> {
  const output = await cluster.kubectl(['get', ...args, '-o', 'name']);
  return output.split('\n').filter((name) => name !== '');
}

const crds = async (): Promise<readonly string[]> =>
  (await names('customresourcedefinitions')).filter((name) => name.endsWith('.mezzo.dev'));

/**
 * Tests an uninstall that keeps the users' objects, then an uninstall that deletes them too. Leaves
 * the cluster without Mezzo.
 */
export function uninstallSuite(shared: () => ChartCluster): void {
  const jobs = new LastingJobs(shared);

  describe('uninstalling, reinstalling and removing completely', () => {
    beforeAll(async () => {
      cluster = shared();
      const crdFiles = join(REPOSITORY, 'crds');
      await cluster.kubectl(['apply', '--server-side', '--force-conflicts', '-f', crdFiles]);
      await installChart(cluster, '--set=crds.enabled=false');
      await jobs.start();
    }, STEP_MS);

    test(
      'uninstalling a release but not its CRDs keeps jobs and tasks, and leaves no object waiting for the operator',
      async () => {
        const before = await jobs.runs();
        await cluster.helm('helm', 'uninstall', RELEASE, ...WAITING);
        // Helm does not wait for the Pods of deleted workloads to end.
        await eventually('nothing of the release left', 60_000, async () => {
          const left = await leftovers(RELEASE);
          return left.length === 0 || left.join(', ');
        });
        expect(await crds()).toHaveLength(12);
        expect(await names('leases', '-n', NAMESPACE)).toEqual([]);
        expect(await jobs.runs()).toEqual(before);
        for (const { metadata } of await jobs.pods()) expect(metadata.finalizers ?? []).toEqual([]);
        expect(JSON.stringify(await cluster.get('nodes'))).not.toContain('mezzo.dev/revocable');
      },
      STEP_MS,
    );

    test(
      'helm 3 installs a new release over the remaining objects, and the operator adopts the running tasks',
      async () => {
        const before = await jobs.runs();
        const install = ['install', AGAIN, CHART, '--take-ownership', ...WAITING];
        await cluster.helm('helm3', ...install, ...cluster.values, '--set=crds.keep=false');
        await jobs.expectOneMore(before);
      },
      STEP_MS,
    );

    test(
      'helm 3 upgrades and tests the release',
      async () => {
        const before = await jobs.runs();
        const upgrade = ['upgrade', AGAIN, CHART, '--reuse-values', ...WAITING];
        await cluster.helm('helm3', ...upgrade, '--set=operator.replicas=1');
        const output = await cluster.helm('helm3', 'test', AGAIN, '-n', NAMESPACE, '--timeout=3m');
        expect(output).toMatch(/Phase: +Succeeded/);
        expect(await jobs.runs()).toEqual(before);
      },
      STEP_MS,
    );

    test(
      'uninstalling with crds.keep=false leaves nothing',
      async () => {
        await cluster.helm('helm3', 'uninstall', AGAIN, ...WAITING);
        await eventually('nothing left', 60_000, async () => {
          const tasks = Object.keys(await jobs.runs());
          const left = [...(await leftovers(AGAIN)), ...(await crds()), ...tasks];
          return left.length === 0 || left.join(', ');
        });
      },
      STEP_MS,
    );
  });
}
