import { beforeAll, describe, expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { AgentObject } from '../../../common/schema/mezzoKinds.ts';
import {
  CHART,
  type ChartCluster,
  eventually,
  installChart,
  NAMESPACE,
  RELEASE,
} from './cluster.ts';
import { LastingJobs } from './lastingJobs.ts';

interface List<T> {
  readonly items: readonly T[];
}

let cluster: ChartCluster;
let notes: string;

/** What runs, and what a user sees, where the chart is installed with its defaults. Leaves the release there. */
export function installedSuite(shared: () => ChartCluster): void {
  const jobs = new LastingJobs(shared);

  describe('installed with its defaults', () => {
    beforeAll(async () => {
      cluster = shared();
      notes = await installChart(cluster);
      await jobs.start();
    }, 400_000);

    test('operator and agent run as containers on the real kubelets', async () => {
      // Helm does not wait for the Pods that it replaces to end.
      await eventually('two agents and two operators', 60_000, async () => {
        const { items } = await cluster.get<List<Pod>>('pods', '-n', NAMESPACE);
        const running = items
          .filter(({ status }) => status?.phase === 'Running')
          .flatMap(({ metadata }) => metadata.labels?.['app.kubernetes.io/component'] ?? [])
          .toSorted()
          .join();
        return running === 'agent,agent,operator,operator' || running;
      });
      const user = ['exec', '-n', NAMESPACE, 'deploy/mezzo-operator', '--', 'node', '-p'];
      expect((await cluster.kubectl([...user, 'process.getuid()'])).trim()).toBe('65532');
    });

    test('each node is an Agent whose agent found its hardware', async () => {
      await eventually('hardware of both agents', 60_000, async () => {
        const { items } = await cluster.get<List<AgentObject>>('agents.mezzo.dev');
        const found = items.filter(({ status }) => status?.hardware !== undefined);
        return found.length === 2 || `${items.length} agents: ${JSON.stringify(items)}`;
      });
    }, 90_000);

    test('every command that its notes print works, helm test among them', async () => {
      const lines = [...notes.matchAll(/^ {2}(kubectl|helm) (.+?)(?: +#.*)?$/gm)];
      const printed = await Promise.all(
        lines.map(([, program, words = '']) =>
          program === 'helm'
            ? cluster.helm('helm', ...words.split(' '))
            : cluster.kubectl(words.split(' ')),
        ),
      );
      expect(printed.length).toBeGreaterThan(4);
      expect(printed.join('')).toMatch(/Phase: +Succeeded/);
    }, 240_000);

    test('its notes say that no journal is kept where somebody has to make the volumes', () => {
      expect(notes).toContain('No journal is kept');
    });

    test('the operator was refused nothing that it asked of the API server', async () => {
      const logs = ['logs', '-n', NAMESPACE, '--prefix', '--tail=-1', '-l'];
      for (const component of ['operator', 'agent']) {
        const text = await cluster.kubectl([...logs, `app.kubernetes.io/component=${component}`]);
        expect(text).not.toBe('');
        expect(text.split('\n').filter((line) => /forbidden/i.test(line))).toEqual([]);
      }
    });

    test(
      'a job in a namespace that is taken from the operator says so, and goes on seconds after it is back',
      async () => {
        const before = await jobs.runs();
        const serve = (namespaces: string): Promise<string> => {
          const upgrade = ['upgrade', RELEASE, CHART, `--namespace=${NAMESPACE}`, '--reuse-values'];
          return cluster.helm(
            'helm',
            ...upgrade,
            `--set-json=operator.watchNamespaces=${namespaces}`,
          );
        };
        await jobs.expectOneMore(before);
        await serve('["kube-public"]');
        await expectRight('no');
        await jobs.scaleBy(-1);
        const reason =
          'False Mezzo may not patch pods in namespace default: the chart value operator.watchNamespaces leaves it out';
        await jobs.expectReady(reason);
        await serve('[]');
        await expectRight('yes');
        await jobs.expectReady('True');
        expect(await jobs.runs()).toEqual(before);
      },
      10 * 60_000,
    );
  });
}

/** The API server learns of a binding some time after Helm has written it, on a busy machine much later. */
async function expectRight(answer: 'yes' | 'no'): Promise<void> {
  const operator = `--as=system:serviceaccount:${NAMESPACE}:mezzo-operator`;
  const asked = ['auth', 'can-i', 'patch', 'pods', '-n', 'default', operator];
  await eventually(`the API server to answer ${answer}`, 180_000, async () => {
    // kubectl fails where the answer is no.
    const text = await cluster.kubectl(asked).catch((error: Error) => error.message);
    return text.trim().endsWith(answer) || text;
  });
}
