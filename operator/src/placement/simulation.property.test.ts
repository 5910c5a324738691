import { expect, test } from '@jest/globals';
import { type AgentId, agentId, rolePath } from '../../../common/model/ids.ts';
import type { PendingTask, PlacementConstraint, TaskGroup } from '../../../common/model/job.ts';
import { subtract, sumOf, times } from '../../../common/model/resources.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import {
  anyNodes,
  anyPod,
  anyPods,
  NAMESPACES,
  NODE_NAMES,
} from '../../../test/support/placement/anyCluster.ts';
import { handCluster, seenOf } from '../../../test/support/placement/handCluster.ts';
import { placeOn } from '../../../test/support/placement/placeOn.ts';
import { limitUseOf } from '../../../test/support/placement/quota.ts';
import { decidePendingReport } from './decidePendingReport.ts';
import { decideStarts } from './decideStarts.ts';
import type { AgentHost } from './fitChecks.ts';
import { failedCheck } from './fitChecks.ts';
import { Simulation } from './simulation.ts';

const WEB = rolePath('web');
const AGENTS = NODE_NAMES.map(agentId);
const perAgent = <T>(arbitrary: fc.Arbitrary<T>) => fc.tuple(...AGENTS.map(() => arbitrary));

const anyCase = fc.record({
  nodes: anyNodes,
  pods: anyPods,
  // Most generated templates fit nowhere, which would hide the later checks.
  template: fc.oneof(anyPod, fc.constant({ labels: {}, spec: {}, namespace: 'shop' })),
  constraints: fc.subarray<PlacementConstraint>([
    { attribute: 'size', operator: 'NotIn', values: ['2'] },
    { attribute: 'zone', operator: 'MaxPerValue', limit: 2 },
  ]),
  needs: fc.constantFrom({}, {}, { cpus: 1 }),
  free: perAgent(fc.record({ cpus: fc.nat(8), revocable: fc.nat(3), pods: fc.nat(4) })),
  refusals: perAgent(fc.constantFrom(undefined, undefined, false, true)),
  running: fc.subarray(AGENTS, { maxLength: 2 }),
  tierLimit: fc.constantFrom(100, 100, 5),
  count: fc.nat(4),
});
type Case = typeof anyCase extends fc.Arbitrary<infer T> ? T : never;

const groupOf = ({ template, constraints, needs }: Case): TaskGroup => ({
  jobKey: `Workload/${template.namespace}/shop`,
  jobUid: 'uid',
  role: WEB,
  tier: 'preemptible',
  priority: 0,
  resources: { cpus: 2 },
  revocable: needs,
  constraints,
  placement: seenOf({ ...template, on: '' }).placement,
});

const tasksOf = (group: TaskGroup, length: number): PendingTask[] =>
  Array.from({ length }, (_, instance) => {
    return { group, instance, generation: 0, podName: `shop-${instance}`, sinceMs: 0 };
  });

/** Builds the cluster from scratch, with one more task of the group on each agent in `placed`. */
function inputOf(given: Case, placed: readonly AgentId[] = []) {
  const group = groupOf(given);
  const countOn = (agent: AgentId): number => placed.filter((other) => other === agent).length;
  const hosts = given.nodes.map(({ name, labels = {}, taints = [] }, index): AgentHost => {
    const { cpus = 0, revocable = 0 } = given.free[index] ?? {};
    const isTainted = taints.some(({ effect }) => effect === 'NoSchedule');
    const id = agentId(name);
    return {
      agent: {
        id,
        total: { cpus: 8 },
        revocable: {},
        reservations: [],
        attributes: labels,
        hasGpus: false,
        schedulable: !isTainted,
        ...(isTainted && { unschedulableReason: 'NodeTainted', taints }),
      },
      role: WEB,
      resources: subtract({ cpus }, times(group.resources, countOn(id))),
      revocable: subtract({ cpus: revocable }, times(group.revocable, countOn(id))),
    };
  });
  const refusals = AGENTS.flatMap((agent, index) => {
    const isFresh = given.refusals[index];
    return isFresh === undefined ? [] : [[agent, { reason: 'OutOfcpu', isFresh }] as const];
  });
  const tierLimits = { preemptible: { cpus: given.tierLimit } };
  const roles = [{ path: WEB, weightMilli: 1000, guarantees: {}, limits: {}, tierLimits }];
  const held = times(sumOf([group.resources, group.revocable]), placed.length);
  const use = new Map([[WEB, { preemptible: held }]]);
  const pods = [...given.pods, ...placed.map((on) => ({ ...given.template, on }))];
  return {
    hosts,
    attributesOf: (agent: AgentId) => given.nodes[AGENTS.indexOf(agent)]?.labels ?? {},
    agentsOfJob: () => [...given.running, ...placed],
    refusedBy: () => new Map(refusals),
    podSlots: {
      left: (agent: AgentId) => (given.free[AGENTS.indexOf(agent)]?.pods ?? 0) - countOn(agent),
    },
    cluster: handCluster(given.nodes, pods, NAMESPACES),
    limits: limitUseOf(
      roles,
      placed.map(() => group),
    ),
    quota: { roles, consumed: new Map(), tierUse: use, kept: [] },
  };
}

const match = (input: ReturnType<typeof inputOf>, pending: readonly PendingTask[]): AgentId[] => {
  const agents = input.hosts.map(({ agent: { id }, ...free }) => ({ ...free, id }));
  return placeOn({ ...input, agents, pending }).map(({ agent }) => agent);
};

/** Returns the veto on each agent, and the report. */
function explain(simulation: Simulation, group: TaskGroup) {
  const context = simulation.contextOf(group);
  const vetoes = simulation.hosts.map((host) => failedCheck(host, context)?.veto(host, context));
  return { vetoes, report: decidePendingReport(simulation, group) };
}

const OPTIONS = { numRuns: 1000 };

test('a task is placed on an agent if and only if the pending report finds that it fits there', () => {
  const outcomes = new Set<string>();
  const property = fc.property(anyCase, (given) => {
    const group = groupOf(given);
    const input = inputOf(given, match(inputOf(given), tasksOf(group, given.count)));
    for (const host of input.hosts) {
      const alone = { ...input, hosts: [host] };
      const { fits, heldBack } = decidePendingReport(new Simulation(alone), group);
      expect(match(alone, tasksOf(group, 1))).toEqual(fits ? [host.agent.id] : []);
      outcomes.add(heldBack[0]?.check.split(':')[0] ?? (fits ? 'Fits' : 'TierLimit'));
    }
  });
  fc.assert(property, OPTIONS);
  expect([...outcomes].toSorted().join(' ')).toBe(
    'AvoidedByPods Constraint Fits HostPort Insufficient InsufficientRevocable NodeSelector NodeTainted ' +
      'PodAffinity PodAntiAffinity PodLimitReached TaskRefused TierLimit TopologySpread',
  );
});

test('a task stays pending after placement only if the pending report also finds no agent for it', () => {
  const property = fc.property(anyCase, (given) => {
    const group = groupOf(given);
    const placed = match(inputOf(given), tasksOf(group, 20));
    expect(decidePendingReport(new Simulation(inputOf(given, placed)), group).fits).toBe(false);
    expect(decideStarts(new Simulation(inputOf(given)), tasksOf(group, 20))).toEqual(placed);
  });
  fc.assert(property, OPTIONS);
});

test('after every placement and every undo, the simulated cluster equals a cluster built from scratch', () => {
  const property = fc.property(anyCase, (given) => {
    const group = groupOf(given);
    const simulation = new Simulation(inputOf(given));
    const placed = decideStarts(simulation, tasksOf(group, given.count));
    for (let count = placed.length; count >= 0; count--) {
      const expected = explain(new Simulation(inputOf(given, placed.slice(0, count))), group);
      expect(explain(simulation, group)).toEqual(expected);
      // The earlier steps must also apply to the rules of a group that is new to the simulation.
      expect(explain(simulation, { ...group })).toEqual(expected);
      simulation.undo();
    }
  });
  fc.assert(property, OPTIONS);
});
