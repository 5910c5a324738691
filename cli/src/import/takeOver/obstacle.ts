import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isKueueKey } from '../../../../common/model/queues.ts';
import type { JobObject } from '../../objects.ts';
import type { JobManifest } from '../types.ts';
import type { DeploymentObject, Neighbour, Template } from './decide.ts';

/**
 * Returns why a Deployment cannot be moved without downtime, and what to do. Returns undefined if
 * it can be moved.
 */
export function obstacleOf(
  { metadata, spec, status = {} }: DeploymentObject,
  written: JobManifest,
): string | undefined {
  const { type, rollingUpdate = {} } = spec.strategy ?? {};
  if (type === 'Recreate' || Number.parseInt(String(rollingUpdate.maxSurge), 10) === 0)
    return 'its strategy (Recreate, or maxSurge 0) does not allow extra Pods: change the strategy if extra Pods are safe, or delete the Deployment and apply the job';
  const { replicas = 0, updatedReplicas = 0 } = status;
  if (updatedReplicas < replicas)
    return 'some of its Pods run an older template: let its rollout end, or undo it';
  const inFile = marksOf(written.spec['podTemplate'] as Template);
  const missing = marksOf(spec.template).filter((mark) => !inFile.includes(mark));
  return missing.length === 0
    ? undefined
    : `the file differs from the running Deployment, as it lacks ${missing.join(', ')}: import what \`kubectl get deployment ${metadata.name} -o yaml\` prints`;
}

/** Returns why one of a Deployment's autoscalers would not scale the job, and what to do. */
export function autoscalerObstacle(autoscalers: readonly Neighbour[]): string | undefined {
  for (const { kind, metadata, spec } of autoscalers) {
    const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
    if (owner !== undefined)
      return `${kind} ${metadata.name} belongs to ${owner.kind} ${owner.name}, which would undo a change of its target: import without --take-over, and point that ${owner.kind} to the job`;
    // KEDA looks for variables only in `spec.template.spec.containers` of its target.
    const setting = (spec.triggers ?? [])
      .flatMap((trigger) => Object.keys(trigger.metadata ?? {}))
      .find((key) => key.endsWith('FromEnv'));
    if (setting !== undefined)
      return `${kind} ${metadata.name} uses ${setting}, and KEDA cannot read the variables of a job: move the value to a TriggerAuthentication with secretTargetRef`;
  }
  return undefined;
}

/**
 * Returns the job with an annotation that names the source Deployment (`deployment/web`), so that a
 * later run recognizes the job.
 */
export const withOrigin = (job: JobManifest, old: string): JobManifest => ({
  ...job,
  metadata: { ...job.metadata, annotations: { [ANNOTATION.takenOverFrom]: old } },
});

/**
 * Whether an existing job was made from the same Deployment as `written`, which has the same name.
 * A job imported without `--take-over` has no origin annotation, so its images and labels are
 * compared instead.
 */
export function isOfSameOrigin({ metadata, spec }: JobObject, written: JobManifest): boolean {
  const origin = metadata.annotations?.[ANNOTATION.takenOverFrom];
  if (origin !== undefined)
    return origin === written.metadata.annotations?.[ANNOTATION.takenOverFrom];
  const [there, asked] = [spec.podTemplate, written.spec['podTemplate']].map((template = {}) =>
    marksOf(template as Template)
      .toSorted()
      .join(),
  );
  return there === asked;
}

/**
 * Lists the template's images and labels. Other objects depend on them: Services and policies
 * select by label. The import leaves out Kueue's labels.
 */
const marksOf = ({ metadata, spec }: Template): readonly string[] => [
  ...(spec?.containers ?? []).map(({ name, image }) => `image ${image} in container ${name}`),
  ...Object.entries(metadata?.labels ?? {})
    .filter(([name]) => !isKueueKey(name))
    .map(([name, value]) => `label ${name}: ${value}`),
];
