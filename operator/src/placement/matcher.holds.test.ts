import { expect, test } from '@jest/globals';
import { type AgentId, agentId, rolePath } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { handCluster } from '../../../test/support/placement/handCluster.ts';
import { placeOn, type Situation } from '../../../test/support/placement/placeOn.ts';
import { limitUseOf } from '../../../test/support/placement/quota.ts';
import { spreadOver, withRules } from '../../../test/support/placement/smallCluster.ts';
import {
  agentWith,
  roleWith,
  runningTask,
  waitingGroup,
} from '../../../test/support/preemptionState.ts';
import { USABLE_HOLD } from '../../../test/support/usableHold.ts';
import { type Hold, PURPOSES } from '../capacity/hold.ts';
import { limitsOn } from '../capacity/limits.ts';
import type { LedgerEntry } from '../capacity/quotaLedger.ts';
import type { Refusal } from './refusals.ts';

const ONE = { cpus: 1000 };
const KEY = 'Job/apps/vip';
/** The first letter of an agent's name is its zone. */
const AGENTS = Object.entries({ a1: 2, a2: 3, b1: 2.5 }).map(([id, cpus]) => ({
  id: agentId(id),
  resources: { cpus: cpus * 1000 },
  revocable: {},
}));
const NODES = AGENTS.map(({ id }) => ({
  name: id,
  labels: { hostname: id, zone: id.slice(0, 1) },
}));
const hold = (agent: string, instance: number, more: Partial<Hold> = {}): Hold => ({
  ...USABLE_HOLD,
  role: rolePath('web'),
  jobKey: KEY,
  resources: ONE,
  agent: agentId(agent),
  instance,
  ...more,
});
const guarding = (guard: Hold['guard']) => [
  hold('b1', 0, { jobKey: 'Job/apps/other', tier: 'preemptible', guard }),
];
const failedOn = (agent: string) => ({
  cluster: { ...handCluster(NODES, []), failuresOf: () => new Map([[agent, 1]]) },
});
const IN_ZONE = { gang: { minCount: 1, topologyKey: 'zone' } };

/** The role has a limit of 2 CPUs, of which these entries are promised. */
function promising(...entries: Partial<LedgerEntry>[]): Partial<Situation> {
  const roles = [roleWith('web', { limits: { cpus: 2000 } })];
  const ledger = limitsOn(roles, { role: 'web' }).flatMap((limit) =>
    entries.map(
      (entry): LedgerEntry => ({
        kind: 'hold',
        jobKey: 'Job/apps/other',
        instance: 0,
        limit,
        promised: ONE,
        held: {},
        inherited: {},
        ...entry,
      }),
    ),
  );
  return { limits: limitUseOf(roles, []), ledger: () => ledger };
}
const ALL = { promised: { cpus: 2000 } };

/** A victim has so many CPUs of its role's guarantee of 6. */
const guaranteeing = (cpus: number): Partial<Situation> => {
  const victim = runningTask('victim', { cpus: cpus * 1000 }, { role: 'db', agent: 'full' });
  const agents = [
    agentWith('full', victim.resources),
    ...AGENTS.map(({ id, resources }) => agentWith(id, resources)),
  ];
  const snapshot = {
    agents,
    roles: [roleWith('db', { guarantees: { cpus: 6000 } })],
    allocations: [{ ...victim, kind: 'task' as const }],
    frameworks: [],
    filters: [],
  };
  return { guarantees: () => ({ snapshot, victims: [victim] }) };
};

const preferringNear = (weight: number) => {
  const terms = {
    preferredDuringSchedulingIgnoredDuringExecution: [
      {
        weight: Math.abs(weight),
        podAffinityTerm: { topologyKey: 'zone', labelSelector: { matchLabels: { app: 'vip' } } },
      },
    ],
  };
  return withRules({ affinity: weight > 0 ? { podAffinity: terms } : { podAntiAffinity: terms } });
};
const withPodOn = (on: string) => ({
  cluster: handCluster(NODES, [{ on, namespace: 'apps', labels: { app: 'vip' } }]),
});

// biome-ignore format: a table
test.each<Partial<Situation> & { when: string; count?: number; group?: Partial<TaskGroup>; agents?: Situation['agents']; on: string }>([
  { when: 'a hold guards the quota against it', holds: guarding({ role: 'web', priority: 1 }), on: '' },
  { when: 'the holder could not preempt it', holds: guarding({ role: 'web', priority: 0 }), on: 'b1' },
  { when: 'the guard is for another role', holds: guarding({ role: 'web/sub', priority: 1 }), on: 'b1' },
  { when: 'the guard is for its pool', holds: guarding({ role: 'web', priority: 1, pool: 'default' }), on: '' },
  { when: 'the guard is for another pool', holds: guarding({ role: 'web', priority: 1, pool: 'gpu' }), on: 'b1' },
  { when: 'it has a hold beside the guard', holds: [...guarding({ role: 'web', priority: 1 }), hold('a2', 0)], on: 'a2' },
  { when: 'the limit allows two', count: 3, ...promising(), on: 'a1 a1' },
  { when: 'one CPU is promised', count: 3, ...promising({}), on: 'a1' },
  { when: 'all is promised to a lower rank', ...promising({ ...ALL, kind: 'start', rank: { role: rolePath('web'), tier: 'preemptible', priority: -1 } }), on: 'a1' },
  { when: 'all is promised to another of its instances', ...promising({ ...ALL, jobKey: KEY, instance: 7 }), on: '' },
  { when: 'all is promised, but it has a hold', holds: [hold('a2', 0)], ...promising(ALL), on: 'a2' },
  { when: 'its hold is too small', holds: [hold('a2', 0, { resources: { cpus: 500 }, purpose: PURPOSES.predecessor })], ...promising(ALL), on: '' },
  { when: 'a successor inherits that quota', holds: [hold('a2', 0)], ...promising({ ...ALL, inherited: ALL.promised }), on: '' },
  { when: 'its gang has lost the quota for all members', count: 3, group: { gang: { minCount: 3 } }, holds: [0, 1, 2].map((at) => hold('a2', at)), ...promising(...[0, 1, 2].map((instance) => ({ jobKey: KEY, instance }))), on: '' },
  { when: "a victim's guarantee will need the capacity", count: 3, ...guaranteeing(6), on: 'a1' },
  { when: 'its reserved capacity is exempt from that', count: 3, holds: [0, 1].map((at) => hold('a2', at)), ...guaranteeing(6), on: 'a2 a2 a2' },
  { when: 'it has failed where its capacity is reserved', holds: [hold('a2', 0)], ...failedOn('a2'), on: 'a1' },
  { when: 'its gang has failed there', group: IN_ZONE, holds: [hold('a1', 0)], ...failedOn('a1'), on: 'a2' },
  { when: 'its zone has no other node', group: IN_ZONE, holds: [hold('b1', 0)], ...failedOn('b1'), on: 'b1' },
  { when: 'it moves to where it has failed', holds: [hold('a2', 0, { movesFor: { jobKey: 'other', instance: 0 } })], ...failedOn('a2'), on: 'a2' },
  { when: 'a node has refused it', refusedBy: () => new Map<AgentId, Refusal>([[agentId('a1'), { isFresh: false } as Refusal]]), on: 'b1' },
  { when: 'the hold of a later task has the last slot', holds: [hold('a1', 0, { jobKey: 'other', resources: {}, podSlots: 1 })], podSlots: { left: () => 1 }, on: 'b1' },
  { when: 'a victim still has that slot', holds: [hold('a1', 0, { jobKey: 'other', resources: {}, podSlots: 0 })], podSlots: { left: () => 1 }, on: 'a1' },
  { when: 'its own hold has the last slot', holds: [hold('a2', 0, { podSlots: 1 })], podSlots: { left: () => 1 }, on: 'a2' },
  { when: 'it would stay spread only thanks to a holder', count: 2, group: spreadOver('zone'), holds: [hold('a2', 0), hold('b1', 1, { state: 'waiting', resources: { cpus: 2500 } })], ...withPodOn('a1'), on: '' },
  { when: 'it prefers the zone of a Pod', group: preferringNear(1), ...withPodOn('b1'), on: 'b1' },
  { when: 'its tasks prefer different zones', count: 2, group: preferringNear(-1), cluster: handCluster(NODES, []), on: 'a1 b1' },
  { when: 'its tasks prefer to spread', count: 3, group: withRules({ topologySpreadConstraints: [{ topologyKey: 'zone', maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway', labelSelector: { matchLabels: { app: 'vip' } } }] }), ...withPodOn('a2'), on: 'b1 b1 a1' },
])('if $when, tasks start on "$on"', ({ count = 1, group: more, on, ...situation }) => {
  const group = waitingGroup(ONE, { tier: 'preemptible', ...more });
  const pending = Array.from({ length: count }, (_, instance) => ({ group, instance, generation: 0, podName: `p${instance}`, sinceMs: 0 }));
  expect(placeOn({ agents: AGENTS, pending, ...situation }).map(({ agent }) => agent).join(' ')).toBe(on);
});
