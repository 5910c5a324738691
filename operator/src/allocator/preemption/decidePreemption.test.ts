import { describe, expect, test } from '@jest/globals';
import { agentId, offerId, rolePath } from '../../../../common/model/ids.ts';
import type { RoleConsumption } from '../quotaCheck.ts';
import { decidePreemption } from './decidePreemption.ts';
import type {
  PreemptionAgent,
  PreemptionCandidate,
  PreemptionInput,
  RunningTask,
} from './types.ts';

const CANDIDATE: PreemptionCandidate = {
  jobKey: 'ServiceJob/prod/web',
  instance: 0,
  role: rolePath('eng/web'),
  tier: 'production',
  priority: 0,
  resources: { cpus: 4000 },
};
const NO_QUOTA: RoleConsumption = { roles: [], consumed: new Map() };

function task(podKey: string, cpus: number, more: Partial<RunningTask> = {}): RunningTask {
  return {
    podKey,
    uid: `uid-${podKey}`,
    agent: agentId('A1'),
    role: rolePath('batch'),
    tier: 'preemptible',
    priority: 0,
    resources: { cpus },
    revocable: {},
    startedAtMs: 0,
    jobKey: `AdhocJob/dev/${podKey}`,
    terminating: false,
    ...more,
  };
}

function agent(id: string, freeCpus: number, more: Partial<PreemptionAgent> = {}): PreemptionAgent {
  return {
    id: agentId(id),
    total: { cpus: 16_000, mem: 64_000 },
    free: { cpus: freeCpus },
    heldForOthers: {},
    rescindable: [],
    ...more,
  };
}

function decide(more: Partial<PreemptionInput>) {
  const decision = decidePreemption({
    candidate: CANDIDATE,
    agents: [agent('A1', 0)],
    tasks: [],
    quota: NO_QUOTA,
    ...more,
  });
  return decision.kind === 'none'
    ? decision.reasons.map((reason) => `${reason.check} ${reason.agents}`)
    : {
        agent: decision.agent,
        victims: decision.victims.map((victim) => victim.podKey),
        rescind: decision.rescind,
      };
}
const victims = (...names: readonly string[]) => ({ agent: 'A1', victims: names, rescind: [] });

describe('which tasks may preempt which', () => {
  test('a production task preempts a preemptible task of any role and priority', () => {
    expect(decide({ tasks: [task('p', 4000, { priority: 99 })] })).toEqual(victims('p'));
  });

  test('within a tier, a task preempts only tasks of the same role with strictly lower priority', () => {
    const candidate = { ...CANDIDATE, priority: 5 };
    const same = { role: CANDIDATE.role, tier: 'production' as const };
    expect(decide({ candidate, tasks: [task('p', 4000, { ...same, priority: 4 })] })).toEqual(
      victims('p'),
    );
    expect(decide({ candidate, tasks: [task('p', 4000, { ...same, priority: 5 })] })).toEqual([
      'NoEligibleVictims 1',
    ]);
    const other = { ...same, role: rolePath('eng/db') };
    expect(decide({ candidate, tasks: [task('p', 4000, other)] })).toEqual(['NoEligibleVictims 1']);
  });

  test('a preemptible task never preempts a production task, and a revocable task preempts nothing', () => {
    const production = task('p', 4000, { tier: 'production', role: CANDIDATE.role, priority: -1 });
    const preemptible = { ...CANDIDATE, tier: 'preemptible' as const, priority: 9 };
    expect(decide({ candidate: preemptible, tasks: [production] })).toEqual([
      'NoEligibleVictims 1',
    ]);
    const revocable = { ...CANDIDATE, tier: 'revocable' as const };
    expect(decide({ candidate: revocable, tasks: [task('p', 4000)] })).toEqual([
      'RevocableCandidate 1',
    ]);
  });

  test('a job never preempts its own tasks, even after its tier was raised', () => {
    const own = task('p', 4000, { jobKey: CANDIDATE.jobKey, role: CANDIDATE.role });
    expect(decide({ tasks: [own] })).toEqual(['NoEligibleVictims 1']);
  });

  test("does not count a victim's revocable resources as freed", () => {
    const borrower = task('r', 0, { tier: 'revocable', resources: {}, revocable: { cpus: 4000 } });
    expect(decide({ tasks: [borrower] })).toEqual(['VictimsNotEnough 1']);
  });

  test("does not count a victim's resources as freed if they return to another role's reservation", () => {
    expect(decide({ tasks: [task('p', 4000, { reserved: { cpus: 4000 } })] })).toEqual([
      'VictimsNotEnough 1',
    ]);
  });
});

describe('when the free capacity is needed for a guarantee', () => {
  const roles = [
    { path: rolePath('db'), weightMilli: 1000, guarantees: { cpus: 6000 }, limits: {} },
  ];
  const roomOf = (freeCpus: number, db: number) => ({
    consumption: { roles, consumed: new Map([['db', { cpus: db }]]) },
    free: { cpus: freeCpus },
  });
  /** Role `db` needs 2 more CPUs to meet its guarantee. Agent A1 has 5 CPUs free. */
  const room = { now: roomOf(5000, 4000), soon: roomOf(5000, 4000) };
  const agents = [agent('A1', 5000)];
  const given = { agents, room };

  test('a task that fits on the agent but would break the guarantee preempts other tasks', () => {
    expect(decide({ ...given, tasks: [task('p', 1000), task('q', 500)] })).toEqual(victims('p'));
  });
  test('enough victims are preempted to keep the guarantee satisfiable', () => {
    const tasks = ['p', 'q', 'r'].map((name) => task(name, 500));
    expect(decide({ ...given, tasks })).toEqual(victims('p', 'q'));
  });
  test('preempting a task of the guaranteed role frees no usable capacity', () => {
    const tasks = [task('p', 4000, { role: rolePath('db') })];
    expect(decide({ ...given, tasks })).toEqual(['HeldForGuarantees 1']);
    expect(decide(given)).toEqual(['HeldForGuarantees 1']);
  });
  test('the guaranteed role can use the capacity without preemption', () => {
    const candidate = { ...CANDIDATE, role: rolePath('db'), resources: { cpus: 2000 } };
    expect(decide({ ...given, candidate, tasks: [task('p', 4000)] })).toEqual([
      'FitsWithoutPreemption 1',
    ]);
  });
  test('the task waits for capacity that is about to be released', () => {
    const soon = { ...given, room: { ...room, soon: roomOf(6000, 4000) } };
    expect(decide({ ...soon, tasks: [task('p', 4000)] })).toEqual(['PendingRelease 1']);
  });
});

describe('alternatives to preemption', () => {
  test('nothing is preempted when an agent has enough free capacity', () => {
    expect(
      decide({ agents: [agent('A1', 0), agent('A2', 4000)], tasks: [task('p', 4000)] }),
    ).toEqual(['FitsWithoutPreemption 1']);
  });

  test('rescinds only the necessary offers when rescinding frees enough resources', () => {
    const rescindable = [
      { offer: offerId('1-1'), role: rolePath('x'), resources: { cpus: 1000 } },
      { offer: offerId('1-2'), role: rolePath('x'), resources: { cpus: 4000 } },
      { offer: offerId('1-3'), role: rolePath('x'), resources: { cpus: 3000 } },
    ];
    const agents = [agent('A1', 0, { rescindable })];
    expect(decide({ agents, tasks: [task('p', 4000)] })).toEqual({
      agent: 'A1',
      victims: [],
      rescind: ['1-1', '1-3'],
    });
  });

  test('the task waits for terminating tasks, unless their capacity is held for another task', () => {
    const tasks = [task('going', 4000, { terminating: true }), task('p', 4000)];
    expect(decide({ tasks })).toEqual(['PendingRelease 1']);
    const agents = [agent('A1', 0, { heldForOthers: { cpus: 4000 } })];
    expect(decide({ agents, tasks })).toEqual(victims('p'));
  });

  test('victims are chosen only for the shortfall that remains after offers are rescinded and terminating tasks exit', () => {
    const rescindable = [{ offer: offerId('1-1'), role: rolePath('x'), resources: { cpus: 1000 } }];
    const tasks = [
      task('going', 1000, { terminating: true }),
      task('big', 4000),
      task('small', 2000),
    ];
    expect(decide({ agents: [agent('A1', 0, { rescindable })], tasks })).toEqual({
      agent: 'A1',
      victims: ['small'],
      rescind: ['1-1'],
    });
  });
});

describe('choosing the least damaging victims', () => {
  test.each([
    {
      name: 'prefers one victim to two of lower priority',
      tasks: [task('a', 2000), task('b', 2000), task('c', 4000, { priority: 9 })],
      expected: victims('c'),
    },
    {
      name: 'prefers the lowest tier',
      tasks: [
        task('p', 4000, { priority: 0 }),
        task('r', 4000, { tier: 'revocable', priority: 50 }),
      ],
      expected: victims('r'),
    },
    {
      name: 'prefers the lowest priority, even if the task is older and larger',
      tasks: [
        task('young', 4000, { priority: 2, startedAtMs: 9 }),
        task('old', 9000, { priority: 1 }),
      ],
      expected: victims('old'),
    },
    {
      name: 'prefers the youngest task at equal priority, even if it is larger',
      tasks: [task('young', 9000, { startedAtMs: 9 }), task('old', 4000)],
      expected: victims('young'),
    },
    {
      name: 'prefers the smallest surplus at equal age',
      tasks: [task('a', 16_000), task('b', 4000)],
      expected: victims('b'),
    },
    {
      name: 'breaks remaining ties by name',
      tasks: [task('b', 4000), task('a', 4000)],
      expected: victims('a'),
    },
  ])('$name', ({ tasks, expected }) => {
    expect(decide({ tasks })).toEqual(expected);
  });

  test('picks the agent that needs the fewest victims', () => {
    const agents = [agent('A1', 0), agent('A2', 1000)];
    const tasks = [
      task('a', 2000),
      task('b', 2000),
      task('c', 3000, { agent: agentId('A2'), priority: 9 }),
    ];
    expect(decide({ agents, tasks })).toEqual({ agent: 'A2', victims: ['c'], rescind: [] });
  });

  test('never picks more than eight victims', () => {
    const small = Array.from({ length: 9 }, (_one, index) => task(`t${index}`, 450));
    expect(decide({ tasks: small })).toEqual(['TooManyVictims 1']);
    expect(
      decide({ tasks: small.map((victim) => ({ ...victim, resources: { cpus: 500 } })) }),
    ).toMatchObject({
      victims: { length: 8 },
    });
  });

  test('finds a sufficient set among a hundred different tasks in bounded time', () => {
    const tasks = Array.from({ length: 100 }, (_one, index) =>
      task(`t${index}`, 600 + ((index * 37) % 101), {
        startedAtMs: index,
        resources: { cpus: 600 + ((index * 37) % 101), mem: 100 + ((index * 53) % 97) },
      }),
    );
    const candidate = { ...CANDIDATE, resources: { cpus: 4600, mem: 700 } };
    const decision = decidePreemption({
      candidate,
      agents: [agent('A1', 0)],
      tasks,
      quota: NO_QUOTA,
    });
    if (decision.kind === 'none') throw new Error('a set of eight exists');
    expect(decision.victims.length).toBeLessThanOrEqual(8);
    expect(decision.freed['cpus']).toBeGreaterThanOrEqual(4600);
    expect(decision.freed['mem']).toBeGreaterThanOrEqual(700);
  });
});

describe('limits', () => {
  const limited = (consumed: number): RoleConsumption => ({
    roles: [{ path: rolePath('eng'), weightMilli: 1000, guarantees: {}, limits: { cpus: 10_000 } }],
    consumed: new Map([['eng', { cpus: consumed }]]),
  });

  test("nothing is preempted for a task that would exceed its role's limit", () => {
    expect(decide({ tasks: [task('p', 4000)], quota: limited(7000) })).toEqual(['LimitReached 1']);
    expect(decide({ tasks: [task('p', 4000)], quota: limited(6000) })).toEqual(victims('p'));
  });

  test('nothing is preempted for a task whose tier is at its limit, unless the victims are in that same tier', () => {
    const quota: RoleConsumption = {
      roles: [
        {
          path: rolePath('eng'),
          weightMilli: 1000,
          guarantees: {},
          limits: {},
          tierLimits: { production: { cpus: 6000 } },
        },
      ],
      consumed: new Map(),
      tierUse: new Map([['eng', { production: { cpus: 4000 }, preemptible: { cpus: 4000 } }]]),
    };
    const mine = { role: CANDIDATE.role, tier: 'production' as const, priority: -1 };
    expect(decide({ tasks: [task('p', 4000)], quota })).toEqual(['LimitReached 1']);
    expect(decide({ tasks: [task('p', 4000, { role: CANDIDATE.role })], quota })).toEqual([
      'LimitReached 1',
    ]);
    expect(decide({ tasks: [task('m', 4000, mine)], quota })).toEqual(victims('m'));
  });

  test('rescinding offers does not help a role at its limit, because offers do not count towards the limit', () => {
    const rescindable = [
      { offer: offerId('1-1'), role: CANDIDATE.role, resources: { cpus: 4000 } },
    ];
    const agents = [agent('A1', 0, { rescindable })];
    expect(decide({ agents, quota: limited(8000) })).toEqual(['LimitReached 1']);
    expect(decide({ agents, quota: limited(6000) })).toMatchObject({ rescind: ['1-1'] });
  });

  test('preempting a task that counts against the same limit makes room within that limit', () => {
    const tasks = [task('p', 4000), task('q', 4000, { role: rolePath('eng/lab'), priority: 5 })];
    expect(decide({ tasks, quota: limited(10_000) })).toEqual(victims('q'));
  });

  test('a role at its limit preempts its own lower-priority task, even if the agent has free capacity', () => {
    const candidate = { ...CANDIDATE, priority: 5 };
    const low = task('low', 4000, { role: CANDIDATE.role, tier: 'production', priority: 1 });
    expect(
      decide({ candidate, agents: [agent('A1', 9000)], tasks: [low], quota: limited(10_000) }),
    ).toEqual(victims('low'));
  });
});
