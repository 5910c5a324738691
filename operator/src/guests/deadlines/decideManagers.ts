// When Mezzo extends a Job's `activeDeadlineSeconds`, it becomes the manager of that field, and the
// author's next server-side apply would conflict with it. So Mezzo edits `managedFields` to give
// the field back. Source: Kubernetes, Server-Side Apply, "Field management".

import {
  FIELD_MANAGERS,
  type FieldManager,
  type KubeObject,
} from '../../../../common/ports/kubeApi.ts';

const FIELD = 'f:activeDeadlineSeconds';

export const FIELD_MANAGER = 'mezzo';

const nameOf = ({ manager, operation, subresource }: FieldManager): string =>
  [manager, operation, subresource].filter(Boolean).join(' ');

export const MEZZO = nameOf({ manager: FIELD_MANAGER, operation: 'Update' });

export const managersOf = ({ metadata }: KubeObject): string[] =>
  (metadata[FIELD_MANAGERS] ?? [])
    .filter(({ fieldsV1 }) => fieldsV1?.['f:spec']?.[FIELD])
    .map(nameOf);

/** Returns the metadata that gives the deadline back; undefined if nothing changes. */
export function decideManagers(job: KubeObject, formerManagers: readonly string[]) {
  if (!managersOf(job).includes(MEZZO) || formerManagers.includes(MEZZO)) return undefined;
  const managedFields = job.metadata[FIELD_MANAGERS]?.map((entry): FieldManager => {
    const { 'f:spec': spec, ...outside } = entry.fieldsV1 ?? {};
    if (formerManagers.includes(nameOf(entry)))
      return { ...entry, fieldsV1: { ...outside, 'f:spec': { ...spec, [FIELD]: {} } } };
    if (nameOf(entry) !== MEZZO) return entry;
    const { [FIELD]: _deadline, ...rest } = spec ?? {};
    // An empty set would claim the spec itself.
    return {
      ...entry,
      fieldsV1: { ...outside, ...(Object.keys(rest).length > 0 && { 'f:spec': rest }) },
    };
  });
  return { managedFields };
}
