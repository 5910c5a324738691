import { shortHash } from '../../../../common/model/hash.ts';
import { CHANGE_CAUSE, CHANGED_BY, LABEL } from '../../../../common/model/labels.ts';
import { isSameButConfig, isSameRevision } from '../../../../common/model/templateHash.ts';
import {
  isKubeError,
  type KubeApi,
  type KubeApiError,
  type KubeObject,
  type SpecWriter,
  WRITTEN_BY,
} from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { CONTROLLER_REVISIONS } from '../../../../common/schema/kubeKinds.ts';
import { API_VERSION, type ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { ChangeCauses } from '../../runtime/changeCauses.ts';
import { REFUSALS } from '../../runtime/refusalCodes.ts';
import type { RevisionSpec } from '../../workloads/revisionSpec.ts';
import { lastConfigChange } from '../shared/followedConfig.ts';
import { isSameTemplate, type Revision, templateHashOf } from '../shared/revision.ts';
import { hasNewRestart, hasNewTemplate } from './rules/requests.ts';
import { alreadyRestarted, stillFailed } from './rules/restarts.ts';

interface ControllerRevision extends KubeObject {
  readonly revision: number;
  readonly data?: RevisionSpec;
}

export interface TemplatesOfJob {
  /** Hash of the current template. */
  readonly hash: string;
  /** All revisions, newest first, the current one included; absent while the job needs none. */
  readonly revisions?: readonly Revision[];
  /** Why the current template could not be recorded; `revisions` then lacks it. */
  readonly refusal?: KubeApiError;
}

/** True if `hash` is `plain`, or `plain` with the numeric suffix that a colliding template gets. */
const isHashOf = (plain: string, hash: string): boolean =>
  hash === plain || hash.startsWith(`${plain}-`);

/** Maximum number of revisions kept per job, in addition to the revisions in use. */
const MAX_REVISIONS = 10;

/**
 * Stores the templates of a job as ControllerRevisions, which are deleted with the job. They are
 * read only when needed: a job that already runs the template in its spec costs no API call.
 */
export class RevisionBook {
  readonly #kube: KubeApi;
  readonly #log: Logger;
  readonly #hashOf: typeof templateHashOf;
  readonly #causes: ChangeCauses;
  /** Cached revisions by job key, kept while the job needs them. */
  readonly #known = new Map<string, { readonly uid: string; readonly list: readonly Revision[] }>();

  /** The last spec that needed no revisions, by job key. */
  readonly #upToDate = new Map<
    string,
    {
      readonly uid: string | undefined;
      readonly spec: RevisionSpec;
      readonly writer: SpecWriter | undefined;
    }
  >();

  constructor(kube: KubeApi, log: Logger, causes: ChangeCauses, hashOf = templateHashOf) {
    this.#kube = kube;
    this.#log = log;
    this.#causes = causes;
    this.#hashOf = hashOf;
  }

  /** Returns the stored revisions, or none if the job's template is the good one. */
  async stored(key: string, job: ServiceJobObject): Promise<readonly Revision[]> {
    return this.#isUpToDate(key, job, this.#hashOf(job)) ? [] : await this.list(key, job);
  }

  /**
   * Returns the templates of a job, and records the template in its spec if that is new. `running`
   * holds the template hashes of its live tasks.
   */
  async of(
    key: string,
    job: ServiceJobObject,
    running: ReadonlySet<string> = new Set(),
  ): Promise<TemplatesOfJob> {
    const plain = this.#hashOf(job);
    const cause = this.#causes.of(job.metadata);
    if (this.#isUpToDate(key, job, plain) || job.metadata.deletionTimestamp !== undefined) {
      if ([...running].every((hash) => hash === plain)) this.#known.delete(key);
      return { hash: plain };
    }
    const uid = job.metadata.uid ?? '';
    let list = await this.list(key, job);
    const alike = list.filter((revision) => isHashOf(plain, revision.hash));
    const exact = alike.find((revision) => isSameTemplate(revision.spec, job.spec));
    let hash = (stillFailed(job, plain, list) ?? exact ?? alreadyRestarted(job, list))?.hash;
    if (hash === undefined) {
      hash = alike.length === 0 ? plain : `${plain}-${alike.length}`;
      if (hash !== plain)
        this.#log.warn('two templates of a job have the same hash', { job: key, hash });
      try {
        const change = { cause, author: this.#authorOf(key, job) };
        list = [await this.#record(job, hash, list, change), ...list];
      } catch (error) {
        if (list.length === 0 || !isKubeError(error, ...REFUSALS)) throw error;
        return { hash, revisions: list, refusal: error };
      }
      list = await this.#prune(job, list, running);
    }
    this.#known.set(key, { uid, list });
    return { hash, revisions: list };
  }

  /** True if the job runs the template in its spec and no other template has the same hash. */
  #isUpToDate(key: string, { metadata, spec, status }: ServiceJobObject, hash: string): boolean {
    const before = this.#upToDate.get(key);
    const { revisions = [] } = status ?? {};
    const isUpToDate =
      spec.update?.revision === undefined &&
      revisions.some((revision) => revision.good === true && revision.hash === hash) &&
      !revisions.some((revision) => revision.hash !== hash && isHashOf(hash, revision.hash)) &&
      (before === undefined || before.uid !== metadata.uid || isSameTemplate(before.spec, spec));
    if (isUpToDate)
      this.#upToDate.set(key, { uid: metadata.uid, spec, writer: metadata[WRITTEN_BY] });
    return isUpToDate;
  }

  /** Kubernetes records no writer for a change that only removes fields; it then has no author. */
  #authorOf(key: string, { metadata }: ServiceJobObject): string | undefined {
    const [writer, former] = [metadata[WRITTEN_BY], this.#upToDate.get(key)?.writer];
    return (writer?.time ?? '') > (former?.time ?? '') ? writer?.manager : undefined;
  }

  forget(key: string): void {
    this.#known.delete(key);
    this.#upToDate.delete(key);
  }

  /** Returns the stored revisions, newest first. */
  async list(key: string, job: ServiceJobObject): Promise<readonly Revision[]> {
    const { uid = '' } = job.metadata;
    const held = this.#known.get(key);
    const list = held?.uid === uid ? held.list : await this.#read(job);
    this.#known.set(key, { uid, list });
    return list;
  }

  async #read({ metadata }: ServiceJobObject): Promise<readonly Revision[]> {
    const { items } = await this.#kube.list<ControllerRevision>(CONTROLLER_REVISIONS, {
      ...(metadata.namespace === undefined ? {} : { namespace: metadata.namespace }),
      labelSelector: `${LABEL.jobUid}=${metadata.uid}`,
    });
    return items.flatMap(revisionOf).toSorted((left, right) => right.revision - left.revision);
  }

  async #record(
    job: ServiceJobObject,
    hash: string,
    before: readonly Revision[],
    given: { readonly cause: string | undefined; readonly author: string | undefined },
  ): Promise<Revision> {
    const { metadata } = job;
    const { name, uid = '', namespace } = metadata;
    const { template, podTemplate, tier, constraints } = job.spec;
    const numbers = [...before, ...(job.status?.revisions ?? [])].map(
      (earlier) => earlier.revision,
    );
    // A known template is recorded again when only its config changed.
    const isConfig = before.some((earlier) => isSameButConfig(earlier.hash, hash));
    const cause = isConfig
      ? lastConfigChange(job.status?.config)
      : (given.cause ?? restartCause(job));
    const annotations = {
      ...(cause === undefined ? {} : { [CHANGE_CAUSE]: cause.slice(0, 1024) }),
      ...(isConfig || given.author === undefined ? {} : { [CHANGED_BY]: given.author }),
    };
    const object: ControllerRevision = {
      metadata: {
        name: revisionName(name, uid, hash),
        ...(namespace === undefined ? {} : { namespace }),
        labels: { [LABEL.jobUid]: uid, [LABEL.templateHash]: hash },
        annotations,
        ownerReferences: [
          { apiVersion: API_VERSION, kind: 'ServiceJob', name, uid, controller: true },
        ],
      },
      revision: Math.max(0, ...numbers) + 1,
      data: {
        ...(template === undefined ? {} : { template }),
        ...(podTemplate === undefined ? {} : { podTemplate }),
        ...(tier === undefined ? {} : { tier }),
        ...(constraints === undefined ? {} : { constraints }),
      },
    };
    const made = await this.#create(object);
    const [revision] = revisionOf(made);
    if (revision === undefined)
      throw new Error(`ControllerRevision ${made.metadata.name} is empty`);
    return revision;
  }

  async #create(object: ControllerRevision): Promise<ControllerRevision> {
    try {
      return await this.#kube.create(CONTROLLER_REVISIONS, object);
    } catch (error) {
      if (!isKubeError(error, 'alreadyExists')) throw error;
      return await this.#kube.get(CONTROLLER_REVISIONS, object.metadata);
    }
  }

  /**
   * Deletes the oldest revisions, except those the job may still need, such as the last good
   * revision and revisions of live tasks.
   */
  async #prune(
    { metadata, spec, status }: ServiceJobObject,
    list: readonly Revision[],
    running: ReadonlySet<string>,
  ): Promise<readonly Revision[]> {
    const needed = [
      ...running,
      ...(status?.revisions?.filter((revision) => revision.good).map((revision) => revision.hash) ??
        []),
      status?.templateHash,
      status?.update?.previousHash,
    ];
    const gone = inRetentionOrder(list)
      .slice(MAX_REVISIONS)
      .filter(
        (revision) =>
          !needed.some((hash) => isSameRevision(hash, revision.hash)) &&
          revision.revision !== spec.update?.revision,
      );
    for (const { hash } of gone) {
      const name = revisionName(metadata.name, metadata.uid ?? '', hash);
      const key =
        metadata.namespace === undefined ? { name } : { name, namespace: metadata.namespace };
      await this.#kube.delete(CONTROLLER_REVISIONS, key).catch((error: unknown) => {
        if (!isKubeError(error, 'notFound')) throw error;
      });
    }
    return list.filter((revision) => !gone.includes(revision));
  }
}

/**
 * Orders revisions newest first. Revisions that differ from a newer revision only in config, which
 * may change every hour, go last.
 */
function inRetentionOrder(list: readonly Revision[]): readonly Revision[] {
  const isAgain = ({ hash }: Revision, index: number): boolean =>
    list.slice(0, index).some((newer) => isSameButConfig(newer.hash, hash));
  return [...list.filter((revision, index) => !isAgain(revision, index)), ...list.filter(isAgain)];
}

/**
 * Explains the revision that a restart adds during a rollback by hand. It has the template in the
 * spec, and no instance runs it until the rollback ends.
 */
function restartCause(job: ServiceJobObject): string | undefined {
  const { revision } = job.spec.update ?? {};
  return revision !== undefined && hasNewRestart(job) && !hasNewTemplate(job)
    ? `restart during a rollback to revision ${revision}`
    : undefined;
}

const revisionName = (job: string, uid: string, hash: string): string =>
  `${job}-${shortHash(uid)}-${hash}`;

function revisionOf({ metadata, revision, data }: ControllerRevision): readonly Revision[] {
  const hash = metadata.labels?.[LABEL.templateHash];
  const cause = metadata.annotations?.[CHANGE_CAUSE];
  if (hash === undefined || data === undefined) return [];
  return [{ revision, hash, spec: data, ...(cause === undefined ? {} : { cause }) }];
}
