import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { TASK_FINALIZER } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { CHART, type ChartCluster, eventually, needChart } from './cluster.ts';
import { LastingJobs } from './lastingJobs.ts';

interface Pods {
  readonly items: readonly Pod[];
}

async function readiness(operator: Pod | undefined): Promise<string> {
  const address = operator?.status?.podIP;
  if (address === undefined) return 'it has no address';
  return await fetch(`http://${address}:8081/readyz`).then((reply) => reply.text(), String);
}

/**
 * Tests that additional releases do not disturb the first release's jobs. Uninstalls the additional
 * releases afterwards.
 */
export function otherReleasesSuite(cluster: () => ChartCluster): void {
  const jobs = new LastingJobs(cluster);
  /** Installs a release in a namespace with the same name. */
  const install = async (name: string, ...sets: readonly string[]): Promise<void> => {
    const values = [
      'crds.enabled=false,agent.enabled=false,operator.replicas=1,service.clusterIP=',
      ...sets,
    ].map((set) => `--set=${set}`);
    const args = ['install', name, CHART, `--namespace=${name}`, '--create-namespace'];
    await cluster().helm('helm', ...args, ...cluster().values, ...values);
  };

  describe('with another Helm release already installed', () => {
    beforeAll(async () => {
      await needChart(cluster());
      await jobs.start();
      await Promise.all([
        install('second'),
        install('broken', 'image.tag=none,uninstall.startTimeoutSeconds=3'),
      ]);
    }, 400_000);

    // A leftover release would block all later releases.
    afterAll(async () => {
      await cluster().tryHelm('helm', 'uninstall', 'second', '-n', 'second', '--ignore-not-found');
    }, 240_000);

    test('a release with a wrong image is uninstalled without delay', async () => {
      await eventually('the kubelet to miss the image', 60_000, async () => {
        const pods = JSON.stringify(await cluster().get('pods', '-n', 'broken'));
        return pods.includes('ErrImageNeverPull') || pods;
      });
      const { stderr } = await cluster().tryHelm('helm', 'uninstall', 'broken', '-n', 'broken');
      // The uninstall hook fails, which is harmless because it had nothing to clean up.
      expect(stderr).toContain('uninstallation completed with 1 error');
      const left = await cluster().kubectl(['get', 'deploy,svc', '-n', 'broken', '-o', 'name']);
      expect(left).toBe('');
    }, 120_000);

    test('a second release reports that it is on standby, and uninstalling it removes no jobs', async () => {
      const before = await jobs.runs();
      await eventually('the second to say that it stands by', 120_000, async () => {
        const operators = '--selector=app.kubernetes.io/component=operator';
        const [pod] = (await cluster().get<Pods>('pods', '-n', 'second', operators)).items;
        const text = await readiness(pod);
        return text.includes('the Mezzo in namespace mezzo-system was installed first') || text;
      });
      await cluster().helm('helm', 'uninstall', 'second', '-n', 'second', '--wait');
      expect(await jobs.runs()).toEqual(before);
      for (const { metadata } of await jobs.pods())
        expect(metadata.finalizers).toContain(TASK_FINALIZER);
    }, 240_000);
  });
}
