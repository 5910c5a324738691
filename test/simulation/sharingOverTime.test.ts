import { describe, expect, test } from '@jest/globals';
import { parseTime } from '../../common/model/timestamps.ts';
import { EVENTS, PODS } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, type JobObject, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { job, nodes, PRODUCTION, quota, reclaiming, role, Trial } from '../support/trial.ts';
import { onNode } from './jobs.ts';
import { type Change, editService, type JobPlan, TOPOLOGY } from './model/changes.ts';
import { readCluster } from './model/observed/cluster.ts';

const AT_ONCE = { sharing: { reclaim: 'FairShare', afterMs: 0, minRunMs: 0 } } as const;
const ROLES = [role('a'), role('b')];
const gang = (minCount: number, more: object = {}) => ({ spec: { gang: { minCount, ...more } } });

const resize = (name: string, resources: object) => editService(name, { template: { resources } });
const A_DAY = { runSeconds: 80_000, spec: { maxRunSeconds: 86_400 } };

function statusOf({ api }: Trial, name: string) {
  const jobs = [...api.all(SERVICE_JOBS), ...api.all(ADHOC_JOBS)] as JobObject[];
  return jobs.find(({ metadata }) => metadata.name === name)?.status ?? {};
}

test('a job that need not wait has events only for its start and its end', async () => {
  const trial = new Trial();
  await trial.play([...nodes(1), ...ROLES]);
  await trial.play([job('a', 1, { runSeconds: 5 })], 20);
  expect([...trial.api.all(EVENTS)]).toMatchObject([
    { reason: 'Running' },
    { reason: 'AllInstancesFinished' },
  ]);
});

describe('reclaim', () => {
  test('a lent guarantee comes back within the grace period, also for a task of a whole node', async () => {
    const trial = new Trial(AT_ONCE);
    await trial.play([
      ...nodes(3, { cpus: 2 }),
      ...ROLES,
      quota('b', { guarantees: { cpus: 2 } }),
      job('a', 6),
    ]);
    expect(trial.running('a')).toBe(6);
    expect(await trial.timeToRun(job('b', 1, { cpus: 2 }))).toBeLessThan(10);
    expect(statusOf(trial, 'b').preemptions).toMatchObject([{ rule: 'ReclaimGuarantee' }]);
    expect(trial.victims.size).toBe(2);
  });

  test('a task that needs the room of lower priorities and a fair share waits for the first', async () => {
    const trial = new Trial({ sharing: AT_ONCE.sharing });
    await trial.play([...nodes(1), ...ROLES, job('b', 1), job('a', 7)]);
    await trial.play([job('high', 1, { role: 'b', cpus: 4, priority: 5 })], 20);
    expect(trial.split('a', 'b', 'high')).toBe('7:1:0');
    expect(trial.why('high')).toMatch(/role b runs lower priorities in its share .*; stop them/);
    await trial.play([{ kind: 'delete', of: 'service', name: 'b' }], 20);
    expect(trial.split('a', 'high')).toBe('4:1');
  });

  describe('of a guarantee that lower priorities use', () => {
    const HIGH = { role: 'b', cpus: 3, priority: 5 };

    /** Role b uses 2 CPUs of its guarantee of 4, and role a borrows the other 6. */
    async function lent(plan: Partial<JobPlan> = {}) {
      const sharing = { ...AT_ONCE.sharing, reclaim: 'Guarantee' } as const;
      const trial = new Trial({ sharing }, plan.isGuest);
      await trial.play([...nodes(1), ...ROLES, quota('b', { guarantees: { cpus: 4 } })]);
      await trial.play([job('b', 2, plan)]);
      await trial.play([job('a', 6)]);
      return trial;
    }

    test.each<[string, Partial<JobPlan>]>([
      ['a job', {}],
      ['a Deployment', { isGuest: true }],
    ])('%s evicts as few of them as it must, and nothing is evicted in turn', async (_, plan) => {
      const trial = await lent(plan);
      await trial.play([job('high', 1, { ...HIGH, ...plan })], 20);
      expect(trial.split('a', 'b', 'high')).toBe('4:1:1');
      const { length } = trial.starts;
      await trial.play([], 120);
      expect([trial.split('a', 'b', 'high'), trial.starts.length]).toEqual(['4:1:1', length]);
    });

    test('each victim records its own rule', async () => {
      const trial = await lent();
      await trial.play([job('high', 1, HIGH)], 20);
      const reclaimed = { rule: 'ReclaimGuarantee' };
      expect(statusOf(trial, 'a').preempted).toMatchObject([reclaimed, reclaimed]);
      expect(statusOf(trial, 'b').preempted).toMatchObject([{ rule: 'PriorityWithinRole' }]);
    });

    test('a new leader completes the plan after the first eviction', async () => {
      const trial = await lent();
      trial.api.onCommit(() => {
        if (trial.victims.size === 1 && trial.killedMs < 0) trial.killOperator();
      });
      await trial.play([job('high', 1, HIGH)], 90);
      expect(trial.killedMs).toBeGreaterThan(0);
      expect([trial.split('a', 'b', 'high'), trial.victims.size]).toEqual(['4:1:1', 3]);
    });

    test('a task that exceeds the guarantee evicts nothing', async () => {
      const trial = await lent();
      await trial.play([job('high', 1, { ...HIGH, cpus: 5 })], 20);
      expect([trial.split('a', 'b', 'high'), trial.victims.size]).toEqual(['6:2:0', 0]);
    });
  });

  test('production replaces borrowers one for one, and stops at the guarantee', async () => {
    const trial = new Trial(AT_ONCE);
    await trial.play([
      ...nodes(1),
      ...ROLES,
      role('c'),
      quota('b', { guarantees: { cpus: 5 } }),
      job('a', 6),
    ]);
    await trial.play([job('c', 8, PRODUCTION)], 20);
    expect([trial.split('a', 'c'), trial.victims.size]).toEqual(['5:3', 1]);
    await trial.play([{ kind: 'delete', of: 'service', name: 'a' }], 20);
    expect(trial.running('c')).toBe(3);
  });

  test('an update grows into its lent guarantee', async () => {
    const trial = new Trial({ sharing: { reclaim: 'Guarantee', afterMs: 30_000, minRunMs: 0 } });
    await trial.play([...nodes(1), ...ROLES, quota('b', { guarantees: { cpus: 4 } }), job('b', 2)]);
    await trial.play([job('a', 8)]);
    await trial.play([resize('b', { cpus: '2' })], 25);
    expect([trial.started('b'), trial.victims.size]).toEqual([2, 0]);
    await trial.play([], 45);
    expect([trial.split('a', 'b'), trial.started('b'), trial.victims.size]).toEqual(['4:2', 4, 2]);
  });

  test('a small role gets its share although scattered room would suffice in sum', async () => {
    const trial = new Trial(AT_ONCE);
    await trial.play([...nodes(4), ...ROLES, job('a', 12, { cpus: 3 })]);
    await trial.play([job('b', 2, { cpus: 3 })], 30);
    expect([trial.split('a', 'b'), trial.victims.size]).toEqual(['6:2', 2]);
  });

  test('the update of a gang waits for the minimum run time of borrowers, and says so', async () => {
    const trial = new Trial({ sharing: { ...AT_ONCE.sharing, minRunMs: 60_000 } });
    const inZone = gang(3, { topologyKey: TOPOLOGY.zone });
    await trial.play([...nodes(3, { cpus: 2 }), ...ROLES, job('b', 3, { cpus: 0.53, ...inZone })]);
    await trial.play([job('a', 12, { cpus: 0.43 })]);
    await trial.play([resize('b', { cpus: '910m' })], 20);
    expect(JSON.stringify(statusOf(trial, 'b').conditions)).toContain('cannot be reclaimed before');
    await trial.play([], 90);
    expect(statusOf(trial, 'b')).toMatchObject({ update: { state: 'ROLLED_FORWARD' } });
  });

  test('a held update does not mention a reclaim that cannot make room', async () => {
    const trial = new Trial({ sharing: { ...AT_ONCE.sharing, minRunMs: 600_000 } });
    await trial.play([...nodes(2), ...ROLES, role('c'), job('b', 1, { spec: onNode('node-1') })]);
    await trial.play([job('c', 6, { ...PRODUCTION, spec: onNode('node-1') })]);
    await trial.play([job('a', 9)]);
    await trial.play([resize('b', { cpus: '3' })], 20);
    const conditions = JSON.stringify(statusOf(trial, 'b').conditions);
    expect(conditions).toContain('UpdateHeld');
    expect(conditions).not.toContain('reclaimed');
  });

  test('an idle pool with a taint does not count in the shares', async () => {
    const trial = new Trial(AT_ONCE);
    await trial.play([
      ...nodes(1),
      ...nodes(1, { name: 'pool', taint: 'pool' }),
      ...ROLES,
      job('a', 8),
    ]);
    await trial.play([job('b', 8)], 20);
    expect(trial.split('a', 'b')).toBe('4:4');
  });

  test('a job that waits for the minimum run time says so', async () => {
    const trial = new Trial(reclaiming('FairShare'));
    await trial.play([...nodes(1), ...ROLES, job('a', 8)]);
    await trial.play([job('b', 1)], 50);
    const summary = statusOf(trial, 'b').pending?.summary;
    expect(summary).toMatch(
      /role a borrows .* tasks that have run 300 s \(eviction rule "fair share"\)$/,
    );
    expect(summary).not.toContain('would not help');
  });
});

describe('gathered room', () => {
  test('is backfilled only by work that ends in time, and survives a killed operator', async () => {
    const trial = new Trial();
    const limited = (maxRunSeconds: number) => ({
      role: 'a',
      runSeconds: 999,
      spec: { maxRunSeconds },
    });
    await trial.play([...nodes(1), ...ROLES, job('a', 4, limited(150))]);
    await trial.play([job('b', 1, { cpus: 8 })], 45);
    const { gathering, pending } = statusOf(trial, 'b');
    expect(pending?.summary).toContain(
      `reserved on node-1 as other tasks end, for a start by ${gathering?.startsBy}`,
    );
    trial.killOperator();
    await trial.play([job('long', 1, limited(150)), job('short', 2, limited(30))], 25);
    expect(trial.split('long', 'short')).toBe('0:2');
    await trial.until(() => trial.running('b') === 1);
    expect(trial.clock.nowMs()).toBeLessThanOrEqual(parseTime(gathering?.startsBy ?? ''));
    expect(trial.victims.size).toBe(0);
  });

  test('does not blame its limit for the room that it has gathered itself', async () => {
    const trial = new Trial();
    await trial.play([
      ...nodes(1),
      ...ROLES,
      quota('b', { limits: { cpus: 8 } }),
      job('a', 4, { runSeconds: 999, spec: { maxRunSeconds: 150 } }),
    ]);
    await trial.play([job('b', 1, { cpus: 8 })], 60);
    const { summary } = statusOf(trial, 'b').pending ?? {};
    expect(summary).toMatch(/^the only node does not fit; .*capacity is being reserved/);
  });

  test('gathers the quota of a role whose small tasks fill its limit', async () => {
    const trial = new Trial();
    await trial.play([
      ...nodes(2),
      ...ROLES,
      quota('a', { limits: { cpus: 4 } }),
      job('early', 2, { role: 'a', runSeconds: 20 }),
    ]);
    await trial.play([job('a', 200, { runSeconds: 20 })]);
    expect(await trial.timeToRun(job('big', 1, { role: 'a', cpus: 4 }))).toBeLessThan(70);
    expect(trial.running('a')).toBe(0);
  });
});

describe('a gang', () => {
  test('preempts within one zone, and only with a whole plan', async () => {
    const trial = new Trial();
    const zone = (name: string) => nodes(2, { name, zone: name, cpus: 2 });
    await trial.play([...zone('east'), ...zone('west'), ...ROLES, job('a', 7)]);
    const inZone = { role: 'b', ...PRODUCTION, ...gang(3, { topologyKey: TOPOLOGY.zone }) };
    await trial.play(
      ['one', 'two', 'three'].map((name) => job(name, 3, inZone)),
      30,
    );
    const members = readCluster(trial.api).pods.filter(({ task }) => task?.job !== 'a');
    expect(members).toHaveLength(6);
    expect(new Set(members.map(({ task, node }) => `${task?.job} ${node.slice(0, 4)}`)).size).toBe(
      2,
    );
    expect(trial.victims.size).toBe(5);
  });

  test('loses its spare members first, then all', async () => {
    const trial = new Trial();
    await trial.play([...nodes(1), ...ROLES, job('a', 8, gang(6))]);
    await trial.play([job('b', 2, PRODUCTION)], 15);
    expect(trial.running('a')).toBe(6);
    await trial.play([job('more', 1, { role: 'b', ...PRODUCTION })], 30);
    expect([trial.running('a'), trial.started('a')]).toEqual([0, 8]);
    expect(statusOf(trial, 'a').pending?.summary).toContain('capacity and quota for 6 instances');
  });

  test('that is half started when the operator is killed gets the rest of its room', async () => {
    const trial = new Trial();
    trial.api.onCommit(({ ref }) => {
      if (ref.plural === PODS.plural && trial.killedMs < 0) trial.killOperator();
    });
    await trial.play([...nodes(4, { cpus: 2 }), ...ROLES, job('a', 6, gang(6))], 6);
    expect(trial.started('a')).toBe(1);
    await trial.play([job('b', 8)], 20);
    expect(trial.split('a', 'b')).toBe('6:2');
  });
});

describe('where features meet', () => {
  interface Row {
    readonly name: string;
    readonly first: readonly Change[];
    /** The changes of each later step, and the seconds that pass after them. */
    readonly steps?: readonly (readonly [changes: readonly Change[], seconds?: number])[];
    readonly minRunMs?: number;
    /** The running tasks of the jobs `a` and `b` at the end. */
    readonly split: string;
  }
  const guarantee = (name: string, guarantees: object) => quota(name, { guarantees });
  const reservation: Change = {
    kind: 'create',
    of: 'reservation',
    name: 'r',
    spec: { role: 'a', agent: 'node-2', resources: { cpus: 4 } },
  };
  const staggered = [
    [[job('early', 1, { role: 'a', runSeconds: 20 })]],
    [[job('a', 30, { runSeconds: 20 })], 2],
  ] as const;

  test.each<Row>([
    {
      name: 'a guarantee of CPUs protects no GPUs',
      split: '0:2',
      first: [
        ...nodes(1, { gpus: 2 }),
        guarantee('a', { cpus: 2 }),
        guarantee('b', { cpus: 2, gpus: 2 }),
        job('a', 2, { gpus: 1 }),
      ],
      steps: [[[job('b', 2, { gpus: 1 })]]],
    },
    {
      name: 'GPUs come back while spare work uses the guaranteed CPUs',
      split: '0:2',
      first: [
        ...nodes(1, { gpus: 2, cpus: 4 }),
        guarantee('b', { cpus: 2, gpus: 2 }),
        job('c', 2, { role: 'b', ...A_DAY }),
        job('a', 2, { gpus: 1 }),
      ],
      steps: [[[job('b', 2, { gpus: 1 })]]],
    },
    {
      name: 'an idle reservation uses up a share',
      split: '0:4',
      first: [
        ...nodes(2, { cpus: 4 }),
        reservation,
        job('a', 4, { isAdhoc: true, runSeconds: 3600, spec: onNode('node-1') }),
      ],
      steps: [[[job('b', 4)]]],
    },
    {
      name: 'borrowers behind a taint let no production into a guarantee',
      split: '4:4',
      first: [
        ...nodes(1, { cpus: 4 }),
        ...nodes(1, { name: 'pool', cpus: 4, taint: 'x' }),
        guarantee('b', { cpus: 4 }),
        job('a', 4, { tolerates: ['x'], spec: onNode('pool-1') }),
      ],
      steps: [[[job('c', 4, PRODUCTION)]], [[job('b', 4)]]],
    },
    {
      name: 'instances that avoid each other want only one place per node',
      split: '6:6',
      first: [...nodes(1, { cpus: 13 }), job('c', 9, { avoids: { app: 'c', per: 'host' } })],
      steps: [[[job('a', 12)]], [[job('b', 12)]]],
    },
    {
      name: 'a service with one task per node grows into its guarantee',
      split: '0:2',
      first: [
        ...nodes(2, { cpus: 2 }),
        guarantee('b', { cpus: 4 }),
        job('b', 2, { onePer: 'host' }),
      ],
      steps: [[[job('a', 2)]], [[resize('b', { cpus: '2' })], 40]],
    },
    {
      name: 'a gang grows into its guarantee',
      split: '0:2',
      first: [...nodes(1, { cpus: 4 }), guarantee('b', { cpus: 4 }), job('b', 2, gang(2))],
      steps: [[[job('a', 2)]], [[resize('b', { cpus: '2' })], 40]],
    },
    {
      name: 'a large gang preempts',
      split: '60:20',
      first: [...nodes(25, { cpus: 4 }), job('a', 100)],
      steps: [[[job('b', 20, { ...PRODUCTION, cpus: 2, ...gang(20) })], 12]],
    },
    {
      name: 'a gang with an affinity to itself finds the large zone',
      split: '0:4',
      first: [
        ...nodes(1, { cpus: 2 }),
        ...nodes(1, { name: 'large', zone: 'b' }),
        job('b', 4, { near: { app: 'b', per: 'zone' }, ...gang(4) }),
      ],
    },
    {
      name: 'a gang prefers the zone that can run all its instances',
      split: '0:4',
      first: [
        ...nodes(1, { cpus: 2 }),
        ...nodes(1, { name: 'large', zone: 'b' }),
        job('b', 4, gang(2, { topologyKey: TOPOLOGY.zone })),
      ],
      steps: [[[], 5]],
    },
    {
      name: 'no node idles for quota that is a day away',
      split: '1:4',
      first: [
        ...nodes(2, { cpus: 4 }),
        quota('a', { limits: { cpus: 4 } }),
        job('a', 1, { cpus: 4, ...A_DAY }),
      ],
      steps: [[[job('next', 1, { role: 'a', cpus: 4, ...A_DAY })], 40], [[job('b', 4)]]],
    },
    {
      name: 'short tasks do not shield a borrowing service',
      minRunMs: 40_000,
      split: '0:1',
      first: [
        ...nodes(1, { cpus: 3 }),
        guarantee('b', { cpus: 3 }),
        job('service', 1, { role: 'a' }),
      ],
      steps: [...staggered, [[job('b', 1, { cpus: 3 })], 70]],
    },
    {
      name: 'a guarantee displaces the only gatherer',
      minRunMs: 300_000,
      split: '0:1',
      first: [
        ...nodes(2, { cpus: 2 }),
        guarantee('b', { cpus: 2 }),
        job('c', 1, { cpus: 2, ...A_DAY, spec: { ...A_DAY.spec, ...onNode('node-1') } }),
      ],
      steps: [
        [[job('next', 1, { role: 'c', cpus: 2, spec: onNode('node-1') })], 35],
        ...staggered,
        [[job('b', 1, { cpus: 2 })], 70],
      ],
    },
  ])('$name', async ({ first, steps = [], minRunMs = 0, split }) => {
    const trial = new Trial({ batchMs: 200, sharing: { ...AT_ONCE.sharing, minRunMs } });
    trial.apply([...ROLES, role('c')]);
    await trial.play(first);
    for (const [changes, seconds] of steps) await trial.play(changes, seconds);
    expect(trial.split('a', 'b')).toBe(split);
  });

  test('a service replaces its task although the agent gathers room', async () => {
    const trial = new Trial();
    await trial.play([...nodes(1), ...ROLES, job('web', 1, { role: 'a' }), job('a', 7, A_DAY)]);
    await trial.play([job('b', 1, { cpus: 7 })], 40);
    expect(statusOf(trial, 'b').gathering).toBeDefined();
    const pod = readCluster(trial.api).pods.find(({ task }) => task?.job === 'web');
    await trial.play([{ kind: 'delete', of: 'pod', name: pod?.name ?? '' }], 15);
    expect([trial.running('web'), trial.started('web')]).toEqual([1, 2]);
  });
});
