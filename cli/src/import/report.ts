import type { Converted, JobManifest } from './types.ts';

/** The result of an import: objects to apply, and a report about them. */
export interface Report {
  readonly objects: readonly JobManifest[];
  /** Human-readable report, with a heading for each job. */
  readonly said: string;
  /** Whether any job could not be converted. */
  readonly failed: boolean;
}

/**
 * Builds the import report. Two jobs with the same kind, namespace and name are an error, because
 * the second would overwrite the first.
 */
export function report(converted: readonly Converted[]): Report {
  const seen = new Map<string, string>();
  const objects: JobManifest[] = [];
  const lines: string[] = [];
  const left: string[] = [];
  let failed = false;
  for (const { source, object, problems, notes, replaces, steps = [] } of converted) {
    const key =
      object && `${object.kind}/${object.metadata.namespace ?? ''}/${object.metadata.name}`;
    const twin = key === undefined ? undefined : seen.get(key);
    const wrong =
      twin === undefined
        ? problems
        : [`the job would have the same name as ${twin}; rename one of them`];
    if (wrong.length > 0) {
      failed = true;
      lines.push(`${source}: NOT WRITTEN`, ...wrong.map((text) => `  - ${text}`));
    } else if (object === undefined) left.push(source);
    else {
      seen.set(key ?? '', source);
      objects.push(object);
      const old = replaces === undefined ? [] : [`both run until \`kubectl delete ${replaces}\``];
      lines.push(
        `${source}: ${object.kind} ${object.metadata.name}`,
        ...[...notes, ...old, ...steps].map((text) => `  - ${text}`),
      );
    }
  }
  if (left.length > 0) lines.push(`stay with Kubernetes: ${left.join(', ')}`);
  return { objects, failed, said: lines.map((line) => `${line}\n`).join('') };
}

/** Puts the jobs that have no namespace into the namespace of `--namespace`. */
export const inNamespace = (
  converted: readonly Converted[],
  namespace: string | undefined,
): readonly Converted[] =>
  converted.map((job) => {
    const { object, notes } = job;
    if (object === undefined || namespace === undefined) return job;
    const own = object.metadata.namespace ?? namespace;
    return own === namespace
      ? { ...job, object: { ...object, metadata: { ...object.metadata, namespace } } }
      : {
          ...job,
          notes: [
            ...notes,
            `it stays in namespace ${own}: --namespace applies only to jobs that have none`,
          ],
        };
  });
