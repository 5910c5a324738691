import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { startScheduler } from '../../../local-cluster/controlPlane.ts';
import type { ManagedProcess } from '../../../local-cluster/support/managedProcess.ts';
import { hasKubernetes } from '../../support/kubernetesVersion.ts';
import { podTemplate } from './kubeScheduler/workloads.ts';
import { eventually, NAMESPACE, OperatorCluster, template } from './operatorCluster.ts';

// Tests what blocking Pods assume of kube-scheduler, on one node of 2 CPUs.
// design/managed-pods.md has the assumptions.

const NODE = 'mezzo-fake-1';
const RENEWED_WITHIN_MS = 20_000;
let all: OperatorCluster;
let scheduler: ManagedProcess;
let probes = 0;

beforeAll(async () => {
  all = await OperatorCluster.start({ chart: true, fakeNodes: 1 });
  scheduler = await startScheduler(all.cluster);
}, 600_000);
afterAll(async () => {
  await scheduler?.stop();
  await all?.stop();
});

const keyOf = (name: string) => ({ name, namespace: NAMESPACE });
const remove = (name: string) => all.kube.delete(PODS, keyOf(name), { gracePeriodSeconds: 0 });

function create(name: string, cpu: string, more: object = {}) {
  const pod = { ...podTemplate(name, { cpu, spec: more }), metadata: keyOf(name) };
  return eventually(`Pod ${name} to be created`, () => all.kube.create(PODS, pod));
}

/** Returns whether kube-scheduler binds a new Pod, which is then deleted. */
async function hasRoom(cpu = '500m'): Promise<boolean> {
  const name = `probe-${++probes}`;
  await create(name, cpu);
  const { status } = await eventually('kube-scheduler to try a Pod', async () => {
    const { conditions = [] } = (await all.get<Pod>(PODS, name)).status ?? {};
    return conditions.find(({ type }) => type === 'PodScheduled');
  });
  await remove(name);
  return status === 'True';
}

async function restartScheduler(): Promise<void> {
  await scheduler.stop();
  scheduler = await startScheduler(all.cluster);
}

test('kube-scheduler counts a gated, nominated Pod; before 1.37 only once it has seen the Pod change', async () => {
  const write = (status: object) =>
    all.kube.patch(PODS, keyOf('gated'), 'merge', { status }, { subresource: 'status' });
  await create('gated', '2', { schedulingGates: [{ name: 'example.com/never' }] });
  await eventually('the node to take Pods', async () => (await hasRoom()) || undefined);
  await write({ nominatedNodeName: NODE });
  const nominated = !(await hasRoom());
  await restartScheduler();
  const restarted = !(await hasRoom());
  await write({ message: 'changed' });
  const changed = !(await hasRoom());
  await remove('gated');
  expect({ nominated, restarted, changed }).toEqual({
    nominated: true,
    restarted: hasKubernetes(37),
    changed: true,
  });
});

test('a restarted kube-scheduler counts a stand-in again while its victim stops', async () => {
  await all.make(ROLES, 'web', { path: 'web' });
  await all.startOperator();
  const job = { role: 'web', instances: 1 };
  await all.make(SERVICE_JOBS, 'victim', {
    ...job,
    template: template('1', { killGraceSeconds: 300 }),
  });
  await all.running('victim', 1);
  await all.cluster.kubectl([
    'annotate',
    'pods',
    '--all',
    `--namespace=${NAMESPACE}`,
    'mezzo.dev/fake-stop=300s',
  ]);
  await create('outsider', '2');
  await all.make(SERVICE_JOBS, 'urgent', { ...job, tier: 'production', template: template('2') });
  await eventually('a blocking Pod', async () => {
    const { items } = await all.kube.list<Pod>(PODS, { namespace: 'mezzo-system' });
    return items.find(({ status }) => status?.nominatedNodeName === NODE);
  });
  await restartScheduler();
  // This shows that kube-scheduler has read all Pods. A Pod that took room would end the hold.
  expect(await hasRoom('3')).toBe(false);
  await sleep(RENEWED_WITHIN_MS);
  expect(await hasRoom()).toBe(false);
});
