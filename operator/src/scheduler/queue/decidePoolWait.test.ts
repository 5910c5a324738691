import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { poolChoice, WITHOUT_NODES } from '../../../../test/support/poolChoice.ts';
import { roleWith, waitingGroup } from '../../../../test/support/preemptionState.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { quotaUseOf } from '../../placement/quotaChecks.ts';
import { decidePoolWait, type PoolChoices } from './decidePoolWait.ts';

const [RESERVED, SPOT, DEAR] = [
  poolChoice('reserved', 60),
  poolChoice('spot', 30),
  poolChoice('dear', 500),
];
const inReserved = (cpus: number) => ({
  pools: [{ name: 'reserved', limits: { cpus }, guarantees: {} }],
});

interface Row {
  readonly when: string;
  readonly waited?: number;
  readonly choices?: PoolChoices;
  readonly group?: Partial<TaskGroup>;
  readonly role?: Partial<RoleSpec>;
  readonly heldIn?: readonly string[];
  readonly mayUseReservations?: boolean;
  readonly wait?: string;
}
const FIRST = 'reserved for 60 s, before spot,dear';

// biome-ignore format: a table
test.each<Row>([
  { when: 'it has waited for 59 s', waited: 59, wait: FIRST },
  { when: 'it has waited for 60 s', waited: 60, wait: 'spot for 90 s, before dear' },
  { when: 'it has waited for 90 s', waited: 90 },
  { when: 'two pools are equal', choices: [[SPOT, RESERVED, poolChoice('now')], [DEAR]], wait: 'spot,reserved for 60 s, before dear' },
  { when: 'its role is at its limit in the first pool', role: inReserved(999), wait: 'spot for 30 s, before dear' },
  { when: 'its hold there has the quota', role: inReserved(999), heldIn: ['reserved'], wait: FIRST },
  { when: 'that limit is too low for its gang', role: inReserved(1999), group: { gang: { minCount: 2, choosesPool: true } }, wait: 'spot for 30 s, before dear' },
  { when: 'its gang may span pools', role: inReserved(1999), group: { gang: { minCount: 2 } }, wait: FIRST },
  { when: 'it can start only in reserved capacity', role: { limits: { cpus: 999 } }, mayUseReservations: true },
  { when: 'it could use other capacity too', mayUseReservations: true, wait: FIRST },
  { when: 'capacity is reserved in a later pool', heldIn: ['spot'], wait: 'spot for 90 s, before dear' },
  { when: 'the nodes of the first pool do not suit it', choices: [[{ ...RESERVED, hasFit: false, hasNodesSinceMs: 5000 }], [SPOT]] },
  { when: 'those nodes came during its wait', choices: [[{ ...RESERVED, hasFit: false, hasNodesSinceMs: 5001 }], [SPOT]], wait: 'reserved for 60 s, before spot' },
  { when: 'another pool of the same Pool has shown that', choices: [[poolChoice('gpu/a', 60, { hasFit: false }), poolChoice('gpu/b', 60, WITHOUT_NODES)], [SPOT]] },
  { when: 'it cannot use a new node', choices: [[{ ...RESERVED, ...WITHOUT_NODES }], [SPOT]], group: { tier: 'revocable' } },
  { when: 'no later pool suits it', choices: [[RESERVED], [{ ...SPOT, hasFit: false }]] },
  { when: 'it belongs to one node', group: { constraints: [{ attribute: 'hostname', operator: 'In', values: ['n'], perAgent: true }] } },
])('if $when, a task waits for: $wait', ({ waited = 0, choices = [[RESERVED], [SPOT], [DEAR]], group, role, heldIn = [], mayUseReservations = false, wait }) => {
  const consumption = quotaUseOf({ agents: [], roles: [roleWith('web', role)], allocations: [], frameworks: [], filters: [] }, []);
  const facts = { choices, consumption, mayUseReservations, sinceMs: 5000, nowMs: 5000 + waited * 1000, heldIn };
  const found = decidePoolWait(waitingGroup({ cpus: 1000 }, group), facts);
  expect(found && `${found.awaited.join()} for ${found.untilMs / 1000 - 5} s, before ${found.closed.join()}`).toBe(wait);
});
