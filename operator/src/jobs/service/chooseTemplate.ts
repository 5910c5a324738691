import { isSameRevision } from '../../../../common/model/templateHash.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { RevisionSpec } from '../../workloads/revisionSpec.ts';
import { isSameTemplate, type Revision } from '../shared/revision.ts';
import { withPinnedImages } from './ranImages.ts';
import type { TemplatesOfJob } from './revisionBook.ts';
import { isUpdateTo } from './rules/requests.ts';

/** The requested template of a job and the templates that it actually runs. */
export interface ChosenTemplates {
  /**
   * The requested template: the template in the spec, or the revision named by
   * spec.update.revision.
   */
  readonly asked: { readonly hash: string; readonly revision?: number };
  /**
   * The template for new instances. This is the requested template, or the rollback target if an
   * update has failed.
   */
  readonly target: { readonly hash: string; readonly spec: RevisionSpec };
  /** The newest template that all instances ran successfully. */
  readonly good?: Revision;
  /**
   * The template that was in use before `target`. A template that ready instances are running is
   * preferred. The fallback is the last good template or the previous template.
   */
  readonly former?: Revision;
  /** The known templates, newest first. If unset, the revisions in the status still apply. */
  readonly revisions?: readonly Revision[];
  /**
   * Set if spec.update.revision names an unknown revision. The job then keeps its current template.
   */
  readonly unknown?: number;
  /** True if spec.update.revision names a revision with another template than the spec's. */
  readonly isSpecIgnored?: boolean;
}

/**
 * Chooses the templates of a job.
 * `revisions` lists all revisions of the job, including the current revision. It is undefined while
 * the job needs no revisions.
 * `working` holds the template hashes of the job's ready tasks.
 */
export function chooseTemplate(
  { spec, status }: ServiceJobObject,
  { hash: specHash, revisions }: TemplatesOfJob,
  working: ReadonlySet<string>,
): ChosenTemplates {
  if (revisions === undefined)
    return { asked: { hash: specHash }, target: { hash: specHash, spec } };
  const byHash = (hash: string | undefined): Revision | undefined =>
    revisions.find((revision) => isSameRevision(revision.hash, hash));
  const present = { hash: byHash(specHash)?.hash ?? specHash, spec };
  const good = byHash(status?.revisions?.find((revision) => revision.good === true)?.hash);
  const pin = spec.update?.revision;
  const pinned = revisions.find((revision) => revision.revision === pin);
  const isUnknown = pin !== undefined && pinned === undefined;
  const wanted = pinned ?? (isUnknown ? byHash(status?.templateHash) : undefined) ?? present;
  const asked = byHash(wanted.hash) ?? wanted;
  const { update, templateHash } = status ?? {};
  const { backTo, previousHash, finishedAt } = update ?? {};
  const isOwn = isUpdateTo(update, asked.hash);
  const back = isOwn ? byHash(backTo) : undefined;
  const target = back ?? wanted;
  const isPartial = update !== undefined && finishedAt === undefined;
  const before = isOwn || isPartial ? previousHash : templateHash;
  const former = chooseFormer([good, byHash(before)], revisions, { target: target.hash, working });
  return {
    asked: identityOf(asked),
    target:
      back !== undefined || isEarlier(pinned, revisions)
        ? withImagesFromStatus(status, target)
        : target,
    ...(good === undefined ? {} : { good }),
    ...(former === undefined || back !== undefined
      ? {}
      : { former: withImagesFromStatus(status, former) }),
    revisions,
    isSpecIgnored: isOtherTemplate(pinned, spec),
    ...(isUnknown ? { unknown: pin } : {}),
  };
}

/**
 * Finds a revision that ready tasks are running and that is not the target. Tries `preferred`
 * first. If there is no such revision, returns the first preferred revision.
 */
function chooseFormer(
  preferred: readonly (Revision | undefined)[],
  revisions: readonly Revision[],
  { target, working }: { readonly target: string; readonly working: ReadonlySet<string> },
): Revision | undefined {
  const isOther = (other: Revision | undefined): other is Revision =>
    other !== undefined && other.hash !== target;
  const candidates = [...preferred, ...revisions].filter(isOther);
  return (
    candidates.find(({ hash }) => [...working].some((other) => isSameRevision(other, hash))) ??
    preferred.find(isOther)
  );
}

const identityOf = ({ hash, revision }: ChosenTemplates['asked']): ChosenTemplates['asked'] =>
  revision === undefined ? { hash } : { hash, revision };

const isOtherTemplate = (pinned: Revision | undefined, spec: RevisionSpec): boolean =>
  pinned !== undefined && !isSameTemplate(pinned.spec, spec);

const isEarlier = (pinned: Revision | undefined, revisions: readonly Revision[]): boolean =>
  revisions.some((revision) => pinned !== undefined && revision.revision > pinned.revision);

const withImagesFromStatus = <T extends Pick<Revision, 'hash' | 'spec'>>(
  status: ServiceJobObject['status'],
  revision: T,
): T => ({
  ...revision,
  spec: withPinnedImages(
    revision.spec,
    status?.revisions?.find(({ hash }) => isSameRevision(hash, revision.hash))?.ran,
  ),
});
