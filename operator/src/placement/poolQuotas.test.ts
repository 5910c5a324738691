import { expect, test } from '@jest/globals';
import { agentId, JOBS_FRAMEWORK, rolePath } from '../../../common/model/ids.ts';
import { DEFAULT_POOL, inPools } from '../../../common/model/pools.ts';
import { decideReplaceable } from './decideReplaceable.ts';
import type { AgentHost } from './fitChecks.ts';
import { quotaUseOf, quotaVeto } from './quotaChecks.ts';
import { Simulation } from './simulation.ts';

const role = rolePath('web');
const AGENTS = ['slow', 'fast'].map((name) => ({
  id: agentId(name),
  pool: { ...DEFAULT_POOL, name },
  attributes: { 'mezzo.dev/pool': name },
  total: { cpus: 20 },
  revocable: {},
  reservations: [],
  schedulable: true,
  hasGpus: false,
}));

const groupOf = (cpus: number) =>
  ({
    role,
    jobKey: 'shop',
    jobUid: 'shop',
    tier: 'production',
    priority: 0,
    resources: { cpus },
    revocable: {},
    constraints: [inPools(['fast', 'slow'])],
  }) as const;
const taskOn = (agent: string) => ({ ...groupOf(2), agent: agentId(agent) });

/** The role has a limit of 4 in each pool. */
function useOf(tasks: readonly ReturnType<typeof taskOn>[]) {
  const pools = AGENTS.map(({ id }) => ({ name: id, guarantees: {}, limits: { cpus: 4 } }));
  const roles = [{ path: role, weightMilli: 1_000, guarantees: {}, limits: {}, pools }];
  const allocations = tasks.map(
    (task) => ({ ...task, kind: 'task', framework: JOBS_FRAMEWORK }) as const,
  );
  return quotaUseOf({ agents: AGENTS, roles, allocations, frameworks: [], filters: [] }, []);
}

test("only a task in the same pool eases the veto of a pool's limit", () => {
  const veto = quotaVeto(useOf([taskOn('fast')]), { ...groupOf(3), pool: 'fast' });
  expect(veto).toMatchObject({ pool: 'fast', excesses: [{ pool: 'fast', consumed: 2 }] });
  expect(['fast', 'slow'].map((agent) => veto?.isEasedBy(taskOn(agent)))).toEqual([true, false]);
});

test('an instance does not grow into the quota of one that is still leaving its pool', () => {
  const candidates = [taskOn('fast'), taskOn('fast')];
  const simulation = new Simulation<AgentHost>({
    hosts: AGENTS.map((agent) => ({ agent, role, resources: { cpus: 10 }, revocable: {} })),
    attributesOf: (agent) => ({ 'mezzo.dev/pool': agent }),
    agentsOfJob: () => [],
    quota: useOf(candidates),
  });
  const wish = { candidates, count: 2, leaving: [], owed: 0 };
  const { agents } = decideReplaceable(simulation, groupOf(3), wish);
  expect([...(agents?.values() ?? [])]).toEqual(['slow']);
});
