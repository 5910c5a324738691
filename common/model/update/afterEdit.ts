import { declaresRevision, type ManagedFields } from './declaresRevision.ts';
import { currentRevision, hasNewTemplate, situationOf, type UpdatedJob } from './situation.ts';

/** True if `spec.update.revision` outlasts an edit of the template. */
export function staysPinned(before: UpdatedJob, { metadata, spec }: UpdatedJob): boolean {
  const { managedFields = [] } = metadata as { managedFields?: readonly ManagedFields[] };
  const revision = spec.update?.revision;
  return (
    revision !== undefined &&
    (revision !== before.spec.update?.revision || managedFields.some(declaresRevision))
  );
}

/** Returns the revision that a job was rolled back to, if an edit ends that rollback. */
export function revisionLeft(before: UpdatedJob, after: UpdatedJob): number | undefined {
  const pinned = before.spec.update?.revision;
  const isAskedAnew = hasNewTemplate(before, after) && !staysPinned(before, after);
  if (!isAskedAnew) return undefined;
  return situationOf(before) === 'rolledBack' ? currentRevision(before)?.revision : pinned;
}
