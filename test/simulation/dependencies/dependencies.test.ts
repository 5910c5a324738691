import { beforeEach, describe, expect, test } from '@jest/globals';
import { after, EVERY_MINUTE, Pipeline } from './pipeline.ts';

const NO_HISTORY = { historyLimits: { succeeded: 0, failed: 0 } };

let jobs: Pipeline;
beforeEach(() => {
  jobs = new Pipeline();
});

describe('a diamond of CronJobs', () => {
  test('joins only runs of one scheduled time', async () => {
    jobs.diamond();
    jobs.failing.add('b@1');
    jobs.seconds.set('c@2', 10);
    await jobs.at(128);
    expect(jobs.report('d')).toContain('for 2026-01-01T00:02:00Z it waits for c');
    await jobs.at(140);
    expect(jobs.started).toBe('a@1 a@2 b@1 b@2 c@1 c@2 d@2');
    expect(jobs.isInOrder('c@2', 'd@2')).toBe(true);
    expect(jobs.report('d@1')).toMatch(/^Skipped: skipped because b@1 failed/);
  });

  // MEZZO_ROUNDS=10 plays ten scheduled times.
  const rounds = Number(process.env['MEZZO_ROUNDS'] ?? 1);
  test('runs each job once and in order, with a kill after every write and no history', async () => {
    jobs.diamond(NO_HISTORY, { ttlSecondsAfterFinished: 0 });
    jobs.killAfterEveryWrite();
    await jobs.at(rounds * 60 + 25);
    const minutes = Array.from({ length: rounds }, (_, index) => index + 1);
    const runs = minutes.flatMap((minute) => ['a', 'b', 'c', 'd'].map((job) => `${job}@${minute}`));
    expect(jobs.started).toBe(runs.toSorted().join(' '));
    for (const minute of minutes)
      for (const edge of ['ab', 'ac', 'bd', 'cd'])
        expect(jobs.isInOrder(`${edge[0]}@${minute}`, `${edge[1]}@${minute}`)).toBe(true);
    expect(jobs.kept).toBe('');
    expect(jobs.kills).toBeGreaterThan(30 * rounds);
  });

  test.each([
    ['retry', 'a@1 b@1 b@1 c@1 d@1'],
    ['succeed', 'a@1 b@1 c@1 d@1'],
  ] as const)('runs only the descendants of a repaired step (%s)', async (repair, started) => {
    jobs.diamond(NO_HISTORY);
    jobs.edit('b', { historyLimits: { failed: 1 } });
    jobs.failing.add('b@1');
    await jobs.at(70);
    expect(jobs.kept).toBe('b@1 d@1');
    expect(() => jobs.repair('d@1', 'retry')).toThrow('skipped again, because b@1 failed');
    jobs.failing.clear();
    if (repair === 'retry') jobs.killAfterEveryWrite();
    jobs.repair('b@1', repair);
    await jobs.at(90);
    expect(jobs.started).toBe(started);
    expect(jobs.isInOrder('b@1', 'd@1')).toBe(true);
    expect(jobs.kept).toBe('');
  });

  test('follows concurrent manual runs, with their parameters', async () => {
    jobs.diamond({ parameters: [{ name: 'DAY', default: 'today' }] });
    jobs.runByHand('a', 0.1, 'monday');
    jobs.runByHand('a', 0.2, 'friday');
    jobs.runByHand('b', 0.3);
    await jobs.at(15);
    expect(jobs.started.replaceAll(/-\w+/g, '')).toBe('a a b b b c c d d d');
    const days = jobs.started
      .split(' ')
      .slice(-3)
      .map((run) => jobs.get(run).spec.parameters?.[0]?.value);
    expect(new Set(days)).toEqual(new Set(['monday', 'friday', 'today']));
  });

  test('waits for a deleted parent, and keeps its spec', async () => {
    jobs.diamond();
    await jobs.at(60.5);
    jobs.delete('c');
    await jobs.at(70);
    expect(jobs.started).toBe('a@1 b@1');
    expect(jobs.report('d')).toMatch(/^ParentNotFound: waits for CronJob c, which does not exist/);
    expect(jobs.get('d').metadata.generation).toBe(1);
    jobs.edit('d', after('b'));
    await jobs.at(75);
    expect(jobs.started).toBe('a@1 b@1 d@1');
  });

  test('skips a suspended job and its descendants, until that run is retried', async () => {
    jobs.diamond();
    jobs.edit('b', { suspend: true });
    await jobs.at(70);
    expect(jobs.report('d@1')).toBe('Suspended: skipped because b was suspended');
    jobs.repair('b@1', 'retry');
    await jobs.at(80);
    expect(jobs.started).toBe('a@1 b@1 c@1 d@1');
  });
});

describe('a CronJob after another', () => {
  beforeEach(() => jobs.cron('a', EVERY_MINUTE));

  test('runs once, with the new template, if it is edited while its parent runs', async () => {
    jobs.cron('b', after('a'));
    await jobs.at(60.8);
    jobs.edit('b', { jobTemplate: { spec: { template: { image: 'batch:2' } } } });
    await jobs.at(70);
    expect(jobs.started).toBe('a@1 b@1');
    expect(jobs.get('b@1').spec.template?.image).toBe('batch:2');
  });

  test('has one trigger after its schedule is replaced by a parent', async () => {
    jobs.cron('b', { ...EVERY_MINUTE, ...NO_HISTORY });
    jobs.seconds.set('a@1', 10);
    await jobs.at(65);
    jobs.edit('b', { schedule: null, ...after('a') });
    await jobs.at(130);
    expect(jobs.started).toBe('a@1 a@2 b@1 b@2');
    expect(jobs.isInOrder('a@2', 'b@2')).toBe(true);
  });

  test('repeats no deleted run, and follows no run that ended before it existed', async () => {
    jobs.cron('b', { ...after('a'), ...NO_HISTORY });
    await jobs.at(70);
    jobs.cron('late', after('a'));
    await jobs.at(80);
    expect([jobs.started, jobs.kept]).toEqual(['a@1 b@1', 'a@1']);
  });

  test('never runs without a required parameter', async () => {
    jobs.cron('b', { ...after('a'), parameters: [{ name: 'DAY' }] });
    await jobs.at(64);
    expect(jobs.report('b@1')).toContain('no parent of b has a value for DAY');
    expect(() => jobs.repair('b@1', 'retry')).toThrow('mezzo job run b --set');
  });

  test('applies its collision policy when the parent has ended', async () => {
    const policies = {
      allow: { collisionPolicy: 'Allow' },
      cancel: {},
      kill: { collisionPolicy: 'KillExisting' },
      queue: { catchUp: 'All' },
      late: { catchUp: 'All', startingDeadlineSeconds: 5 },
    };
    for (const [name, policy] of Object.entries(policies)) {
      jobs.cron(name, { ...after('a'), ...policy });
      jobs.seconds.set(`${name}@1`, 75);
    }
    await jobs.at(145);
    expect(jobs.started.match(/\w+@2/g)).toEqual(['a@2', 'allow@2', 'kill@2', 'queue@2']);
    expect(
      ['allow', 'kill', 'queue'].map((name) => jobs.isInOrder(`${name}@1`, `${name}@2`)),
    ).toEqual([false, true, true]);
    expect(jobs.report('kill@1')).toMatch(/^Stopped/);
    expect(jobs.report('cancel@2')).toContain('cancel@1 was still active');
    expect(jobs.report('late@2')).toContain('spec.startingDeadlineSeconds');
  });

  test('runs at the times that its parents share, and reports if there are none', async () => {
    jobs.cron('even', { schedule: '*/2 * * * *' });
    jobs.cron('odd', { schedule: '59 * * * *' });
    jobs.cron('both', after('a', 'even'));
    jobs.cron('never', after('odd', 'even'));
    await jobs.at(130);
    expect(jobs.kept).toBe('a@1 a@2 both@2 even@2');
    expect(jobs.report('never')).toMatch(/^NoCommonTime: .* odd \(59 /);
  });

  test('is skipped if a parent misses its time or takes too long', async () => {
    jobs.cron('off', { ...EVERY_MINUTE, suspend: true });
    jobs.cron('b', after('a', 'off'));
    jobs.cron('c', { after: [{ job: 'a', timeoutSeconds: 3 }] });
    jobs.seconds.set('a@1', 8);
    await jobs.at(75);
    expect(jobs.started).toBe('a@1');
    expect(jobs.report('b@1')).toContain('Suspended: skipped because off was suspended');
    expect(jobs.report('c@1')).toContain('c waited longer than timeoutSeconds (3) for a');
  });
});

describe('AdhocJobs and ServiceJobs', () => {
  test('a child waits for a parent that is applied later, and has no demand meanwhile', async () => {
    jobs.service('full', { template: { image: 'service:1', resources: { cpus: '3' } } });
    await jobs.at(2);
    jobs.job('b', {
      ...after('a'),
      priority: 9,
      maxRunSeconds: 5,
      template: { image: 'batch:1', resources: { cpus: '3' } },
    });
    await jobs.at(15);
    expect(jobs.report('b')).toBe('ParentNotFound: waits for a, which does not exist');
    const { counts, pending, preemptions, gathering } = jobs.get('b').status ?? {};
    expect(counts?.pending ?? pending ?? preemptions ?? gathering).toBeUndefined();
    expect(jobs.log).toEqual(['+full']);
    jobs.job('a', { ttlSecondsAfterFinished: 0 });
    await jobs.at(30);
    expect(jobs.log.slice(1, 6)).toEqual(['+a', '-a', '-full', '+b', '-b']);
    expect(jobs.kept).toBe('b');
  });

  test('a failure skips all descendants with the first cause, except after Ended', async () => {
    jobs.failing.add('a#1');
    jobs.job('a', { instances: 2 });
    jobs.job('b', after('a'));
    jobs.job('c', after('b'));
    jobs.job('tidy', { after: [{ job: 'c', until: 'Ended' }] });
    jobs.service('web', after('c'));
    await jobs.at(10);
    expect(jobs.started).toBe('a a tidy');
    expect(jobs.report('c')).toMatch(/^Skipped: skipped because a failed: 1 of 2/);
    expect(jobs.get('c').status?.result).toBe('Failed');
    expect(jobs.report('web')).toMatch(/^ParentFailed: .* because a failed/);
    // One request repeats the failed instance once.
    jobs.repair('a', 'retry');
    await jobs.at(20);
    expect(jobs.started).toBe('a a a tidy tidy');
    jobs.delete('a');
    await jobs.at(22);
    expect(jobs.report('b')).toMatch(/^Skipped: skipped because a failed: 1 of 2/);
    jobs.job('a');
    await jobs.at(32);
    expect(jobs.started).toBe('a a a a b c tidy tidy tidy web');
  });

  test('a skipped job outlives its time to live while its parent can be repaired', async () => {
    for (const [first, second, third] of [
      ['a', 'b', 'c'],
      ['x', 'y', 'z'],
    ] as const) {
      jobs.failing.add(`${first}#0`);
      jobs.job(first);
      jobs.job(second, { ...after(first), ttlSecondsAfterFinished: 0 });
      jobs.job(third, after(second));
    }
    await jobs.at(15);
    jobs.repair('a', 'succeed');
    jobs.delete('x');
    await jobs.at(35);
    expect(jobs.started).toBe('a b c x');
    expect(jobs.kept).toBe('a c z');
    expect(jobs.report('z')).toMatch(/because x failed: .*; y was deleted$/);
  });

  test('Ready needs a healthy instance, may time out, and gates only the first start', async () => {
    const limited = { after: [{ job: 'db', timeoutSeconds: 5 }] };
    jobs.service('db', { instances: 0 });
    jobs.service('web', limited);
    jobs.job('load', limited);
    jobs.service('other');
    await jobs.at(10);
    expect(jobs.started).toBe('other');
    expect(jobs.report('web')).toMatch(/^ParentTimedOut/);
    jobs.edit('db', { instances: 1 });
    await jobs.at(15);
    expect(jobs.report('load')).toBe(
      'Skipped: skipped because load waited longer than timeoutSeconds (5) for db to have a healthy instance',
    );
    jobs.repair('load', 'retry');
    jobs.edit('web', { instances: 0 });
    await jobs.at(20);
    jobs.delete('db');
    jobs.edit('web', { instances: 1 });
    jobs.edit('other', { instances: 2, ...after('db') });
    await jobs.at(30);
    expect(jobs.started).toBe('db load other other web web');
  });

  test('a service that is edited during a long wait starts without being overdue', async () => {
    jobs.cron('a', EVERY_MINUTE, { ttlSecondsAfterFinished: 0 });
    jobs.service('web', { ...after('a'), update: { progressDeadlineSeconds: 30 } });
    const types = new Set<string>();
    jobs.all.world.serviceJobs.subscribe(({ object }) => {
      for (const { type } of object.status?.conditions ?? []) types.add(type);
    });
    await jobs.at(5);
    jobs.edit('web', { template: { args: ['new'] } });
    await jobs.at(70);
    expect(jobs.log).toEqual(['+a@1', '-a@1', '+web']);
    expect(jobs.report('web')).toMatch(/^AllInstancesRunning/);
    expect(types).not.toContain('Stalled');
  });

  test('each member of a cycle reports it, and one edit frees all', async () => {
    jobs.job('a', after('c'));
    jobs.service('b', after('a'));
    jobs.job('c', after('b'));
    jobs.cron('x', after('y'));
    jobs.cron('y', after('x'));
    await jobs.at(5);
    for (const cycle of ['a c b a', 'b a c b', 'c b a c', 'x y x', 'y x y'])
      expect(jobs.report(cycle.charAt(0))).toContain(`cycle: ${cycle.replaceAll(' ', ' after ')};`);
    jobs.edit('a', { after: null });
    jobs.edit('x', { after: null, onDemand: true });
    await jobs.at(15);
    expect(jobs.log).toEqual(['+a', '-a', '+b', '+c', '-c']);
    expect(jobs.report('y')).toBe('Following: runs after x');
  });

  test('an entry that cannot be met names its correction', async () => {
    jobs.service('db');
    jobs.cron('db', { onDemand: true });
    jobs.service('cache');
    jobs.job('a', after('db'));
    jobs.job('b', { after: [{ job: 'cache', until: 'Ended' }] });
    jobs.cron('c', after('cache'));
    await jobs.at(3);
    expect(jobs.report('a')).toContain('set kind in spec.after to ServiceJob or CronJob');
    expect(jobs.report('b')).toContain('set until in spec.after to Ready');
    expect(jobs.report('c')).toContain('use spec.jobTemplate.spec.after');
  });
});
