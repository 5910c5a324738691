import { isSameRevision } from '../../../../common/model/templateHash.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import type { RevisionSpec } from '../../workloads/revisionSpec.ts';
import { hasWorked } from './currentUpdate.ts';
import { ranImages } from './ranImages.ts';
import { hasFailedBefore } from './rules/readiness.ts';
import type { ServiceJobFacts } from './types.ts';
import { isWorking } from './updateAttempts.ts';

type Revisions = NonNullable<ServiceJobFacts['status']['revisions']>;

/**
 * Builds `status.revisions`, newest first. `isProven` means that all instances run the target
 * template and have been ready for long enough.
 */
export function revisionsStatus(facts: ServiceJobFacts, isProven: boolean): Revisions | undefined {
  const { status, templates, templateHash } = facts;
  const before = status.revisions;
  const goodHash = isProven
    ? templateHash
    : (before?.find((entry) => entry.good === true)?.hash ?? readyFirstTemplate(facts));
  const list =
    templates?.revisions?.map(({ revision, hash, spec, cause }) => ({
      revision,
      hash,
      image: imagesOf(spec),
      ...(cause === undefined ? {} : { cause }),
    })) ?? before;
  return list?.map(({ good: _good, ...entry }: Revisions[number]) => {
    const isGood = isSameRevision(entry.hash, goodHash);
    const worked = isGood || hasWorked(facts, entry.hash);
    const known = before?.find(({ hash }) => isSameRevision(hash, entry.hash))?.ran;
    const ran = known ?? (isGood && entry.hash === templateHash ? imagesNow(facts) : undefined);
    return {
      ...entry,
      ...(ran === undefined ? {} : { ran }),
      ...(isGood ? { good: true } : {}),
      ...(worked ? { worked } : {}),
    };
  });
}

/**
 * Returns the hash of the previous template if an update begins while all instances are ready with
 * it. For a job without a good revision this is the only way back, although its watch is not over.
 */
function readyFirstTemplate({ status, tasks, templateHash }: ServiceJobFacts): string | undefined {
  const { templateHash: previous, counts } = status;
  if (previous === templateHash) return undefined;
  const ready = tasks.filter(
    (task) => task.templateHash === previous && isWorking(task) && !hasFailedBefore(task),
  );
  return ready.length >= Math.max(counts?.desired ?? 1, 1) ? previous : undefined;
}

/** Returns the images of one running instance, taken as representative of all instances. */
function imagesNow({ tasks, spec, templateHash }: ServiceJobFacts): string[] | undefined {
  const running = tasks.find(
    (task) => task.templateHash === templateHash && task.state.state === 'RUNNING',
  );
  const images = running === undefined ? [] : ranImages(spec, running.pod);
  return images.length === 0 ? undefined : [...images];
}

/** The maximum length of `status.revisions[].image`. */
const MAX_IMAGE = 512;

/** The images of all containers, since a template may have sidecars. */
export const imagesOf = (spec: RevisionSpec): string =>
  podTemplateOf(spec)
    .spec.containers.map((container) => container.image)
    .join(', ')
    .slice(0, MAX_IMAGE);
