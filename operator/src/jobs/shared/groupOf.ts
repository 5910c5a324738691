import { isPerAgent } from '../../../../common/model/desiredInstances.ts';
import {
  type JobKind,
  jobKeyOf,
  type PlacementConstraint,
  type TaskGroup,
} from '../../../../common/model/job.ts';
import { inPools } from '../../../../common/model/pools.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { placementOf } from '../../placement/podRules/placementOf.ts';
import type { World } from '../../runtime/world.ts';
import { hashedTemplateOf } from '../../tasks/podTemplateOf.ts';
import { admittedPodOf, type Trial } from '../../workloads/podTrials.ts';
import { gangOf } from '../gang/gangOf.ts';
import { amountsOf } from './amountsOf.ts';
import { gatherJobRole } from './jobRole.ts';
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
  {
    world,
    hash = templateHashOf({ spec: job.spec }),
    trial,
  }: KnownTemplate & { readonly world: World },
): TaskGroup {
  const { metadata, spec } = job;
  const gang = gangOf(job);
  const { tier = 'preemptible' } = spec;
  const admitted = admittedPodOf(trial)?.spec;
  const namespace = metadata.namespace ?? '';
  const group = {
    jobKey: jobKeyOf(kind, namespace, metadata.name),
    jobUid: metadata.uid ?? '',
    role: gatherJobRole(world, kind, job),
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
const rulesOf = (spec: JobSpec): Pick<TaskGroup, 'constraints' | 'needsLinux'> => ({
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
