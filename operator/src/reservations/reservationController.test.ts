import { beforeEach, describe, expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import { RESERVATIONS, type ReservationObject, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { nodeOf, OperatorWorld, taskPod } from '../../../test/support/operatorWorld.ts';
import { ledgerOf } from '../capacity/ledger.ts';
import type { Controller } from '../runtime/controller.ts';
import { Channel } from '../runtime/controller.ts';
import { AssumedBindings } from './assumedBindings.ts';
import { FirstPick } from './firstPick.ts';
import { ALL_RESERVATIONS, createReservationController } from './reservationController.ts';
import { reservedByAgent } from './reservedByAgent.ts';

let clock: FakeClock;
let all: OperatorWorld;
let controller: Controller;
let decisions: number;
let suspensions: Channel;
/** The keys that the watches have queued, in their order. */
let queued: Set<string>;

const readAgents = new Set<string>();
beforeEach(() => {
  readAgents.clear();
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  [decisions, suspensions, queued] = [0, new Channel(), new Set()];
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
  const sources = {
    world: all.world,
    bindings: new AssumedBindings(all.world),
    kube: all.kube,
    clock,
    snapshot: () => ({
      ledger: ledgerOf([], []),
      snapshot: { agents: [], roles: [], frameworks: [], allocations: [], filters: [] },
    }),
    inMaintenance: () => new Set(['maintained']),
    suspects: () => new Set(['suspect']),
    agents: () => ({
      get(agent: string) {
        readAgents.add(agent);
        return { ledger: ledgerOf(all.world.pods.byIndex('node', agent), []) };
      },
    }),
  };
  const { bindAll } = new FirstPick({
    ...sources,
    mayAct: () => true,
    followAgents: () => () => {},
  });
  controller = createReservationController({
    ...sources,
    suspensions: { on: () => undefined, changes: suspensions },
    bindAll(formerOf) {
      decisions += 1;
      return bindAll(formerOf);
    },
  });
  for (const watch of controller.watches) watch((key) => queued.add(key));
});

const make = (name: string, spec: object = {}): void => {
  all.make(RESERVATIONS, name, {
    role: 'web',
    resources: { cpus: '2' },
    agent: 'node-1',
    ...spec,
  });
};
const reserved = () => reservedByAgent(all.world.reservations.list());
const statusOf = (name: string) =>
  (all.api.get(RESERVATIONS, { name }) as ReservationObject).status;
async function drain(): Promise<void> {
  for (const key of queued) {
    queued.delete(key);
    await controller.reconcile(key);
  }
}
/** Decides as a timer would have it done, and writes what is queued then. */
const reconcile = async (name = 'r') => {
  queued.delete(ALL_RESERVATIONS);
  const result = await controller.reconcile(ALL_RESERVATIONS);
  await drain();
  return { result, status: statusOf(name) };
};

describe('a Reservation', () => {
  test('reports its agents and usage, and takes effect once it is bound', async () => {
    make('r', { resources: { cpus: '2', mem: '1Gi' }, ttlSeconds: 3600 });
    expect(reserved().size).toBe(0);
    const { status } = await reconcile();
    expect(status).toMatchObject({
      observedGeneration: 1,
      agents: ['node-1'],
      wanted: 1,
      boundCount: 1,
      resources: { cpus: '2', mem: '1Gi' },
      allocated: { cpus: '0', mem: '0' },
      conditions: [{ type: 'Ready', status: 'True', reason: 'Bound' }],
    });
    expect(reserved().get('node-1')).toMatchObject([{ role: 'web', reservationId: 'r' }]);
    all.pod(taskPod({ cpus: '1', annotations: { [ANNOTATION.reserved]: '{"cpus":"1"}' } }));
    await clock.advance(15_000);
    expect((await reconcile()).status?.allocated).toEqual({ cpus: '1', mem: '0' });
  });

  test('stays bound but is not Ready if its role does not exist', async () => {
    make('r', { role: 'wbe' });
    expect((await reconcile()).status).toMatchObject({
      agents: ['node-1'],
      conditions: [
        { status: 'False', reason: 'RoleNotFound', message: expect.stringContaining('`wbe`') },
        { type: 'Reconciling' },
      ],
    });
  });

  test('is written again when it stalls, which may be between two refreshes', async () => {
    make('r', { role: 'wbe' });
    await drain();
    await clock.advance(7_000);
    expect(await controller.reconcile('r')).toEqual({ kind: 'requeueAfter', delayMs: 23_000 });
  });

  test('is bound using current usage, not cached values', async () => {
    make('first', { resources: { cpus: '1' } });
    await reconcile('first');
    await reconcile('first');
    all.pod(taskPod({ cpus: '2' }));
    make('r');
    expect((await reconcile()).status).toMatchObject({
      agents: [],
      conditions: [{ status: 'False', reason: 'NotEnoughFree' }, { type: 'Reconciling' }],
    });
  });

  test('shares one decision with those that arrive with it, and their writes need none', async () => {
    const names = ['a', 'b', 'c'];
    for (const name of names) make(name, { resources: { cpus: '1' } });
    await drain();
    expect(names.map((name) => statusOf(name)?.boundCount)).toEqual([1, 1, 1]);
    expect(decisions).toBe(1);
  });

  test('needs no write once it is bound', async () => {
    make('r');
    await drain();
    await clock.advance(15_000);
    const version = all.api.resourceVersion;
    await reconcile();
    expect(all.api.resourceVersion).toBe(version);
  });

  test('is decided again at once if its spec is edited, or its status', async () => {
    make('r');
    await drain();
    await all.kube.patch(RESERVATIONS, { name: 'r' }, 'merge', {
      spec: { resources: { cpus: '3' } },
    });
    await drain();
    expect(statusOf('r')).toMatchObject({ observedGeneration: 2, resources: { cpus: '3' } });
    const object = all.api.get(RESERVATIONS, { name: 'r' }) as ReservationObject;
    await all.kube.update(RESERVATIONS, { ...object, status: {} }, { subresource: 'status' });
    await drain();
    expect(statusOf('r')?.agents).toEqual(['node-1']);
  });

  test('has its status refreshed at once if its suspension changes, but not for another arrival', async () => {
    make('r');
    await drain();
    all.pod(taskPod({ cpus: '1', annotations: { [ANNOTATION.reserved]: '{"cpus":"1"}' } }));
    make('other', { role: '*', resources: { cpus: '1' } });
    await drain();
    expect(statusOf('r')?.allocated).toEqual({ cpus: '0' });
    suspensions.send('r');
    await drain();
    expect(statusOf('r')?.allocated).toEqual({ cpus: '1' });
  });

  test('loses a node that has shrunk at the next refresh, however many others arrive', async () => {
    make('r', { resources: { cpus: '3' } });
    await drain();
    const { status } = nodeOf('node-1', { cpu: '2', memory: '4Gi', pods: '10' });
    const shrunk = { ...all.api.get(NODES, { name: 'node-1' }), status };
    all.api.update(NODES, shrunk, { subresource: 'status' });
    for (let second = 1; second <= 15; second++) {
      await clock.advance(1_000);
      make(`other-${second}`, { resources: { mem: '1Mi' } });
      await drain();
    }
    expect(statusOf('r')?.agents).toEqual([]);
  });

  test('is rechecked sooner while one is unbound, and less often when there are many', async () => {
    make('r');
    expect((await reconcile()).result).toMatchObject({ delayMs: 15_000 });
    await clock.advance(1_000);
    make('s', { resources: { cpus: '9' } });
    expect((await reconcile()).result).toMatchObject({ delayMs: 4_000 });
    for (let index = 0; index < 398; index++) make(`r${index}`);
    expect(await controller.reconcile(ALL_RESERVATIONS)).toMatchObject({ delayMs: 19_000 });
  });

  test('needs no requeue once it is deleted', async () => {
    for (const key of ['none', ALL_RESERVATIONS])
      expect(await controller.reconcile(key)).toEqual({ kind: 'awaitChange' });
  });
});

describe('a new Reservation', () => {
  const DEAD = { status: { conditions: [{ type: 'Ready', status: 'Unknown' }] } };
  const tainted = (key: string) => ({ spec: { taints: [{ key, effect: 'NoSchedule' }] } });
  const addNode = (name: string, more: object): void => {
    all.api.create(NODES, { ...nodeOf(name, { cpu: '4', 'nvidia.com/gpu': '2' }), ...more });
  };

  test.each<[string, string, object]>([
    ['dead', 'NodeNotReady', DEAD],
    ['cordoned', 'NodeCordoned', { spec: { unschedulable: true } }],
    ['full-disk', 'NodeTainted', tainted('node.kubernetes.io/disk-pressure')],
    ['maintained', 'InMaintenance', {}],
    ['suspect', 'AgentSuspect', {}],
  ])('is not bound on a %s agent, and names the reason %s', async (agent, why, more) => {
    addNode(agent, more);
    make('r', { agent });
    const message = expect.stringContaining(`${agent} (${why})`);
    expect((await reconcile()).status).toMatchObject({
      agents: [],
      conditions: [{ status: 'False', reason: 'AgentsClosed', message }, { type: 'Reconciling' }],
    });
  });
  test('takes a dedicated agent only after the untainted ones', async () => {
    addNode('dedicated', tainted('example.com/gpu'));
    make('r', { agent: undefined, selector: {}, resources: { cpus: '3' } });
    expect((await reconcile()).status?.agents).toEqual(['node-1']);
    make('s', { agent: undefined, selector: {}, resources: { cpus: '3' } });
    expect((await reconcile('s')).status?.agents).toEqual(['dedicated']);
  });
  test('reserves the larger amount if it names GPUs twice, and says so', async () => {
    addNode('gpu', {});
    make('r', { agent: 'gpu', resources: { gpus: 1, 'nvidia.com/gpu': 2 } });
    const { status } = await reconcile();
    expect(status?.resources).toEqual({ gpus: '2' });
    expect(status?.conditions?.[0]?.message).toMatch(/^bound on gpu; .* the larger applies/);
  });
});

test('reads only the tasks of the agents that a reservation considers', async () => {
  for (const name of ['chosen', 'other']) all.node(name, { cpu: '4' });
  all.make(RESERVATIONS, 'one', { role: '*', agent: 'chosen', resources: { cpus: '1' } });
  await drain();
  expect([...readAgents]).toEqual(['chosen']);
});
