import type { JournalEntry } from '../../../../common/ports/journal.ts';
import { type KubeObject, WRITTEN_BY } from '../../../../common/ports/kubeApi.ts';
import { decideAuthor, decideDeleter, OPERATOR } from './decideAuthor.ts';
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
  /** `kind/name` of the object's owner, if that was deleted first. */
  readonly deletedOwner?: string | undefined;
  readonly nowMs: number;
  readonly scheduler: string;
}

/** Maximum length of a change cause, which could otherwise be as long as an annotation. */
const MAX_CAUSE_LENGTH = 1_024;

/**
 * Returns the journal entry for a spec that a user wrote, or for a deleted object. Undefined for
 * other changes, and for the operator's changes to its own objects.
 * Guarantees: the entry has the same id in every process that sees the same version.
 */
export function decideObjectEntry(change: ObjectChange): JournalEntry | undefined {
  return change.isGone ? deletionEntry(change) : writeEntry(change);
}

function commonFields({ object, scheduler }: ObjectChange) {
  const { kind = '', metadata } = object;
  return {
    ...objectSubject(kind, metadata.name, metadata.namespace),
    role: roleOf(object),
    scheduler,
    details: { object: kind, generation: metadata.generation ?? 1 },
  };
}

function deletionEntry(change: ObjectChange): JournalEntry | undefined {
  const { object, isOwn = false, deletedOwner, nowMs } = change;
  if (isOwn && object.metadata[WRITTEN_BY]?.manager === OPERATOR) return undefined;
  const by = isOwn ? OPERATOR : decideDeleter(object, nowMs);
  const common = commonFields(change);
  return {
    ...common,
    id: `object/${object.metadata.uid ?? ''}/DELETED`,
    timestampMs: nowMs,
    status: 'DELETED',
    message: deletedOwner === undefined ? 'was deleted' : `was deleted with ${deletedOwner}`,
    details: { ...common.details, ...(by && { by }), ...(deletedOwner && { deletedOwner }) },
  };
}

function writeEntry(change: ObjectChange): JournalEntry | undefined {
  const { previous, object, nowMs } = change;
  const { uid = '', generation = 1, deletionTimestamp } = object.metadata;
  const changes = previous && changesOf(previous, object);
  // Deleting an object that has a finalizer also increases the object's generation.
  const isLeaving = previous === undefined && deletionTimestamp !== undefined;
  if (changes === '' || isLeaving) return undefined;
  const { by, atMs } = decideAuthor(change);
  // Other entries cover the operator's writes.
  if (by === OPERATOR) return undefined;
  const what = changes === undefined ? describeUnseen(object) : `changed ${changes}`;
  const cause = change.cause?.slice(0, MAX_CAUSE_LENGTH);
  const common = commonFields(change);
  return {
    ...common,
    id: `object/${uid}/${generation}`,
    timestampMs: atMs ?? nowMs,
    status: generation === 1 ? 'CREATED' : 'CHANGED',
    message: cause === undefined ? what : `${what}: ${cause}`,
    details: { ...common.details, ...(by && { by }) },
  };
}

/** Describes a write whose previous version this process has not seen. */
function describeUnseen({ metadata }: SpecObject): string {
  if ((metadata.generation ?? 1) === 1) return 'was created';
  const isTimed = metadata[WRITTEN_BY]?.scaledBy === undefined;
  return isTimed ? 'was changed' : 'was changed earlier, at an unknown time';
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
