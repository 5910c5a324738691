import type { JobKind } from '../../../../common/model/job.ts';
import type { AdhocJobObject, ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { World } from '../../runtime/world.ts';
import { buildTaskPod } from '../../tasks/buildTaskPod.ts';
import { hashedTemplateOf } from '../../tasks/podTemplateOf.ts';
import { droppedCondition } from './decideDropped.ts';
import { withTemplate } from './gatherJob.ts';
import { groupOf } from './groupOf.ts';
import { hasEnded, isStarting } from './isStarting.ts';
import { jobOwner } from './jobOwner.ts';
import type { PodTrials, Trial } from './podTrials.ts';
import type { Revision } from './revision.ts';

interface TryOptions {
  readonly kind: JobKind;
  readonly world: World;
  readonly trials: PodTrials;
}

/**
 * Returns the dry-run result for a podTemplate or a revocable template. Returns undefined for other
 * templates, and while the job starts no instances. If the cluster drops fields from a job's Pods,
 * dry runs continue until the job ends, so that Mezzo never assumes that the template applies as
 * written.
 */
export async function tryTemplate(
  { kind, world, trials }: TryOptions,
  stored: ServiceJobObject | AdhocJobObject,
  { hash, spec }: Pick<Revision, 'hash' | 'spec'>,
): Promise<Trial | undefined> {
  const { name, namespace = '' } = stored.metadata;
  const isTried = spec.podTemplate !== undefined || spec.tier === 'revocable';
  if (!isTried) return undefined;
  const starts = isStarting(world, stored, hash);
  if (!starts && (hasEnded(stored) || droppedCondition(stored.status) === undefined))
    return undefined;
  const trial = await trials.of(namespace, hash, () => {
    const group = groupOf(kind, withTemplate(stored, spec), { hash });
    return buildTaskPod({
      task: { group, instance: 0, generation: 0, podName: `${name}-${hash}`, sinceMs: 0 },
      namespace,
      jobName: name,
      jobKind: kind,
      owner: jobOwner(kind, stored.metadata),
      template: hashedTemplateOf(spec, hash),
      templateHash: hash,
      flaps: 0,
      failures: 0,
    });
  });
  // A refusal is not a fault if the job needs no new Pod.
  return starts || trial.kind === 'admitted' ? trial : undefined;
}
