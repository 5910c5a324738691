import { expect, test } from '@jest/globals';
import { EVICTION_RULE_NAMES } from '../model/causes/evictionRule.ts';
import type { StopCause } from '../model/causes/stopCause.ts';
import { describePreempted, STOP_WORDS } from './stops.ts';
import {
  isNoteAbout,
  lossCauseInMessage,
  preemptionIdInNote,
  whyInStopEvent,
} from './storedPhrases.ts';

// An event has only its note. If one of these tests fails after a change of wording, teach
// `storedPhrases.ts` the new phrase, and keep the old one.

const GUEST = { pod: 'web-0', agent: 'n1', fate: 'evicted' } as const;

test.each<[StopCause, string]>([
  ['drain', 'TaskKilled'],
  ['restart', 'TaskKilled'],
  ['preemption', 'TaskPreempted'],
  ['revocation', 'TaskRevoked'],
  ['move', 'TaskMoved'],
  ['rollout', 'Replaced'],
  ['incompleteGang', 'GangIncomplete'],
  ['quotaNeeded', 'OverLimit'],
  ['guestOverLimit', 'OverLimit'],
  ['runLimit', 'RanTooLong'],
])('a new leader finds the reason for the cause %s in the event %s', (cause, reason) => {
  const note = STOP_WORDS[cause]({ ...GUEST, why: 'a reason; and more' });
  expect(whyInStopEvent({ reason, note }, 'web-0', 'n1')).toBe('a reason; and more');
  expect(whyInStopEvent({ reason: 'Admitted', note }, 'web-0', 'n1')).toBeUndefined();
});

test.each([undefined, 1])(
  'a new leader recognizes the event of a victim (instance %s)',
  (instance) => {
    const why = describePreempted({ id: 'db-0.2', rule: 'TierAboveVictims' }, 'db', ['HigherTier']);
    const note = STOP_WORDS.preemption({ ...GUEST, instance, why });
    expect(preemptionIdInNote(note)).toBe('db-0.2');
    expect(isNoteAbout(note, 'web-0', instance)).toBe(true);
    expect(isNoteAbout(note, 'web', 10)).toBe(false);
  },
);

test('the message of a loss of 0.7.0 gives its preemptor and its rules', () => {
  const message =
    'for Deployment a/db; eviction rule "higher tier" or "guarantee" or "fair share" or "base share" or "higher priority" or "essential task" or "larger replacement"';
  expect(lossCauseInMessage(message)).toEqual({
    code: 'Preemption',
    preemptor: 'Deployment a/db',
    rules: EVICTION_RULE_NAMES,
  });
  expect(lossCauseInMessage('kube-scheduler preempted a/web-0 on n1 for a/db')).toBeUndefined();
});
