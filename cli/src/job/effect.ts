import { equalJson } from '../../../common/model/hash.ts';
import type { JobObject } from '../objects.ts';

type Spec = JobObject['spec'] & { readonly [field: string]: unknown };

/**
 * Fields that restart every instance when changed. The operator hashes the same fields
 * (`templateHashOf`).
 */
const TEMPLATE = ['template', 'podTemplate', 'tier', 'constraints'] as const;

/**
 * Describes in one sentence how a change affects a job's instances. `before` is undefined for a new
 * job.
 */
export function effectOf(before: JobObject | undefined, after: JobObject): string {
  const wanted = after.spec.instances ?? 1;
  if (before === undefined) return `is new: ${countOf(wanted)} will start`;
  if (after.kind !== 'ServiceJob') return 'its tasks continue unchanged';
  const had = before.spec.instances ?? 1;
  const restart = restartOf(before, after);
  if (wanted > had) return `${restart}; ${countOf(wanted - had)} more will start`;
  return wanted < had ? `${restart}; ${countOf(had - wanted)} will stop` : restart;
}

function restartOf(before: JobObject, after: JobObject): string {
  const { batchSize = 1, paused, revision } = after.spec.update ?? {};
  const isSent = revision !== before.spec.update?.revision;
  if (!isSent && !hasNewTemplate(before.spec, after.spec)) return 'no instance restarts';
  if (!isSent && revision !== undefined)
    return `no instance restarts: spec.update.revision keeps the job at revision ${revision}`;
  const { numbers = '', update } = before.status ?? {};
  if (numbers === '') return 'no running instance to restart';
  const isMixed = update !== undefined && update.state !== 'ROLLED_FORWARD';
  const which = isMixed
    ? 'instances with another template'
    : `${/[-,]/.test(numbers) ? 'instances' : 'instance'} ${numbers}`;
  return paused === true && revision === undefined
    ? `${which} will restart once spec.update.paused is cleared`
    : `${which} will restart, ${batchSize} at a time`;
}

const hasNewTemplate = (before: Spec, after: Spec): boolean =>
  TEMPLATE.some((field) => !equalJson(before[field], after[field])) ||
  before.update?.restart !== after.update?.restart;

const countOf = (instances: number): string =>
  instances === 1 ? '1 instance' : `${instances} instances`;
