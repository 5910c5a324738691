import { describe, expect, test } from '@jest/globals';
import { relayed } from '../../../common/model/reason.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { ROLES, type RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { type StoredCondition, withCondition } from './rules/conditions.ts';
import { writeStatus } from './statusWriter.ts';

const condition = (type: string, status: 'True' | 'False', at: string): StoredCondition => ({
  type,
  status,
  reason: 'R',
  message: 'm',
  observedGeneration: 1,
  lastTransitionTime: at,
});
const set = (before: readonly StoredCondition[] | undefined, status: 'True' | 'False') =>
  withCondition(
    before,
    { type: 'Ready', status, reason: relayed('New'), message: 'new' },
    2,
    'now',
  );

describe('setting a condition', () => {
  test('updates lastTransitionTime when the status changes', () => {
    expect(set([condition('Ready', 'False', 'then')], 'True')).toMatchObject([
      { lastTransitionTime: 'now' },
    ]);
  });
  test('keeps lastTransitionTime when only the reason and message change', () => {
    expect(set([condition('Ready', 'True', 'then')], 'True')).toEqual([
      {
        type: 'Ready',
        status: 'True',
        reason: 'New',
        message: 'new',
        observedGeneration: 2,
        lastTransitionTime: 'then',
      },
    ]);
  });
  test('keeps other conditions, sorted by type so that the output is stable', () => {
    const before = [condition('Zoned', 'True', 'then'), condition('Active', 'True', 'then')];
    expect(set(before, 'True').map((entry) => entry.type)).toEqual(['Active', 'Ready', 'Zoned']);
  });
  test('works when there are no conditions yet', () => {
    expect(set(undefined, 'True')).toHaveLength(1);
  });
  test('times are whole seconds, as Kubernetes writes them', () => {
    expect(isoTime(Date.UTC(2026, 0, 1, 0, 0, 1, 999))).toBe('2026-01-01T00:00:01Z');
  });
});

describe('writing a status', () => {
  const world = () => {
    const all = new OperatorWorld(new FakeClock());
    const role = all.make(ROLES, 'web', { path: 'web' }) as RoleObject;
    return { all, role };
  };
  test('sends a changed status and returns the stored object', async () => {
    const { all, role } = world();
    const written = await writeStatus<RoleObject>(all.kube, ROLES, role, { tasks: 3 });
    expect(written.status?.tasks).toBe(3);
    expect(written.metadata.resourceVersion).not.toBe(role.metadata.resourceVersion);
  });
  test('skips the write if only key order or undefined fields differ', async () => {
    const { all, role } = world();
    const stored = await writeStatus<RoleObject>(all.kube, ROLES, role, {
      tasks: 3,
      dominantShare: '1%',
    });
    const before = all.api.resourceVersion;
    const same = { dominantShare: '1%', tasks: 3, used: undefined };
    expect(await writeStatus<RoleObject>(all.kube, ROLES, stored, same as never)).toBe(stored);
    expect(all.api.resourceVersion).toBe(before);
  });
  test('fails with a conflict if the object is stale', async () => {
    const { all, role } = world();
    await writeStatus<RoleObject>(all.kube, ROLES, role, { tasks: 3 });
    await expect(
      writeStatus<RoleObject>(all.kube, ROLES, role, { tasks: 4 }),
    ).rejects.toMatchObject({ code: 'conflict' });
  });
});
