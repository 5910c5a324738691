import { expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import type { Allocation, AllocatorAgent } from '../allocator/types.ts';
import { decideAddition } from './decideAdmittedFit.ts';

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
