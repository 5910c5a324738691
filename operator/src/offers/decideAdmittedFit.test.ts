import { expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import { agentWith } from '../../../test/support/preemptionState.ts';
import type { Allocation, AllocatorAgent } from '../allocator/types.ts';
import type { Overrun } from '../capacity/limits.ts';
import type { AdmissionEffect } from '../tasks/admissionEffects.ts';
import { decideAddition, decideNodeFault } from './decideAdmittedFit.ts';

const WEB = rolePath('web');
const NODE = agentId('node-1');

/** A task of 1 CPU, to which admission adds 300m, on an agent with 2 CPUs. */
const CASES = [
  { what: 'free resources', other: undefined, fromReserved: {} },
  { what: 'resources that are offered to others', other: 'offer', fromReserved: {} },
  { what: 'no resources held for a preemptor', other: 'hold' },
  { what: "no other role's reservation", reservedFor: 'batch', reservedCpus: 1000 },
  {
    what: 'the rest of the reservation in which the task runs',
    reservedFor: 'web',
    reservedCpus: 2000,
    fromReserved: { cpus: 300 },
  },
  {
    what: 'unreserved resources before reserved ones',
    reservedFor: 'web',
    reservedCpus: 1500,
    fromReserved: {},
  },
];

test.each(CASES)(
  'an addition takes $what',
  ({ other, reservedFor, reservedCpus, fromReserved }) => {
    const reservation = {
      reservationId: 'r',
      role: reservedFor,
      resources: { cpus: reservedCpus },
    };
    const reservations = reservedFor === undefined ? [] : [reservation];
    const agent = { id: NODE, total: { cpus: 2000 }, reservations } as unknown as AllocatorAgent;
    const base = { agent: NODE, framework: frameworkId('f'), role: WEB, resources: { cpus: 1000 } };
    const reserved = reservedFor === 'web' ? base.resources : {};
    const task = { ...base, revocable: {}, reserved, kind: 'task' } as const;
    const others = other === undefined ? [] : [{ ...task, kind: other } as Allocation];
    const allocations = [task, ...others];
    const added = { cpus: 300 };
    const found = decideAddition({ task, added, agent, allocations, overrunOf: () => undefined });
    expect(found.ok ? found.value : undefined).toEqual(fromReserved);
  },
);

const GPU = 'nvidia.com/gpu';
const IN_ZONE_B = {
  nodeSelectorTerms: [
    { matchExpressions: [{ key: 'zone', operator: 'In' as const, values: ['b'] }] },
  ],
};

// biome-ignore format: a table
test.each<[string, AdmissionEffect['rules'], string, string | undefined]>([
  ['a taint that is not for a device', {}, 'team', undefined],
  ['a taint for a device', {}, GPU, `node-1 has the taint ${GPU}`],
  ['a tolerated taint for a device', { tolerations: [{ key: GPU, operator: 'Exists' }] }, GPU, undefined],
  ['a node selector that matches', { nodeSelector: { zone: 'a' } }, 'team', undefined],
  ['a node selector that does not match', { nodeSelector: { zone: 'a', disk: 'ssd' } }, 'team', 'admission adds the node selector disk=ssd'],
  ['an affinity that does not match', { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: IN_ZONE_B } } }, 'team', 'admission adds a node affinity'],
])('an admitted Pod and its node: %s', (_case, rules, key, fault) => {
  const node: Node = { metadata: { name: 'node-1', labels: { zone: 'a' } }, spec: { taints: [{ key, effect: 'NoSchedule' }] }, status: { allocatable: { [GPU]: '1' } } };
  expect(decideNodeFault({ added: {}, rules }, node)).toEqual(fault && { reason: 'AgentUnfit', message: expect.stringContaining(fault) });
});

// biome-ignore format: a table
test.each([
  [3000, undefined, 'AgentUnfit', /adds .*3.* to the task's Pod, and node-1 lacks .*1.* for it/],
  [300, undefined, 'QuotaExceeded', /would exceed the limit of 1 cpus of role web; /],
  [300, 'gpu', 'QuotaExceeded', /of role web in pool gpu; /],
])('an addition of %dm beyond a limit in the pool %s is refused as %s', (cpus, pool, reason, message) => {
  const overrun = { resource: 'cpus', limit: { role: WEB, pool, amounts: { cpus: 1000 } } } as unknown as Overrun;
  const input = { task: { role: WEB, reserved: {} }, added: { cpus }, agent: agentWith('node-1', { cpus: 2000 }), allocations: [], overrunOf: () => overrun };
  expect(decideAddition(input)).toMatchObject({ ok: false, refusal: { reason, message: expect.stringMatching(message) } });
});
