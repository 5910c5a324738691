import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { BUSYBOX_IMAGE } from '../../../local-cluster/images/baseImages.ts';
import { runMezzo } from '../../support/mezzoCommand.ts';
import { type ChartCluster, eventually, installChart, NAMESPACE } from './cluster.ts';
import { listOf, roleOf } from './manifests.ts';

const FAILING = {
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'AdhocJob',
  metadata: { name: 'fails', namespace: 'default' },
  spec: {
    role: 'fails',
    template: {
      image: BUSYBOX_IMAGE,
      imagePullPolicy: 'Never',
      command: ['sh', '-c', 'exit 3'],
      resources: { cpus: '20m', mem: '32Mi' },
    },
  },
};

/** Tests the journal that both operators share. The chart adds a Pod that stores it. */
export function journalSuite(cluster: () => ChartCluster): void {
  let authorization: string;

  /** True when both operators can report how the task ended. */
  async function isKnown(): Promise<true | string> {
    const selector = ['-n', NAMESPACE, '-l', 'app.kubernetes.io/component=operator'];
    const { items } = await cluster().get<{ readonly items: readonly Pod[] }>('pods', ...selector);
    const addresses = items.flatMap(({ metadata, status }) =>
      metadata.deletionTimestamp === undefined ? (status?.podIP ?? []) : [],
    );
    const answers = await Promise.all(addresses.map((address) => ask(address)));
    const knowing = answers.filter((answer) => answer === true);
    return knowing.length === 2 || JSON.stringify(answers);
  }

  async function ask(address: string): Promise<true | string> {
    const url = `http://${address}:8080/api/journal?kind=task&job=AdhocJob/default/fails`;
    const text = await fetch(url, { headers: { authorization } }).then(
      (response) => response.text(),
      String,
    );
    if (!text.startsWith('{"entries"')) return text;
    const { entries } = JSON.parse(text) as { readonly entries: readonly JournalEntry[] };
    const isThere = entries.some(
      ({ status, details }) => status === 'FAILED' && details['exitCode'] === 3,
    );
    return isThere || text;
  }

  describe('with a journal store Pod', () => {
    beforeAll(async () => {
      const address = cluster().serviceCidr.replace(/\.\d+\/\d+$/, '.201');
      await installChart(
        cluster(),
        '--set=journal.store.enabled=true,journal.store.size=1Gi',
        `--set=journal.store.clusterIP=${address}`,
      );
      const create = ['create', 'token', 'default', '-n', 'default', '--audience=mezzo'];
      authorization = `Bearer ${(await cluster().kubectl(create)).trim()}`;
      await cluster().apply(listOf(roleOf('fails'), FAILING));
    }, 400_000);

    test('both operator replicas report how a task ended, even after their Pods and the journal Pod are replaced', async () => {
      await eventually('both operators to know', 120_000, isKnown);
      const all = 'app.kubernetes.io/component in (operator, journal)';
      await cluster().kubectl(['delete', 'pods', '-n', NAMESPACE, '-l', all]);
      await eventually('both new operators to know', 180_000, isKnown);
    }, 400_000);

    test('mezzo journal backup saves the journal, and mezzo journal restore restores it', async () => {
      const file = join(cluster().scratch, 'saved.jsonl.gz');
      const journal = (verb: string): Promise<string> =>
        runMezzo(cluster().kubeconfigPath, ['journal', verb, file]);
      expect(await journal('backup')).toMatch(/^[1-9]\d* entries saved in /);
      expect(await journal('restore')).toMatch(/^[1-9]\d* entries copied$/m);
    }, 120_000);
  });
}
