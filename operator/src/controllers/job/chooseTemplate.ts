import type { ServiceJobObject } from '../../schema/mezzoKinds.ts';
import { asItRan } from './ranImages.ts';
import type { Revision, RevisionSpec } from './revision.ts';
import type { TemplatesOfJob } from './revisionBook.ts';

/** The templates of a job: the requested one, and the one that it runs. */
export interface ChosenTemplates {
  /** The requested template: that of the spec, or the revision in spec.update.revision. */
  readonly asked: { readonly hash: string; readonly revision?: number };
  /** The template of new instances: the requested one, or the one to which a failed update rolls back. */
  readonly target: { readonly hash: string; readonly spec: RevisionSpec };
  /** The newest template that all instances ran and that worked. */
  readonly good?: Revision;
  /**
   * The template before `target`: one that ready instances run, or else the last good or the
   * previous one.
   */
  readonly former?: Revision;
  /** The known templates, newest first; absent: those in the status still apply. */
  readonly revisions?: readonly Revision[];
  /** Set when spec.update.revision names an unknown revision: the job keeps its template. */
  readonly unknown?: number;
}

/**
 * `revisions`: all revisions of the job, the current one included; undefined while the job needs
 * none.
 * `working`: the template hashes of its ready tasks.
 */
export function chooseTemplate(
  { spec, status }: ServiceJobObject,
  { hash: specHash, revisions }: TemplatesOfJob,
  working: ReadonlySet<string>,
): ChosenTemplates {
  const present = { hash: specHash, spec };
  if (revisions === undefined) return { asked: { hash: specHash }, target: present };
  const byHash = (hash: string | undefined): Revision | undefined =>
    revisions.find((one) => one.hash === hash);
  const good = byHash(status?.revisions?.find((one) => one.good === true)?.hash);
  const pin = spec.update?.revision;
  const pinned = revisions.find((one) => one.revision === pin);
  const isUnknown = pin !== undefined && pinned === undefined;
  const wanted = pinned ?? (isUnknown ? byHash(status?.templateHash) : undefined) ?? present;
  const asked = byHash(wanted.hash) ?? wanted;
  const { backTo, targetHash } = status?.update ?? {};
  const isOwn = targetHash === asked.hash;
  const back = isOwn ? byHash(backTo) : undefined;
  const target = back ?? wanted;
  const isPartial = status?.update !== undefined && status.update.finishedAt === undefined;
  const before = isOwn || isPartial ? status?.update?.previousHash : status?.templateHash;
  const former = chooseFormer([good, byHash(before)], revisions, { target: target.hash, working });
  return {
    asked: {
      hash: asked.hash,
      ...('revision' in asked ? { revision: asked.revision } : {}),
    },
    target: back !== undefined || isEarlier(pinned, revisions) ? asItRanIn(status, target) : target,
    ...(good === undefined ? {} : { good }),
    ...(former === undefined || back !== undefined ? {} : { former: asItRanIn(status, former) }),
    revisions,
    ...(isUnknown ? { unknown: pin } : {}),
  };
}

/**
 * A revision that ready tasks run, the `preferred` ones first; without such tasks, the first
 * preferred one.
 */
function chooseFormer(
  preferred: readonly (Revision | undefined)[],
  revisions: readonly Revision[],
  { target, working }: { readonly target: string; readonly working: ReadonlySet<string> },
): Revision | undefined {
  const isOther = (other: Revision | undefined): other is Revision =>
    other !== undefined && other.hash !== target;
  const candidates = [...preferred, ...revisions].filter(isOther);
  return candidates.find(({ hash }) => working.has(hash)) ?? preferred.find(isOther);
}

const isEarlier = (pinned: Revision | undefined, revisions: readonly Revision[]): boolean =>
  revisions.some((one) => pinned !== undefined && one.revision > pinned.revision);

const asItRanIn = <T extends Pick<Revision, 'hash' | 'spec'>>(
  status: ServiceJobObject['status'],
  one: T,
): T => ({
  ...one,
  spec: asItRan(one.spec, status?.revisions?.find(({ hash }) => hash === one.hash)?.ran),
});
