import { expect, test } from '@jest/globals';
import type { PlacementConstraint, TaskGroup } from '../../../common/model/job.ts';
import { DEFAULT_POOL, inPools } from '../../../common/model/pools.ts';
import { cpuAgent, withRules } from '../../../test/support/placement/smallCluster.ts';
import { waitingGroup } from '../../../test/support/preemptionState.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import { type FitContext, failedCheck, whyNotSelected } from './fitChecks.ts';
import { maySelect } from './poolSteps.ts';

const NOT_MET = { attribute: 'zone', operator: 'In', values: ['y', 'z'] } as const;
const broken = (more: Partial<PlacementConstraint>) => ({ constraints: [{ ...NOT_MET, ...more }] });
const NOT_X = { operator: 'NotIn', values: ['x'] } as const;
const offered = (offer: object = {}) => ({ offer: offer as NonNullable<TaskGroup['offer']> });
const TAINTED = {
  schedulable: false,
  unschedulableReason: 'NodeTainted',
  taints: [{ key: 'k', effect: 'NoSchedule' }],
} as const;

// biome-ignore format: a table
test.each<{ when: string; agent?: Partial<AllocatorAgent>; group?: Partial<TaskGroup>; podsLeft?: number; veto?: string; isNotSelected?: boolean }>([
  { when: 'the task fits exactly' },
  { when: 'it is larger', group: { resources: { cpus: 1001 } }, veto: 'Insufficient cpus' },
  { when: 'it needs idle CPU', group: { revocable: { cpus: 1 } }, veto: 'InsufficientRevocable cpus' },
  { when: 'the node is closed', agent: { schedulable: false, unschedulableReason: 'Odd' }, veto: 'AgentUnschedulable Odd' },
  { when: 'it is tainted', agent: TAINTED, veto: 'NodeTainted k:NoSchedule' },
  { when: 'the task tolerates that', agent: TAINTED, group: withRules({ tolerations: [{ operator: 'Exists' }] }) },
  { when: 'a taint shows that it is down', agent: { ...TAINTED, unschedulableReason: 'NodeNotReady' }, veto: 'NodeNotReady' },
  { when: 'it has no slot', podsLeft: 0, veto: 'PodLimitReached' },
  { when: 'a victim frees a slot', agent: { schedulable: false, unschedulableReason: 'PodLimitReached' } },
  { when: 'a constraint excludes it', group: broken({}), veto: 'Constraint zone', isNotSelected: true },
  { when: 'the gang runs elsewhere', group: broken({ ofGang: true }), veto: 'GangDomain zone=y,z' },
  { when: 'its pool is not open yet', group: broken({ isPoolWait: true }), veto: 'PoolNotOpenYet' },
  { when: 'its pool is not listed', group: { constraints: [inPools(['a', 'b'])] }, veto: 'PoolNotListed a, b', isNotSelected: true },
  { when: 'a retry avoids it', group: broken({ isRetryWait: true }), veto: 'TaskFailed' },
  { when: 'kube-scheduler has passed it over', group: broken({ isMissed: true }), veto: 'TaskRefused passed over by kube-scheduler' },
  { when: 'the instance belongs to another node', group: broken({ perAgent: true }), veto: 'OtherAgent', isNotSelected: true },
  { when: 'it has its instance', group: broken({ perAgent: true, ...NOT_X }), veto: 'HasInstance' },
  { when: 'a volume is elsewhere', group: broken({ claim: 'data' }), veto: 'Claim data', isNotSelected: true },
  { when: 'it has too many volumes', group: broken({ claim: 'data', ...NOT_X }), veto: 'VolumeLimit data' },
  { when: 'it lacks devices', group: broken({ devices: 'gpu' }), veto: 'Devices gpu' },
  { when: 'a framework does not see its GPUs', agent: { hasGpus: true }, group: offered(), veto: 'NotOffered its lack of GPU_RESOURCES', isNotSelected: true },
  { when: 'the framework sees them', agent: { hasGpus: true, onlyForJobs: ['gpus'] }, group: offered({ seesGpus: true }) },
  { when: 'its devices need a claim', agent: { onlyForJobs: ['gpus'] }, group: { ...offered(), resources: { gpus: 1 } }, veto: 'NotOffered devices that need a ResourceClaim', isNotSelected: true },
  { when: 'the framework needs huge pages', agent: { onlyForJobs: ['hugepages-2Mi'] }, group: { ...offered(), resources: { 'hugepages-2Mi': 1 } }, veto: 'NotOffered huge pages', isNotSelected: true },
  { when: 'a framework wants another attribute', group: offered({ constraints: { groups: [[{ selector: { attribute: 'disk' }, predicate: { kind: 'exists' } }]] } }), veto: 'NotOffered its offer constraints', isNotSelected: true },
  { when: 'it has the attribute', group: offered({ constraints: { groups: [[{ selector: { attribute: 'zone' }, predicate: { kind: 'exists' } }]] } }) },
])('the veto of an agent if $when: $veto', ({ agent: more, group: terms, podsLeft = 1, veto, isNotSelected = false }) => {
  const [agent, group] = [cpuAgent('A', 1, { zone: 'x' }, more), waitingGroup({ cpus: 1000 }, terms)];
  const host = { agent, role: group.role, resources: agent.total, revocable: {} };
  const context: FitContext = { group, rules: undefined, refusals: undefined, attributesOf: () => agent.attributes, sameJobPerValue: () => 0, podsLeft: () => podsLeft };
  const found = failedCheck(host, context)?.veto(host, context);
  expect(found && Object.values(found).join(' ')).toBe(veto);
  expect(whyNotSelected(host, context)).toEqual(isNotSelected ? found : undefined);
});

const requiring = (...terms: Record<string, string>[]) => {
  const nodeSelectorTerms = terms.map((term) => ({
    matchExpressions: Object.entries(term).map(([key, value]) => ({
      key,
      operator: 'In' as const,
      values: [value],
    })),
  }));
  return withRules({
    affinity: {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    },
  });
};

// biome-ignore format: a table
test.each<[string, Partial<TaskGroup>, boolean]>([
  ['no rules', {}, true],
  ['a selector for that and another label', withRules({ nodeSelector: { zone: 'x', disk: 'ssd' } }), true],
  ['a selector for another zone', withRules({ nodeSelector: { zone: 'y', disk: 'ssd' } }), false],
  ['one affinity term that may hold', requiring({ zone: 'y' }, { zone: 'x', disk: 'ssd' }), true],
  ['no such term', requiring({ zone: 'y', disk: 'ssd' }), false],
  ['a constraint on another zone', broken({}), false],
  ['a constraint on another label', broken({ attribute: 'disk' }), true],
])('whether a task with %s may select a pool of zone x', (_rules, group, may) => {
  expect(maySelect(waitingGroup({}, group), { ...DEFAULT_POOL, selector: { zone: 'x' } })).toBe(may);
});
