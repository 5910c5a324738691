import { rolePath } from '../../../../common/model/ids.ts';
import { type JobKind, jobKeyOf, type TaskGroup } from '../../../../common/model/job.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { AdhocJobObject, ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { placementOf } from '../../placement/podRules/placementOf.ts';
import { requestsAsked } from '../../tasks/podRequests.ts';
import { hashedTemplateOf, podTemplateOf } from '../../tasks/podTemplateOf.ts';
import { needsOf } from '../../tasks/shortTemplate.ts';
import type { Trial } from './podTrials.ts';
import { templateHashOf } from './revision.ts';

type JobSpec = (ServiceJobObject | AdhocJobObject)['spec'];

/** The hash and dry-run result of a job's template, where available. */
interface KnownTemplate {
  /** Set when the job has several templates. */
  readonly hash?: string;
  /** Dry-run result of a podTemplate. If unset, the template is used as written. */
  readonly trial?: Trial | undefined;
}

/** The properties that all instances of a job share. */
export function groupOf(
  kind: JobKind,
  { metadata, spec }: KubeObject & { readonly spec: JobSpec },
  { hash = templateHashOf({ spec }), trial }: KnownTemplate = {},
): TaskGroup {
  const { template, tier = 'preemptible' } = spec;
  const admitted = trial?.kind === 'admitted' ? trial.pod.spec : undefined;
  const namespace = metadata.namespace ?? '';
  const group = {
    jobKey: jobKeyOf(kind, namespace, metadata.name),
    jobUid: metadata.uid ?? '',
    role: rolePath(spec.role),
    tier,
    priority: spec.priority ?? 0,
    ...(template === undefined
      ? { resources: requestsAsked(admitted ?? podTemplateOf(spec).spec), revocable: {} }
      : needsOf(template, tier)),
    constraints: spec.constraints ?? [],
    ...(kind === 'ServiceJob' && !('spread' in spec && spec.spread === false)
      ? { spread: true }
      : {}),
  };
  if (template !== undefined) return group;
  const pod = hashedTemplateOf(spec, hash);
  const placement = placementOf({ ...pod, spec: admitted ?? pod.spec }, namespace);
  return placement === undefined ? group : { ...group, placement };
}
