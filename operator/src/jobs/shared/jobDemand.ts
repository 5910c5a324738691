import { roundVariables } from '../../../../common/model/dependencies/round.ts';
import { type JobKind } from '../../../../common/model/job.ts';
import { claimedVolumesOf } from '../../../../common/schema/instanceClaims.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import {
  type JobTemplateFields,
  launchTemplateOf,
  podTemplateOf,
} from '../../tasks/podTemplateOf.ts';
import type { FactsOf, JobControllerOptions } from './jobContext.ts';
import { jobOwner } from './jobOwner.ts';
import type { JobDemand, OtherTasks } from './jobWorkloads.ts';
import type { DemandSlot } from './types.ts';

const isDiscoverable = (spec: JobObject['spec']): boolean => spec.discovery?.enabled === true;

/**
 * Whether the job's Pods may receive traffic. It may arrive through the job's own Services, or
 * through the Services of the Deployment from which the podTemplate was copied.
 */
export const isCalled = (
  kind: JobKind,
  spec: JobObject['spec'],
  template: JobTemplateFields = spec,
): boolean =>
  kind === 'ServiceJob' &&
  (isDiscoverable(spec) ||
    (template.podTemplate !== undefined &&
      podTemplateOf(template).spec.containers.some(({ ports = [] }) => ports.length > 0)));

/** Replaces the instances of a job that wait for their turn. */
export function setPending<T extends JobObject>(
  { workloads, scheduler }: JobControllerOptions<T>,
  jobKey: string,
  pending: readonly JobDemand[],
  others?: OtherTasks,
): void {
  workloads.setPending(jobKey, pending, others);
  scheduler.sync(jobKey);
}

/** Describes a waiting instance to the scheduler, with the input for its Pod. */
export function demandOf<T extends JobObject>(
  options: JobControllerOptions<T>,
  { object, facts }: { readonly object: T; readonly facts: FactsOf<T> },
  slot: DemandSlot,
): JobDemand {
  const { spec } = facts;
  const { hash: templateHash, spec: fields } = slot.former ?? { hash: facts.templateHash, spec };
  return {
    task: slot.task,
    notBeforeMs: slot.notBeforeMs,
    templateHash,
    isLastTry: slot.failures > 0 && 'maxRetries' in spec && slot.failures === spec.maxRetries,
    probation: slot.probation,
    podInput: () => ({
      task: slot.task,
      namespace: facts.namespace,
      jobName: facts.name,
      jobKind: options.kind,
      owner: jobOwner(options.kind, facts),
      template: launchTemplateOf(fields, templateHash, options.trials.clusterPicksUser),
      templateHash,
      flaps: slot.flaps,
      failures: slot.failures,
      isDiscoverable: isDiscoverable(spec),
      isCalled: isCalled(options.kind, spec, fields),
      isBoundLater: slot.isBoundLater === true || (slot.former ?? facts).boundLater === true,
      claimedVolumes: claimedVolumesOf(spec),
      extraEnv: variablesOf(object),
    }),
  };
}

/** A parameter takes precedence over a variable of the round. */
function variablesOf(job: JobObject): ReturnType<typeof roundVariables> {
  const parameters = 'parameters' in job.spec ? (job.spec.parameters ?? []) : [];
  const given = new Set(parameters.map(({ name }) => name));
  return [...roundVariables(job).filter(({ name }) => !given.has(name)), ...parameters];
}
