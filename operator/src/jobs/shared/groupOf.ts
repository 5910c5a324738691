import { isPerAgent } from '../../../../common/model/desiredInstances.ts';
import { rolePath } from '../../../../common/model/ids.ts';
import {
  type JobKind,
  jobKeyOf,
  type PlacementConstraint,
  type TaskGroup,
} from '../../../../common/model/job.ts';
import { inPools } from '../../../../common/model/pools.ts';
import { add } from '../../../../common/model/resources.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { addedRequests, requestsAsked } from '../../../../common/schema/podRequests.ts';
import { placementOf } from '../../placement/podRules/placementOf.ts';
import { hashedTemplateOf, podTemplateOf } from '../../tasks/podTemplateOf.ts';
import { needsOf } from '../../tasks/shortTemplate.ts';
import { gangOf } from '../gang/gangOf.ts';
import { admittedPodOf, type Trial } from './podTrials.ts';
import { templateHashOf } from './revision.ts';

type JobSpec = JobObject['spec'];

/** The hash and dry-run result of a job's template, where available. */
interface KnownTemplate {
  /** Set when the job has several templates. */
  readonly hash?: string;
  /** Dry-run result of the template. If unset, the template is used as written. */
  readonly trial?: Trial | undefined;
}

const ONE_PER_AGENT: PlacementConstraint = {
  attribute: 'hostname',
  operator: 'MaxPerValue',
  limit: 1,
  perAgent: true,
};

/** The properties that all instances of a job share. */
export function groupOf(
  kind: JobKind,
  job: KubeObject & Pick<JobObject, 'spec' | 'status'>,
  { hash = templateHashOf({ spec: job.spec }), trial }: KnownTemplate = {},
): TaskGroup {
  const { metadata, spec } = job;
  const gang = gangOf(job);
  const { tier = 'preemptible' } = spec;
  const admitted = admittedPodOf(trial)?.spec;
  const namespace = metadata.namespace ?? '';
  const group = {
    jobKey: jobKeyOf(kind, namespace, metadata.name),
    jobUid: metadata.uid ?? '',
    role: rolePath(spec.role),
    tier,
    priority: spec.priority ?? 0,
    ...amountsOf(spec, admitted),
    ...rulesOf(spec),
    ...(gang === undefined ? {} : { gang }),
    ...(kind === 'ServiceJob' && !('spread' in spec && spec.spread === false)
      ? { spread: true }
      : {}),
  };
  const pod = hashedTemplateOf(spec, hash);
  const placement = placementOf({ ...pod, spec: admitted ?? pod.spec }, namespace);
  return placement === undefined ? group : { ...group, placement };
}

/** Returns the placement rules that the job's Pods do not show. */
export const rulesOf = (spec: JobSpec): Pick<TaskGroup, 'constraints' | 'needsLinux'> => ({
  constraints: constraintsOf(spec),
  ...(spec.podTemplate === undefined ? { needsLinux: true } : {}),
});

/** The constraints of the spec, and those that `pools`, `perAgent` and `gang` imply. */
function constraintsOf(spec: JobSpec): readonly PlacementConstraint[] {
  const attribute = spec.gang?.topologyKey;
  return [
    ...(spec.constraints ?? []),
    ...(spec.pools === undefined ? [] : [inPools(spec.pools)]),
    ...(isPerAgent({ spec }) ? [ONE_PER_AGENT] : []),
    ...(attribute === undefined ? [] : [{ attribute, operator: 'Exists' } as const]),
  ];
}

function amountsOf(
  spec: JobSpec,
  admitted: Pod['spec'] | undefined,
): Pick<TaskGroup, 'resources' | 'revocable'> {
  const written = podTemplateOf(spec).spec;
  if (spec.template === undefined || spec.tier !== 'revocable')
    return { resources: requestsAsked(admitted ?? written), revocable: {} };
  // The Pod of a revocable task does not request the resources that the task owns.
  const { resources, revocable } = needsOf(spec.template, spec.tier);
  return { resources: add(resources, addedRequests(written, admitted ?? written)), revocable };
}
