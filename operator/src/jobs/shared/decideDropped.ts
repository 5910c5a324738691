import { isoTime } from '../../../../common/model/timestamps.ts';
import {
  type ConditionValue,
  type StoredCondition,
  withCondition,
} from '../../runtime/rules/conditions.ts';
import type { JobTemplateFields } from '../../tasks/podTemplateOf.ts';
import { droppedFields } from './droppedFields.ts';
import type { Trial } from './podTrials.ts';
import type { JobFacts, JobPlan } from './types.ts';

/** A job has this condition only while the cluster drops fields of its podTemplate. */
const FIELDS_DROPPED = 'FieldsDropped';

const POD_SPEC = 'spec.podTemplate.spec';
const MAX_NAMED_FIELDS = 8;
const MAX_PATH_LENGTH = 200;

/** The consequence of dropping each field, for fields whose name does not make it obvious. */
const CONSEQUENCES: { readonly [path: string]: string } = {
  [`${POD_SPEC}.resources`]: 'only the requests and limits of containers apply and are counted',
  [`${POD_SPEC}.resourceClaims`]: 'the Pods get none of these devices',
  [`${POD_SPEC}.hostUsers`]: 'the Pods get no user namespace of their own',
};

interface JobStatus {
  readonly conditions?: readonly StoredCondition[] | undefined;
}

type Facts = Pick<JobFacts<JobTemplateFields, unknown>, 'spec' | 'generation' | 'nowMs'>;

/** The condition FieldsDropped of a job, if it has one. */
export const droppedCondition = (status: JobStatus | undefined): ConditionValue | undefined =>
  status?.conditions?.find(({ type }) => type === FIELDS_DROPPED);

/**
 * Sets or removes the FieldsDropped condition in the plan, based on the dry run of the job's
 * podTemplate. If the dry run returned no admitted Pod, the condition is unchanged.
 */
export function withDropped<Status extends JobStatus>(
  plan: JobPlan<Status>,
  { spec: { podTemplate }, generation, nowMs }: Facts,
  trial: Trial | undefined,
): JobPlan<Status> {
  const { status } = plan;
  if (podTemplate !== undefined && trial?.kind !== 'admitted') return plan;
  const dropped =
    trial?.kind === 'admitted' ? droppedFields(podTemplate?.spec, trial.pod.spec, POD_SPEC) : [];
  if (dropped.length === 0 && droppedCondition(status) === undefined) return plan;
  const conditions =
    dropped.length === 0
      ? status.conditions?.filter(({ type }) => type !== FIELDS_DROPPED)
      : withCondition(status.conditions, describeDropped(dropped), generation, isoTime(nowMs));
  return { ...plan, status: { ...status, conditions } };
}

function describeDropped(paths: readonly string[]): ConditionValue {
  const named = paths.slice(0, MAX_NAMED_FIELDS).map((path) => {
    const consequence = CONSEQUENCES[path];
    return consequence === undefined ? path.slice(0, MAX_PATH_LENGTH) : `${path} (${consequence})`;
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
