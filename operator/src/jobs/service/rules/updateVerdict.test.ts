import { describe, expect, test } from '@jest/globals';
import { type Attempt, decideUpdateVerdict, type VerdictInput } from './updateVerdict.ts';

const NOW = 1_000_000;
const judge = (attempts: readonly Attempt[], more: Partial<VerdictInput> = {}) =>
  decideUpdateVerdict({
    attempts,
    failedBefore: new Set(),
    maxPerInstanceFailures: 0,
    maxFailedInstances: 0,
    instances: 4,
    deadlineMs: 60_000,
    nowMs: NOW,
    ...more,
  });
const crashed = (instance: number, failures = 0): Attempt => ({ instance, failures, failed: true });
const starting = (instance: number, seconds: number): Attempt => ({
  instance,
  failures: 0,
  failed: false,
  unreadySinceMs: NOW - seconds * 1000,
});

describe('an update', () => {
  test('continues while its instances start, and is checked again at the earliest deadline', () => {
    expect(judge([starting(0, 10), starting(1, 20)])).toEqual({
      failed: new Set(),
      isOverBudget: false,
      nextWakeMs: NOW + 40_000,
    });
  });
  test('fails on the first failure when no failures are tolerated', () => {
    expect(judge([crashed(3)])).toEqual({ failed: new Set([3]), isOverBudget: true });
  });
  test('tolerates up to maxPerInstanceFailures failures of an instance', () => {
    const budget = { maxPerInstanceFailures: 2 };
    expect(judge([crashed(0, 1)], budget).isOverBudget).toBe(false);
    expect(judge([crashed(0, 2)], budget).isOverBudget).toBe(true);
  });
  test('tolerates up to maxFailedInstances failed instances, counted over the whole update', () => {
    const budget = { maxFailedInstances: 1, failedBefore: new Set([5]) };
    expect(judge([crashed(5, 3)], budget).isOverBudget).toBe(false);
    expect(judge([crashed(0)], budget)).toMatchObject({
      failed: new Set([0, 5]),
      isOverBudget: true,
    });
  });
  test('fails when every instance has failed, regardless of maxFailedInstances', () => {
    const budget = { maxFailedInstances: 5, instances: 2 };
    expect(judge([crashed(0)], budget).isOverBudget).toBe(false);
    expect(judge([crashed(0), crashed(1)], budget).isOverBudget).toBe(true);
    expect(judge([], { ...budget, instances: 0 }).isOverBudget).toBe(false);
  });
  test('fails when an instance is not ready within the deadline', () => {
    expect(judge([starting(0, 60)])).toEqual({ failed: new Set([0]), isOverBudget: true });
  });
});
