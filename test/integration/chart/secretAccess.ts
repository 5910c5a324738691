import { describe, expect, test } from '@jest/globals';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { tryExec } from '../../../local-cluster/support/exec.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { SIZING_MAPS } from '../../../operator/src/jobs/sizing/guestRecords.ts';

const NAMESPACE = 'mezzo-system';
const OPERATOR = `system:serviceaccount:${NAMESPACE}:mezzo-operator`;

/** Tests what the chart lets the operator do with Secrets. */
export function describeSecretAccess(cluster: () => TestCluster): void {
  describe('Secrets', () => {
    test('the operator can read a Secret or ConfigMap only if its namespace has allowed it by name', async () => {
      const mayGet = async (what: string, namespace = 'open-config'): Promise<string> => {
        const question = ['auth', 'can-i', 'get', what, '-n', namespace, `--as=${OPERATOR}`];
        return (
          await tryExec((await ensureAssets(['kubectl'])).kubectl, [
            '--kubeconfig',
            cluster().kubeconfigPath,
            ...question,
          ])
        ).stdout.trim();
      };
      expect(await mayGet('secrets/db')).toBe('yes');
      for (const what of ['secrets/other', 'secrets', 'configmaps/db'])
        expect(await mayGet(what)).toBe('no');
      expect(await mayGet('secrets/db', 'web')).toBe('no');
      expect(await mayGet(`configmaps/${SIZING_MAPS.at(-1)}`, NAMESPACE)).toBe('yes');
    });

    test('the operator can restore a Secret of the chart, but create no other, and none that holds a token', async () => {
      const apply = (name: string, type: string): Promise<string> => {
        const annotations = { 'kubernetes.io/service-account.name': 'mezzo-agent' };
        const metadata = { name, namespace: NAMESPACE, annotations };
        const how = ['apply', '--server-side', '--dry-run=server', '-f', '-', `--as=${OPERATOR}`];
        return cluster().kubectl(
          how,
          JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata, type }),
        );
      };
      const name = 'mezzo-metrics-token';
      await cluster().kubectl(['delete', 'secret', name, '-n', NAMESPACE, '--ignore-not-found']);
      await expect(apply(name, 'Opaque')).resolves.toContain(name);
      await expect(apply('other', 'Opaque')).rejects.toThrow('forbidden');
      await expect(apply(name, 'kubernetes.io/service-account-token')).rejects.toThrow(
        'only Secrets of the types',
      );
    });
  });
}
