import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { programVersion } from '../../common/system/programVersion.ts';
import { MEZZO_IMAGE } from '../../images/build.ts';
import { releasedChart } from '../compat/release.ts';
import {
  CHART,
  type ChartCluster,
  eventually,
  NAMESPACE,
  RELEASE,
  startChartCluster,
} from './chart/cluster.ts';
import { installRelease, WAITING } from './chart/installRelease.ts';
import { LastingJobs } from './chart/lastingJobs.ts';
import { listOf, roleOf, sleepers } from './chart/manifests.ts';
import { realNodesSuite } from './realNodes.ts';

// No node has room for another operator or console, and smaller tasks wait for any room that an old one leaves.

const FROM = '12068233';
const STEP_MS = 10 * 60_000;
const BACKLOG = { name: 'backlog', role: 'lasting', tier: 'preemptible', cpus: '170m' };
/** Takes most of both nodes, so that few Pods are needed. */
const LARGE = { ...BACKLOG, name: 'large', instances: 2, cpus: '1200m' };
const ENDED = { name: 'ended', role: 'ended', cpus: '10m', seconds: 0 };
const CONSOLE = '--set=console.enabled=true,console.resources.requests.cpu=190m';
const KEEP_SOON = '--set=operator.extraArgs={--retention-seconds=1,--kept-pods=10}';
const CURRENT = `--set=image.tag=${MEZZO_IMAGE.tag}`;
const MISSING = '--set=image.tag=missing';
const UPGRADE = ['upgrade', RELEASE, CHART, '--reuse-values'];

let cluster: ChartCluster;
const jobs = new LastingJobs(() => cluster);
const kubectl = (...args: readonly string[]) => cluster.kubectl(['-n', NAMESPACE, ...args]);

async function podsOf(component: string): Promise<readonly Pod[]> {
  const selector = `--selector=app.kubernetes.io/component=${component}`;
  return (await cluster.get<{ items: Pod[] }>('pods', '-n', NAMESPACE, selector)).items;
}

let instances = 10;

/** Enlarges the backlog, and waits until a leader reports that no node has room for it. */
async function fill(): Promise<void> {
  instances += 1;
  await cluster.apply(listOf(sleepers('ServiceJob', { ...BACKLOG, instances })));
  await eventually('the cluster to be full', 240_000, async () => {
    const { metadata, status } = await cluster.reader.get<{
      metadata: { generation: number };
      status?: { observedGeneration?: number };
    }>(SERVICE_JOBS, BACKLOG.name);
    const report = JSON.stringify(status ?? {});
    if (status?.observedGeneration !== metadata.generation || !report.includes('too little cpus'))
      return `generation ${metadata.generation}: ${report}`;
    const idle = Object.entries(await jobs.runs()).filter(([, run]) => !run.includes(' Running '));
    return idle.length === 0 || `these tasks do not run: ${idle.join('; ')}`;
  });
}

/** Checks that operators with this tag schedule after `change`, and that the same tasks still run. */
async function expectNoRestart(tag: string, change: () => Promise<unknown>): Promise<void> {
  const before = await jobs.runs();
  await change();
  await eventually(`all operators to have the tag ${tag}`, 60_000, async () => {
    const images = (await podsOf('operator')).map(({ spec }) => spec.containers[0]?.image);
    return images.every((image) => image?.endsWith(`:${tag}`)) || images.join(', ');
  });
  await fill();
  expect(await jobs.runs()).toMatchObject(before);
}

/** Waits for an event on a pending operator. */
const expectWaiting = (why: RegExp): Promise<void> =>
  eventually(`an event that matches ${why}`, 180_000, async () => {
    const pending = (await podsOf('operator')).filter(({ spec }) => !spec.nodeName);
    const events = await Promise.all(
      pending.map(({ metadata }) => kubectl('events', `--for=pod/${metadata.name}`)),
    );
    return events.some((text) => why.test(text)) || events.join('\n');
  });

async function readyTags(): Promise<readonly (string | undefined)[]> {
  return (await podsOf('operator'))
    .filter(
      ({ metadata, status }) =>
        !metadata.deletionTimestamp && status?.containerStatuses?.[0]?.ready,
    )
    .map(({ spec }) => spec.containers[0]?.image.split(':').at(-1));
}

realNodesSuite('on a full cluster with a backlog', () => {
  beforeAll(async () => {
    cluster = await startChartCluster();
    // The cluster has no DNS.
    const url = cluster.values
      .find((flag) => flag.includes('operatorUrl'))
      ?.split('=')
      .at(-1);
    await installRelease(cluster, FROM, `${CONSOLE},console.extraArgs={--operator-url,${url}}`);
    await jobs.start();
    await cluster.apply(listOf(sleepers('ServiceJob', LARGE)));
    await jobs.expectRunning(4);
    await fill();
  }, 2 * STEP_MS);
  afterAll(() => cluster?.stop(), STEP_MS);

  /** Takes the steps of docs/reference/early-releases.md. */
  async function upgradeFromEarly(): Promise<void> {
    const before = await readyTags();
    await cluster.helm('helm', ...UPGRADE, '-n', NAMESPACE, KEEP_SOON, CURRENT);
    await expectWaiting(/Insufficient cpu/);
    await kubectl('rollout', 'status', 'daemonset/mezzo-agent', '--timeout=4m');
    expect(await readyTags()).toEqual(before);
    const early = 'app.kubernetes.io/component=operator,app.kubernetes.io/version=0.1.0';
    await kubectl('scale', 'replicaset', '-l', early, '--replicas=0');
    for (const name of (await kubectl('get', 'deployments', '-o=name')).trim().split('\n'))
      await kubectl('rollout', 'status', name, '--timeout=4m');
  }

  test(
    'the upgrade from 0.4.0 waits with both operators, and its last step restarts no task',
    () => expectNoRestart(MEZZO_IMAGE.tag, upgradeFromEarly),
    STEP_MS,
  );

  test(
    'a return to 0.4.0 with a missing image leaves one operator, and restarts no task',
    () =>
      expectNoRestart(MEZZO_IMAGE.tag, async () => {
        const back = ['upgrade', RELEASE, releasedChart(FROM), '--reuse-values', '-n', NAMESPACE];
        await cluster.helm('helm', ...back, MISSING);
        await expectWaiting(/the new operator \S+ is not ready/);
        expect(await readyTags()).toEqual([MEZZO_IMAGE.tag]);
        await cluster.helm('helm', 'rollback', RELEASE, ...WAITING);
      }),
    STEP_MS,
  );

  test(
    'a plain rollback to 0.4.0 restarts no task, and does not repeat a run whose Pod is kept',
    async () => {
      await cluster.apply(listOf(roleOf(ENDED.role), sleepers('AdhocJob', ENDED)));
      const uids = async (selector: string) =>
        (await cluster.reader.list<Pod>(PODS, selector)).map(({ metadata }) => metadata.uid);
      await eventually(
        'a kept Pod',
        60_000,
        async () => (await uids('mezzo.dev/kept')).length > 0 || 'none',
      );
      const kept = await uids('mezzo.dev/kept');
      await expectNoRestart(FROM, () => cluster.helm('helm', 'rollback', RELEASE, '1', ...WAITING));
      expect([kept, []]).toContainEqual(await uids(`mezzo.dev/role=${ENDED.role}`));
    },
    STEP_MS,
  );

  test(
    'the upgrade of an only replica restarts no task',
    async () => {
      const single = [
        '--reuse-values',
        '--set=operator.replicas=1,console.enabled=false',
        ...WAITING,
      ];
      await cluster.helm('helm', 'upgrade', RELEASE, releasedChart(FROM), ...single);
      await eventually(
        'one operator to be left',
        60_000,
        async () => (await podsOf('operator')).length === 1 || 'two',
      );
      await fill();
      await expectNoRestart(MEZZO_IMAGE.tag, upgradeFromEarly);
    },
    STEP_MS,
  );

  test(
    'an only replica stays for a missing image, and gives up its room to one that runs',
    async () => {
      const before = await jobs.runs();
      await cluster.helm('helm', ...UPGRADE, '-n', NAMESPACE, MISSING);
      await expectWaiting(/:missing has not run on/);
      expect(await readyTags()).toEqual([MEZZO_IMAGE.tag]);
      expect(await jobs.runs()).toMatchObject(before);
      await expectNoRestart(FROM, () => cluster.helm('helm', 'rollback', RELEASE, '6', ...WAITING));
      await expectNoRestart(MEZZO_IMAGE.tag, upgradeFromEarly);
    },
    2 * STEP_MS,
  );

  test(
    'an old image whose name does not show it fails the rollout, and says why',
    async () => {
      await cluster.helm('helm', ...UPGRADE, '-n', NAMESPACE, `--set-string=image.tag=${FROM}`);
      await eventually('the check of the image to fail', 120_000, async () => {
        const seen = JSON.stringify((await podsOf('watchdog')).map(({ status }) => status));
        return seen.includes(`this image is not Mezzo ${programVersion()}`) || seen;
      });
      const rollout = kubectl('rollout', 'status', 'deployment/mezzo-watchdog', '--timeout=5s');
      await expect(rollout).rejects.toThrow('timed out');
    },
    STEP_MS,
  );

  test(
    'an uninstall removes the permissions that were kept for a rollback',
    async () => {
      const names = () => kubectl('get', 'roles.rbac.authorization.k8s.io,rolebindings', '-o=name');
      expect(await names()).toContain('mezzo-rollback');
      await cluster.helm('helm', 'uninstall', RELEASE, '-n', NAMESPACE, '--no-hooks');
      await eventually(
        'them to go',
        60_000,
        async () => !(await names()).includes('mezzo-rollback') || 'they exist',
      );
    },
    STEP_MS,
  );

  test(
    'Helm tries the image before it upgrades an only replica of 0.5.0',
    async () => {
      await installRelease(cluster, '11a7ca72d', '--set=operator.replicas=1,console.enabled=false');
      const failing = cluster.helm('helm', ...UPGRADE, '-n', NAMESPACE, MISSING, '--timeout=20s');
      await expect(failing).rejects.toThrow('pre-upgrade hooks failed');
      expect(await kubectl('get', 'deployments', '-o=wide')).not.toContain(':missing');
      await expectNoRestart(MEZZO_IMAGE.tag, () =>
        cluster.helm('helm', ...UPGRADE, ...WAITING, CURRENT),
      );
    },
    STEP_MS,
  );
});
