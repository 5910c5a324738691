import { expect, test } from '@jest/globals';
import { agentId, frameworkId, offerId, rolePath } from '../../../../common/model/ids.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import { AGENTS } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { gatherSnapshot, type SnapshotInput } from '../../../../test/support/gatherSnapshot.ts';
import { ended, OperatorWorld, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import type { OutstandingOffer } from '../../allocator/offerBook.ts';
import { offerAllocation } from '../../capacity/snapshot.ts';
import { AgentCache } from './agentCache.ts';

const NAMES = ['node-1', 'node-2', 'node-3'];

const offerOn = (agent: string): OutstandingOffer => ({
  id: offerId(`offer-${agent}`),
  framework: frameworkId('fw'),
  role: rolePath('web'),
  agent: agentId(agent),
  resources: { cpus: 500 },
  revocable: {},
  reserved: {},
  fromHold: {},
  issuedAtMs: 0,
});

test('returns the same facts for each agent as a full snapshot', () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  for (const name of NAMES) all.node(name, { cpu: '4', memory: '4Gi', pods: '10' });
  const shop = taskPod({ cpus: '1' });
  all.pod(shop);
  all.pod({
    metadata: { name: 'dns', namespace: 'kube-system' },
    spec: {
      nodeName: 'node-2',
      containers: [{ name: 'c', image: 'x', resources: { requests: { cpu: '100m' } } }],
    },
    status: { phase: 'Running' },
  });
  const made = taskPod({ job: 'made', cpus: '2' });
  const input: SnapshotInput = {
    world: all.world,
    // The first Pod is already in the cache and must not count twice.
    assumed: [shop, { ...made, spec: { ...made.spec, nodeName: 'node-3' } }],
    offers: NAMES.slice(1).map(offerOn),
    holds: [],
    reservations: new Map([
      ['node-2', [{ role: rolePath('web'), resources: { cpus: 250 }, reservationId: 'r' }]],
    ]),
    inMaintenance: new Set(['node-3']),
    frameworks: [],
    filters: [],
    counts: [],
    nowMs: clock.nowMs(),
  };
  const { snapshot, ledger } = gatherSnapshot(input);
  const cache = new AgentCache({
    world: all.world,
    launcher: { assumed: () => input.assumed },
    clock,
    holds: () => [],
    reservations: () => input.reservations,
    inMaintenance: () => input.inMaintenance,
    offersOn: (agent) => [...input.offers].filter((offer) => offer.agent === agent),
  });
  cache.detectChanges();
  for (const _ of cache.refresh());
  const nodes = all.world.nodes.list();
  expect(nodes).toHaveLength(NAMES.length);
  for (const node of nodes) {
    const id = agentId(node.metadata.name);
    const record = cache.records.get(id);
    expect(record?.facts.agent).toEqual(snapshot.agents.find((agent) => agent.id === id));
    expect(record?.facts.allocations).toEqual(
      snapshot.allocations.filter((taken) => taken.agent === id),
    );
    expect(record?.ledger.tasks).toEqual(ledger.tasks.filter((task) => task.agent === id));
    expect(record?.ledger.foreign.get(id)).toEqual(ledger.foreign.get(id));
    expect(cache.figures(node).agent).toEqual(record?.facts.agent);
  }
  const counts = nodes.map((node) => cache.figures(node).ledger.tasks.length);
  expect(counts).toEqual([1, 0, 1]);
});

/** Three agents with only Pods: no offers, holds or reservations. */
function plainCache(): { readonly all: OperatorWorld; readonly cache: AgentCache } {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  for (const name of NAMES) all.node(name, { cpu: '4', memory: '4Gi', pods: '10' });
  const cache = new AgentCache({
    world: all.world,
    launcher: { assumed: () => [] },
    clock,
    holds: () => [],
    reservations: () => new Map(),
    inMaintenance: () => new Set(),
    offersOn: () => [],
  });
  for (const _ of cache.refresh());
  return { all, cache };
}

test('creates a new agent object only when the agent itself has changed', () => {
  const { all, cache } = plainCache();
  const facts = () => cache.records.get(agentId('node-1'))?.facts;
  const before = facts()?.agent;
  all.pod(taskPod({ cpus: '1' }));
  for (const _ of cache.refresh());
  expect(facts()?.allocations).toHaveLength(1);
  expect(facts()?.agent).toBe(before);
  all.make(AGENTS, 'node-1', { freeze: true });
  for (const _ of cache.refresh());
  expect(facts()?.agent).toMatchObject({ schedulable: false });
});

test('returns the facts from before an offer when it ends, unless a Pod has changed', () => {
  const { all, cache } = plainCache();
  const id = agentId('node-1');
  const before = cache.records.get(id)?.facts;
  const afterOffer = (meanwhile?: () => void) => {
    cache.addOffers(id, [offerAllocation(offerOn(id), new Map())]);
    meanwhile?.();
    cache.invalidateOffers(id);
    return cache.freshRecord(id)?.facts;
  };
  expect(afterOffer()).toBe(before);
  expect(afterOffer(() => all.pod(taskPod()))?.allocations).toMatchObject([{ kind: 'task' }]);
});

test('notifies a listener of every existing agent, then of each agent that changes', () => {
  const { all, cache } = plainCache();
  const heard: string[] = [];
  const stop = cache.follow((agent) => heard.push(agent));
  expect(heard.splice(0)).toEqual(NAMES);
  all.pod(taskPod({ agent: 'node-2' }));
  for (const _ of cache.refresh());
  cache.addOffers(agentId('node-3'), []);
  expect(heard.splice(0)).toEqual(['node-2', 'node-3']);
  const key = { name: 'shop-0-0', namespace: 'apps' };
  const changes = [
    () => all.report(key.name, RUNNING),
    () => all.report(key.name, ended(0)),
    // The resources of an ended Pod are already no longer counted.
    () => all.api.patch(PODS, key, 'merge', { metadata: { finalizers: null } }),
    () => all.api.delete(PODS, key),
  ];
  for (const change of changes) {
    change();
    for (const _ of cache.refresh());
  }
  expect(heard.splice(0)).toEqual(['node-2', 'node-2']);
  stop();
  cache.invalidate(agentId('node-1'));
  for (const _ of cache.refresh());
  expect(heard).toEqual([]);
});
