import { expect, jest, test } from '@jest/globals';
import { type AgentId, agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import { Core } from './engine/core.ts';
import { engineOptionsOf } from './engine/options.ts';
import { IncrementalAllocator } from './incrementalAllocator.ts';
import type { AllocatorAgent } from './types.ts';

const OPTIONS = { mode: 'mezzo', minAllocatable: [], fairnessExclude: [] } as const;
const WEB = rolePath('web');
const SPARK = {
  id: frameworkId('spark'),
  roles: [WEB],
  suppressedRoles: [],
  active: true,
  capabilities: { revocable: false, gpu: false },
};

function setTask(allocator: IncrementalAllocator, agent: AllocatorAgent, cpus: number): void {
  const task = { agent: agent.id, framework: SPARK.id, role: WEB, kind: 'task' } as const;
  allocator.setAgent(agent.id, {
    agent,
    allocations: [{ ...task, resources: { cpus }, revocable: {} }],
  });
}

function agentNamed(name: string) {
  const total = { cpus: 1000 };
  const open = { revocable: {}, reservations: [], attributes: {}, schedulable: true };
  return { id: agentId(name), total, allocatable: total, hasGpus: false, ...open };
}

test('a change makes other agents due only if it frees quota for which they were withheld', () => {
  const core = new Core(engineOptionsOf(OPTIONS));
  const allocator = new IncrementalAllocator(OPTIONS, core);
  const visit = jest.spyOn(core.cycle, 'visit');
  const empty = (name: string): void =>
    allocator.setAgent(agentId(name), { agent: agentNamed(name), allocations: [] });
  const visits = (): number => {
    visit.mockClear();
    allocator.begin({ nowMs: 0, seed: 1 }).step(1000);
    return visit.mock.calls.length;
  };
  allocator.setFramework(SPARK);
  allocator.setRoles([{ path: WEB, weightMilli: 1000, guarantees: {}, limits: { cpus: 50_000 } }]);
  for (let at = 0; at < 50; at += 1) setTask(allocator, agentNamed(`full-${at}`), 1000);
  for (const name of ['a', 'b', 'c']) empty(name);
  expect([visits(), visits(), visits()]).toEqual([53, 3, 0]);
  empty('d');
  expect(visits()).toBe(1);
  empty('full-0');
  expect(visits()).toBe(5);
});

test('an idle run reads neither the clients nor the quotas of roles at their limit', () => {
  const core = new Core(engineOptionsOf({ ...OPTIONS, minAllocatable: [{ cpus: 10 }] }));
  const allocator = new IncrementalAllocator(OPTIONS, core);
  const [paths, quota] = [Array.from({ length: 40 }, (_, at) => rolePath(`r${at}`)), { cpus: 500 }];
  allocator.setRoles(
    paths.map((path) => ({ path, weightMilli: 1000, guarantees: quota, limits: quota })),
  );
  for (const path of paths) {
    allocator.setFramework({ ...SPARK, id: frameworkId(path), roles: [path] });
    allocator.setAgent(agentId(path), { agent: agentNamed(path), allocations: [] });
  }
  const offered: AgentId[] = [];
  const work = () => {
    const agents = jest.spyOn(core.cycle, 'visit').mockClear().mock.calls;
    const clients = jest.spyOn(core.cycle, 'isVisible').mockClear().mock.calls;
    const quotas = jest.spyOn(core.ledger.quota, 'hardRoom').mockClear().mock.calls;
    const run = allocator.begin({ nowMs: 0, seed: 1 });
    run.step(1000);
    offered.push(...run.take().map(({ agent }) => agent));
    return { agents: agents.length, clients: clients.length, quotas: quotas.length };
  };
  const [first, idle] = [work(), work()];
  allocator.markAllDue();
  expect({ first, idle, allDue: work() }).toEqual({
    first: { agents: 80, clients: 40, quotas: 40 },
    idle: { agents: 0, clients: 0, quotas: 0 },
    allDue: { agents: 40, clients: 0, quotas: 0 },
  });
  // The two roles that lose their offers get one of the agents that were withheld.
  allocator.setAgent(offered[0] as AgentId, { agent: undefined, allocations: [] });
  work();
  expect(offered).toHaveLength(42);
});

test('a search for room reads no agent that is on offer', () => {
  const allocator = new IncrementalAllocator(OPTIONS);
  const empty = (name: string): void =>
    allocator.setAgent(agentId(name), { agent: agentNamed(name), allocations: [] });
  const size = { resources: { cpus: 500 }, revocable: {} };
  const terms = { role: WEB, tier: 'preemptible', borrows: true, tolerations: [] } as const;
  const read = () => {
    const search = allocator.rooms(new Set()).search({ ...size, ...terms, maySuit: () => true });
    return { rooms: [...search.rooms()].length, scanned: search.scanned };
  };
  allocator.setFramework(SPARK);
  for (const name of ['a', 'b', 'c']) empty(name);
  expect(read()).toEqual({ rooms: 3, scanned: 3 });
  allocator.begin({ nowMs: 0, seed: 1 }).step(1000);
  empty('b');
  expect(read()).toEqual({ rooms: 1, scanned: 1 });
});

test('a decline frees the offer without reading the allocations of the agent', () => {
  const allocator = new IncrementalAllocator(OPTIONS);
  allocator.setFramework(SPARK);
  let reads = 0;
  const facts = {
    agent: agentNamed('node'),
    get allocations() {
      reads += 1;
      return [];
    },
  };
  const offered = () => {
    allocator.setAgent(facts.agent.id, facts);
    const run = allocator.begin({ nowMs: 0, seed: 1 });
    run.step(1000);
    return run.take().map((offer) => offer.resources);
  };
  offered();
  reads = 0;
  expect([offered(), reads]).toEqual([[{ cpus: 1000 }], 0]);
});

test('a filter saves the draft of an offer again after a task was replaced', () => {
  const core = new Core(engineOptionsOf(OPTIONS));
  const allocator = new IncrementalAllocator(OPTIONS, core);
  const agent = agentNamed('node');
  allocator.setFramework(SPARK);
  setTask(allocator, agent, 500);
  const refusal = { refused: { cpus: 500 }, refusedRevocable: {}, untilMs: 5000 };
  allocator.refuse({ framework: SPARK.id, role: WEB, agent: agent.id, ...refusal });
  const gather = jest.spyOn(core.cycle.draft, 'gather');
  const drafts = [500, 0, 500].map((cpus) => {
    gather.mockClear();
    setTask(allocator, agent, cpus);
    allocator.begin({ nowMs: 0, seed: 1 }).step(1000);
    return gather.mock.calls.length;
  });
  expect(drafts).toEqual([0, 1, 0]);
});

test("a framework's former minimum sizes leave no rows and no resource names behind", () => {
  const core = new Core(engineOptionsOf(OPTIONS));
  const allocator = new IncrementalAllocator(OPTIONS, core);
  for (let at = 0; at < 100; at += 1) {
    allocator.setFramework({ ...SPARK, minAllocatableByRole: { web: [{ [`r${at}`]: 1 }] } });
    if (at % 2 === 0) allocator.setFramework({ ...SPARK, roles: [] });
  }
  expect(core.ledger.space.stride).toBe(4);
  expect(core.ledger.minimums.acquire([{ cpus: 1 }])).toBeLessThan(3);
});

test('a minimum size with a resource that no node has is met once such a node arrives', () => {
  const allocator = new IncrementalAllocator(OPTIONS);
  const offersWith = (agent: AllocatorAgent) => {
    allocator.setAgent(agent.id, { agent, allocations: [] });
    const run = allocator.begin({ nowMs: 0, seed: 1 });
    run.step(1000);
    return run.take().map((offer) => offer.agent);
  };
  allocator.setRoles([{ path: WEB, weightMilli: 1000, guarantees: {}, limits: { cpus: 50_000 } }]);
  allocator.setFramework({ ...SPARK, minAllocatableByRole: { web: [{ 'a.io/fpga': 1000 }] } });
  expect(offersWith(agentNamed('plain'))).toEqual([]);
  const total = { cpus: 1000, 'a.io/fpga': 1000 };
  expect(offersWith({ ...agentNamed('fpga'), total, allocatable: total })).toEqual(['fpga']);
});
