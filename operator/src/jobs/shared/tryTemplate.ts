import type { JobKind } from '../../../../common/model/job.ts';
import { claimedVolumesOf } from '../../../../common/schema/instanceClaims.ts';
import type { AdhocJobObject, ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { World } from '../../runtime/world.ts';
import { buildTaskPod } from '../../tasks/buildTaskPod.ts';
import { launchTemplateOf } from '../../tasks/podTemplateOf.ts';
import type { PodTrials, Trial } from '../../workloads/podTrials.ts';
import { mayDropFields } from './decideDropped.ts';
import { withTemplate } from './gatherJob.ts';
import { groupOf } from './groupOf.ts';
import { hasEnded, isStarting } from './isStarting.ts';
import { jobOwner } from './jobOwner.ts';
import { gatherJobRole } from './jobRole.ts';
import type { Revision } from './revision.ts';
import type { JobPart } from './types.ts';

interface TryOptions {
  readonly kind: JobKind;
  readonly world: World;
  readonly trials: PodTrials;
  readonly part?: JobPart | undefined;
}

/**
 * Returns the dry-run result for a template, or undefined while the job starts no instances. A
 * changed podTemplate always gets a dry run. If the cluster drops fields from a job's Pods, dry
 * runs continue until the job ends, so that Mezzo never assumes that the template applies as
 * written.
 */
export async function tryTemplate(
  options: TryOptions,
  stored: ServiceJobObject | AdhocJobObject,
  template: Pick<Revision, 'hash' | 'spec'>,
): Promise<Trial | undefined> {
  const starts = isStarting(options, stored, template.hash);
  if (!starts && (hasEnded(stored) || !mayDropFields(template.spec, stored))) return undefined;
  const trial = await trialOf(options, stored, template);
  // A refusal is not a fault if the job needs no new Pod.
  return starts || trial.kind === 'admitted' ? trial : undefined;
}

/** Returns the dry-run result for a Pod of the job with this template. */
export function trialOf(
  { kind, trials, world }: Omit<TryOptions, 'part'>,
  job: ServiceJobObject | AdhocJobObject,
  { hash, spec }: Pick<Revision, 'hash' | 'spec'>,
): Promise<Trial> {
  const { name, namespace = '' } = job.metadata;
  const claimedVolumes = claimedVolumesOf(job.spec);
  const tried = withTemplate(job, spec);
  const build = () => {
    const group = groupOf(kind, tried, { world, hash });
    return buildTaskPod({
      task: { group, instance: 0, generation: 0, podName: `${name}-${hash}`, sinceMs: 0 },
      namespace,
      jobName: name,
      jobKind: kind,
      owner: jobOwner(kind, job.metadata),
      template: launchTemplateOf(spec, hash, trials.clusterPicksUser),
      templateHash: hash,
      flaps: 0,
      failures: 0,
      claimedVolumes,
    });
  };
  // The role and the kind are labels of the Pod, by which a webhook may select it.
  return trials.of(
    namespace,
    [kind, gatherJobRole(world, kind, tried), hash, ...claimedVolumes].join('/'),
    build,
    name,
  );
}
