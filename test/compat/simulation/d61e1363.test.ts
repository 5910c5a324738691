import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { histogramOf } from '../../../common/model/histogram.ts';
import {
  CONFIG_MAPS,
  CONTROLLER_REVISIONS,
  PODS,
  SERVICES,
} from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  type AgentObject,
  FRAMEWORKS,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { MEZZO_KINDS } from '../../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../support/fakeApiServer.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { NODE, nodeAgentInMemory } from '../nodeAgentInMemory.ts';
import { storedObjects } from '../release.ts';
import { resubscription } from '../requests.ts';
import { LONGER_THAN_ANY_TIMEOUT_MS } from '../storedChanges.ts';
import { eventsIn, type UpgradedCluster, upgradeFrom } from '../upgradedCluster.ts';

// The promises to users of d61e1363, numbered as in README.md. Promise 7 is in journal.test.ts.

let cluster: UpgradedCluster;

async function start(): Promise<void> {
  cluster = await upgradeFrom('d61e1363');
  // The connected framework follows the new leader; otherwise its failover timeout ends its task.
  const info = { name: 'tick-tock', failover_timeout: 60 };
  await cluster.subscribe(resubscription('mezzo-1-0000', info, ['*']));
}

const inShop = (name: string) => ({ namespace: 'shop', name });
const inDefault = (name: string) => ({ namespace: 'default', name });

/** Changes that follow from time, from the silent node agent, or from fields of later versions. */
const EXPECTED_CHANGES: readonly RegExp[] = [
  /: status\.\S+: nothing became /,
  // It waits as before. The reason is now that its 64 CPUs exceed the limit of its namespace's role.
  /^ServiceJob giant: status\.(conditions\.(Ready|Reconciling)|pending\.(summary|heldBack|position))/,
  /^CronJob \S+: status\.(last\w+Time|nextScheduleTime|conditions\.Ready\.message): /,
  // A cron job keeps only its newest runs, and the Pod of a finished run is kept for its log.
  /^(AdhocJob|Pod) (tick|report)-\d+\S* is gone$/,
  /^Pod (tick|report)-\d+\S*: metadata\.(finalizers: \S+ became nothing|labels\.mezzo\.dev\/kept: nothing became "0")$/,
  /^Framework mezzo-1-0000: status\.subscribedAt: /,
  /^Agent \S+: status\.(conditions\.(Ready|Lending)\.\w+|revocablePublished\.cpus): /,
  /^Role \S+: status\.(used|dominantShare): /,
  // The reason for waiting now names the reservation that has the missing CPU.
  /^ServiceJob filler: status\.(conditions\.Ready\.message|pending\.summary): .*(is reserved for role|"cause":"ReservedForRole)/,
  /^MaintenanceWindow \S+: status\.agents\.0\.(tasksLeft|answers): /,
];

describe('six minutes after the upgrade', () => {
  beforeAll(async () => {
    await start();
    await cluster.clock.advance(LONGER_THAN_ANY_TIMEOUT_MS);
  });
  afterAll(() => cluster.stop());

  test('1, 6: every stored object is unchanged, including Pods, Services and volumes', () => {
    expect(cluster.changesExcept(EXPECTED_CHANGES)).toEqual([]);
    expect(cluster.illegal).toEqual([]);
  });

  test('1, 3, 6: only runs of cron jobs get Pods, and there is no new revision or Service', () => {
    expect(cluster.created.filter((name) => !/^(tick|report)-\d+-/.test(name))).toEqual([]);
    for (const ref of [CONTROLLER_REVISIONS, SERVICES]) expect(cluster.added(ref)).toEqual([]);
  });

  test('2: the canary stays paused with 2 of 4 instances updated', () => {
    expect(cluster.api.get(SERVICE_JOBS, inShop('canary'))).toMatchObject({
      status: { update: { state: 'ROLL_FORWARD_PAUSED', revision: 2, updatedInstances: 2 } },
    });
    expect(cluster.versionsOf('canary')).toEqual(['one', 'one', 'two', 'two']);
  });

  test('4: report starts its next run and repeats none', () => {
    expect(cluster.createdFor('report')).toEqual([
      expect.stringMatching(/^report-29971255-\w+-0-0$/),
    ]);
  });

  test('5: failed, waiting, preempting and revocable jobs keep their state', () => {
    const { api } = cluster;
    expect(api.get(ADHOC_JOBS, inShop('migrate'))).toMatchObject({ status: { result: 'Failed' } });
    expect(api.get(SERVICE_JOBS, inDefault('giant'))).toMatchObject({
      status: {
        role: 'shop',
        counts: { running: 0, pending: 1 },
        pending: { summary: expect.stringContaining('the limit of role `shop` is 1500m') },
      },
    });
    expect(api.get(SERVICE_JOBS, inDefault('filler'))).toMatchObject({
      status: { counts: { running: 1, pending: 3 } },
    });
    expect(api.get(SERVICE_JOBS, inDefault('urgent'))).toMatchObject({
      status: { preemptions: [{ id: 'urgent-rjj5u-1-0.1', phase: 'Completed' }] },
    });
    expect(cluster.operator.views.jobs().find(({ job }) => job === 'borrower')).toMatchObject({
      revocable: { cpus: 50 },
    });
  });
});

describe('after the upgrade', () => {
  beforeEach(start);
  afterEach(() => cluster.stop());

  const endPod = (name: string, status: object) =>
    cluster.api.patch(PODS, inShop(name), 'merge', { status }, { subresource: 'status' });

  test.each([
    { update: { approved: '2/2' }, version: 'two', state: 'ROLLED_FORWARD' },
    { update: { revision: 1 }, version: 'one', state: 'ROLLED_BACK' },
  ])('2: $update brings the canary to VERSION=$version', async ({ update, version, state }) => {
    cluster.api.patch(SERVICE_JOBS, inShop('canary'), 'merge', { spec: { update } });
    await cluster.clock.advance(60_000);
    expect(cluster.versionsOf('canary')).toEqual([version, version, version, version]);
    expect(cluster.createdFor('canary')).toHaveLength(2);
    expect(cluster.api.get(SERVICE_JOBS, inShop('canary'))).toMatchObject({
      status: { update: { state } },
    });
  });

  test('3: web is replaced when its config map changes', async () => {
    cluster.api.patch(CONFIG_MAPS, inShop('web'), 'merge', { data: { COLOUR: 'green' } });
    await cluster.clock.advance(60_000);
    expect(cluster.createdFor('web')).toHaveLength(1);
    expect(cluster.api.get(SERVICE_JOBS, inShop('web'))).toMatchObject({
      status: { update: { state: 'ROLLED_FORWARD', revision: 4 } },
    });
  });

  test('4: the next Pod of notes has the same claim', async () => {
    endPod('notes-sxu2m-0-0', { phase: 'Failed', reason: 'Evicted' });
    await cluster.clock.advance(15_000);
    expect(cluster.createdFor('notes')).toEqual(['notes-sxu2m-0-1']);
    const { spec } = cluster.api.get(PODS, inShop('notes-sxu2m-0-1')) as Pod;
    expect(spec.volumes).toContainEqual({
      name: 'notes',
      persistentVolumeClaim: { claimName: 'notes' },
    });
  });

  test('4: export starts instance 2 when 1 has finished, and never 0', async () => {
    await cluster.clock.advance(15_000);
    expect(cluster.createdFor('export')).toEqual([]);
    const state = { terminated: { exitCode: 0, reason: 'Completed' } };
    const containerStatuses = [{ name: 'export', ready: false, restartCount: 0, state }];
    endPod('export-oa8r5-1-0', { phase: 'Succeeded', containerStatuses });
    await cluster.clock.advance(15_000);
    expect(cluster.createdFor('export')).toEqual(['export-oa8r5-2-0']);
    expect(cluster.api.get(ADHOC_JOBS, inShop('export'))).toMatchObject({
      status: { result: 'Succeeded', finished: '0-2' },
    });
  });

  test('6: mezzo-1-0001 subscribes with its id and is offered its reservation and volume', async () => {
    const capabilities = [{ type: 'MULTI_ROLE' }, { type: 'RESERVATION_REFINEMENT' }];
    const info = { name: 'persistent-counter', roles: ['eng/batch'], capabilities };
    const stream = await cluster.subscribe(resubscription('mezzo-1-0001', info));
    await cluster.clock.advance(15_000);
    expect(cluster.api.get(FRAMEWORKS, inDefault('mezzo-1-0001'))).toMatchObject({
      status: { connected: true },
    });
    const events = await eventsIn(stream);
    expect(events).toContain('"framework_id":{"value":"mezzo-1-0001"}');
    expect(events).toMatch(/"persistence":\{"id":"counter"/);
  });
});

test('8: a node agent that starts continues from status.cpuRises', async () => {
  const objects = await storedObjects('d61e1363');
  const before = objects.find(({ kind }) => kind === AGENTS.kind) as AgentObject;
  const clock = new FakeClock({ startMs: Date.parse(before.status?.agentHeartbeat ?? '') });
  const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  api.restore(AGENTS, before);
  const stopping = new AbortController();
  const running = nodeAgentInMemory(api, clock).run(stopping.signal);
  await clock.advance(11 * 60_000);
  stopping.abort();
  await running;

  const { cpuRises } = (api.get(AGENTS, { name: NODE }) as AgentObject).status ?? {};
  expect(cpuRises).not.toBe(before.status?.cpuRises);
  // The machine is idle, so only the first bucket grows; the others are those of the stored text.
  const [idle, ...rises] = histogramOf(cpuRises)?.weights.map(Math.round) ?? [];
  expect(idle).toBeGreaterThan(1_283);
  expect(rises).toEqual([2, 0, 2, 4, 0, 0, 2, 5, 2, 4, 3, 1, 3, 0, 1, 0, 1, 0, 2, 1]);
});
