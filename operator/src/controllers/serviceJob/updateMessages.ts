import { isSameButConfig, isSameConfig } from '../../model/templateHash.ts';
import { lastConfigChange } from '../job/followedConfig.ts';
import { looseImages, ranImages } from '../job/ranImages.ts';
import type { RevisionSpec } from '../job/revision.ts';
import type { JobFault } from '../job/types.ts';
import { podTemplateOf } from '../task/podTemplateOf.ts';
import { askedHashOf, isPinned, isRollback } from './currentUpdate.ts';
import { lostImage } from './lostImage.ts';
import { patchLine } from './patchLine.ts';
import type { ServiceJobFacts, UpdateStatus } from './types.ts';

type Revisions = NonNullable<ServiceJobFacts['status']['revisions']>;

/** `status.revisions`, newest first. `isProven`: all instances run the target template and have been ready for long enough. */
export function revisionsStatus(facts: ServiceJobFacts, isProven: boolean): Revisions | undefined {
  const { status, templates, templateHash } = facts;
  const before = status.revisions;
  const goodHash = isProven ? templateHash : before?.find((one) => one.good === true)?.hash;
  const list =
    templates?.revisions?.map(({ revision, hash, spec, cause }) => ({
      revision,
      hash,
      image: imagesOf(spec),
      ...(cause === undefined ? {} : { cause }),
    })) ?? before;
  return list?.map(({ good: _good, ...one }: Revisions[number]) => {
    const isGood = one.hash === goodHash;
    const known = before?.find(({ hash }) => hash === one.hash)?.ran;
    const ran = known ?? (isGood && one.hash === templateHash ? imagesNow(facts) : undefined);
    return { ...one, ...(ran === undefined ? {} : { ran }), ...(isGood ? { good: true } : {}) };
  });
}

/** The images of a running instance, which stand for all. */
function imagesNow({ tasks, spec, templateHash }: ServiceJobFacts): string[] | undefined {
  const one = tasks.find(
    (task) => task.templateHash === templateHash && task.state.state === 'RUNNING',
  );
  const images = one === undefined ? [] : ranImages(spec, one.pod);
  return images.length === 0 ? undefined : [...images];
}

/** The maximum length of `status.revisions[].image`. */
const MAX_IMAGE = 512;

/** The images of all containers, since a template may have sidecars. */
export const imagesOf = (spec: RevisionSpec): string =>
  podTemplateOf(spec)
    .spec.containers.map((one) => one.image)
    .join(', ')
    .slice(0, MAX_IMAGE);

export interface UpdateTrouble {
  readonly reason: 'RevisionNotFound' | 'RollingBack' | 'RolledBack' | 'UpdateFailed';
  readonly message: string;
}

export interface UpdateHeld {
  readonly reason: 'UpdateHeld' | 'UpdatePaused' | 'UpdateAborted';
  readonly message: string;
}

/** Why an update does not continue although it has not failed. `noRoom`: why its next instances have no room. */
export function whyHeld(
  noRoom: string | undefined,
  update: UpdateStatus | undefined,
): UpdateHeld | undefined {
  if (noRoom !== undefined) return { reason: 'UpdateHeld', message: noRoom };
  const { state, finishedAt, message = '' } = update ?? {};
  if (state === 'ROLL_FORWARD_PAUSED') return { reason: 'UpdatePaused', message };
  return state === 'ABORTED' && finishedAt === undefined
    ? { reason: 'UpdateAborted', message }
    : undefined;
}

/** The last change of the config that the job follows. */
export const configChange = ({ config, status }: ServiceJobFacts): string | undefined =>
  lastConfigChange(config?.followed ?? status.config);

/** Why instances are replaced although their template is the same. */
export const configCause = (
  facts: ServiceJobFacts,
  { previousHash, targetHash }: Pick<UpdateStatus, 'previousHash' | 'targetHash'>,
): string | undefined =>
  isRollback(facts) || !isSameButConfig(previousHash, targetHash) ? undefined : configChange(facts);

/** The parts of a rollback that may differ from what ran before. */
export function looseEnd(facts: ServiceJobFacts): readonly string[] {
  if (!isRollback(facts)) return [];
  const { templates, templateHash } = facts;
  const newest = templates?.revisions?.[0]?.hash ?? templateHash;
  const change = isSameConfig(newest, templateHash) ? undefined : configChange(facts);
  return [
    ...looseImages(facts.spec).map(
      (image) =>
        `${image} is started by tag, since its digest is unknown; it may differ from what ran before`,
    ),
    ...(change === undefined ? [] : [`${change}, and is not rolled back`]),
  ];
}

/** Names the pinned revision that instances run in place of the newest. */
export const pinText = (facts: ServiceJobFacts): string =>
  isPinned(facts)
    ? ` revision ${facts.spec.update?.revision}, as spec.update.revision asks; to follow the template again: ${patchLine(facts, { revision: null })}`
    : '';

function templateName({ templates, status }: ServiceJobFacts, hash: string | undefined): string {
  const known = (templates?.revisions ?? status.revisions)?.find((one) => one.hash === hash);
  return known === undefined ? `template ${hash}` : `revision ${known.revision}`;
}

/**
 * Why the requested template is not rolled out; undefined also when the former one cannot start
 * either.
 */
export function refusalTrouble(facts: ServiceJobFacts): JobFault | undefined {
  const { refusal, fault, templateHash } = facts;
  if (refusal === undefined || fault !== undefined) return undefined;
  const [asked, former] = [askedHashOf(facts), templateHash].map((hash) =>
    templateName(facts, hash),
  );
  const message = `new instances get ${former}, since ${asked} cannot start: ${refusal.message}`;
  return { reason: refusal.reason, message };
}

const AGAIN = 'change the template, or give spec.update.restart a new value to try it again';

/** Why an update failed, and what to do about it. */
export function updateTrouble(
  facts: ServiceJobFacts,
  update: UpdateStatus | undefined,
): UpdateTrouble | undefined {
  const { templates } = facts;
  if (templates?.unknown !== undefined) {
    const kept = templates.revisions?.map((one) => one.revision).join(', ');
    return {
      reason: 'RevisionNotFound',
      message: `spec.update.revision ${templates.unknown} is not kept; choose one of ${kept}, or remove the field`,
    };
  }
  // A requested rollback is no failure.
  if (update?.failedAt === undefined || update.targetHash !== askedHashOf(facts)) return undefined;
  const nameOf = (hash: string | undefined): string => templateName(facts, hash);
  const failed = `${nameOf(update.targetHash)} failed (${update.message})`;
  const nowhere = templates?.good === undefined ? ', and no earlier revision is known to work' : '';
  switch (update.state) {
    case 'ROLLING_BACK': {
      const returning = `${failed}; rolling back to ${nameOf(update.backTo)}`;
      const lost = lostImage(facts);
      return {
        reason: 'RollingBack',
        message: [returning, ...looseEnd(facts), ...(lost === undefined ? [] : [lost])].join('; '),
      };
    }
    case 'ROLLED_BACK':
      return {
        reason: 'RolledBack',
        message: `${nameOf(update.backTo)} runs, since ${failed}; ${AGAIN}`,
      };
    case 'FAILED':
      return {
        reason: 'UpdateFailed',
        message: `${failed}${nowhere}; working instances are not changed; ${AGAIN}`,
      };
    default:
      return undefined;
  }
}
