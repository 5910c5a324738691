import { isSameRevision } from '../../../../common/model/templateHash.ts';
import { isKubeError, type KubeApi, type KubeApiError } from '../../../../common/ports/kubeApi.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { REFUSALS } from '../../runtime/refusalCodes.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { ConfigFacts } from '../shared/followedConfig.ts';
import type { Revision } from '../shared/revision.ts';
import { type ChosenTemplates, chooseTemplate } from './chooseTemplate.ts';
import type { ConfigReader } from './configReader.ts';
import type { RevisionBook } from './revisionBook.ts';
import { outlivedRequests } from './rules/requests.ts';
import { samePodHashes, withRestarts } from './rules/restarts.ts';

interface TemplateSources {
  readonly kube: KubeApi;
  readonly revisions: RevisionBook;
  readonly reader: ConfigReader;
}

interface TemplateReads {
  /** The job, with the config that its next status records. */
  readonly job: ServiceJobObject;
  readonly config: ConfigFacts | undefined;
  readonly templates: ChosenTemplates;
  readonly samePodHashes: ReadonlySet<string>;
  /** Why the revision of the requested template could not be recorded. */
  readonly refusal: KubeApiError | undefined;
}

/** Reads a job's config and revisions, records a new template, and chooses the templates to run. */
export async function readTemplates(
  { kube, revisions, reader }: TemplateSources,
  key: string,
  stored: ServiceJobObject,
  live: readonly TaskView[],
): Promise<TemplateReads> {
  const { templateHash = '' } = stored.status ?? {};
  const running = new Set([templateHash, ...live.map((task) => task.templateHash)]);
  const isRunning = (revision: Revision): boolean =>
    [...running].some((hash) => isSameRevision(hash, revision.hash));
  const config = await reader.follow(stored, async () =>
    (await revisions.stored(key, stored)).filter(isRunning).map(({ spec }) => spec),
  );
  const job =
    config === undefined
      ? stored
      : { ...stored, status: { ...stored.status, config: config.followed } };
  const recorded = await revisions.of(key, job, running);
  // Only now, because the cause of a revision is known only for the generation that brought it.
  await removeOutlivedRequests(kube, stored);
  const { hash: specHash } = recorded;
  const restarted = recorded.revisions && {
    revisions: withRestarts(recorded.revisions, { stored, job, specHash, running }),
  };
  const ready = live.filter((task) => task.readySinceMs !== undefined);
  const templates = chooseTemplate(
    job,
    { ...recorded, ...restarted },
    new Set(ready.map((task) => task.templateHash)),
  );
  // A rollback does not need the revision of the newest template.
  const refusal = templates.target.hash === specHash ? recorded.refusal : undefined;
  const { hash } = templates.target;
  const isOutdated = ready.some((task) => task.templateHash !== hash);
  const known = isOutdated ? await revisions.list(key, job) : [];
  const inUse = known.filter(isRunning);
  // The target's own spec may name its images by digest.
  const { spec } = known.find((revision) => isSameRevision(revision.hash, hash)) ?? job;
  return { job, config, templates, refusal, samePodHashes: samePodHashes(job, spec, inUse) };
}

/**
 * Removes a rollback or an abort from the spec once the template has changed. The change starts
 * another reconcile, and the status write of this one conflicts. If the change is refused, the
 * rollback holds and the status says so.
 */
async function removeOutlivedRequests(kube: KubeApi, job: ServiceJobObject): Promise<void> {
  const fields = outlivedRequests(job);
  if (fields.length === 0) return;
  const { name, namespace = '', resourceVersion } = job.metadata;
  const update = Object.fromEntries(fields.map((field) => [field, null]));
  try {
    await kube.patch(SERVICE_JOBS, { name, namespace }, 'merge', {
      metadata: { resourceVersion },
      spec: { update },
    });
  } catch (error) {
    if (!isKubeError(error, ...REFUSALS)) throw error;
  }
}
