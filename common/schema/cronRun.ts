import { OVERLAP } from '../model/dependencies/round.ts';
import { LABEL } from '../model/labels.ts';
import { ok, refuse } from '../model/result.ts';
import {
  type DeclaredParameter,
  type ParameterSpec,
  type ParameterValue,
  runParameters,
  valueFaults,
} from '../model/runParameters.ts';
import { API_VERSION } from './apiGroup.ts';

/** Minimum time for which an ended manual run is kept, so that its user can read the result. */
export const RESULT_KEPT_SECONDS = 60;

type RunSpec = ParameterSpec['jobTemplate']['spec'];

/** The parts of a CronJob that its runs are created from. */
interface Cron<Spec> {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly deletionTimestamp?: string;
  };
  readonly spec: {
    readonly onDemand?: boolean | undefined;
    readonly suspend?: boolean | undefined;
    readonly collisionPolicy?: string | undefined;
    readonly parameters?: readonly DeclaredParameter[] | undefined;
    readonly jobTemplate: {
      readonly labels?: { readonly [name: string]: string } | undefined;
      readonly spec: Spec;
    };
  };
  readonly status?: { readonly active?: readonly string[] | undefined } | undefined;
}

/**
 * Builds the AdhocJob for a run. The CronJob owns this job, so the job counts toward the CronJob's
 * collisionPolicy and history.
 */
function runOf<Spec extends RunSpec>(
  { metadata, spec }: Cron<Spec>,
  stamp: number,
  values: readonly ParameterValue[] = [],
) {
  const { jobTemplate } = spec;
  const parameters = runParameters(spec, values);
  const { name, namespace, uid = '' } = metadata;
  const owner = { apiVersion: API_VERSION, kind: 'CronJob', name, uid };
  return {
    apiVersion: API_VERSION,
    kind: 'AdhocJob',
    metadata: {
      name: `${name}-${stamp}`,
      ...(namespace === undefined ? {} : { namespace }),
      labels: { ...jobTemplate.labels, [LABEL.cronJob]: name },
      ownerReferences: [{ ...owner, controller: true, blockOwnerDeletion: false }],
    },
    spec: parameters.length === 0 ? jobTemplate.spec : { ...jobTemplate.spec, parameters },
  };
}

/**
 * Builds a scheduled run. Its name ends in the minute at which it is due, so the API server rejects
 * a duplicate.
 */
export const scheduledRunOf = <Spec extends RunSpec>(cron: Cron<Spec>, dueMs: number) =>
  runOf(cron, Math.floor(dueMs / 60_000));

/** Says which active run a requested run would overlap against the CronJob's policy. */
export function describeOverlap({ spec, status }: Cron<unknown>): string | undefined {
  const { collisionPolicy = 'CancelNew' } = spec;
  const active = status?.active?.[0];
  return active === undefined || collisionPolicy === 'Allow'
    ? undefined
    : `run ${active} is active, and spec.collisionPolicy is ${collisionPolicy}`;
}

/**
 * Builds a manually started run, or returns why it may not start. Its name ends in ten random
 * digits, so that users can start runs at the same moment.
 * Input: `random` is at least 0 and less than 1. `insists` lets the run overlap an active one.
 */
export function decideManualRun<Spec extends RunSpec>(
  cron: Cron<Spec>,
  values: readonly ParameterValue[],
  { random, insists = false }: { readonly random: number; readonly insists?: boolean },
) {
  const { metadata, spec } = cron;
  if (metadata.deletionTimestamp !== undefined) return refuse('the CronJob is being deleted');
  // Suspension stops the trigger. With a schedule or parents, manual runs remain possible.
  if (spec.onDemand === true && spec.suspend === true)
    return refuse(`the CronJob is suspended; resume it first (mezzo cron resume ${metadata.name})`);
  const faults = valueFaults(spec, values);
  if (faults.length > 0) return refuse(faults.join('; '));
  const overlap = describeOverlap(cron);
  if (overlap !== undefined && !insists)
    return refuse(`${overlap}; wait for its end, stop it, or add --force to run both`);
  const run = runOf(cron, 1e9 + Math.floor(random * 9e9), values);
  const annotations = { [OVERLAP]: 'true' };
  return ok({ ...run, metadata: { ...run.metadata, ...(insists && { annotations }) } });
}

/** Whether the run of this name was started manually. A scheduled minute has eight digits. */
export const isManualRun = (name: string): boolean => /-\d{10}$/.test(name);

/** Returns the message used in the CronJob's event and in the journal when a run starts. */
export const startedNote = (run: string, due: string): string => `started ${run} for ${due}`;
