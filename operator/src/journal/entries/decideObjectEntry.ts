import type { JournalEntry } from '../../../../common/ports/journal.ts';
import { type KubeObject, WRITTEN_BY } from '../../../../common/ports/kubeApi.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { describeChanges } from './describeChanges.ts';
import { objectSubject } from './objectSubject.ts';

/** An object of Mezzo's own kinds. */
export type SpecObject = KubeObject & { readonly spec?: object | undefined };

export interface ObjectChange {
  /** Absent when the object is seen for the first time. */
  readonly previous?: SpecObject;
  readonly object: SpecObject;
  readonly isGone: boolean;
  /** The cause that the author of the change gave. */
  readonly cause?: string | undefined;
  /** True if the operator itself requested the deletion. */
  readonly isOwn?: boolean;
  readonly nowMs: number;
  readonly scheduler: string;
}

/** Maximum length of a change cause, which could otherwise be as long as an annotation. */
const MAX_CAUSE_LENGTH = 1_024;
/**
 * The operator's name as a field manager. The operator's writes are covered by other journal
 * entries.
 */
const OPERATOR = 'mezzo';

/**
 * Returns the journal entry for a spec that a user wrote, or for a deleted object. Undefined for
 * other changes, and for the operator's changes to its own objects.
 * Guarantees: the entry has the same id in every process that sees the same version.
 */
export function decideObjectEntry(change: ObjectChange): JournalEntry | undefined {
  const { previous, object, isGone, isOwn = false, nowMs, scheduler } = change;
  const { name, namespace, uid = '', generation = 1 } = object.metadata;
  const by = object.metadata[WRITTEN_BY]?.manager;
  if (by === OPERATOR && (!isGone || isOwn)) return undefined;
  const kind = object.kind ?? '';
  const common = { ...objectSubject(kind, name, namespace), role: roleOf(object), scheduler };
  // The API server does not record who deletes an object.
  if (isGone)
    return {
      ...common,
      id: `object/${uid}/DELETED`,
      timestampMs: nowMs,
      status: 'DELETED',
      message: 'was deleted',
      details: { object: kind, generation, ...(isOwn ? { by: OPERATOR } : {}) },
    };
  const changes = previous && changesOf(previous, object);
  // Deleting an object that has a finalizer also increases the object's generation.
  const isLeaving = previous === undefined && object.metadata.deletionTimestamp !== undefined;
  if (changes === '' || isLeaving) return undefined;
  const isNew = generation === 1;
  const unseen = isNew ? 'was created' : 'was changed';
  const what = changes === undefined ? unseen : `changed ${changes}`;
  const cause = change.cause?.slice(0, MAX_CAUSE_LENGTH);
  return {
    ...common,
    id: `object/${uid}/${generation}`,
    timestampMs: writtenMs(object) ?? nowMs,
    status: isNew ? 'CREATED' : 'CHANGED',
    message: cause === undefined ? what : `${what}: ${cause}`,
    details: { object: kind, generation, ...(by === undefined ? {} : { by }) },
  };
}

/** Returns when the object was written; undefined if the client set no time. */
function writtenMs({ metadata }: SpecObject): number | undefined {
  const { creationTimestamp, generation = 1 } = metadata;
  return timeOf(metadata[WRITTEN_BY]?.time ?? (generation === 1 ? creationTimestamp : undefined));
}

const fieldsOf = ({ spec = {} }: SpecObject) => spec as { readonly [name: string]: unknown };

function roleOf(object: SpecObject): string {
  const { role, path } = fieldsOf(object);
  const name = role ?? path;
  return typeof name === 'string' ? name : '';
}

/** Describes the changes to the spec. Empty if only the status or the metadata changed. */
const changesOf = (previous: SpecObject, object: SpecObject): string =>
  previous.metadata.generation === object.metadata.generation
    ? ''
    : describeChanges(fieldsOf(previous), fieldsOf(object));
