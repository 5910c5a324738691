import { describe, expect, test } from '@jest/globals';
import type { Preemption } from '../workload.ts';
import { isOpen, withRecords } from './preemptionRecords.ts';
import { withPreempted } from './recordLoss.ts';

const record = (id: string, phase: Preemption['phase']): Preemption => ({
  id,
  phase,
  preemptor: 'Batch/apps/vip',
  instance: 0,
  rule: 'TierAboveVictims',
  agent: 'node-1',
  victims: [],
  resources: {},
  graceDeadline: '2026-01-01T00:00:30Z',
  startedAt: '2026-01-01T00:00:00Z',
});
const many = (count: number, phase: Preemption['phase']): Preemption[] =>
  Array.from({ length: count }, (_, index) => record(`r${index}`, phase));
const idsOf = (records: readonly { readonly id: string }[]): string[] =>
  records.map((entry) => entry.id);

describe('the preemption history of a workload', () => {
  test('adds a record, or replaces the record with the same id', () => {
    expect(idsOf(withRecords([], [record('a', 'Intended')]))).toEqual(['a']);
    const changed = withRecords(
      [record('a', 'Intended'), record('b', 'Held')],
      [record('a', 'Evicting')],
    );
    expect(changed.map((entry) => `${entry.id} ${entry.phase}`)).toEqual(['a Evicting', 'b Held']);
  });
  test('keeps the ten newest records, dropping the oldest finished record', () => {
    expect(idsOf(withRecords(many(10, 'Completed'), [record('new', 'Intended')]))).toEqual([
      ...idsOf(many(10, 'Completed')).slice(1),
      'new',
    ]);
  });
  test('drops finished records before an open record, however old the open record is', () => {
    const full = [record('open', 'Held'), ...many(9, 'Abandoned')];
    expect(idsOf(withRecords(full, [record('new', 'Intended')]))).toEqual([
      'open',
      ...idsOf(many(9, 'Abandoned')).slice(1),
      'new',
    ]);
  });
  test('keeps all open records', () => {
    expect(withRecords([record('done', 'Completed')], many(40, 'Intended'))).toHaveLength(40);
  });
  test.each<[Preemption['phase'], boolean]>([
    ['Intended', true],
    ['Evicting', true],
    ['Held', true],
    ['Completed', false],
    ['Abandoned', false],
  ])('reports whether phase %s counts as open: %s', (phase, open) => {
    expect(isOpen(record('r', phase))).toBe(open);
  });
});

describe("the history of a workload's preempted tasks", () => {
  const lost = (id: string) => ({
    id,
    pod: 'apps/p',
    by: 'x',
    rule: 'y',
    at: '2026-01-01T00:00:00Z',
  });
  test('reports each eviction once', () => {
    expect(withPreempted([lost('a')], lost('a'))).toEqual([lost('a')]);
  });
  test('keeps the ten newest records', () => {
    const full = Array.from({ length: 10 }, (_, index) => lost(`r${index}`));
    expect(idsOf(withPreempted(full, lost('new')))).toEqual([...idsOf(full).slice(1), 'new']);
  });
});
