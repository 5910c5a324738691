import { describe, expect, test } from '@jest/globals';
import { decideEventEntry, type RecordedEvent } from './decideEventEntry.ts';

const eventOf = (kind: string, reason: string, note = 'why'): RecordedEvent['event'] => ({
  regarding: {
    ref: { kind },
    name: 'shop',
    namespace: 'web',
  },
  type: 'Normal',
  reason,
  note,
});
const entryOf = (event: RecordedEvent['event']) =>
  decideEventEntry({ event, nowMs: 5, scheduler: 'one' });

describe('the journal entry for an event', () => {
  test.each([
    ['ServiceJob', 'TaskKilled', 'job', 'ServiceJob/web/shop'],
    ['ServiceJob', 'TaskPreempted', 'preemption', 'ServiceJob/web/shop'],
    ['AdhocJob', 'PreemptionStarted', 'preemption', 'AdhocJob/web/shop'],
    ['CronJob', 'CronMissed', 'cron', 'CronJob/web/shop'],
    ['Agent', 'AgentDraining', 'agent', ''],
    ['Quota', 'Unreadable', 'cluster', ''],
  ])('for a %s with reason %s has kind %s', (object, reason, kind, job) => {
    expect(entryOf(eventOf(object, reason))).toMatchObject({
      kind,
      job,
      namespace: 'web',
      subject: 'shop',
      status: reason,
      message: 'why',
    });
  });

  test('has a different id from another event in the same millisecond', () => {
    const [first, second] = ['instance 1', 'instance 2'].map((note) =>
      entryOf(eventOf('ServiceJob', 'TaskKilled', note)),
    );
    expect(first?.id).not.toBe(second?.id);
  });
});
