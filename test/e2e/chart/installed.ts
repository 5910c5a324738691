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

/**
 * Tests the chart with its default values: the components that run and what a user sees. Leaves the
 * release installed.
 */
export function installedSuite(shared: () => ChartCluster): void {
  const jobs = new LastingJobs(shared);

  describe('the chart installed with its default values', () => {
    beforeAll(async () => {
      cluster = shared();
      notes = await installChart(cluster);
      await jobs.start();
    }, 400_000);

    test('operator and agent run as containers on the real kubelets', async () => {
      // Helm does not wait for the Pods that it replaces to end.
      await eventually('two agents, two operators and the watchdog', 60_000, async () => {
        const { items } = await cluster.get<List<Pod>>('pods', '-n', NAMESPACE);
        const running = items
          .filter(({ status }) => status?.phase === 'Running')
          .flatMap(({ metadata }) => metadata.labels?.['app.kubernetes.io/component'] ?? [])
          .toSorted()
          .join();
        return running === 'agent,agent,operator,operator,watchdog' || running;
      });
      const user = ['exec', '-n', NAMESPACE, 'deploy/mezzo-operator', '--', 'node', '-p'];
      expect((await cluster.kubectl([...user, 'process.getuid()'])).trim()).toBe('65532');
    });

    test('each node has an Agent with the hardware that its node agent found', async () => {
      await eventually('hardware of both agents', 60_000, async () => {
        const { items } = await cluster.get<List<AgentObject>>('agents.mezzo.dev');
        const found = items.filter(({ status }) => status?.hardware !== undefined);
        return found.length === 2 || `${items.length} agents: ${JSON.stringify(items)}`;
      });
    }, 90_000);

    test("every command in the chart's notes works, including helm test", async () => {
      await cluster.kubectl(['create', 'namespace', 'noted']);
      const filled = notes.replaceAll('namespace NAME', 'namespace noted').replace('=ROLE', '=*');
      const lines = [...filled.matchAll(/^ {2}(kubectl|helm) (.+?)(?: +#.*)?$/gm)];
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

    test("the chart's notes warn that no journal is stored if the cluster's volumes must be created manually", () => {
      expect(notes).toContain('No journal is kept');
    });

    test("the API server denied none of the operator's requests", async () => {
      const logs = ['logs', '-n', NAMESPACE, '--prefix', '--tail=-1', '-l'];
      for (const component of ['operator', 'agent']) {
        const text = await cluster.kubectl([...logs, `app.kubernetes.io/component=${component}`]);
        expect(text).not.toBe('');
        expect(text.split('\n').filter((line) => /forbidden/i.test(line))).toEqual([]);
      }
    });

    test(
      'a job reports when its namespace is no longer watched, and resumes within seconds when the namespace is watched again',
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

/**
 * Waits for a permission change. The API server applies a role binding with a delay after Helm
 * writes it, and the delay is long on a busy machine.
 */
async function expectRight(answer: 'yes' | 'no'): Promise<void> {
  const operator = `--as=system:serviceaccount:${NAMESPACE}:mezzo-operator`;
  const asked = ['auth', 'can-i', 'patch', 'pods', '-n', 'default', operator];
  await eventually(`the API server to answer ${answer}`, 180_000, async () => {
    // kubectl exits with an error if the answer is no.
    const text = await cluster.kubectl(asked).catch((error: Error) => error.message);
    return text.trim().endsWith(answer) || text;
  });
}
