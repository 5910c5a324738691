import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { programVersion } from '../../common/system/programVersion.ts';
import { MEZZO_IMAGE } from '../../images/build.ts';
import { addressIn } from '../../local-cluster/nodes/addressPlan.ts';
import { NODE_CPUS } from '../../local-cluster/nodes/kubelet.ts';
import { admitNamespace } from '../../local-cluster/up/gate.ts';
import { LAST_CHART, LAST_RELEASE, LAST_VERSION } from '../compat/release.ts';
import { heldCpuMillis } from '../drill/guests/podHistory.ts';
import { clientFor } from '../integration/kube/harness.ts';
import { isGated } from '../simulation/guests/guestFacts.ts';
import {
  CHART,
  type ChartCluster,
  eventually,
  importLastImage,
  NAMESPACE,
  RELEASE,
  startChartCluster,
} from './chart/cluster.ts';
import { LastingJobs } from './chart/lastingJobs.ts';
import { listOf, sleepers } from './chart/manifests.ts';
import { realNodesSuite } from './realNodes.ts';

// No node has room for another operator or console, and smaller tasks wait for any room that an old one leaves.

const STEP_MS = 10 * 60_000;
const BACKLOG_MILLIS = 170;
const BACKLOG = {
  name: 'backlog',
  role: 'lasting',
  tier: 'preemptible',
  cpus: `${BACKLOG_MILLIS}m`,
};
/** Takes most of both nodes, so that few Pods are needed. */
const LARGE = { ...BACKLOG, name: 'large', instances: 2, cpus: '1200m' };
const CONSOLE = '--set=console.enabled=true,console.resources.requests.cpu=190m';
const CURRENT = `--set=image.tag=${MEZZO_IMAGE.tag}`;
const MISSING = '--set=image.tag=missing';
const UPGRADE = ['upgrade', RELEASE, CHART, '--reset-then-reuse-values', '-n', NAMESPACE];
const WAITING = ['--wait', '--timeout=8m'];
const MANAGED = 'managed';

let cluster: ChartCluster;
const jobs = new LastingJobs(() => cluster);
const kubectl = (...args: readonly string[]) => cluster.kubectl(['-n', NAMESPACE, ...args]);
const helm = (...args: readonly string[]) => cluster.helm('helm', ...args);

async function podsOf(component: string): Promise<readonly Pod[]> {
  const selector = `--selector=app.kubernetes.io/component=${component}`;
  return (await cluster.get<{ items: Pod[] }>('pods', '-n', NAMESPACE, selector)).items;
}

async function mostFreeMillis(): Promise<number> {
  const { items } = await cluster.get<{ items: Pod[] }>('pods', '--all-namespaces');
  const freeOn = ({ name }: { readonly name: string }): number =>
    NODE_CPUS * 1000 - heldCpuMillis(items.filter(({ spec }) => spec.nodeName === name));
  return Math.max(...(cluster.realNodes?.nodes ?? []).map(freeOn));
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
    // Mezzo keeps the room of its own stopped Pods for a while.
    const free = await mostFreeMillis();
    if (free >= BACKLOG_MILLIS) return `a node has ${free}m free`;
    // A kubelet rejects a new task if kube-scheduler binds a Pod to its room at the same moment.
    const idle = Object.entries(await jobs.runs()).filter(([, run]) => run.includes(' Pending '));
    return idle.length === 0 || `these tasks do not run: ${idle.join('; ')}`;
  });
}

/** Checks that operators with this tag schedule after `change`, and that the same tasks still run. */
async function expectNoRestart(tag: string, change: () => Promise<unknown>): Promise<void> {
  // A Pod that a kubelet has rejected never ran, and may be removed at any time.
  const runs = Object.entries(await jobs.runs());
  const before = Object.fromEntries(
    runs.filter(([, run]) => !run.endsWith('Failed since undefined')),
  );
  await change();
  await eventually(`all operators to have the tag ${tag}`, 60_000, async () => {
    const images = (await podsOf('operator')).map(({ spec }) => spec.containers[0]?.image);
    return images.every((image) => image?.endsWith(`:${tag}`)) || images.join(', ');
  });
  await fill();
  expect(await jobs.runs()).toMatchObject(before);
}

/** Waits for an event on an operator. */
const expectEvent = (why: RegExp): Promise<void> =>
  eventually(`an event that matches ${why}`, 180_000, async () => {
    const events = await Promise.all(
      (await podsOf('operator')).map(({ metadata }) =>
        kubectl('events', `--for=pod/${metadata.name}`),
      ),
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

/** Runs `change` while four Pods a second arrive in a managed namespace. None may miss its gate. */
async function expectGateHolds(change: () => Promise<unknown>): Promise<void> {
  const api = clientFor(cluster);
  const spec = { containers: [{ name: 'main', image: 'never-pulled' }] };
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'new', namespace: MANAGED },
    spec,
  };
  const arrivals: Promise<unknown>[] = [];
  const timer = setInterval(() => {
    arrivals.push(api.create<Pod>(PODS, pod, { dryRun: true }).then(isGated, String));
  }, 250);
  await change().finally(() => clearInterval(timer));
  expect(new Set(await Promise.all(arrivals))).toEqual(new Set([true]));
}

/** The cluster has no DNS, so the addresses that each version's chart would choose are given by number. */
function callingAt(scheme: string, port: number): string {
  const url = `${scheme}://${addressIn(cluster.serviceCidr, 200)}:${port}`;
  return `--set=agent.reportUrl=${url}/agent/v1/report,console.extraArgs={--operator-url,${url}}`;
}

/** Installs the chart and the image of the last release, with the gate that depends on the operators. */
async function installLastRelease(): Promise<void> {
  await importLastImage(cluster);
  const journal = addressIn(cluster.serviceCidr, 201);
  const install = [
    'install',
    RELEASE,
    LAST_CHART,
    '--create-namespace',
    '-n',
    NAMESPACE,
    ...WAITING,
  ];
  await helm(
    ...install,
    ...cluster.values,
    CONSOLE,
    callingAt('http', 8080),
    `--set=journal.store.enabled=true,journal.store.size=1Gi,journal.store.clusterIP=${journal}`,
    // If the journal requested CPU, a new operator could take that CPU while the journal restarts, and
    // Mezzo would evict a task for the journal. That is a known limit: docs/reference/limits.md, section 11.
    '--set-string=journal.store.resources.requests.cpu=0',
    `--set=guests.gate=webhook,image.tag=${LAST_RELEASE}`,
  );
}

realNodesSuite('on a full cluster with a backlog', () => {
  beforeAll(async () => {
    cluster = await startChartCluster();
    await installLastRelease();
    await cluster.kubectl(['create', 'namespace', MANAGED]);
    await admitNamespace(cluster, MANAGED);
    await jobs.start();
    await cluster.apply(listOf(sleepers('ServiceJob', LARGE)));
    await jobs.expectRunning(4);
    await fill();
  }, 2 * STEP_MS);
  afterAll(() => cluster?.stop(), STEP_MS);

  const upgrade = (...flags: readonly string[]) =>
    helm(...UPGRADE, ...WAITING, CURRENT, callingAt('https', 8443), ...flags);
  const rollBack = () => helm('rollback', RELEASE, '-n', NAMESPACE, ...WAITING);

  test.each([
    { change: `the upgrade from ${LAST_VERSION}`, tag: MEZZO_IMAGE.tag, run: upgrade },
    { change: `the rollback to ${LAST_VERSION}`, tag: LAST_RELEASE, run: rollBack },
    { change: 'the next upgrade', tag: MEZZO_IMAGE.tag, run: upgrade },
  ])(
    '$change restarts no task, and lets no Pod miss its gate',
    async ({ tag, run }) => {
      await expectGateHolds(() => expectNoRestart(tag, () => run()));
      // Permissions may change while two versions overlap. That must not look like a restored backup.
      expect(await kubectl('get', 'lease/mezzo-operator', '-o=yaml')).not.toContain('quarantine');
    },
    STEP_MS,
  );

  test(
    'a missing image leaves one operator, and the rollback restarts no task',
    () =>
      expectGateHolds(() =>
        expectNoRestart(MEZZO_IMAGE.tag, async () => {
          await helm(...UPGRADE, MISSING);
          await expectEvent(/:missing" is not present/);
          expect(await readyTags()).toEqual([MEZZO_IMAGE.tag]);
          await rollBack();
        }),
      ),
    STEP_MS,
  );

  test(
    'an only replica stays for a missing image, and gives up its room to one that runs',
    async () => {
      const shrink = () => upgrade('--set=operator.replicas=1,console.enabled=false');
      await expectNoRestart(MEZZO_IMAGE.tag, shrink);
      await expectNoRestart(LAST_RELEASE, async () => {
        await helm(...UPGRADE, MISSING);
        await expectEvent(/:missing has not run on/);
        expect(await readyTags()).toEqual([MEZZO_IMAGE.tag]);
        await upgrade(`--set=image.tag=${LAST_RELEASE},image.acceptFor=${programVersion()}`);
      });
    },
    2 * STEP_MS,
  );

  test(
    'an image of another version fails the rollout, and says why',
    async () => {
      const versions = ['--version=99.0.0', '--app-version=99.0.0'];
      await helm('package', CHART, ...versions, `--destination=${cluster.scratch}`);
      await helm(...UPGRADE.with(2, join(cluster.scratch, 'mezzo-99.0.0.tgz')), CURRENT);
      await eventually('the check of the image to fail', 120_000, async () => {
        const seen = JSON.stringify((await podsOf('watchdog')).map(({ status }) => status));
        return seen.includes('this image is not Mezzo 99.0.0') || seen;
      });
      const rollout = kubectl('rollout', 'status', 'deployment/mezzo-watchdog', '--timeout=5s');
      await expect(rollout).rejects.toThrow('timed out');
    },
    STEP_MS,
  );
});
