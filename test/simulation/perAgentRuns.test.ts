import { expect, test } from '@jest/globals';
import { CONTROLLER_REVISIONS, NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, type AdhocJobObject, CRON_JOBS } from '../../common/schema/mezzoKinds.ts';
import { waitFor } from '../support/waitFor.ts';
import { GuestWorld } from './guests/guestWorld.ts';
import { onNode } from './jobs.ts';
import { imageOf, Shop, shortTemplate } from './shop.ts';

const SPEC = { role: 'eng', perAgent: true, template: shortTemplate('completes:1') };

/** A cluster for the AdhocJob `sweep`, whose tasks take 20 s. */
class Fleet extends Shop {
  /** The number of the node of each task so far. */
  readonly starts: number[] = [];

  constructor(nodes = 3) {
    super({ instances: 0 });
    for (let next = 3; next <= nodes; next++) this.addNode(`node-${next}`);
    this.api.onCommit(({ ref, change: { type, object } }) => {
      const pod = object as Pod;
      if (ref.plural === PODS.plural && type === 'added' && imageOf(pod) === 'completes:1')
        this.starts.push(Number(pod.spec.nodeName?.slice('node-'.length)));
    });
  }

  get sweep(): AdhocJobObject {
    return this.get(ADHOC_JOBS, 'sweep') as AdhocJobObject;
  }

  get says(): string {
    const { reason, message } = this.conditionOf(ADHOC_JOBS, 'sweep', 'Succeeded') ?? {};
    return `${reason}: ${message}`;
  }

  async begin(spec: object = {}): Promise<void> {
    this.make(ADHOC_JOBS, 'sweep', { ...SPEC, ...spec });
    await this.clock.advance(8_000);
  }

  async end(): Promise<string> {
    await waitFor(
      this.clock,
      () => this.sweep.status?.result !== undefined,
      900_000,
      () => this.says,
    );
    return this.says;
  }

  async fill(node: string, tier = 'production'): Promise<void> {
    this.addService(node, { tier, template: shortTemplate('good:1', '8'), ...onNode(node) });
    await this.clock.advance(5_000);
  }

  async retry(): Promise<string> {
    const { metadata, status } = this.sweep;
    const annotations = { 'mezzo.dev/retry': status?.finishedAt };
    this.api.patch(ADHOC_JOBS, metadata, 'merge', { metadata: { annotations } });
    await this.until('the retry', () => this.sweep.status?.retry?.count !== status?.retry?.count);
    return await this.end();
  }
}

test('each node runs the task once, although Pods are deleted, a node joins and the leader changes', async () => {
  const fleet = new Fleet();
  await fleet.begin({ parallelism: 1 });
  await fleet.until('the second task', () => fleet.starts.length === 2);
  fleet.deletePod(fleet.pods.find(({ spec }) => spec.nodeName === 'node-1'));
  await fleet.until('the first Pod is gone', () => fleet.pods.length === 1);
  fleet.addNode('node-0');
  fleet.replaceOperator('two');
  expect(await fleet.end()).toBe('AllInstancesFinished: 3 of 3 instances finished');
  expect([fleet.starts, fleet.mostLive]).toEqual([[1, 2, 3], 1]);
});

test('retries stay on their node, and a repair runs only there', async () => {
  const fleet = new Fleet();
  fleet.breaks = ({ spec }) => spec.nodeName === 'node-2';
  await fleet.begin({ maxRetries: 2 });
  expect(await fleet.end()).toMatch(/^InstancesFailed: 2 of 3 .*; failed on node-2$/);
  fleet.breaks = () => false;
  expect(await fleet.retry()).toMatch(/^AllInstancesFinished/);
  expect(fleet.starts.slice(3)).toEqual([2, 2, 2]);
  expect(fleet.sweep.status?.agents).not.toHaveProperty('failed');
});

test('closed and removed nodes are skipped unless they return in time', async () => {
  const fleet = new Fleet(5);
  for (const node of ['node-2', 'node-3']) fleet.cordon(node);
  fleet.edit(NODES, 'node-5', { taints: [{ key: 'control-plane', effect: 'NoSchedule' }] });
  await fleet.begin({ parallelism: 1 });
  fleet.cordon('node-3', false);
  fleet.api.delete(NODES, { name: 'node-4' });
  expect(await fleet.end()).toBe(
    'AllInstancesFinished: finished on 2 of 4 nodes; skipped node-2 (it is cordoned), node-4 (it was removed)',
  );
  fleet.cordon('node-2', false);
  await fleet.clock.advance(30_000);
  expect(fleet.starts).toEqual([1, 3]);
});

test('a run ends if its nodes die or are removed under their tasks', async () => {
  const fleet = new Fleet();
  const constraints = [{ attribute: 'hostname', operator: 'NotIn', values: ['node-3'] }];
  await fleet.begin({ template: shortTemplate('good:1'), constraints });
  const lastTransitionTime = new Date(fleet.clock.nowMs()).toISOString();
  const conditions = [{ type: 'Ready', status: 'Unknown', lastTransitionTime }];
  fleet.setStatus(NODES, { name: 'node-1' }, { conditions });
  fleet.api.delete(NODES, { name: 'node-2' });
  // Kubernetes collects the Pods of a deleted node.
  fleet.deletePod(
    fleet.live.find(({ spec }) => spec.nodeName === 'node-2'),
    { gracePeriodSeconds: 0 },
  );
  expect(await fleet.end()).toBe(
    'AgentsUnavailable: finished on 0 of 2 nodes; skipped node-1 (it is not ready), node-2 (it was removed)',
  );
});

test('a node that cannot pull the image fails after an hour, and the next one runs', async () => {
  const fleet = new Fleet(2);
  fleet.removed.add('completes:1');
  await fleet.begin({ parallelism: 1 });
  fleet.removed.clear();
  await fleet.clock.advance(3_500_000);
  expect(fleet.starts).toEqual([1]);
  expect(await fleet.end()).toMatch(/^InstancesFailed: 1 of 2 .*failed on node-1$/);
});

test('a cordon does not hide that the task has failed on the node', async () => {
  const fleet = new Fleet(2);
  fleet.breaks = ({ spec }) => spec.nodeName === 'node-2';
  await fleet.begin({ maxRetries: 9 });
  fleet.cordon('node-2');
  expect(await fleet.end()).toMatch(/^InstancesFailed: .* 1 of 2 nodes; failed on node-2/);
});

test('a repair does not succeed by skipping the node that failed', async () => {
  const fleet = new Fleet(2);
  fleet.breaks = ({ spec }) => spec.nodeName === 'node-2';
  await fleet.begin();
  await fleet.end();
  fleet.cordon('node-2');
  fleet.breaks = () => false;
  expect(await fleet.retry()).toBe(
    'InstancesFailed: finished on 1 of 2 nodes; failed on node-2 (it is cordoned)',
  );
  fleet.cordon('node-2', false);
  expect(await fleet.retry()).toBe('AllInstancesFinished: 2 of 2 instances finished');
});

test('a drain and a new leader renew no retries, but a repair does', async () => {
  const fleet = new Fleet(2);
  fleet.breaks = () => true;
  fleet.make(ADHOC_JOBS, 'sweep', { ...SPEC, perAgent: false, maxRetries: 1, ...onNode('node-1') });
  await fleet.until('the first task', () => fleet.starts.length === 1);
  fleet.cordon('node-1');
  await fleet.until('its failure', () => fleet.sweep.status?.failures === 1);
  fleet.deletePod(fleet.pods[0]);
  await fleet.until('its Pod is gone', () => fleet.pods.length === 0, 200_000);
  fleet.replaceOperator('two');
  fleet.cordon('node-1', false);
  await fleet.end();
  expect([fleet.starts.length, fleet.sweep.status?.failures]).toEqual([2, 2]);
  await fleet.retry();
  expect([fleet.starts.length, fleet.sweep.status?.failures]).toEqual([4, 4]);
});

test('a full node delays no other, is named, and fails the run in the end', async () => {
  const fleet = new Fleet();
  await fleet.fill('node-1');
  await fleet.begin({ parallelism: 1, maxRunSeconds: 100 });
  await fleet.clock.advance(60_000);
  expect(fleet.starts).toEqual([2, 3]);
  expect(fleet.says).toMatch(/2 of 3 nodes; waits on node-1: the node has .*cpus/);
  expect(fleet.says).not.toContain('not meant');
  expect(fleet.sweep.status?.pending?.heldBack).toMatchObject([{ nearestAgent: 'node-1' }]);
  fleet.replaceOperator('two');
  expect(await fleet.end()).toMatch(/^AgentsUnavailable: .*not start within 100 s on node-1: /);
  fleet.editService('node-1', { instances: 0 });
  expect(await fleet.retry()).toMatch(/^AllInstancesFinished/);
  expect(fleet.starts).toEqual([2, 3, 1]);
});

test('the reason for one node does not come from the search on another', async () => {
  const fleet = new Fleet(2);
  await fleet.fill('node-1');
  await fleet.fill('node-2', 'preemptible');
  fleet.addNode('node-3', { cpu: '10m' });
  fleet.cordon('node-3');
  await fleet.begin({ tier: 'production' });
  fleet.cordon('node-3', false);
  await fleet.clock.advance(60_000);
  expect(fleet.says).toMatch(/node-3: for node-1, .*preemption would not help/);
  expect(fleet.says).not.toContain('no node could run the task');
});

test('a node that refuses every task does not keep the run open', async () => {
  const fleet = new Fleet(2);
  fleet.refusing.add('node-1');
  await fleet.begin({ maxRunSeconds: 100 });
  expect(await fleet.end()).toMatch(/^AgentsUnavailable: .* on node-1: /);
});

test.each([1, 3])(
  'with parallelism %d, a production run preempts wherever it can',
  async (parallelism) => {
    const fleet = new Fleet();
    await fleet.fill('node-1');
    for (const node of ['node-2', 'node-3']) await fleet.fill(node, 'preemptible');
    await fleet.begin({ tier: 'production', parallelism, maxRunSeconds: 300 });
    expect(await fleet.end()).toContain('2 of 3 nodes; could not start within 300 s on node-1: ');
  },
);

test.each([
  ['is cordoned', (fleet: Fleet) => fleet.cordon('node-2')],
  ['no longer matches', (fleet: Fleet) => fleet.labelNode('node-2', { skip: 'yes' })],
])('a run holds no room on a node that %s, and runs there if it returns', async (_how, close) => {
  const fleet = new Fleet(2);
  const phases = () => fleet.sweep.status?.preemptions?.map(({ phase }) => phase) ?? [];
  await fleet.fill('node-1');
  await fleet.fill('node-2', 'preemptible');
  const constraints = [{ attribute: 'skip', operator: 'NotIn', values: ['yes'] }];
  fleet.make(ADHOC_JOBS, 'sweep', { ...SPEC, tier: 'production', constraints });
  await waitFor(fleet.clock, () => phases().includes('Evicting'), 60_000);
  close(fleet);
  await fleet.clock.advance(10_000);
  expect([phases(), fleet.starts]).toEqual([['Abandoned'], []]);
  fleet.cordon('node-2', false);
  fleet.labelNode('node-2', { skip: 'no' });
  await fleet.until('the task', () => fleet.starts.includes(2));
});

test('a run that matches no node fails, and a repair chooses again', async () => {
  const fleet = new Fleet();
  await fleet.begin({ constraints: [{ attribute: 'disk', operator: 'Exists' }] });
  expect(fleet.says).toMatch(/^AgentsUnavailable: no node matches/);
  fleet.labelNode('node-3', { disk: 'ssd' });
  await fleet.retry();
  expect(fleet.starts).toEqual([3]);
});

test('the nodes are chosen when the parents are done', async () => {
  const fleet = new Fleet(2);
  fleet.make(ADHOC_JOBS, 'first', { role: 'eng', template: shortTemplate('completes:2') });
  await fleet.begin({ after: [{ job: 'first' }] });
  fleet.addNode('node-3');
  expect(await fleet.end()).toContain('3 of 3');
});

test('a run whose list of nodes was deleted fails, and repeats nothing', async () => {
  const fleet = new Fleet();
  await fleet.begin({ parallelism: 1 });
  const name = fleet.sweep.status?.agents?.list ?? '';
  fleet.api.delete(CONTROLLER_REVISIONS, { namespace: 'apps', name });
  fleet.replaceOperator('two');
  expect(await fleet.end()).toMatch(/^AgentListLost/);
  expect(fleet.starts).toEqual([1]);
});

test('the runs of a CronJob do not overlap, and each visits all nodes', async () => {
  const fleet = new Fleet(4);
  const jobTemplate = { spec: { ...SPEC, parallelism: 1 } };
  fleet.make(CRON_JOBS, 'nightly', { schedule: '* * * * *', jobTemplate });
  await fleet.until('two runs', () => fleet.starts.length === 8, 400_000);
  expect([fleet.starts.join(''), fleet.mostLive]).toEqual(['12341234', 1]);
});

test('the status names a bounded number of nodes', async () => {
  const fleet = new Fleet(61);
  for (let node = 2; node <= 61; node++) fleet.cordon(`node-${node}`);
  await fleet.begin();
  expect(await fleet.end()).toMatch(/cordoned\) and 52 more$/);
  const { count, names } = fleet.sweep.status?.agents?.skipped ?? {};
  expect([count, names?.length]).toEqual([60, 50]);
});

test('a revocable run starts on each node once it lends CPU', async () => {
  const world = await GuestWorld.start({ nodes: [2, 2] });
  const nodes = () => world.podsOf('sweep').map(({ spec }) => spec.nodeName);
  await world.lend('node-1', 2000);
  const template = shortTemplate('app:1', '500m');
  world.make(ADHOC_JOBS, 'web/sweep', { role: 'web', perAgent: true, tier: 'revocable', template });
  await world.pass(20);
  expect(nodes()).toEqual(['node-1']);
  expect(world.conditionOf(ADHOC_JOBS, 'web/sweep', 'Succeeded')?.message).toMatch(
    /waits on node-2: .*(offer|revocable)/,
  );
  await world.lend('node-2', 1000);
  expect(nodes()).toEqual(['node-1', 'node-2']);
});
