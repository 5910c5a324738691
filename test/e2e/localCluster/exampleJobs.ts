import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { applyText } from '../../../local-cluster/kubectl.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { runMezzo } from '../../support/mezzoCommand.ts';
import type { Reader } from '../../support/reader.ts';
import { startPodCallers } from '../podCallers.ts';
import { until } from '../until.ts';
import type { WebConsole } from './webConsole.ts';

const MINUTE = 60_000;

interface PodObject {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly status: { readonly phase: string };
}

interface UpdatedJob {
  readonly status?: { readonly update?: { readonly state: string } };
}

interface Beside {
  readonly cluster: TestCluster;
  readonly reader: Reader;
}

/**
 * Tests that the manifests in `examples/jobs` behave as described. Also tests the guide on moving
 * from a Deployment to a job.
 */
export function exampleJobsSuite(shared: () => Beside, web: WebConsole): void {
  const kubectl = (...words: readonly string[]): Promise<string> => shared().cluster.kubectl(words);
  const read = (file: string): Promise<string> =>
    readFile(join(REPOSITORY, 'examples', 'jobs', file), 'utf8');
  /** Applies a file as a reader would, so that unknown fields are reported. */
  const apply = async (file: string): Promise<string> =>
    applyText(shared().cluster.kubectl, await read(file));
  const mezzo = (...args: readonly string[]): Promise<string> =>
    runMezzo(shared().cluster.kubeconfigPath, args);
  const remove = async (file: string): Promise<string> =>
    shared().cluster.kubectl(['delete', '-f', '-'], await read(file));
  const running = async (job: string): Promise<readonly string[]> => {
    const pods = await shared().reader.list<PodObject>(PODS, `mezzo.dev/job=${job}`);
    return pods
      .filter(({ metadata, status }) => status.phase === 'Running' && !metadata.deletionTimestamp)
      .map(({ metadata }) => metadata.name);
  };
  const ready = (job: string): Promise<string> =>
    kubectl('wait', `sj/${job}`, '--for=condition=Ready', '--timeout=120s');

  /**
   * Starts a Deployment behind the Service `web`. Resolves with the Service's address once the
   * Service responds.
   */
  const startDeployment = async (): Promise<string> => {
    await apply('from-deployment/before.yaml');
    await kubectl('rollout', 'status', 'deployment/web', '--timeout=120s');
    const address = await kubectl('get', 'service', 'web', '-o', 'jsonpath={.spec.clusterIP}');
    const url = `http://${address}/`;
    await until('the address', async () => (await fetch(url).catch(() => undefined))?.ok === true);
    return url;
  };

  describe('the example jobs', () => {
    test(
      'the "notes" job: data written by an instance\'s sidecar is still there after the instance is replaced',
      async () => {
        await apply('notes.yaml');
        await ready('notes');
        // Use a timeout: a call to the address of a just-deleted Pod hangs for two minutes.
        const page = (): Promise<string> =>
          kubectl('exec', 'caller', '--', 'timeout', '5', 'wget', '-qO-', 'http://notes:8080/');
        let pageOfOne = '';
        await until('the page', async () => {
          pageOfOne = await page();
          return pageOfOne !== '';
        });
        expect(pageOfOne).toMatch(/^(started by .+, signed by the secret\n)+$/);
        await kubectl('delete', 'pod', ...(await running('notes')), '--wait=false');
        // A container that starts twice writes twice, so the lines are not counted.
        const isOfBoth = async (): Promise<boolean> => {
          const now = await page();
          return now.startsWith(pageOfOne) && now.length > pageOfOne.length;
        };
        await until('the page of its successor', isOfBoth, 2 * MINUTE);
        await remove('notes.yaml');
      },
      5 * MINUTE,
    );

    test(
      'the "checkout" job preempts the "nightly" job in a full cluster, and "nightly" later gets the capacity back',
      async () => {
        await apply('nightly.yaml');
        const fills = async (): Promise<boolean> => (await running('nightly')).length === 16;
        await until('nightly to fill both nodes', fills, 2 * MINUTE);
        await apply('checkout.yaml');
        await ready('checkout');
        expect(await running('nightly')).toHaveLength(12);
        await web.visit('jobs/ServiceJob/default/checkout', async (page) => {
          await page.click('.notes li:has-text("preempted") a:has-text("nightly")');
          await page.waitForSelector('.notes li:has-text("preempted by default/checkout")');
          await page.goto('activity?kind=preemption');
          await page.waitForSelector('main [data-row]:has-text("default/nightly")');
        });
        await remove('checkout.yaml');
        await until('nightly to have it all back', fills, 2 * MINUTE);
        await remove('nightly.yaml');
      },
      5 * MINUTE,
    );

    test(
      'callers see no errors when a Deployment is replaced by a job and the job is then updated',
      async () => {
        const url = await startDeployment();
        const callers = await startPodCallers(shared().cluster.kubectl, url);
        await apply('from-deployment/after.yaml');
        await ready('storefront');
        const selector = { app: null, 'mezzo.dev/job': 'storefront' };
        const change = JSON.stringify({ spec: { selector } });
        await kubectl('patch', 'service', 'web', '--type=merge', '-p', change);
        await until('the job to answer', () => callers.hasReceived('from the job'));
        await kubectl('delete', 'deployment', 'web');
        const next = (await read('from-deployment/after.yaml')).replace('the job"', 'version 2"');
        await shared().cluster.apply(next);
        const isOver = async (): Promise<boolean> => {
          const { status } = await shared().reader.get<UpdatedJob>(SERVICE_JOBS, 'storefront');
          if (status?.update?.state === 'ROLLED_FORWARD') return true;
          throw new Error(`the status is ${JSON.stringify(status)}`);
        };
        await until('the update to end', isOver, 3 * MINUTE);
        const answers = await callers.stop(2_000);
        expect([...answers.keys()].toSorted()).toEqual([
          'from the Deployment',
          'from the job',
          'from version 2',
        ]);
        await remove('from-deployment/after.yaml');
        await kubectl('delete', 'service', 'web');
      },
      10 * MINUTE,
    );

    test(
      'callers see no errors when mezzo import takes over a Deployment',
      async () => {
        const callers = await startPodCallers(shared().cluster.kubectl, await startDeployment());
        const file = join(REPOSITORY, 'examples/jobs/from-deployment/before.yaml');
        await mezzo('import', 'deployment', file, '--role', '*', '--take-over');
        expect(await kubectl('get', 'deployments', '-o', 'name')).toBe('');
        expect(await running('web')).toHaveLength(2);
        expect([...(await callers.stop(2_000)).keys()]).toEqual(['from the Deployment']);
        await kubectl('delete', 'sj/web', 'service/web');
      },
      10 * MINUTE,
    );
  });
}
