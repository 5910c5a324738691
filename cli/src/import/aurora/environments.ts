import type { Converted, JobManifest } from '../types.ts';

const keyOf = ({ kind, metadata }: JobManifest): string => `${kind}/${metadata.name}`;

/**
 * If jobs share a name, moves each job into a namespace named after its environment. Otherwise the
 * second job would overwrite the first.
 */
export function separateByEnvironment(jobs: readonly Converted[]): readonly Converted[] {
  const counts = new Map<string, number>();
  for (const { object } of jobs)
    if (object !== undefined) counts.set(keyOf(object), (counts.get(keyOf(object)) ?? 0) + 1);
  return jobs.map((job) => {
    const { object, notes } = job;
    if (object === undefined || counts.get(keyOf(object)) === 1) return job;
    const { name, labels } = object.metadata;
    const namespace = labels?.['environment'];
    if (namespace === undefined) return job;
    const note = `another job has this name, so this job is put in namespace ${namespace}, which must exist`;
    return {
      ...job,
      object: { ...object, metadata: { name, namespace, labels } },
      notes: [...notes, note],
    };
  });
}
