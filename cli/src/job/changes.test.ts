import { describe, expect, test } from '@jest/globals';
import type { JobObject } from '../objects.ts';
import { abort, type DecideChange, restart, rollback, scale } from './changes.ts';

const revision = (number: number, more: object = {}) => ({
  revision: number,
  hash: `h${number}`,
  image: `web:${number}`,
  ...more,
});

const web = (status: JobObject['status'] = {}): JobObject => ({
  kind: 'ServiceJob',
  metadata: { name: 'web', namespace: 'shop' },
  spec: { role: 'shop', instances: 2 },
  status,
});

function patchOf(
  decide: DecideChange,
  job: JobObject,
  { args = [], options = {} }: { args?: readonly string[]; options?: object } = {},
): object {
  const now = new Date('2026-01-01T00:00:00Z');
  return decide(job, { args, options: { ...options }, now }).patch.spec;
}

describe('job commands patch the same fields as the kubectl patch examples in the guides', () => {
  test('scale sets spec.instances and accepts only non-negative integers', () => {
    expect(patchOf(scale, web(), { args: ['5'] })).toEqual({ instances: 5 });
    expect(patchOf(scale, web(), { args: ['0'] })).toEqual({ instances: 0 });
    for (const wrong of ['-1', 'x', '', '1.5'])
      expect(() => patchOf(scale, web(), { args: [wrong] })).toThrow('whole number');
  });

  test('restart sets spec.update.restart to the current time', () => {
    expect(patchOf(restart, web())).toEqual({ update: { restart: '2026-01-01T00:00:00.000Z' } });
  });

  test('abort sets spec.update.abort to the revision being rolled out, and fails if no update is in progress', () => {
    const update = { state: 'ROLLING_FORWARD', revision: 3, updatedInstances: 1 };
    expect(patchOf(abort, web({ update }))).toEqual({ update: { abort: 3 } });
    const over = { ...update, state: 'ROLLED_FORWARD' };
    expect(() => patchOf(abort, web({ update: over }))).toThrow('no update is under way');
    expect(() => patchOf(abort, web())).toThrow('no update is under way');
  });
});

describe('rollback', () => {
  const revisions = [revision(4), revision(3), revision(2, { good: true }), revision(1)];

  test('skips revisions that never worked', () => {
    const job = web({ templateHash: 'h4', revisions });
    expect(patchOf(rollback, job)).toEqual({ update: { revision: 2 } });
  });

  test('goes to the previous revision if the current revision is itself the last good revision', () => {
    const job = web({ templateHash: 'h2', revisions });
    expect(patchOf(rollback, job)).toEqual({ update: { revision: 1 } });
  });

  test('skips a revision that has the same template and differs only in config', () => {
    const changed = { ...revision(4), hash: 'h3.new' };
    const job = web({ templateHash: 'h3.new', revisions: [changed, revision(3), revision(1)] });
    expect(patchOf(rollback, job)).toEqual({ update: { revision: 1 } });
  });

  test('goes to the revision given by --to, and fails if that revision is not in the history', () => {
    const job = web({ templateHash: 'h4', revisions });
    expect(patchOf(rollback, job, { options: { to: '3' } })).toEqual({ update: { revision: 3 } });
    expect(() => patchOf(rollback, job, { options: { to: '9' } })).toThrow('available: 4 (web:4)');
  });

  test('prints the --undo command, which clears spec.update.revision', () => {
    const job = web({ templateHash: 'h4', revisions });
    const { done } = rollback(job, { args: [], options: {}, now: new Date() });
    expect(done).toContain('`mezzo job rollback web --undo`');
    expect(patchOf(rollback, web(), { options: { undo: true } })).toEqual({
      update: { revision: null },
    });
  });

  test('fails when there is no earlier revision', () => {
    const job = web({ templateHash: 'h1', revisions: [revision(1)] });
    expect(() => patchOf(rollback, job)).toThrow('no such earlier revision');
  });
});
