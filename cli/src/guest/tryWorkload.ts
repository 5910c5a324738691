import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Cluster } from '../cluster.ts';
import type { KubeObject } from '../objects.ts';

interface Template {
  readonly metadata?: Partial<Pod['metadata']>;
  spec: Pod['spec'];
}

type Workload = KubeObject & {
  readonly metadata: { readonly generateName?: string };
  readonly spec?: { readonly volumeClaimTemplates?: readonly KubeObject[] };
};

interface Trial {
  /** The user's files, which errors name. */
  readonly source: string;
  readonly namespaceExists?: boolean;
}

/** Returns the Pod templates anywhere in an object. */
export function templatesIn(value: unknown): readonly Template[] {
  if (typeof value !== 'object' || value === null) return [];
  const isTemplate = Array.isArray((value as Partial<Template>).spec?.containers);
  return isTemplate ? [value as Template] : Object.values(value).flatMap(templatesIn);
}

export const writtenName = ({ metadata }: Workload): string =>
  metadata.name || (metadata.generateName ?? '');

/**
 * Returns a workload with the defaults that the cluster would give to it and to its Pods. The dry
 * runs are the user's, because the operator may not create such Pods. None is possible in a
 * namespace that does not exist yet.
 * Errors: those of `kubectl apply`, except that the cluster lacks the kind.
 */
export async function tryWorkload(
  cluster: Cluster,
  written: Workload,
  { source, namespaceExists = true }: Trial,
) {
  const namespace = await cluster.namespace();
  // An exported object has the uid and version that it had in its own cluster.
  const {
    name,
    generateName,
    uid: _uid,
    resourceVersion: _version,
    ...metadata
  } = written.metadata;
  const named = {
    ...written,
    metadata: {
      ...metadata,
      namespace,
      name: name || (generateName ? `${generateName}trial` : ''),
    },
  };
  if (!namespaceExists) return { object: named, notes: [] };
  const notes = new Set<string>();
  const tryOut = (object: object) =>
    cluster.tryOut({ file: '-', text: JSON.stringify(object), source });
  const [object = structuredClone(named)] = await tryOut(named).catch((error: unknown) => {
    if (!errorMessage(error).includes('no matches for kind')) throw error;
    notes.add(
      `the cluster lacks the kind ${written.kind} of ${written.apiVersion}; install its controller first`,
    );
    return [];
  });
  const claims = (written.spec?.volumeClaimTemplates ?? []).map((claim) => ({
    name: claim.metadata.name,
    emptyDir: {},
  }));
  for (const template of templatesIn((object as Workload).spec)) {
    const { labels, annotations } = template.metadata ?? {};
    const { restartPolicy, volumes } = template.spec;
    try {
      const [pod] = await tryOut({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: 'mezzo-what-if', namespace, labels, annotations },
        spec: { ...template.spec, volumes: [...(volumes ?? []), ...claims] },
      });
      // The controllers of training jobs choose the restart policy themselves.
      Object.assign(template.spec, templatesIn(pod)[0]?.spec, { restartPolicy });
    } catch (error) {
      const [reason] = errorMessage(error)
        .replace(`error when creating "${source}": `, '')
        .split('\n\n');
      notes.add(`its Pods are evaluated as written, because a dry run failed: ${reason}`);
    }
  }
  return { object, notes: [...notes] };
}
