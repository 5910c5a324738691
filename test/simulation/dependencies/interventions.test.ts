import { beforeEach, describe, expect, test } from '@jest/globals';
import { after, afterEnd, EVERY_MINUTE, Pipeline } from './pipeline.ts';

const NO_HISTORY = { historyLimits: { succeeded: 0, failed: 0 } };
const ON_DEMAND = { onDemand: true };

let jobs: Pipeline;
beforeEach(() => {
  jobs = new Pipeline();
  jobs.stopSeconds = 3;
});

describe.each([
  ['with', {}],
  ['without', { ttlSecondsAfterFinished: 0 }],
])('a join after a manual run, %s a history,', (_, run) => {
  beforeEach(() => {
    for (const name of ['a', 'b']) jobs.cron(name, ON_DEMAND, run);
    jobs.cron('join', after('a', 'b'));
  });

  test('runs only once the last run of its other parent has succeeded', async () => {
    jobs.runByHand('b', 0.1);
    await jobs.at(5);
    jobs.failing.add(jobs.runByHand('b', 0.2));
    await jobs.at(15);
    jobs.runByHand('a', 0.3);
    await jobs.at(25);
    jobs.runByHand('b', 0.4);
    await jobs.at(32);
    expect(jobs.story).toBe('+b -b +b -b +a -a +b -b +join -join');
  });

  test('outlives its time to live until its other parent is repaired', async () => {
    jobs.edit('b', { jobTemplate: { spec: { ttlSecondsAfterFinished: null } } });
    jobs.edit('join', { jobTemplate: { spec: { ttlSecondsAfterFinished: 0 } } });
    const failed = jobs.runByHand('b', 0.1);
    jobs.failing.add(failed);
    await jobs.at(5);
    jobs.runByHand('a', 0.2);
    await jobs.at(20);
    jobs.repair(failed, 'succeed');
    await jobs.at(35);
    expect(jobs.story).toBe('+b -b +a -a +join -join');
    expect(jobs.kept).not.toContain('join');
  });

  test.each([
    { policy: 'CancelNew', day: 'monday', joins: '+join -join +join -join' },
    { policy: 'CancelNew', day: 'friday', joins: '+join -join +join -join' },
    { policy: 'Allow', day: 'monday', joins: '+join +join -join -join' },
  ])(
    'waits for a parent that runs for monday; for $day and $policy: $joins',
    async ({ policy, day, joins }) => {
      for (const name of ['a', 'b', 'join'])
        jobs.edit(name, { collisionPolicy: policy, parameters: [{ name: 'DAY' }] });
      jobs.seconds.set(jobs.runByHand('b', 0.1, 'monday'), 8);
      await jobs.at(2);
      jobs.runByHand('a', 0.2, day);
      await jobs.at(15);
      expect(jobs.story).toBe(`+b +a -a -b ${joins}`);
    },
  );
});

describe.each(['AdhocJobs', 'scheduled runs', 'manual runs'])('a clean-up of %s', (kind) => {
  /** Creates a → b → tidy, and returns the name of the first step. */
  function chain(): string {
    if (kind === 'AdhocJobs') {
      jobs.job('a');
      jobs.job('b', after('a'));
      jobs.job('tidy', { ...afterEnd('b'), ttlSecondsAfterFinished: 0 });
      return 'a';
    }
    jobs.cron('a', kind === 'manual runs' ? ON_DEMAND : EVERY_MINUTE);
    jobs.cron('b', after('a'));
    jobs.cron('tidy', { ...afterEnd('b'), ...NO_HISTORY });
    return kind === 'manual runs' ? jobs.runByHand('a', 0.1) : 'a@1';
  }

  test.each(['stop', 'delete'] as const)('follows the last task after a %s', async (end) => {
    const step = chain();
    jobs.seconds.set(step, 900);
    await jobs.at(63);
    jobs[end](step);
    await jobs.at(82);
    expect(jobs.story).toBe('+a -a +tidy -tidy');
  });

  test('follows each retry, and is kept for that', async () => {
    const step = chain();
    jobs.failing.add(step);
    await jobs.at(70);
    jobs.repair(step, 'retry');
    await jobs.at(85);
    jobs.failing.clear();
    jobs.repair(step, 'retry');
    await jobs.at(kind === 'manual runs' ? 165 : 110);
    expect(jobs.story).toBe('+a -a +tidy -tidy +a -a +tidy -tidy +a -a +b -b +tidy -tidy');
    expect(jobs.kept).not.toContain('tidy');
  });
});

describe('a clean-up', () => {
  test('delays a retry while it runs, and does not follow a mark as succeeded', async () => {
    jobs.chainWithCleanUp('a');
    jobs.failing.add('a');
    jobs.seconds.set('tidy', 8);
    await jobs.at(5);
    jobs.repair('a', 'retry');
    await jobs.at(8);
    expect(jobs.report('a')).toMatch(/repair waits for the clean-up tidy$/);
    await jobs.at(35);
    jobs.repair('a', 'succeed');
    await jobs.at(45);
    expect(jobs.story).toBe('+a -a +tidy -tidy +a -a +tidy -tidy');
  });

  test('waits for the job before a step that was stopped while it waited', async () => {
    jobs.chainWithCleanUp('a', 'b');
    jobs.seconds.set('a', 10);
    await jobs.at(3);
    jobs.stop('b');
    await jobs.at(6);
    expect(jobs.report('tidy')).toBe('WaitingForParents: waits for a to end');
    await jobs.at(20);
    expect(jobs.story).toBe('+a -a +tidy -tidy');
  });

  test('follows a retry before a step that was marked as succeeded', async () => {
    jobs.job('a');
    jobs.job('b', { ...after('a'), ttlSecondsAfterFinished: 0 });
    jobs.job('tidy', afterEnd('b'));
    jobs.failing.add('a');
    await jobs.at(6);
    jobs.repair('b', 'succeed');
    await jobs.at(14);
    jobs.repair('a', 'retry');
    await jobs.at(25);
    expect(jobs.story).toBe('+a -a +tidy -tidy +a -a +tidy -tidy');
  });

  test('runs once after a cycle whose members were stopped', async () => {
    jobs.job('a', after('b'));
    jobs.job('b', after('a'));
    jobs.job('tidy', afterEnd('b'));
    await jobs.at(2);
    for (const name of ['a', 'b']) jobs.stop(name);
    await jobs.at(12);
    expect(jobs.story).toBe('+tidy -tidy');
  });

  test('waits for a retry before a suspended step', async () => {
    jobs.cron('a', EVERY_MINUTE);
    jobs.cron('b', after('a'));
    jobs.cron('c', { ...after('b'), suspend: true });
    jobs.cron('tidy', afterEnd('c'));
    jobs.failing.add('a@1');
    await jobs.at(66);
    jobs.repair('a@1', 'retry');
    await jobs.at(76);
    expect(jobs.story).toBe('+a -a +tidy -tidy +a -a +tidy -tidy');
  });

  test('runs after a timeout, and again when the late step ends', async () => {
    jobs.cron('a', EVERY_MINUTE);
    jobs.cron('b', { after: [{ job: 'a', timeoutSeconds: 2 }] });
    jobs.cron('tidy', afterEnd('b'));
    jobs.seconds.set('a@1', 10);
    await jobs.at(78);
    expect(jobs.story).toBe('+a +tidy -tidy -a +tidy -tidy');
  });

  test('gets the parameters and the time of a deleted run', async () => {
    const parameters = [{ name: 'DAY', default: 'today' }];
    jobs.cron('a', { ...ON_DEMAND, parameters });
    jobs.cron('tidy', { ...afterEnd('a'), parameters });
    await jobs.at(2);
    const run = jobs.runByHand('a', 0.1, 'monday');
    jobs.seconds.set(run, 900);
    await jobs.at(5);
    jobs.delete(run);
    await jobs.at(15);
    const env = { DAY: 'monday', MEZZO_SCHEDULED_TIME: '2026-01-01T00:00:02Z' };
    expect([...jobs.env.values()]).toMatchObject([env, env]);
  });

  test('queues behind its previous run, and keeps its scheduled time', async () => {
    jobs.cron('a', EVERY_MINUTE);
    jobs.cron('tidy', afterEnd('a'));
    jobs.seconds.set('tidy@1', 70);
    await jobs.at(140);
    expect(jobs.isInOrder('tidy@1', 'tidy@2')).toBe(true);
    expect(jobs.env.get('tidy@2')?.['MEZZO_SCHEDULED_TIME']).toBe('2026-01-01T00:02:00Z');
  });
});

test('a stop ends one attempt, and a retry can be stopped again', async () => {
  jobs.job('a');
  jobs.seconds.set('a', 900);
  await jobs.at(3);
  jobs.stop('a');
  await jobs.at(8);
  expect(jobs.report('a')).toBe(
    'Stopped: the job was stopped on request; 0 of 1 instances finished',
  );
  expect(() => jobs.stop('a')).toThrow('a has already ended');
  jobs.repair('a', 'retry');
  await jobs.at(25);
  expect(jobs.story).toBe('+a -a +a');
  jobs.stop('a');
  await jobs.at(40);
  expect(jobs.story).toBe('+a -a +a -a');
});

test('a run that is stopped while it is pending leaves its CronJob ready', async () => {
  jobs.cron('a', ON_DEMAND, { template: { image: 'batch:1', resources: { cpus: '9' } } });
  const run = jobs.runByHand('a', 0.1);
  await jobs.at(3);
  jobs.stop(run);
  await jobs.at(6);
  expect(jobs.report('a')).toMatch(/^OnDemand: .* stopped on request/);
});

test('a suspension stalls no run, also after a timeout', async () => {
  jobs.cron('a', EVERY_MINUTE);
  jobs.cron('b', { after: [{ job: 'a', timeoutSeconds: 2 }], suspend: true });
  jobs.cron('c', after('b'));
  jobs.seconds.set('a@1', 5);
  await jobs.at(70);
  for (const run of ['b@1', 'c@1'])
    expect(jobs.get(run).status?.conditions).toMatchObject([{ reason: 'Suspended' }]);
});

describe('a join after a manual run for a scheduled time', () => {
  const runFor = (cron: string, minute: number): void =>
    jobs.annotate(jobs.runByHand(cron, 0.1), {
      'mezzo.dev/run-for': `2026-01-01T00:0${minute}:00Z`,
    });

  test.each(['by hand', 'by a retry'])('needs the other branch repaired %s', async (how) => {
    jobs.diamond();
    jobs.failing.add('b@1').add('c@1');
    await jobs.at(130);
    jobs.log.length = 0;
    jobs.failing.clear();
    runFor('b', 1);
    await jobs.at(140);
    expect(jobs.story).toBe('+b -b');
    if (how === 'by hand') runFor('c', 1);
    else jobs.repair('c@1', 'retry');
    await jobs.at(155);
    expect(jobs.story).toBe('+b -b +c -c +d -d');
  });

  test('counts a deleted success for that time, and no later failure', async () => {
    jobs.diamond({ historyLimits: { succeeded: 0, failed: 3 } });
    jobs.failing.add('b@1').add('c@2');
    await jobs.at(130);
    jobs.log.length = 0;
    expect(jobs.kept).not.toContain('c@1');
    runFor('b', 1);
    await jobs.at(140);
    expect(jobs.story).toBe('+b -b +d -d');
  });

  test('is skipped without a run for that time, also further down', async () => {
    for (const name of ['a', 'c']) jobs.cron(name, ON_DEMAND);
    jobs.cron('b', after('a'), { ttlSecondsAfterFinished: 0 });
    jobs.cron('d', after('b', 'c'));
    jobs.runByHand('c', 0.2);
    await jobs.at(5);
    runFor('a', 7);
    await jobs.at(15);
    expect(jobs.report('d')).toMatch(/no run of c for 2026-01-01T00:07:00Z is known$/);
  });
});

describe.each(['command', 'annotation'])('a stop by %s', (how) => {
  const stop = (value: string): void =>
    how === 'command' ? jobs.stop('a') : jobs.annotate('a', { 'mezzo.dev/stop': value });
  const retry = (): void =>
    how === 'command'
      ? jobs.repair('a', 'retry')
      : jobs.annotate('a', { 'mezzo.dev/retry': jobs.get('a').status?.finishedAt });

  test.each([0, 2])('cancels a retry from %i s before, and no later one', async (seconds) => {
    jobs.chainWithCleanUp('a');
    jobs.seconds.set('a', 900).set('tidy', 15);
    await jobs.at(3);
    stop('first');
    await jobs.at(16);
    expect(jobs.story).toBe('+a -a +tidy');
    retry();
    if (seconds > 0) await jobs.at(16 + seconds);
    stop('second');
    await jobs.at(35);
    expect(jobs.story).toBe('+a -a +tidy -tidy');
    expect(jobs.report('a')).not.toContain('repair waits');
    jobs.annotate('a', { 'mezzo.dev/stop': 'third' });
    if (how === 'annotation') await jobs.at(36);
    retry();
    await jobs.at(50);
    expect(jobs.story).toBe('+a -a +tidy -tidy +a');
  });

  test('ends a waiting job, and cancels its retry', async () => {
    jobs.job('first');
    jobs.job('a', after('first'));
    jobs.seconds.set('first', 8);
    await jobs.at(2);
    stop('first');
    await jobs.at(4);
    retry();
    stop('second');
    await jobs.at(15);
    expect(jobs.report('a')).toBe('Stopped: stopped on request before it started');
    expect(jobs.story).toBe('+first -first');
  });
});

test.each(['b', 'c'])('no job overtakes a running ancestor if %s is marked', async (marked) => {
  jobs.chainWithCleanUp('a', 'b', 'c', 'd');
  jobs.seconds.set('a', 12);
  await jobs.at(2);
  jobs.stop('b');
  await jobs.at(5);
  jobs.repair(marked, 'succeed');
  await jobs.at(25);
  expect(jobs.story).toBe(`+a -a ${marked === 'b' ? '+c -c ' : ''}+d -d +tidy -tidy`);
});

test.each([
  [['b'], '+a -a +tidy -tidy'],
  [['c'], '+a -a +b -b +tidy -tidy'],
  [['b', 'c'], '+a -a +tidy -tidy'],
])('a clean-up follows the earlier steps if the waiting %j are deleted', async (names, story) => {
  jobs.chainWithCleanUp('a', 'b', 'c');
  jobs.seconds.set('a', 10);
  await jobs.at(4);
  for (const name of names) jobs.delete(name);
  await jobs.at(30);
  expect(jobs.story).toBe(story);
});

test('a step that is deleted at its start does not run again, although its parent records it late', async () => {
  jobs.cron('a', ON_DEMAND);
  jobs.cron('b', after('a'));
  jobs.runByHand('a', 0.1);
  const runOfB = () => jobs.kept.split(' ').find((name) => name.startsWith('b-'));
  const untilMs = jobs.clock.nowMs() + 10_000;
  jobs.unwritable.has = (name) =>
    name.startsWith('a-') && runOfB() !== undefined && jobs.clock.nowMs() < untilMs;
  for (let seconds = 1; seconds < 30 && !jobs.story.includes('+b'); seconds += 1)
    await jobs.at(seconds);
  jobs.delete(runOfB() ?? '');
  await jobs.at(60);
  expect(jobs.story).toBe('+a -a +b -b');
});

/** Returns the name of the existing job or run of a step. */
const nameOf = (step: string): string =>
  jobs.kept.split(' ').find((name) => name.startsWith(step)) ?? step;

describe.each(['AdhocJobs', 'CronJobs'])('the clean-up of a chain of %s', (kind) => {
  beforeEach(() => {
    const steps = { b: after('a'), c: after('b'), tidy: afterEnd('c') };
    const parameters = [{ name: 'DAY', default: 'today' }];
    for (const [name, spec] of Object.entries(steps)) {
      const run = name === 'tidy' ? { ttlSecondsAfterFinished: 0 } : {};
      if (kind === 'AdhocJobs') jobs.job(name, { ...spec, ...run });
      else jobs.cron(name, { ...spec, parameters }, run);
    }
    if (kind === 'AdhocJobs') return jobs.job('a');
    jobs.cron('a', { onDemand: true, parameters });
    jobs.runByHand('a', 0.1, 'monday');
  });

  describe.each([
    { what: 'b is marked', act: () => jobs.repair(nameOf('b'), 'succeed'), between: '' },
    { what: 'b is deleted', act: () => jobs.delete(nameOf('b')), between: '' },
    { what: 'c is deleted', act: () => jobs.delete(nameOf('c')), between: '+b -b ' },
  ])('after $what', ({ act, between }) => {
    test('follows each retry of a, and never runs beside one', async () => {
      jobs.failing.add(nameOf('a'));
      await jobs.at(8);
      act();
      await jobs.at(20);
      jobs.log.length = 0;
      jobs.seconds.set(nameOf('tidy'), 10);
      jobs.repair(nameOf('a'), 'retry');
      await jobs.at(28);
      expect(jobs.story).toBe('+a -a +tidy');
      jobs.failing.clear();
      jobs.repair(nameOf('a'), 'retry');
      await jobs.at(60);
      expect(jobs.story).toBe(`+a -a +tidy -tidy +a -a ${between}+tidy -tidy`);
    });
  });

  test('follows a step that is deleted at its start, although its child records it late', async () => {
    jobs.unwritable.add('b');
    jobs.clock.setTimer(8000, () => jobs.unwritable.clear());
    for (let seconds = 1; seconds < 30 && jobs.story === ''; seconds += 1) await jobs.at(seconds);
    jobs.delete(nameOf('a'));
    await jobs.at(45);
    expect(jobs.story).toBe('+a -a +tidy -tidy');
  });

  test('delays the first step by at most 30 seconds if it cannot record it', async () => {
    jobs.unwritable.add('tidy');
    await jobs.at(28);
    expect(jobs.report(nameOf('a'))).toContain('waits until tidy has recorded this job');
    await jobs.at(32);
    expect(jobs.story).toMatch(/^\+a/);
  });

  test('follows a last step that is deleted while the clean-up can record nothing', async () => {
    await jobs.at(1);
    jobs.unwritable.add('tidy');
    for (let seconds = 2; seconds < 20 && !jobs.story.includes('+c'); seconds += 1)
      await jobs.at(seconds);
    jobs.delete(nameOf('c'));
    await jobs.at(20);
    jobs.unwritable.clear();
    await jobs.at(55);
    expect(jobs.story).toBe('+a -a +b -b +c -c +tidy -tidy');
    expect(new Set([...jobs.env.values()].map((env) => env['DAY'])).size).toBe(1);
  });
});

test('a step that is applied again waits for its running clean-up', async () => {
  jobs.chainWithCleanUp('a');
  jobs.seconds.set('tidy', 10);
  await jobs.at(5);
  jobs.delete('a');
  jobs.job('a');
  await jobs.at(35);
  expect(jobs.story).toBe('+a -a +tidy -tidy +a -a +tidy -tidy');
});

test('a clean-up follows a step that is deleted while it waits for a service', async () => {
  jobs.service('db', { instances: 0 });
  jobs.job('a', after('db'));
  jobs.job('tidy', afterEnd('a'));
  await jobs.at(3);
  jobs.delete('a');
  await jobs.at(8);
  expect(jobs.story).toBe('+tidy -tidy');
});
