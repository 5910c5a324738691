import type { Converted, JobManifest } from '../types.ts';

const keyOf = ({ kind, metadata }: JobManifest): string => `${kind}/${metadata.name}`;

/**
 * If jobs share a name, moves each job into a namespace named after its environment. Otherwise the
 * second job would overwrite the first.
 */
export function separateByEnvironment(jobs: readonly Converted[]): readonly Converted[] {
  const keys = jobs.flatMap(({ object }) => (object === undefined ? [] : [keyOf(object)]));
  return jobs.map((job) => {
    const { object, notes } = job;
    if (object === undefined || keys.filter((key) => key === keyOf(object)).length < 2) return job;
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
