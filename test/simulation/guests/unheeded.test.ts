import { describe, expect, test } from '@jest/globals';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import {
  BATCH_JOBS,
  DEPLOYMENTS,
  EVENTS,
  NAMESPACES,
  PODS,
} from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, AGENTS, CRON_JOBS, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { ownedPod } from '../../support/ownedPod.ts';
import { BatchJob, Deployment } from './controllers.ts';
import { withRequests } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const REVOCABLE = { 'mezzo.dev/tier': 'revocable' };
const BORROWS = { tier: 'revocable', cpus: 0.5 };
/** A Pod as admission leaves it. */
const MOVED = { ...BORROWS, podSpec: withRequests({ 'mezzo.dev/revocable-cpu': '1000' }) };
const UNMANAGED = /^Warning SettingIgnored: Mezzo does not manage namespace plain, so/;

async function start(): Promise<GuestWorld> {
  const world = await GuestWorld.start({ nodes: [4] });
  world.namespace('plain', undefined, 'counted');
  return world;
}

const countEvents = (world: GuestWorld, reason: string): number =>
  ([...world.api.all(EVENTS)] as { reason?: string }[]).filter((each) => each.reason === reason)
    .length;

/** Creates a labelled Pod that no scheduler takes, so that thousands of them cost little. */
function createPod(world: GuestWorld, namespace: string, name: string, job?: KubeObject): void {
  const { metadata, spec } = ownedPod(name, {
    namespace,
    owner: '',
    labels: REVOCABLE,
    gates: ['example.com/idle'],
  });
  const { name: owner = '', uid = '' } = job?.metadata ?? {};
  const reference = { apiVersion: 'batch/v1', kind: 'Job', name: owner, uid, controller: true };
  const pod: Pod = { metadata: { ...metadata, ownerReferences: job ? [reference] : [] }, spec };
  world.api.create(PODS, pod);
}

describe('a label without effect', () => {
  test('is reported on the Deployment and on one of its Pods', async () => {
    const world = await start();
    const scan = await world.deploy('plain/scan', 3, BORROWS);
    await world.pass(2);
    const owner = world.api.get(DEPLOYMENTS, { namespace: 'plain', name: 'scan' });
    expect(world.events(owner)).toMatch(UNMANAGED);
    expect(scan.pods.filter((pod) => UNMANAGED.test(world.events(pod)))).toHaveLength(1);
  });

  test('is reported once on a job of Mezzo, also if it is added later', async () => {
    const world = await start();
    const spec = {
      role: 'batch',
      template: { image: 'a:1', resources: { cpus: '1', mem: '64Mi' } },
    };
    const jobs = [
      [SERVICE_JOBS, spec],
      [ADHOC_JOBS, spec],
      [CRON_JOBS, { schedule: '* * * * *', jobTemplate: { labels: REVOCABLE, spec } }],
    ] as const;
    for (const [ref, own] of jobs) world.make(ref, ref.plural, own);
    await world.pass(2);
    for (const [ref] of jobs)
      world.api.patch(ref, world.get(ref, ref.plural).metadata, 'merge', {
        metadata: { labels: REVOCABLE },
      });
    await world.pass(65);
    for (const [ref] of jobs)
      expect(world.events(world.get(ref, ref.plural))).toMatch(
        /SettingIgnored: .*; set spec\.\S*tier instead/,
      );
    expect(countEvents(world, 'SettingIgnored')).toBe(3);
  });

  test('is reported anew when the namespace becomes managed after the Pod', async () => {
    const world = await start();
    const scan = await world.launch(BatchJob, 'plain/scan', 1, BORROWS);
    world.namespace('plain', 'batch', 'admitted');
    await world.untilEvent(() => scan.pods[0], /older than .* label .*; create the Pod again/);
  });

  test('is reported if it is put on a running Deployment instead of its template', async () => {
    const world = await start();
    await world.deploy('batch/scan', 1);
    const key = { namespace: 'batch', name: 'scan' };
    const template = { spec: { containers: [{ name: 'main' }] } };
    const patch = { metadata: { labels: REVOCABLE }, spec: { template } };
    const owner = world.api.patch(DEPLOYMENTS, key, 'merge', patch);
    await world.until(() => /the label is on Deployment scan and not on/.test(world.events(owner)));
  });

  test('is reported for a Pod that names its node', async () => {
    const world = await start();
    const plan = { ...BORROWS, podSpec: { nodeName: 'node-1' } };
    const scan = world.run(BatchJob, 'batch/scan', 1, plan);
    await world.untilEvent(() => scan.pods[0], /SettingIgnored: the Pod sets spec.nodeName/);
  });
});

describe('the number of events is bounded', () => {
  test('for one owner of 2,000 Pods, also after a change of leader', async () => {
    const world = await start();
    const job = world.api.create(BATCH_JOBS, { metadata: { namespace: 'plain', name: 'scan' } });
    for (let at = 0; at < 2000; at += 1) createPod(world, 'plain', `scan-${at}`, job);
    await world.pass(5);
    expect(countEvents(world, 'SettingIgnored')).toBe(2);
    world.replaceLeader();
    await world.pass(30);
    expect(world.live).toHaveLength(2000);
    expect(countEvents(world, 'SettingIgnored')).toBe(4);
  });

  test('for a leader that finds 1,000 such Pods, which still reports a later one', async () => {
    const world = new GuestWorld({ nodes: [4] });
    for (let team = 0; team < 20; team += 1) {
      world.api.create(NAMESPACES, { metadata: { name: `team-${team}` } });
      for (let at = 0; at < 50; at += 1) createPod(world, `team-${team}`, `scan-${at}`);
    }
    world.startOperator();
    await world.pass(120);
    expect(countEvents(world, 'SettingIgnored')).toBe(100);
    world.namespace('plain', undefined, 'counted');
    const scan = world.run(BatchJob, 'plain/scan', 1, BORROWS);
    await world.untilEvent(() => scan.pods[0], UNMANAGED);
  });

  test('for one namespace, so that it cannot silence the others', async () => {
    const world = await start();
    for (let at = 0; at < 200; at += 1) createPod(world, 'plain', `scan-${at}`);
    await world.pass(5);
    expect(countEvents(world, 'SettingIgnored')).toBe(25);
  });

  test.each([
    ['InvalidSetting', 'revokable'],
    ['Pending', 'revocable'],
  ])('for Pods that wait with the reason %s', async (reason, tier) => {
    const world = await start();
    world.run(BatchJob, 'batch/scan', 120, { ...MOVED, tier });
    await world.pass(20);
    expect(countEvents(world, reason)).toBe(50);
    expect(world.podSets('batch')).toMatchObject([{ pending: { instances: 120 } }]);
  });
});

describe('a revocable Pod that waits', () => {
  const NO_AGENT = 'no node offers idle CPU: on node-1, no node agent has reported .*agent.enabled';

  test('is told first that no node agent runs, if its request has not moved', async () => {
    const world = await start();
    const scan = world.run(Deployment, 'batch/scan', 1, BORROWS);
    await world.untilEvent(() => scan.gated[0], RegExp(`RevocableHasRequests: ${NO_AGENT}`));
  });

  test('is told first why no node lends, until one does', async () => {
    const world = await start();
    const scan = world.run(Deployment, 'batch/scan', 1, MOVED);
    const summary = () => world.podSets('batch')[0]?.pending?.summary ?? '';
    await world.untilEvent(() => scan.gated[0], RegExp(`Pending: ${NO_AGENT}`));
    await world.lend('node-1', 500);
    await world.until(() => summary().startsWith('the only node does not fit'), 30);
    world.edit(AGENTS, 'node-1', { overcommit: { enabled: false } });
    await world.until(
      () => summary().startsWith('oversubscription is turned off on every node'),
      30,
    );
  });
});
