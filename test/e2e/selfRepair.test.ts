import { readFile, writeFile } from 'node:fs/promises';
import { get } from 'node:https';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { programVersion } from '../../common/system/programVersion.ts';
import { buildMezzoImage, MEZZO_IMAGE } from '../../images/build.ts';
import { bundle } from '../../images/bundle.ts';
import { addressIn } from '../../local-cluster/nodes/addressPlan.ts';
import { admitNamespace } from '../../local-cluster/up/gate.ts';
import { clientFor } from '../integration/kube/harness.ts';
import { isGated } from '../simulation/guests/guestFacts.ts';
import {
  CHART,
  type ChartCluster,
  eventually,
  installChart,
  lastWords,
  NAMESPACE,
  RELEASE,
  scraperOf,
  startChartCluster,
} from './chart/cluster.ts';
import { LastingJobs } from './chart/lastingJobs.ts';
import { realNodesSuite } from './realNodes.ts';

// One release with two operators, the journal and the webhook. Each test continues from the one before.

const STEP_MS = 10 * 60_000;
const MANAGED = 'managed';
const FAULTY = 'faulty';
const SECRETS = ['metrics-token', 'agent-tls', 'journal-tls', 'authority', 'webhook'];
const OF_OPERATORS = '--selector=app.kubernetes.io/component=operator';
const UPGRADE = ['upgrade', RELEASE, CHART, '--reset-then-reuse-values', '-n', NAMESPACE];
const WAITING = ['--wait', '--timeout=8m'];

let cluster: ChartCluster;
const jobs = new LastingJobs(() => cluster);
const kubectl = (...args: readonly string[]) => cluster.kubectl(['-n', NAMESPACE, ...args]);
const until = (what: string, check: () => Promise<true | string>): Promise<void> =>
  eventually(
    what,
    240_000,
    () => check().catch(String),
    () => lastWords(cluster),
  );

async function podsOf(component: string): Promise<readonly Pod[]> {
  const selector = `--selector=app.kubernetes.io/component=${component}`;
  const { items } = await cluster.get<{ items: Pod[] }>('pods', '-n', NAMESPACE, selector);
  return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}

const tagOf = ({ spec }: Pod) => spec.containers[0]?.image.split(':').at(-1);
const containerOf = ({ status }: Pod) => status?.containerStatuses?.[0];

const lease = (path: string) => kubectl('get', 'lease/mezzo-operator', `-o=jsonpath={${path}}`);

/** Scrapes both operators and both node agents as the chart's monitors do, with what the release's objects hold now. */
async function scrapes(): Promise<true | string> {
  const ca = await kubectl('get', 'configmap/mezzo-ca', '-o=jsonpath={.data.ca\\.crt}');
  const headers = await scraperOf(cluster);
  const scrape = (pod: Pod, port: number, name: string) =>
    new Promise<string>((resolve) => {
      const address = { host: pod.status?.podIP, port, path: '/metrics' };
      const options = { ...address, ca, headers, servername: `${name}.${NAMESPACE}`, agent: false };
      get(options, (response) => resolve(`${response.resume().statusCode}`)).on('error', (error) =>
        resolve(error.message),
      );
    });
  const withAddress = async (component: string) =>
    (await podsOf(component)).filter(({ status }) => status?.podIP);
  const answers = await Promise.all([
    ...(await withAddress('operator')).map((pod) => scrape(pod, 8444, 'mezzo')),
    ...(await withAddress('agent')).map((pod) => scrape(pod, 9103, 'mezzo-agent')),
  ]);
  return answers.join() === '200,200,200,200' || answers.join();
}

async function gates(): Promise<true | string> {
  const spec = { containers: [{ name: 'main', image: 'never-pulled' }] };
  const metadata = { name: 'new', namespace: MANAGED };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec };
  return isGated(await clientFor(cluster).create<Pod>(PODS, pod, { dryRun: true })) || 'no gate';
}

const expectScheduling = async () => jobs.expectOneMore(await jobs.runs());

/** The operator of this image ends its process as soon as it has started its controllers. */
async function importFaultyImage(): Promise<void> {
  const writePrograms = async (folder: string) => {
    const programs = await bundle(folder);
    const path = join(folder, 'operator.mjs');
    const text = await readFile(path, 'utf8');
    const faulty = text.replace(
      /["'`]caches refreshed, controllers started["'`]/,
      'process.exit(1)',
    );
    expect(faulty.length).toBeLessThan(text.length);
    await writeFile(path, faulty);
    return programs;
  };
  const [file, reference] = [
    join(cluster.scratch, 'faulty.tar'),
    `${MEZZO_IMAGE.repository}:${FAULTY}`,
  ];
  const image = await buildMezzoImage(file, reference, {
    version: programVersion(),
    writePrograms,
  });
  await cluster.realNodes?.importImage(image.path);
}

realNodesSuite('a release that is damaged', () => {
  beforeAll(async () => {
    cluster = await startChartCluster();
    const journal = `journal.store.clusterIP=${addressIn(cluster.serviceCidr, 201)}`;
    const stored = `--set=journal.store.enabled=true,journal.store.size=1Gi,${journal}`;
    await installChart(cluster, stored, '--set=guests.gate=webhook');
    await cluster.kubectl(['create', 'namespace', MANAGED]);
    await admitNamespace(cluster, MANAGED);
    await jobs.start();
    await until('the first scrapes', scrapes);
  }, 2 * STEP_MS);
  afterAll(() => cluster?.stop(), STEP_MS);

  test('the tests below know all Secrets of the chart', async () => {
    const names = await kubectl('get', 'secrets', '-o=name', '-l=app.kubernetes.io/part-of=mezzo');
    const known = SECRETS.map((name) => `secret/mezzo-${name}`);
    expect(names.trim().split('\n')).toEqual(known.toSorted());
  });

  test.each([...SECRETS.map((name) => `secret/mezzo-${name}`), 'configmap/mezzo-ca'])(
    'after %s is deleted and the operators restart, scheduling goes on and scrapes return',
    async (object) => {
      await kubectl('delete', object);
      await kubectl('delete', 'pods', OF_OPERATORS);
      await expectScheduling();
      await until(`${object} to return`, () => kubectl('get', object).then(() => true));
      await until('the scrapes', scrapes);
      await until('the gate', gates);
    },
    STEP_MS,
  );

  test(
    'an upgrade to an image that fails only as the leader leaves the cluster scheduled',
    async () => {
      await importFaultyImage();
      await kubectl('rollout', 'status', 'deployment/mezzo-operator', '--timeout=4m');
      const before = (await podsOf('operator')).map(({ metadata }) => metadata.name);
      const faulty = [`--set=image.tag=${FAULTY}`, '--wait', '--timeout=150s'];
      const { code, stderr } = await cluster.tryHelm('helm', ...UPGRADE, ...faulty);
      expect([code, stderr]).toEqual([1, expect.stringContaining('mezzo-operator')]);
      const operators = await podsOf('operator');
      const states = operators.map((pod) => `${tagOf(pod)} ready: ${containerOf(pod)?.ready}`);
      expect(states.toSorted()).toEqual([
        `${MEZZO_IMAGE.tag} ready: true`,
        `${FAULTY} ready: false`,
      ]);
      // It has crashed once, so it has led once.
      const failed = operators.find((pod) => tagOf(pod) === FAULTY);
      expect(failed && containerOf(failed)?.restartCount).toBe(1);
      expect(before).toContain((await lease('.spec.holderIdentity')).split('_')[0]);
      await expectScheduling();
      await until('the gate', gates);
    },
    STEP_MS,
  );

  test(
    'the rollback and a sound upgrade complete, with an operator on each node',
    async () => {
      await cluster.helm('helm', 'rollback', RELEASE, '-n', NAMESPACE, ...WAITING);
      await cluster.helm('helm', ...UPGRADE, ...WAITING, '--set=commonLabels.changed=label');
      const operators = await podsOf('operator');
      expect(operators.map(({ metadata }) => metadata.labels?.['changed'])).toEqual([
        'label',
        'label',
      ]);
      expect(new Set(operators.map(({ spec }) => spec.nodeName)).size).toBe(2);
      await expectScheduling();
      await until('the scrapes', scrapes);
      await until('the gate', gates);
    },
    2 * STEP_MS,
  );

  test(
    'the uninstall deletes the objects that the operator has restored',
    async () => {
      await kubectl('delete', 'secret/mezzo-metrics-token');
      await until('the token', () => kubectl('get', 'secret/mezzo-metrics-token').then(() => true));
      await cluster.helm('helm', 'uninstall', RELEASE, '-n', NAMESPACE, ...WAITING);
      expect(await kubectl('get', 'secrets,configmaps', '-o=name')).not.toMatch(
        /secret\/|mezzo-ca/,
      );
    },
    STEP_MS,
  );
});
