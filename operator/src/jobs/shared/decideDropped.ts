import { relayed } from '../../../../common/model/reason.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  type ConditionValue,
  type StoredCondition,
  withCondition,
} from '../../runtime/rules/conditions.ts';
import type { JobTemplateFields } from '../../tasks/podTemplateOf.ts';
import type { Trial } from '../../workloads/podTrials.ts';
import { droppedFields } from './droppedFields.ts';
import type { JobFacts } from './types.ts';

/** A job has this condition only while the cluster drops fields of its podTemplate. */
const FIELDS_DROPPED = 'FieldsDropped';

const MAX_NAMED_FIELDS = 8;
const MAX_PATH_LENGTH = 200;

/** The consequence of dropping each field, for fields whose name does not make it obvious. */
const CONSEQUENCES: { readonly [path: string]: string } = {
  '.spec.resources': 'only the requests and limits of containers apply and are counted',
  '.spec.resourceClaims': 'the Pods get none of these devices',
  '.spec.hostUsers': 'the Pods get no user namespace of their own',
};

interface JobStatus {
  readonly observedGeneration?: number | undefined;
  readonly conditions?: readonly StoredCondition[] | undefined;
}

type Facts = Pick<JobFacts<JobTemplateFields, unknown>, 'spec' | 'generation' | 'nowMs'>;

/** The condition FieldsDropped of a job, if it has one. */
export function droppedCondition(status: JobStatus | undefined): ConditionValue | undefined {
  const stored = status?.conditions?.find(({ type }) => type === FIELDS_DROPPED);
  return stored && { ...stored, reason: relayed(stored.reason) };
}

/**
 * True if a job needs a dry run although it starts no instance: its podTemplate may have changed,
 * or the cluster is known to drop some of its fields.
 */
export const mayDropFields = (
  { podTemplate }: JobTemplateFields,
  { metadata, status }: KubeObject & { readonly status?: JobStatus | undefined },
): boolean =>
  droppedCondition(status) !== undefined ||
  (podTemplate !== undefined && status?.observedGeneration !== metadata.generation);

/**
 * Sets or removes the FieldsDropped condition, based on the dry run of the job's podTemplate. If
 * the dry run returned no admitted Pod, the condition is unchanged.
 */
export function withDropped<Status extends JobStatus>(
  status: Status,
  { spec: { podTemplate }, generation, nowMs }: Facts,
  trial: Trial | undefined,
  path = 'spec.podTemplate',
): Status {
  if (podTemplate !== undefined && trial?.kind !== 'admitted') return status;
  const dropped =
    podTemplate && trial?.kind === 'admitted' ? droppedFrom(podTemplate, trial.pod) : [];
  if (dropped.length === 0 && droppedCondition(status) === undefined) return status;
  const conditions =
    dropped.length === 0
      ? status.conditions?.filter(({ type }) => type !== FIELDS_DROPPED)
      : withCondition(
          status.conditions,
          describeDropped(dropped, path),
          generation,
          isoTime(nowMs),
        );
  return { ...status, conditions };
}

/** Source: Kubernetes `ObjectMeta`. Exported templates have fields such as `creationTimestamp`. */
const METADATA_FIELD =
  /^(labels|annotations|finalizers|name|generateName|namespace|uid|selfLink|resourceVersion|generation|(creation|deletion)Timestamp|deletionGracePeriodSeconds|ownerReferences|managedFields)$/;

/** Returns the paths, within the podTemplate, of the fields that its Pod lacks. */
function droppedFrom(
  { metadata, spec, ...others }: NonNullable<JobTemplateFields['podTemplate']>,
  pod: Pod,
): readonly string[] {
  const unknown = Object.entries(metadata ?? {}).filter(([name]) => !METADATA_FIELD.test(name));
  const sent = { ...others, metadata: Object.fromEntries(unknown), spec };
  return droppedFields(sent, { metadata: {}, spec: pod.spec }, '');
}

function describeDropped(paths: readonly string[], template: string): ConditionValue {
  const named = paths.slice(0, MAX_NAMED_FIELDS).map((path) => {
    const consequence = CONSEQUENCES[path];
    const field = `${template}${path}`.slice(0, MAX_PATH_LENGTH);
    return consequence === undefined ? field : `${field} (${consequence})`;
  });
  const more = paths.length > named.length ? ` and ${paths.length - named.length} more` : '';
  return {
    type: FIELDS_DROPPED,
    status: 'True',
    reason: FIELDS_DROPPED,
    message:
      `the cluster creates this job's Pods without ${named.join(', ')}${more}; check the spelling, ` +
      'and whether the version, feature gates and webhooks of the cluster allow each field',
  };
}
