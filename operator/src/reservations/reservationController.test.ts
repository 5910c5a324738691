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
import { createReservationController } from './reservationController.ts';
import { reservedByAgent } from './reservedByAgent.ts';

let clock: FakeClock;
let all: OperatorWorld;
let controller: Controller;
let readings: number;

const readAgents = new Set<string>();
beforeEach(() => {
  readAgents.clear();
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  readings = 0;
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
  controller = createReservationController({
    world: all.world,
    bindings: new AssumedBindings(all.world),
    kube: all.kube,
    clock,
    snapshot: () => ({
      ledger: ledgerOf([], []),
      snapshot: { agents: [], roles: [], frameworks: [], allocations: [], filters: [] },
    }),
    suspensions: { on: () => undefined, changes: new Channel() },
    inMaintenance: () => new Set(['maintained']),
    suspects: () => new Set(['suspect']),
    agents: () => {
      readings += 1;
      return {
        get(agent) {
          readAgents.add(agent);
          return { ledger: ledgerOf(all.world.pods.byIndex('node', agent), []) };
        },
      };
    },
  });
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
const reconcile = async (name = 'r') => {
  const result = await controller.reconcile(name);
  const { status } = all.api.get(RESERVATIONS, { name }) as ReservationObject;
  return { result, status };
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
    await clock.advance(1_000);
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

  test('needs no extra ledger read and no write once it is bound', async () => {
    for (const name of ['a', 'b']) make(name, { resources: { cpus: '1' } });
    for (const name of ['a', 'b']) await reconcile(name);
    await clock.advance(1_000);
    const [before, version] = [readings, all.api.resourceVersion];
    for (const name of ['a', 'b', 'a', 'b']) await reconcile(name);
    expect(readings - before).toBe(1);
    expect(all.api.resourceVersion).toBe(version);
  });

  test('is rechecked sooner while unbound, and less often when there are many reservations', async () => {
    make('r');
    make('large', { resources: { cpus: '9' } });
    expect((await reconcile()).result).toMatchObject({ delayMs: 15_000 });
    expect((await reconcile('large')).result).toMatchObject({ delayMs: 5_000 });
    for (let index = 0; index < 398; index++) make(`r${index}`);
    expect((await reconcile()).result).toMatchObject({ delayMs: 20_000 });
  });

  test('needs no requeue once it is deleted', async () => {
    expect(await controller.reconcile('none')).toEqual({ kind: 'awaitChange' });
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
  await controller.reconcile('one');
  expect([...readAgents]).toEqual(['chosen']);
});
