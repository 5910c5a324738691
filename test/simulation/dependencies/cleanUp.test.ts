import { beforeEach, describe, expect, test } from '@jest/globals';
import { after, Pipeline } from './pipeline.ts';

const ended = (job: string) => ({ after: [{ job, until: 'Ended' }] });

let jobs: Pipeline;
beforeEach(() => {
  jobs = new Pipeline();
  jobs.stopSeconds = 3;
});

/** Returns the name of the existing job or run of a step. */
const nameOf = (step: string): string =>
  jobs.kept.split(' ').find((name) => name.startsWith(step)) ?? step;

describe.each(['AdhocJobs', 'CronJobs'])('the clean-up of a chain of %s', (kind) => {
  beforeEach(() => {
    const steps = { b: after('a'), c: after('b'), tidy: ended('c') };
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
  jobs.job('a');
  jobs.job('tidy', ended('a'));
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
  jobs.job('tidy', ended('a'));
  await jobs.at(3);
  jobs.delete('a');
  await jobs.at(8);
  expect(jobs.story).toBe('+tidy -tidy');
});
