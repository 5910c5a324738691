import { desiredInstances, isPerAgent } from '../../../common/model/desiredInstances.ts';
import { hasNewTemplate, situationOf } from '../../../common/model/update/situation.ts';
import type { JobObject } from '../objects.ts';
import { countOf } from './changes.ts';

/**
 * Describes in one sentence how a change affects a job's instances. `before` is undefined for a new
 * job.
 */
export function effectOf(before: JobObject | undefined, after: JobObject): string {
  if (isPerAgent(after))
    return `${before === undefined ? 'is new' : restartOf(before, after)}; one instance runs on each matching node`;
  const wanted = after.spec.instances ?? 1;
  if (before === undefined) return `is new: ${countOf(wanted)} will start`;
  if (after.kind !== 'ServiceJob') return 'its tasks continue unchanged';
  const had = desiredInstances(before);
  const restart = restartOf(before, after);
  if (wanted > had) return `${restart}; ${countOf(wanted - had)} more will start`;
  return wanted < had ? `${restart}; ${countOf(had - wanted)} will stop` : restart;
}

/** True if the change lets an update continue that was waiting for a person. */
function isReleased(before: JobObject, { spec }: JobObject): boolean {
  const situation = situationOf(before);
  if (situation === 'awaitsApproval') return spec.update?.approved !== before.spec.update?.approved;
  const isHeld = (found: string): boolean => found === 'paused' || found === 'aborted';
  return isHeld(situation) && !isHeld(situationOf({ ...before, spec }));
}

function restartOf(before: JobObject, after: JobObject): string {
  const { batchSize = 1, paused, revision, restart } = after.spec.update ?? {};
  const isRestart = restart !== before.spec.update?.restart;
  const isNew = hasNewTemplate(before, after);
  const isMoved = revision !== before.spec.update?.revision || isReleased(before, after);
  if (!isRestart && !isMoved && !isNew) return 'no instance restarts';
  if (!isRestart && !isMoved && revision !== undefined)
    return `no instance restarts: the manifest's spec.update.revision keeps the job at revision ${revision}`;
  const { numbers = '' } = before.status ?? {};
  if (numbers === '') return 'no running instance to restart';
  const all = `${/[-,]/.test(numbers) ? 'instances' : 'instance'} ${numbers}`;
  const which = isRestart ? all : (outdatedOf(before, after) ?? all);
  return paused === true && revision === undefined
    ? `${which} will restart once spec.update.paused is cleared`
    : `${which} will restart, ${batchSize} at a time`;
}

/** Names the instances that another template replaces; undefined if it replaces all. */
function outdatedOf(before: JobObject, { spec }: JobObject): string | undefined {
  const { state = 'ROLLED_FORWARD' } = before.status?.update ?? {};
  if (state !== 'ROLLED_FORWARD') return 'instances with another template';
  const { constraints } = before.spec;
  const hasSamePods =
    spec.update?.revision === before.spec.update?.revision &&
    !hasNewTemplate(before, { ...before, spec: { ...spec, constraints } });
  return hasSamePods ? 'only instances that break the new constraints or are not ready' : undefined;
}
