import { describe, expect, test } from '@jest/globals';
import { type ObjectMeta, type SpecWriter, WRITTEN_BY } from '../../../../common/ports/kubeApi.ts';
import { decideObjectEntry, type ObjectChange, type SpecObject } from './decideObjectEntry.ts';

const NOW_MS = Date.UTC(2026, 0, 2);
const EDIT: SpecWriter = { manager: 'kubectl-edit', time: '2026-01-01T09:00:00Z' };

const job = (spec: SpecObject['spec'] = {}, metadata: Partial<ObjectMeta> = {}): SpecObject => ({
  kind: 'ServiceJob',
  metadata: {
    name: 'shop',
    namespace: 'web',
    uid: 'u-1',
    generation: 1,
    creationTimestamp: '2026-01-01T08:00:00Z',
    ...metadata,
  },
  spec: { role: 'eng', ...spec },
});
const BY_OPERATOR = { [WRITTEN_BY]: { manager: 'mezzo' } };
const entryOf = (object: SpecObject, previous?: SpecObject, more: Partial<ObjectChange> = {}) =>
  decideObjectEntry({
    ...(previous === undefined ? {} : { previous }),
    object,
    isGone: false,
    nowMs: NOW_MS,
    scheduler: 'one',
    ...more,
  });

describe('the journal entry for a spec change', () => {
  test("records the author, the changed fields, the time and the author's message", () => {
    const changed = job({ instances: 9 }, { generation: 2, [WRITTEN_BY]: EDIT });
    const cause = 'more for the sale';
    expect(entryOf(changed, job({ instances: 3 }), { cause })).toMatchObject({
      id: 'object/u-1/2',
      timestampMs: Date.UTC(2026, 0, 1, 9),
      kind: 'job',
      namespace: 'web',
      subject: 'shop',
      job: 'ServiceJob/web/shop',
      role: 'eng',
      status: 'CHANGED',
      message: 'changed instances from 3 to 9: more for the sale',
      details: { object: 'ServiceJob', by: 'kubectl-edit' },
    });
  });

  test("uses the object's creation time, even if a process first sees the object later", () => {
    expect(entryOf(job())).toMatchObject({
      status: 'CREATED',
      timestampMs: Date.UTC(2026, 0, 1, 8),
    });
  });

  test('is recorded when the object is deleted', () => {
    expect(entryOf(job(), undefined, { isGone: true })).toMatchObject({
      status: 'DELETED',
      timestampMs: NOW_MS,
    });
  });

  test('is recorded when a user deletes an object that the operator wrote', () => {
    expect(entryOf(job({}, BY_OPERATOR), undefined, { isGone: true })).toMatchObject({
      status: 'DELETED',
    });
    expect(entryOf(job({}, BY_OPERATOR), undefined, { isGone: true, isOwn: true })).toBe(undefined);
  });

  test('names the operator as the author when the operator deletes an object that a user wrote', () => {
    expect(entryOf(job(), undefined, { isGone: true, isOwn: true })?.details).toMatchObject({
      by: 'mezzo',
    });
  });

  const edited = job({ instances: 3, priority: 1 }, { [WRITTEN_BY]: EDIT });
  const scaled = { ...EDIT, scaledBy: 'autoscaler' };
  test.each([
    {
      name: 'a scaling',
      spec: { instances: 9 },
      writer: scaled,
      previous: edited,
      by: 'autoscaler',
    },
    { name: 'a scaling that no operator saw', spec: { instances: 9 }, writer: scaled },
    { name: 'the removal of a field', spec: { instances: 3 }, writer: scaled, previous: edited },
  ])(
    'does not give $name the name or the time of an earlier write',
    ({ spec, writer, previous, by }) => {
      const entry = entryOf(job(spec, { generation: 2, [WRITTEN_BY]: writer }), previous);
      expect([entry?.details['by'], entry?.timestampMs]).toEqual([by, NOW_MS]);
    },
  );

  test.each([
    ['names the client that announced a deletion', '2026-01-01T23:59:59Z', 'ana'],
    ['ignores the notice of an earlier attempt to delete', '2026-01-01T23:58:00Z', undefined],
  ])('%s', (_name, time, by) => {
    const object = job({}, { [WRITTEN_BY]: { ...EDIT, deletion: { manager: 'ana', time } } });
    expect(entryOf(object, undefined, { isGone: true })?.details['by']).toBe(by);
  });

  const leaving = { generation: 2, deletionTimestamp: '2026-01-01T10:00:00Z' };
  test.each([
    ['only the status changed', job(), job()],
    ['its deletion waits for a finalizer', job({}, leaving), job()],
    ['the object is first seen while it is being deleted', job({}, leaving), undefined],
    ['the operator wrote it', job({ instances: 9 }, { generation: 2, ...BY_OPERATOR }), job()],
  ])('is not recorded when %s', (_why, object, previous) => {
    expect(entryOf(object, previous)).toBe(undefined);
  });
});
